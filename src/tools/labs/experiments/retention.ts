import { answer, claim, type Finding, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'news'
const MIB = 1024 * 1024

export const retention: Lab = {
  name: 'retention',
  title: 'When Kafka deletes records',
  summary:
    'Kafka retains records whether or not they have been consumed, and deletes them by age or log size. It deletes whole segments, so an old record remains until the newest record in its segment expires.',
  cluster: { clock: 'virtual' },
  introduction: [
    'A partition is stored as a series of files, called segments. The broker appends to the newest one, and starts (rolls) another when it is too large or too old. The retention settings of a topic limit how much of the log is kept.',
  ],
  settings: [
    {
      name: 'segment.ms',
      description: 'Age at which a segment rolls: 7 days or 30 minutes',
      values: ['604800000', '1800000'],
    },
  ],
  topics: [TOPIC, 'photos'],
  links: [DOCS.topicConfigs],
  steps: (stage, settings) => {
    const segmentMinutes = Number(settings['segment.ms']) / 60_000
    const hasRolled = segmentMinutes < 50
    const { cluster } = stage
    const report = (value: string) => stage.send('reporter', TOPIC, [value])
    /** Reads the records and their current ages. */
    const found = async () => {
      const records = await stage.read('reader', TOPIC)
      const ages = records.map(({ timestampMs }) => (cluster.clock.now() - timestampMs) / 60_000)
      const values = records.map(({ value }) => value!)
      const rows = records.map(({ offset, value }, at) => [offset, value, Math.round(ages[at]!)])
      const display: Finding = table(['OFFSET', 'RECORD', 'AGE IN MINUTES'], rows)
      return { values, display }
    }
    return [
      {
        narration: `The topic ${TOPIC} retains records for an hour (retention.ms), and rolls a segment after ${hasRolled ? '30 minutes' : '7 days'} (segment.ms). We produce one record, and a consumer reads it twice.`,
        consolePage: `topics/${TOPIC}`,
        run: async () => {
          await cluster.createTopic(TOPIC, {
            partitions: 1,
            configs: { 'retention.ms': 60 * 60_000, ...settings },
          })
          await report('early news')
          await found()
          const { values, display } = await found()
          return [
            display,
            claim(
              'The second read also returns the record: consuming deletes nothing.',
              values.length === 1,
            ),
            text(
              'A traditional message queue would have removed it. In Kafka, any number of consumer groups can read it.',
            ),
          ]
        },
      },
      {
        narration:
          'This cluster has a virtual clock. We advance it by 50 minutes, produce another record and advance it by 20 more. The first record is now over an hour old.',
        consolePage: `log-files/${TOPIC}-0`,
        prediction: yesOrNo('Is the first record deleted?'),
        run: async () => {
          await cluster.clock.advance('50m')
          await report('late news')
          await cluster.clock.advance('20m')
          const { values, display } = await found()
          return [
            display,
            answer(!values.includes('early news')),
            claim(
              hasRolled
                ? 'The first record had its own segment, which is deleted.'
                : 'The first record remains, because both records are in one segment.',
              values.includes('early news') !== hasRolled,
            ),
            text(
              'Kafka deletes a segment only when its newest record has expired. By default, a segment rolls at 1 GiB or after 7 days (segment.bytes, segment.ms). So retention.ms is a minimum, not a maximum.',
            ),
          ]
        },
      },
      {
        narration: 'After another 50 minutes, the second record is also over an hour old.',
        consolePage: `log-files/${TOPIC}-0`,
        run: async () => {
          await cluster.clock.advance('50m')
          const { values } = await found()
          await report('fresh news')
          const after = await found()
          const { logStartOffset } = cluster.topic(TOPIC).partitions()[0]!
          return [
            after.display,
            claim('Both records are deleted.', values.length === 0),
            claim(
              'Offsets are not reused: the next record has offset 2, not 0.',
              logStartOffset === 2,
            ),
            text(
              'A consumer that was offline for this long finds its offset out of range. auto.offset.reset decides where it resumes; latest skips the records produced in the meantime.',
            ),
          ]
        },
      },
      {
        narration:
          'The topic photos is limited by size: 2 MiB for each partition (retention.bytes), in segments of up to 1 MiB. We produce 6 photos of 0.6 MiB, so each needs its own segment. Then 10 minutes pass.',
        prediction: { question: 'How many photos remain?', choices: ['3', '4', '6'] },
        run: async () => {
          await stage.createTopic('photos', [[0]], {
            'retention.bytes': 2 * MIB,
            'segment.bytes': MIB,
          })
          await stage.send('reporter', 'photos', Array(6).fill('x'.repeat(0.6 * MIB)))
          await cluster.clock.advance('10m')
          const { logStartOffset, logEndOffset, size } = cluster.logOf(0, 'photos')!
          return [
            table(['FIRST OFFSET', 'SIZE IN MiB'], [[logStartOffset, (size / MIB).toFixed(1)]]),
            answer(logEndOffset - logStartOffset),
            claim(
              'The oldest segments are deleted, but only while at least retention.bytes remains.',
              logStartOffset > 0 && size >= 2 * MIB,
            ),
          ]
        },
      },
    ]
  },
}
