import { claim, type Finding, table, text } from '../finding.js'
import type { Lab } from '../lab.js'

const TOPIC = 'news'

export const retention: Lab = {
  name: 'retention',
  title: 'When Kafka deletes records',
  summary:
    'Kafka retains records whether or not they have been consumed, and deletes them by age or log size. It deletes whole segments, so an old record remains until the newest record in its segment expires.',
  cluster: { clock: 'virtual' },
  steps: (stage) => {
    const { cluster } = stage
    const report = async (value: string): Promise<void> => {
      const reporter = await stage.producer('reporter', { topic: TOPIC })
      reporter.add(null, value)
      await reporter.flush()
    }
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
        narration: `The topic ${TOPIC} retains records for an hour (retention.ms). We produce one record, and a consumer reads it twice.`,
        consolePage: `topics/${TOPIC}`,
        run: async () => {
          await cluster.createTopic(TOPIC, {
            partitions: 1,
            configs: { 'retention.ms': 60 * 60_000 },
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
        run: async () => {
          await cluster.clock.advance('50m')
          await report('late news')
          await cluster.clock.advance('20m')
          const { values, display } = await found()
          return [
            display,
            claim('The first record is still in the log.', values.includes('early news')),
            text(
              'Both records are in the same segment file, and Kafka deletes a segment only when its newest record has expired. By default, a segment rolls at 1 GiB or after 7 days (segment.bytes, segment.ms). So retention.ms is a minimum, not a maximum.',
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
    ]
  },
}
