import { reassign } from '../../admin/reassignments.ts'
import { answer, claim, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import { replicaTable } from '../replica-table.ts'

const TOPIC = 'orders'

export const growth: Lab = {
  name: 'growth',
  title: 'Adding a broker and moving replicas',
  summary:
    'A new broker receives no existing partitions. An operator reassigns replicas to it: the new replica copies the log, and an old one is removed only when the new one joins the ISR.',
  introduction: [
    "A cluster grows by adding brokers. A reassignment changes the list of brokers that hold a partition, while clients continue to use it. Kafka's tool for this is kafka-reassign-partitions.sh.",
  ],
  settings: [
    {
      name: 'replicas',
      description: 'New brokers of partition 0: move the leader or follower, or add a copy',
      values: ['2,1', '0,2', '0,1,2'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.operations],
  cluster: { brokers: 2 },
  steps: (stage, settings) => {
    const { cluster } = stage
    const replicas = settings.replicas!.split(',').map(Number)
    const partition = () => cluster.topic(TOPIC).partitions()[0]!
    return [
      {
        narration:
          'Brokers 0 and 1 hold the topic orders, with three records. Broker 0 is the leader. We add broker 2 to the cluster.',
        prediction: yesOrNo('Does Kafka move a replica to the new broker?'),
        run: async () => {
          await stage.createTopic(TOPIC, [[0, 1]])
          await stage.send('shop', TOPIC, ['a', 'b', 'c'])
          const { nodeId } = await cluster.addBroker()
          const isUsed = partition().replicas.includes(nodeId)
          return [replicaTable(stage, TOPIC), answer(isUsed), claim('Broker 2 is empty.', !isUsed)]
        },
      },
      {
        narration: `We reassign the partition to the brokers ${replicas.join(', ')}. Then we produce a fourth record.`,
        prediction: { question: 'Which broker leads afterwards?', choices: ['0', '1', '2'] },
        run: async () => {
          await reassign(await stage.client('operator'), [{ topic: TOPIC, partition: 0, replicas }])
          await stage.until(
            'the move',
            () => `${partition().replicas}` === `${replicas}` || undefined,
          )
          await stage.waitForInSync(TOPIC)
          // A new client has no cached leader.
          await stage.connect('shop')
          await stage.send('shop', TOPIC, ['d'])
          return [
            replicaTable(stage, TOPIC),
            answer(partition().leader),
            claim('Broker 2 has all four records.', cluster.logOf(2, TOPIC)!.logEndOffset === 4),
            text(
              'If a reassignment removes the leader, another replica takes over. Requests to the removed leader fail until their senders learn of the new one.',
            ),
            text(
              'A leader that remains a replica can still change later. The first replica in the list is the preferred leader, and by default the controller elects it within 5 minutes if it is in sync (auto.leader.rebalance.enable). The labs disable this.',
            ),
          ]
        },
      },
    ]
  },
}
