import { Group } from '../client/group.ts'
import { PartitionConsumer } from '../client/partition-consumer.ts'
import { answer, type Bar, bars, claim, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'mails'
const GROUP = 'sender'
/** Records produced per minute to each of the two partitions. */
const PRODUCED = 15
const MINUTES = 4

export const lag: Lab = {
  name: 'lag',
  title: 'The lag of a slow consumer',
  summary:
    "Consumer lag is the number of records that a group has yet to consume: each partition's high watermark minus the committed offset. Adding consumers reduces it, but only up to one consumer per partition.",
  introduction: [
    'Producers do not wait for consumers. If records arrive faster than a group processes them, the unread records accumulate in the log. Their number is the lag of the group.',
  ],
  settings: [
    {
      name: 'rate',
      description: 'Records that one consumer can process per minute',
      values: ['20', '10'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.operations],
  steps: (stage, settings) => {
    const rate = Number(settings.rate)
    const growth = 2 * PRODUCED - rate
    const { cluster } = stage
    const group = new Group(stage, { groupId: GROUP, topics: [TOPIC], protocol: 'range' })
    const offsets = () => cluster.group(GROUP).offsets()
    const minute = async (): Promise<number> => {
      const shop = await stage.producer('shop', { topic: TOPIC })
      for (const partition of [0, 1]) {
        for (let mail = 0; mail < PRODUCED; mail++) shop.add(null, 'Dear customer', partition)
      }
      await shop.flush()
      const committed = new Map((await offsets()).map((each) => [each.partition, each.offset]))
      for (const member of group.members) {
        for (const name of member.partitions) {
          const partition = Number(name.slice(TOPIC.length + 1))
          const from = committed.get(partition) ?? 0
          const max = rate / member.partitions.length
          const mails = await stage.read(member.name, TOPIC, { partition, from, max })
          // Like a real consumer, it fetches ahead, which shows its position in the diagram.
          const client = await stage.client(member.name)
          const next = new PartitionConsumer(client, TOPIC, { partition, maxWaitMs: 0 })
          next.position = from + mails.length
          await next.poll()
          await member.commit(new Map([[name, from + mails.length]]))
        }
      }
      return cluster.group(GROUP).lag(TOPIC)
    }
    const minutes = async (first: number): Promise<readonly Bar[]> => {
      const lags: Bar[] = []
      for (let at = first; at < first + MINUTES; at++) {
        lags.push({ label: `minute ${at}`, value: await minute() })
      }
      return lags
    }
    return [
      {
        narration: `A shop produces ${2 * PRODUCED} emails per minute to a topic with 2 partitions. anna, a consumer in the group ${GROUP}, can process ${rate} per minute. We simulate ${MINUTES} minutes.`,
        consolePage: `groups/${GROUP}`,
        run: async () => {
          await cluster.createTopic(TOPIC, { partitions: 2 })
          await group.join('anna')
          const lags = await minutes(1)
          return [
            bars(...lags),
            claim(
              `The lag grows by ${growth} records per minute.`,
              lags.every(({ value }, at) => value === growth * (at + 1)),
            ),
          ]
        },
      },
      {
        narration:
          "Where does that number come from? For each partition, Kafka tracks the high watermark (the end of the readable log) and the group's committed offset.",
        consolePage: `groups/${GROUP}`,
        run: async () => {
          const committed = await offsets()
          const ends = cluster.topic(TOPIC).partitions()
          const lines = committed.map(({ partition, offset, lag }) => {
            return { partition, end: ends[partition]!.highWatermark, offset, lag }
          })
          return [
            table(
              ['PARTITION', 'HIGH WATERMARK', 'COMMITTED', 'LAG'],
              lines.map(({ partition, end, offset, lag }) => [partition, end, offset, lag]),
            ),
            claim(
              'Lag is the high watermark minus the committed offset.',
              lines.every(({ end, offset, lag }) => lag === end - offset),
            ),
            text(
              "Lag is based on the committed offset, not on the consumer's position, so a consumer that commits once a minute always appears to lag.",
            ),
          ]
        },
      },
      {
        narration:
          'ben joins the group and is assigned one of the partitions. He is as fast as anna.',
        consolePage: `groups/${GROUP}`,
        prediction: yesOrNo('Does the group catch up within 4 minutes?'),
        run: async () => {
          await group.join('ben')
          const lags = await minutes(MINUTES + 1)
          return [
            bars(...lags),
            answer(lags.at(-1)!.value === 0),
            claim(
              `The lag now ${rate > growth ? 'falls' : 'grows'} by ${Math.abs(growth - rate)} records per minute.`,
              lags.at(-1)!.value === MINUTES * (2 * growth - rate),
            ),
          ]
        },
      },
      {
        narration: 'A third consumer, cleo, joins the group.',
        consolePage: `groups/${GROUP}`,
        prediction: yesOrNo('Do all three consumers get work?'),
        run: async () => {
          await group.join('cleo')
          const idle = group.members.filter(({ partitions }) => partitions.length === 0)
          return [
            group.assignment,
            answer(idle.length === 0),
            claim('One of the three consumers is idle.', idle.length === 1),
            text(
              'Within a consumer group, each partition is assigned to one consumer. If you may need ten consumers later, create ten partitions now: adding partitions changes how keys map to them (see the lab keys).',
            ),
          ]
        },
      },
    ]
  },
}
