import { storedModel } from '../../../admin/models.ts'
import { PartitionScan } from '../../../cluster-client/consumer/partition-scan.ts'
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
 * @throws UsageError if the ranges have records, and none of them has such a field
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
  for (const range of ranges) {
    for await (const fetched of new PartitionScan(brokers, range, scanOptions).responses()) {
      const models = Array.from(fetched.records(), (record) => storedModel(range, ...record))
      // The first record usually suffices, so the others are not decoded with it.
      for (const part of [models.slice(0, 1), models.slice(1)]) {
        if ((await selector.of(range.topic).decode(part)).some(endsSearch)) return
      }
    }
  }
  withUsageErrors('invalid filter', () => lookups.requireFields())
}
