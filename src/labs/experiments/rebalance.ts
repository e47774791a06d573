import { Group, type GroupOptions } from '../client/group.js'
import type { AssignmentChange } from '../client/member.js'
import { claim, type Finding, table, text } from '../finding.js'
import type { Lab } from '../lab.js'

const TOPIC = 'orders'
const PARTITIONS = 6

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
  cluster: {
    config: {
      // The heartbeat interval of KIP-848 members, 5 seconds by default.
      'group.consumer.min.heartbeat.interval.ms': '50',
      'group.consumer.heartbeat.interval.ms': '50',
    },
  },
  steps: (stage) => {
    const groups: Group[] = []
    /** Adds a third consumer to a group of two. @returns the resulting revocations and assignments */
    const thirdJoins = async (
      options: Omit<GroupOptions, 'topics'>,
    ): Promise<readonly AssignmentChange[]> => {
      for (const group of groups.splice(0)) await group.end()
      const group = new Group(stage, { ...options, topics: [TOPIC] })
      groups.push(group)
      await group.join('anna', 'ben')
      const before = group.history.length
      await group.join('cleo')
      return group.history.slice(before)
    }
    return [
      {
        narration: `anna and ben are in one consumer group, each with 3 of the ${PARTITIONS} partitions of ${TOPIC}. Then cleo joins. They use the range assignor, the Java consumer's default (partition.assignment.strategy).`,
        consolePage: 'groups/eager/rebalances',
        run: async () => {
          await stage.cluster.createTopic(TOPIC, { partitions: PARTITIONS })
          const history = await thirdJoins({ groupId: 'eager', protocol: 'range' })
          return [
            historyTable(history),
            claim(
              'All 6 partitions are revoked so that cleo can be assigned 2.',
              revokedCount(history) === PARTITIONS,
            ),
            text(
              'This is the eager protocol: every member revokes all its partitions, rejoins the group and receives a new assignment.',
            ),
          ]
        },
      },
      {
        narration: 'We repeat this with the cooperative-sticky assignor (KIP-429).',
        consolePage: 'groups/cooperative/rebalances',
        run: async () => {
          const history = await thirdJoins({
            groupId: 'cooperative',
            protocol: 'cooperative-sticky',
          })
          return [
            historyTable(history),
            claim(
              'Only the 2 partitions that move to cleo are revoked.',
              revokedCount(history) === 2,
            ),
            text(
              'This takes two rebalances. In the first, members learn which partitions to revoke. After revoking them, they rejoin, and the second rebalance assigns those partitions to cleo.',
            ),
          ]
        },
      },
      {
        narration:
          'Finally, we use the consumer rebalance protocol (KIP-848, group.protocol=consumer). The group coordinator computes the assignment instead of a consumer, and sends it to each member in a heartbeat response.',
        consolePage: 'groups/new/rebalances',
        run: async () => {
          const { journal } = stage.cluster
          const after = journal.lastNumber
          const history = await thirdJoins({ groupId: 'new', protocol: 'consumer' })
          const joins = journal.entries({ api: 'JoinGroup', after })
          return [
            historyTable(history),
            claim(
              'Again only 2 partitions are revoked, and no member has to rejoin.',
              revokedCount(history) === 2 && joins.length === 0,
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
