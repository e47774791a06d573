import { OFFSETS_TOPIC } from '../../../coordinator/group/offsets-topic.ts'
import { partitionForKey } from '../../../coordinator/partition-for-key.ts'
import { decode } from '../../../protocol/codec/index.ts'
import { OffsetCommitKey, OffsetCommitValue } from '../../../protocol/schema/group-records.ts'
import type { RecordView } from '../../admin/views.ts'
import { Group } from '../client/group.ts'
import { GroupConsumer } from '../client/group-consumer.ts'
import { answer, claim, rows, table, text } from '../finding.ts'
import type { Lab } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'orders'
const GROUP = 'billing'

/** Decodes a record of the offsets topic into a table row, if it is a commit. */
function commitRows({ keyBytes, valueBytes }: RecordView): string[][] {
  if (keyBytes!.readInt16BE() !== OffsetCommitKey.key) return []
  const { group, topic, partition } = decode(OffsetCommitKey, 0, keyBytes!, 2).value
  const { offset } = decode(OffsetCommitValue, valueBytes!.readInt16BE(), valueBytes!, 2).value
  return [[`${group}, ${topic}-${partition}`, `offset ${offset}`]]
}

export const offsets: Lab = {
  name: 'offsets',
  title: 'The group coordinator and committed offsets',
  summary:
    "A consumer's position exists only in its memory. A commit stores it as a record in __consumer_offsets, through the group coordinator. After a crash, the group repeats everything since the last commit.",
  introduction: [
    "A consumer's position is the offset of the next record that it will read. The committed offset is the position that its group last saved. One broker, the group coordinator, tracks the members and commits of a group.",
    'By default, the Java consumer commits automatically: if auto.commit.interval.ms has passed, poll() commits the positions that earlier polls reached. Our consumer models this on a simulated clock.',
  ],
  settings: [
    {
      name: 'auto.commit.interval.ms',
      description: 'Time between automatic commits',
      values: ['5000', '30000'],
    },
  ],
  topics: [TOPIC, OFFSETS_TOPIC],
  links: [DOCS.offsets, DOCS.consumerConfigs],
  cluster: {
    brokers: 3,
    clock: 'virtual',
    config: { 'offsets.topic.num.partitions': '3', 'offsets.topic.replication.factor': '1' },
  },
  steps: (stage, settings) => {
    const { cluster } = stage
    const intervalMs = Number(settings['auto.commit.interval.ms'])
    const isDue = intervalMs <= 6000
    const group = new Group(stage, { groupId: GROUP, topics: [TOPIC], protocol: 'range' })
    const anna = new GroupConsumer(stage, group, 'anna', intervalMs)
    const ben = new GroupConsumer(stage, group, 'ben')
    return [
      {
        narration:
          'anna joins the group billing. She first sends FindCoordinator to any broker. The hash of the group id selects a partition of the internal topic __consumer_offsets, which has 3 partitions here and 50 by default.',
        run: async () => {
          await stage.createTopic(TOPIC)
          await group.join('anna')
          const partition = partitionForKey(GROUP, 3)
          const { broker } = cluster.journal.entries({ api: 'SyncGroup' }).at(-1)!
          return [
            claim(
              `The coordinator is broker ${broker}, because it leads ${OFFSETS_TOPIC}-${partition}.`,
              broker === cluster.leaderOf(OFFSETS_TOPIC, partition)!.nodeId,
            ),
          ]
        },
      },
      {
        narration: `anna polls and receives a, b and c. Six seconds later, she polls again and receives d and e. Her commit interval is ${intervalMs / 1000} seconds.`,
        prediction: { question: 'What is the committed offset?', choices: ['None', '3', '5'] },
        run: async () => {
          await stage.send('shop', TOPIC, ['a', 'b', 'c'])
          await anna.poll()
          await group.elapse(6000)
          await stage.send('shop', TOPIC, ['d', 'e'])
          await anna.poll()
          const committed = (await cluster.group(GROUP).offsets())[0]?.offset ?? 'None'
          return [
            table(['POSITION', 'COMMITTED'], [[...anna.positions.values(), committed]]),
            answer(committed),
            claim(
              isDue
                ? 'The second poll committed only the records of the first.'
                : 'No commit was due yet.',
              committed === (isDue ? 3 : 'None'),
            ),
          ]
        },
      },
      {
        narration:
          'anna crashes. A minute later, ben takes over. Without a committed offset, he would start at the first record (auto.offset.reset=earliest).',
        prediction: { question: 'How many records does ben receive?', choices: ['0', '2', '5'] },
        run: async () => {
          await group.crash('anna')
          await group.elapse(60_000)
          await group.join('ben')
          const cells = await ben.poll()
          return [
            rows({ label: 'ben', cells }),
            answer(cells.length),
            claim('ben repeats the uncommitted records.', cells.length === (isDue ? 2 : 5)),
          ]
        },
      },
      {
        narration:
          'ben commits explicitly, like commitSync() in Java. We read __consumer_offsets like any other topic, and decode the commits.',
        run: async () => {
          await ben.commit()
          const commits = (await stage.read('operator', OFFSETS_TOPIC)).flatMap(commitRows)
          return [
            table(['KEY', 'VALUE'], commits),
            claim('Each commit is a record.', commits.length === (isDue ? 2 : 1)),
            text(
              'The latest record for a key applies. It holds the next offset to read. The other records in this log store the members of the group.',
            ),
          ]
        },
      },
    ]
  },
}
