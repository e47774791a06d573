import { storedModel } from '../../../admin/models.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import { PartitionScan } from '../../../cluster-client/consumer/partition-scan.ts'
import { EARLIEST, LATEST, offsetIn } from '../../../cluster-client/list-offsets.ts'
import { obstacleFinder } from '../../../record-io/display/filter-obstacle.ts'
import { recordFilter, TypeMismatches } from '../../../record-io/display/record-filter.ts'
import { withUsageErrors } from '../../parsing/usage.ts'
import type { DecodedRecord } from './record-decoder.ts'
import type { RecordSelector } from './record-selector.ts'
import type { TopicRanges } from './topic-ranges.ts'

/** The read itself reports damaged records. */
const skip = (): 'skip' => 'skip'

/**
 * Reads a topic until it has seen each field that the filters name, usually in its first record. A misspelt field
 * would otherwise select no record or, with `!=`, all of them.
 *
 * @throws UsageError if the ranges have records, and no record of their partitions has such a field
 */
export async function requireFields(
  selector: RecordSelector,
  { reader, ranges }: TopicRanges,
): Promise<void> {
  const fields = selector.conditions
    .filter(({ place }) => place === 'json' || place === 'key json')
    .map((condition) => ({ ...condition, operator: 'exists' }) as const)
  if (fields.length === 0) return
  const lookups = new TypeMismatches()
  const tests = fields.map((field) => recordFilter([field], lookups))
  const obstacles = fields.map((field) => obstacleFinder([field]))
  const endsSearch = ({ data, decoded }: DecodedRecord): boolean => {
    for (const test of tests) test(data, decoded)
    // A record that cannot be decoded may have the field, and the read reports it.
    return lookups.absentFields.length === 0 || obstacles.some((find) => find(data, decoded, false))
  }
  const { brokers, topicId, options } = reader
  const scanOptions = { topicId, isolation: options.isolation, onDamage: skip }
  const isFoundIn = async (searched: readonly OffsetRange[]): Promise<boolean> => {
    for (const range of searched) {
      for await (const fetched of new PartitionScan(brokers, range, scanOptions).responses()) {
        const models = Array.from(fetched.records(), (record) => storedModel(range, ...record))
        // The first record usually suffices, so the others are not decoded with it.
        for (const part of [models.slice(0, 1), models.slice(1)]) {
          if ((await selector.of(range.topic).decode(part)).some(endsSearch)) return true
        }
      }
    }
    return false
  }
  if ((await isFoundIn(ranges)) || lookups.absentFields.length === 0) return
  // The range of a periodic job can lack an optional field.
  const starts = await reader.offsetsAt(EARLIEST)
  const ends = await reader.offsetsAt(LATEST, options.isolation)
  const others = ranges.flatMap(({ topic, partition, from, to }) => [
    { topic, partition, from: offsetIn(starts, topic, partition), to: from },
    { topic, partition, from: to, to: offsetIn(ends, topic, partition) },
  ])
  if (await isFoundIn(others)) return
  withUsageErrors('invalid filter', () => lookups.requireFields())
}
