import { Group, type GroupOptions } from '../client/group.ts'
import type { AssignmentChange } from '../client/member.ts'
import { answer, claim, type Finding, table, text } from '../finding.ts'
import type { Lab } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'orders'

const revokedCount = (history: readonly AssignmentChange[]): number =>
  history.reduce(
    (sum, { event, partitions }) => sum + (event === 'revoked' ? partitions.length : 0),
    0,
  )

const historyTable = (history: readonly AssignmentChange[]): Finding =>
  table(
    ['CONSUMER', 'EVENT', 'PARTITIONS'],
    history.map(({ member, event, partitions }) => {
      const numbers = partitions.map((each) => each.slice(TOPIC.length + 1))
      return [member, event, numbers.sort().join(' ')]
    }),
  )

export const rebalance: Lab = {
  name: 'rebalance',
  title: 'Eager, cooperative and incremental rebalances',
  summary:
    'When a consumer joins a group, a rebalance moves partitions to it. Eager assignors revoke every partition from every consumer first. Cooperative assignors and the consumer rebalance protocol (KIP-848) revoke only the partitions that move.',
  cluster: { clock: 'virtual' },
  introduction: [
    'A rebalance redistributes the partitions of a consumer group. Two members must not own a partition at the same time, so the old owner first gives it up (revokes it). Until it is assigned again, its records wait.',
    'A broker, the group coordinator, directs this. Members learn of a rebalance from the responses to their periodic heartbeats. Our consumers model the Java consumer, but can stop halfway so that you can look.',
  ],
  settings: [
    { name: 'partitions', description: 'Partition count of the topic', values: ['6', '3', '9'] },
  ],
  topics: [TOPIC],
  links: [DOCS.rebalance, DOCS.consumerConfigs],
  steps: (stage, settings) => {
    const count = Number(settings.partitions)
    const moved = count / 3
    let group: Group
    /** Replaces the group with a new one of two members. */
    const start = async (groupId: string, protocol: GroupOptions['protocol']): Promise<void> => {
      await group?.end()
      group = new Group(stage, { groupId, protocol, topics: [TOPIC] })
      await group.join('anna', 'ben')
      group.history.length = 0
    }
    const prediction = {
      question: 'How many partitions are revoked?',
      choices: ['0', `${moved}`, `${count}`],
    }
    const halfway = async (statement: string, expected: number): Promise<readonly Finding[]> => {
      await group.joinHalfway('cleo')
      const revoked = revokedCount(group.history)
      return [historyTable(group.history), answer(revoked), claim(statement, revoked === expected)]
    }
    const finish = async (): Promise<readonly Finding[]> => {
      await group.settle()
      const isEven = group.members.every(({ partitions }) => partitions.length === moved)
      return [group.assignment, claim('Each member owns a third of the partitions.', isEven)]
    }
    return [
      {
        narration: `anna and ben share the ${count} partitions of ${TOPIC}. They use the range assignor, the Java consumer's default (partition.assignment.strategy).`,
        run: async () => {
          await stage.cluster.createTopic(TOPIC, { partitions: count })
          await start('eager', 'range')
          const owned = group.members.flatMap(({ partitions }) => partitions)
          return [group.assignment, claim('Each partition has one owner.', owned.length === count)]
        },
      },
      {
        narration:
          'cleo sends JoinGroup, and the coordinator tells anna and ben to rejoin. We stop before they receive their new assignments.',
        prediction,
        run: () => halfway('All partitions are revoked. This is the eager protocol.', count),
      },
      {
        narration:
          'We continue. One member, the group leader, has computed the assignment. Each member receives its share in a SyncGroup response.',
        consolePage: 'groups/eager/rebalances',
        run: finish,
      },
      {
        narration:
          'We repeat this in a new group with the cooperative-sticky assignor (KIP-429). cleo joins anna and ben, and again we stop halfway.',
        prediction,
        run: async () => {
          await start('cooperative', 'cooperative-sticky')
          return halfway("Only cleo's future share is revoked. The rest stays in use.", moved)
        },
      },
      {
        narration:
          'A member that has revoked partitions rejoins. This second rebalance assigns them to cleo.',
        consolePage: 'groups/cooperative/rebalances',
        run: finish,
      },
      {
        narration:
          'Finally, we use the consumer rebalance protocol (KIP-848, group.protocol=consumer). The group coordinator computes the assignment instead of a consumer, and sends it to each member in a heartbeat response.',
        consolePage: 'groups/new/rebalances',
        run: async () => {
          const { journal } = stage.cluster
          const after = journal.lastNumber
          await start('new', 'consumer')
          await group.join('cleo')
          const { history } = group
          const joins = journal.entries({ api: 'JoinGroup', after })
          return [
            historyTable(history),
            claim(
              "Again only cleo's share is revoked, and no member has to rejoin.",
              revokedCount(history) === moved && joins.length === 0,
            ),
            text(
              'This protocol has been generally available since Kafka 4.0, but the Java consumer uses it only with group.protocol=consumer.',
            ),
          ]
        },
      },
    ]
  },
}
