import { PartitionConsumer } from '../client/partition-consumer.ts'
import { answer, claim, type Finding, table, text } from '../finding.ts'
import type { Lab } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'films'
const CITIES = ['frankfurt', 'paris', 'madrid']
const FILM = 'x'.repeat(1000)
const FILMS = 5
const LEADER = 0

export const closestReplica: Lab = {
  name: 'closest-replica',
  title: 'Fetching from the closest replica',
  summary:
    'By default, consumers fetch from the partition leader, wherever it is. With client.rack on the consumer and replica.selector.class on the brokers, they fetch from a replica in their own rack (KIP-392).',
  cluster: {
    brokers: 3,
    racks: CITIES,
    config: {
      'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
    },
  },
  introduction: [
    'A cluster can span several locations, which Kafka calls racks. Reading from another location is slower and often costs money. Followers hold the same records as the leader, and the brokers in this lab are configured to offer them to nearby consumers (replica.selector.class).',
  ],
  settings: [
    {
      name: 'client.rack',
      description: 'Location of the consumers; lisbon has no broker',
      values: ['paris', 'madrid', 'lisbon'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.consumerConfigs, DOCS.operations],
  steps: (stage, settings) => {
    const rackId = settings['client.rack']!
    const { cluster } = stage
    /** The broker in the consumer's rack; -1 if there is none. */
    const city = CITIES.indexOf(rackId)
    const produce = () => stage.send('studio', TOPIC, Array(FILMS).fill(FILM))
    /** Consumes the new records and returns the bytes received from each broker. */
    const watch = async (clientId: string, consumer: PartitionConsumer) => {
      const after = cluster.journal.lastNumber
      let films = 0
      await stage.until('all films', async () => {
        films += (await consumer.poll()).length
        return films >= FILMS || undefined
      })
      const responses = cluster.journal.entries({ api: 'Fetch', clientId, after })
      const bytes = CITIES.map((_, broker) =>
        responses.reduce((sum, each) => sum + (each.broker === broker ? each.responseBytes : 0), 0),
      )
      return { bytes, films }
    }
    const display = (bytes: readonly number[]): Finding => {
      return table(
        ['BROKER', 'RACK', 'BYTES TO THE CONSUMER'],
        CITIES.map((name, broker) => {
          const roles = [broker === LEADER && 'leader', broker === city && 'consumer here']
          return [broker, [name, ...roles.filter(Boolean)].join(', '), bytes[broker]!]
        }),
      )
    }
    const isMost = (bytes: readonly number[], broker: number): boolean =>
      bytes[broker]! > FILMS * FILM.length
    let near: PartitionConsumer
    return [
      {
        narration: `Three brokers are in ${CITIES.join(', ')} (broker.rack), each with a replica of the topic ${TOPIC}. The leader is in frankfurt. A consumer in ${rackId} fetches ${FILMS} records.`,
        consolePage: 'inspector?filter=client:cinema+api:Fetch',
        run: async () => {
          await stage.createTopic(TOPIC, [[LEADER, 1, 2]])
          await produce()
          const consumer = new PartitionConsumer(await stage.client('cinema'), TOPIC)
          const { bytes } = await watch('cinema', consumer)
          return [
            display(bytes),
            claim('All records come from the remote leader.', isMost(bytes, LEADER)),
          ]
        },
      },
      {
        narration:
          'Another consumer in that city sets client.rack. Its first Fetch also goes to the leader, which can redirect it to a preferred read replica.',
        consolePage: 'inspector?filter=client:near-cinema+api:Fetch',
        prediction: {
          question: 'Where do the records come from?',
          choices: ['frankfurt', 'paris', 'madrid'],
        },
        run: async () => {
          near = new PartitionConsumer(await stage.client('near-cinema'), TOPIC, { rackId })
          const { bytes } = await watch('near-cinema', near)
          return [
            display(bytes),
            answer(CITIES[bytes.indexOf(Math.max(...bytes))]!),
            claim(
              city < 0
                ? 'No replica matches, so the leader responds.'
                : 'The records come from the local replica.',
              isMost(bytes, city < 0 ? LEADER : city),
            ),
            text(
              'Traffic between data centres costs money. The trade-off is latency: a follower learns the high watermark slightly later than the leader. Producers always write to the leader.',
            ),
          ]
        },
      },
      {
        narration: 'The broker in paris stops, and more records are produced.',
        run: async () => {
          await cluster.brokers[CITIES.indexOf('paris')]!.stop()
          await produce()
          const { bytes } = await watch('near-cinema', near)
          return [
            display(bytes),
            claim(
              `The consumer reads from ${rackId === 'madrid' ? 'madrid' : 'the leader'} and misses no records.`,
              isMost(bytes, rackId === 'madrid' ? city : LEADER),
            ),
          ]
        },
      },
    ]
  },
}
