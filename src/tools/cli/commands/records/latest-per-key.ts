import { LatestRecords } from '../../../cluster-client/consumer/latest-records.ts'
import type { TopicRanges } from './topic-ranges.ts'

const MAX_KEYS = 1_000_000
const ADVICE = 'Read one partition at a time with --partition, or fewer records with --from'

/** Reads the ranges once, and restricts the further reads to the latest value of each key. @throws KafkaError */
export async function restrictToLatest({ reader, ranges }: TopicRanges): Promise<TopicRanges> {
  const latest = new LatestRecords(reader.options.topic, MAX_KEYS, ADVICE)
  reader.expect(ranges)
  for (const range of ranges) {
    await reader.read(range, (_batch, _at, record) => {
      latest.add(range.partition, record)
      return true
    })
  }
  for (const warning of latest.warnings()) reader.options.warn(warning)
  reader.restrictTo(latest.offsets())
  return { reader, ranges }
}
