import { errorName, type KafkaError } from '../../../protocol/errors.ts'
import { murmur2 } from '../../cluster-client/partitioner.ts'
import { answer, claim, partitionRows, rows, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'orders'
const CUSTOMERS = ['alice', 'bob', 'carol', 'dave', 'erin', 'frank']

const withoutSign = (hash: number): number => hash & 0x7fffffff

export const keys: Lab = {
  name: 'keys',
  title: 'How a key maps to a partition',
  summary:
    "Records with the same key go to the same partition as long as the topic's partition count does not change. The producer computes the partition: murmur2(key) with the sign bit cleared, modulo the partition count.",
  introduction: [
    'A record can have a key, such as a customer name. The key decides which partition stores the record, and therefore which records stay in order. The producer in these labs models the Java producer, and chooses the same partitions.',
  ],
  settings: [
    { name: 'partitions', description: 'Initial partition count', values: ['3', '1', '2'] },
  ],
  topics: [TOPIC],
  links: [DOCS.producer, DOCS.operations],
  steps: (stage, settings) => {
    const count = Number(settings.partitions)
    const topic = stage.cluster.topic(TOPIC)
    const partitionsOf = async (key: string): Promise<readonly number[]> => {
      const found = (await topic.records()).filter((record) => record.key === key)
      return [...new Set(found.map(({ partition }) => partition))]
    }
    const order = async (number: number, partitioner?: (key: string) => number): Promise<void> => {
      const producer = await stage.producer('shop', { topic: TOPIC })
      for (const customer of CUSTOMERS)
        producer.add(customer, `#${number}`, partitioner?.(customer))
      await producer.flush()
    }
    return [
      {
        narration: `The topic ${TOPIC} has a partition count of ${count}. Each of 6 customers places two orders. The customer's name is the record key.`,
        consolePage: `topics/${TOPIC}`,
        run: async () => {
          await stage.cluster.createTopic(TOPIC, { partitions: count })
          await order(1)
          await order(2)
          const homes = await Promise.all(CUSTOMERS.map(partitionsOf))
          return [
            rows(...partitionRows(TOPIC, count, await topic.records())),
            claim(
              "Each customer's two orders are in the same partition.",
              homes.every(({ length }) => length === 1),
            ),
          ]
        },
      },
      {
        narration:
          'The producer chooses the partition, not the broker. It hashes the key bytes with murmur2, clears the sign bit and takes the result modulo the partition count. We repeat that calculation here.',
        run: async () => {
          const computed = await Promise.all(
            CUSTOMERS.map(async (customer) => {
              const hash = murmur2(Buffer.from(customer))
              const [home] = await partitionsOf(customer)
              return { customer, hash, remainder: withoutSign(hash) % count, home: home! }
            }),
          )
          return [
            table(
              ['KEY', 'MURMUR2', 'SIGN CLEARED', `MODULO ${count}`, 'PARTITION'],
              computed.map(({ customer, hash, remainder, home }) => {
                return [customer, hash, withoutSign(hash), remainder, home]
              }),
            ),
            claim(
              'The result matches the partition that holds each key.',
              computed.every(({ remainder, home }) => remainder === home),
            ),
            text(
              "This is the Java producer's default partitioner. Clients based on librdkafka (Python, .NET and others) hash with CRC32 by default and may send the same key to another partition. If both kinds produce to one topic, set partitioner=murmur2_random in librdkafka.",
            ),
          ]
        },
      },
      {
        narration:
          'The shop grows, and we increase the partition count to 5. Then each customer places a third order.',
        consolePage: `topics/${TOPIC}`,
        prediction: yesOrNo('Does every customer stay in the same partition?'),
        run: async () => {
          await stage.admin.createPartitions(TOPIC, 5)
          await stage.until('5 partitions', () => topic.partitions().length === 5 || undefined)
          await order(3)
          const homes = await Promise.all(CUSTOMERS.map(partitionsOf))
          return [
            rows(...partitionRows(TOPIC, 5, await topic.records())),
            answer(homes.every(({ length }) => length === 1)),
            claim(
              'Some customers now have records in two partitions, with no ordering guarantee between them.',
              homes.some(({ length }) => length === 2),
            ),
            text(
              'Kafka never moves records between partitions. If per-key ordering matters, choose a partition count that will last for years.',
            ),
          ]
        },
      },
      {
        narration: 'We try to undo the change by setting the original partition count.',
        prediction: yesOrNo('Does the topic shrink?'),
        run: async () => {
          const error = await stage.admin
            .createPartitions(TOPIC, count)
            .catch(({ code }: KafkaError) => errorName(code))
          return [
            answer(topic.partitions().length < 5),
            claim('The request fails with INVALID_PARTITIONS.', error === 'INVALID_PARTITIONS'),
            text('To get fewer partitions, create another topic and copy the records.'),
          ]
        },
      },
      {
        narration:
          'An application can replace the hash. Ours now uses its own rule: names from a to c go to partition 0, and the others to partition 4. Each customer places a fourth order.',
        run: async () => {
          const rule = (key: string): number => (key < 'd' ? 0 : 4)
          await order(4, rule)
          const records = (await topic.records()).filter(({ value }) => value === '#4')
          return [
            rows(...partitionRows(TOPIC, 5, records)),
            claim(
              'The broker accepts every choice: it never compares the key with the partition.',
              records.filter(({ key, partition }) => partition === rule(key!)).length === 6,
            ),
            text(
              'In Java, pass an explicit partition to each ProducerRecord, or put the rule into a custom partitioner (partitioner.class). An explicit partition takes precedence.',
            ),
          ]
        },
      },
    ]
  },
}
