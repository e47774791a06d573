import { Group } from '../client/group.ts'
import { GroupConsumer } from '../client/group-consumer.ts'
import { answer, claim, partitionRows, rows, text } from '../finding.ts'
import type { Lab } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'orders'
const ORDERS = ['tea', 'milk', 'rice', 'jam', 'egg', 'oil']

export const basics: Lab = {
  name: 'basics',
  title: 'Producers, brokers, topics and consumers',
  summary:
    "Producers append records to the partitions of a topic, and brokers store them. One broker's address is enough to find all the others. Reading removes nothing, so each consumer group reads at its own pace.",
  introduction: [
    'Kafka stores events, such as orders, so that other programs can react to them. Each event is a record. A producer is a program that writes records, and a consumer reads them. The servers between them are brokers, which together form a cluster. A controller manages the brokers.',
    'Records of one kind belong to a named topic. A topic is split into partitions, so that several brokers can share the work. Each partition is a log: a list that grows at its end. The position of a record in that list is its offset.',
  ],
  settings: [
    { name: 'partitions', description: 'Partition count of the topic', values: ['3', '2', '1'] },
  ],
  topics: [TOPIC],
  links: [DOCS.introduction, DOCS.producer],
  cluster: { brokers: 3 },
  steps: (stage, settings) => {
    const { cluster } = stage
    const count = Number(settings.partitions)
    const consume = async (groupId: string, name: string) => {
      const group = new Group(stage, { groupId, topics: [TOPIC], protocol: 'range' })
      await group.join(name)
      const consumer = new GroupConsumer(stage, group, name)
      const cells = await consumer.poll()
      await consumer.commit()
      return { label: name, cells }
    }
    return [
      {
        narration: `We create the topic ${TOPIC} with a partition count of ${count}. The broker that handles the reads and writes of a partition is its leader.`,
        run: async () => {
          const replicas = [[0], [1], [2]].slice(0, count)
          await stage.createTopic(TOPIC, replicas)
          const leaders = cluster
            .topic(TOPIC)
            .partitions()
            .map(({ leader }) => leader)
          return [
            rows(
              ...leaders.map((id, at) => ({ label: `${TOPIC}-${at}`, cells: [`broker ${id}`] })),
            ),
            claim('Each partition has its own leader here.', new Set(leaders).size === count),
          ]
        },
      },
      {
        narration:
          'The producer shop knows only the address of broker 2 (bootstrap.servers). It writes 6 orders, and spreads them over all partitions.',
        prediction: {
          question: 'How many brokers does shop send records to?',
          choices: ['1', '2', '3'],
        },
        run: async () => {
          await stage.connect('shop', cluster.brokers[2]!.address)
          const shop = await stage.producer('shop', { topic: TOPIC })
          for (const [at, order] of ORDERS.entries()) shop.add(null, order, at % count)
          await shop.flush()
          const targets = (api: 'Metadata' | 'Produce') =>
            new Set(cluster.journal.entries({ api, clientId: 'shop' }).map(({ broker }) => broker))
          const records = await cluster.topic(TOPIC).records()
          return [
            rows(
              ...partitionRows(TOPIC, count, records, (each) => `${each.offset}: ${each.value}`),
            ),
            answer(targets('Produce').size),
            claim(
              'shop finds the leaders with a Metadata request to broker 2. It then sends a Produce request directly to each leader.',
              targets('Metadata').has(2) && targets('Produce').size === count,
            ),
            text('Each partition counts its own offsets, from 0.'),
          ]
        },
      },
      {
        narration:
          'The consumer anna reads the topic with Fetch requests. She belongs to the consumer group billing: the members of a group share the work of one application. Afterwards she commits her offsets, which saves how far the group has read.',
        prediction: { question: 'How many records remain in the topic?', choices: ['0', '6'] },
        run: async () => {
          const read = await consume('billing', 'anna')
          const left = await cluster.topic(TOPIC).count()
          return [
            rows(read),
            answer(left),
            claim(
              'anna reads every order, and removes none.',
              read.cells.length === 6 && left === 6,
            ),
          ]
        },
      },
      {
        narration:
          "anna takes a break, and shop writes 2 more orders. Then ben starts in another group, shipping. He has auto.offset.reset=earliest; with Kafka's default, latest, a new group skips existing records.",
        prediction: { question: 'How many records does ben receive?', choices: ['0', '2', '8'] },
        run: async () => {
          await stage.send('shop', TOPIC, ['salt', 'nuts'])
          const read = await consume('shipping', 'ben')
          const lag = (groupId: string) => cluster.group(groupId).lag(TOPIC)
          return [
            rows(read),
            answer(read.cells.length),
            claim(
              'Groups are independent: shipping has read everything, while billing is 2 records behind.',
              (await lag('shipping')) === 0 && (await lag('billing')) === 2,
            ),
          ]
        },
      },
    ]
  },
}
