import { Group, type GroupOptions } from '../client/group.ts'
import { answer, claim, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPICS = ['orders', 'payments']
const LARGE = 'clicks'
const CLICKS = 9

const countOf = ({ members }: Group, name: string): number =>
  members.find((member) => member.name === name)!.partitions.length

const owners = ({ members }: Group): ReadonlyMap<string, string> =>
  new Map(members.flatMap(({ name, partitions }) => partitions.map((each) => [each, name])))

export const assignors: Lab = {
  name: 'assignors',
  title: 'Partition assignment: range, round-robin and sticky',
  summary:
    'The range assignor gives the same partition numbers of each topic to the same consumer, which can be unbalanced. Round-robin is balanced. The sticky assignors are balanced too, and move as few partitions as possible when a member leaves.',
  introduction: [
    'Within a consumer group, each partition is assigned to one member. An assignor is the rule that decides which. In the classic group protocol, one of the consumers runs it. The consumers in this lab model the assignors of the Java consumer.',
  ],
  settings: [
    {
      name: 'partitions',
      description: 'Partition count of orders and of payments',
      values: ['3', '4'],
    },
  ],
  topics: [LARGE, ...TOPICS],
  links: [DOCS.consumerConfigs],
  steps: (stage, settings) => {
    const count = Number(settings.partitions)
    const extra = count % 2
    const groups: Group[] = []
    const group = async (options: GroupOptions, ...members: readonly string[]): Promise<Group> => {
      for (const other of groups.splice(0)) await other.end()
      const next = new Group(stage, options)
      groups.push(next)
      await next.join(...members)
      return next
    }
    /** @returns the owner of each partition before and after ben leaves */
    const withoutBen = async (protocol: GroupOptions['protocol']) => {
      const options = { groupId: `${protocol}-of-three`, topics: [LARGE], protocol }
      const three = await group(options, 'anna', 'ben', 'cleo')
      const before = owners(three)
      await three.leave('ben')
      const after = owners(three)
      const moved = [...before].filter(([partition, owner]) => {
        return owner !== 'ben' && after.get(partition) !== owner
      })
      return { before, after, moved: moved.length }
    }
    return [
      {
        narration: `Two consumers, anna and ben, subscribe to two topics with ${count} partitions each: ${TOPICS.join(' and ')}. They use the range assignor, the Java consumer's default.`,
        consolePage: 'groups/range',
        prediction: yesOrNo('Do both get the same number of partitions?'),
        run: async () => {
          for (const name of TOPICS) await stage.cluster.createTopic(name, { partitions: count })
          const options = { groupId: 'range', topics: TOPICS, protocol: 'range' } as const
          const range = await group(options, 'anna', 'ben')
          return [
            range.assignment,
            answer(countOf(range, 'anna') === countOf(range, 'ben')),
            claim(
              `anna is assigned ${count + extra} partitions, and ben ${count - extra}.`,
              countOf(range, 'anna') === count + extra && countOf(range, 'ben') === count - extra,
            ),
            text(
              'The range assignor divides each topic separately, and the first members get the extra partitions of every topic. In return, orders-1 and payments-1 go to the same consumer, which can join them if the topics are co-partitioned.',
            ),
          ]
        },
      },
      {
        narration:
          'We repeat this with the round-robin assignor, which assigns the partitions of all topics to the members in turn.',
        consolePage: 'groups/roundrobin',
        run: async () => {
          const options = { groupId: 'roundrobin', topics: TOPICS, protocol: 'roundrobin' } as const
          const roundRobin = await group(options, 'anna', 'ben')
          return [
            roundRobin.assignment,
            claim(
              `Each consumer is assigned ${count} partitions.`,
              countOf(roundRobin, 'anna') === count,
            ),
          ]
        },
      },
      {
        narration: `Three consumers share the ${CLICKS} partitions of ${LARGE}, and ben leaves the group. His 3 partitions must be reassigned. We compare the owners before and after, with the round-robin and sticky assignors.`,
        consolePage: 'groups/sticky-of-three',
        run: async () => {
          await stage.cluster.createTopic(LARGE, { partitions: CLICKS })
          const roundRobin = await withoutBen('roundrobin')
          const sticky = await withoutBen('sticky')
          const partitions = [...roundRobin.before.keys()].sort()
          return [
            table(
              [
                'PARTITION',
                'ROUND-ROBIN BEFORE',
                'ROUND-ROBIN AFTER',
                'STICKY BEFORE',
                'STICKY AFTER',
              ],
              partitions.map((each) => [
                each,
                roundRobin.before.get(each)!,
                roundRobin.after.get(each)!,
                sticky.before.get(each)!,
                sticky.after.get(each)!,
              ]),
            ),
            claim(
              "Round-robin also moves partitions between anna and cleo. Sticky moves only ben's.",
              roundRobin.moved > 0 && sticky.moved === 0,
            ),
            text(
              'Moving a partition has a cost: its new consumer must rebuild any local state for it. Kafka Streams and the consumer rebalance protocol (KIP-848) are sticky by default.',
            ),
          ]
        },
      },
    ]
  },
}
