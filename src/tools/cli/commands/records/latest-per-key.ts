import { LatestRecords } from '../../../cluster-client/consumer/latest-records.ts'
import { openBounds, type RecordRange } from './record-range.ts'
import type { TopicRanges } from './topic-ranges.ts'

const MAX_KEYS = 1_000_000
const ADVICE = 'Read one partition at a time with --partition, or fewer records with --from'

/** Reads the ranges once, and restricts the further reads to the latest value of each key. @throws KafkaError */
export async function restrictToLatest(
  { reader, ranges }: TopicRanges,
  selection: RecordRange,
): Promise<TopicRanges> {
  const latest = new LatestRecords(reader.options.topic, MAX_KEYS, ADVICE)
  reader.expect(ranges)
  for (const range of ranges) {
    await reader.read({ ...range, ...openBounds(selection) }, (_batch, _at, record) => {
      latest.add(range.partition, record)
      return true
    })
  }
  for (const warning of latest.warnings()) reader.options.warn(warning)
  const offsets = latest.offsets()
  reader.restrictTo(offsets, latest)
  // The first read can have started later, and ended later.
  const covering = ranges.map((range) => {
    const own = offsets.get(range.partition) ?? []
    const to = Math.max(range.to, (own.at(-1) ?? -1) + 1)
    return { ...range, ...openBounds(selection), from: own[0] ?? to, to }
  })
  return { reader, ranges: covering }
}
