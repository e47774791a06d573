import { Group } from '../client/group.ts'
import { answer, claim, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'orders'

export const heartbeats: Lab = {
  name: 'heartbeats',
  title: 'Rebalances after new partitions and crashes',
  summary:
    'A group also rebalances when a topic gains partitions, and when a member leaves or its session expires. The partitions of a crashed consumer stay unread until the session timeout; a clean shutdown hands them over without that wait.',
  introduction: [
    'Each member of a group sends heartbeats to show that it is alive. The coordinator removes a member after the session timeout passes without one: 45 seconds by default. This lab uses group.protocol=consumer and a simulated clock.',
  ],
  settings: [
    {
      name: 'exit',
      description: 'Whether ben crashes or closes his consumer',
      values: ['crash', 'close'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.rebalance, DOCS.consumerConfigs],
  cluster: { clock: 'virtual' },
  steps: (stage, settings) => {
    const crashes = settings.exit === 'crash'
    const group = new Group(stage, { groupId: 'billing', topics: [TOPIC], protocol: 'consumer' })
    const owned = (name: string): number => group.member(name).partitions.length
    const size = async () => (await stage.cluster.group(group.id).describe()).members.length
    return [
      {
        narration: 'anna and ben share a topic with 2 partitions. Then we add 2 more partitions.',
        run: async () => {
          await stage.cluster.createTopic(TOPIC, { partitions: 2 })
          await group.join('anna', 'ben')
          await stage.admin.createPartitions(TOPIC, 4)
          await stage.until('4 partitions', () => stage.cluster.topic(TOPIC).partitions()[3])
          await group.settle()
          return [
            group.assignment,
            claim('A rebalance assigns the new partitions.', owned('anna') + owned('ben') === 4),
            text(
              'In the classic protocol, a consumer must notice them first. The Java consumer refreshes its metadata every 5 minutes (metadata.max.age.ms).',
            ),
          ]
        },
      },
      {
        narration: `ben ${crashes ? 'crashes, and his heartbeats stop' : 'closes his consumer, which notifies the coordinator'}. Then 30 seconds pass.`,
        prediction: yesOrNo("Has anna taken over ben's partitions?"),
        run: async () => {
          await (crashes ? group.crash('ben') : group.leave('ben'))
          await group.elapse(30_000)
          return [
            group.assignment,
            answer(owned('anna') === 4),
            claim(
              crashes
                ? 'ben is still a member, and no consumer reads his partitions.'
                : 'ben is no longer a member.',
              (await size()) === (crashes ? 2 : 1),
            ),
          ]
        },
      },
      {
        narration:
          "Another 30 seconds pass. ben's last heartbeat is now older than the session timeout.",
        run: async () => {
          await group.elapse(30_000)
          await group.settle()
          return [group.assignment, claim('anna is the only member.', (await size()) === 1)]
        },
      },
    ]
  },
}
