import { storedModel } from '../../../admin/models.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import { PartitionScan } from '../../../cluster-client/consumer/partition-scan.ts'
import { EARLIEST, LATEST, offsetIn } from '../../../cluster-client/list-offsets.ts'
import { type FindObstacle, obstacleFinder } from '../../../record-io/display/filter-obstacle.ts'
import {
  type Condition,
  comparesWithNull,
  positiveOf,
  type RecordFilter,
  recordFilter,
  TypeMismatches,
} from '../../../record-io/display/record-filter.ts'
import { withUsageErrors } from '../../parsing/usage.ts'
import type { DecodedRecord } from './record-decoder.ts'
import type { RecordSelector } from './record-selector.ts'
import type { TopicRanges } from './topic-ranges.ts'

/** The read itself reports damaged records. */
const skip = (): 'skip' => 'skip'

/** Looks for the fields and the enum symbols that conditions name. */
class NameSearch {
  readonly lookups = new TypeMismatches()
  readonly #equalities: readonly Condition[]
  readonly #tests: readonly RecordFilter[]
  readonly #obstacles: readonly FindObstacle[]
  /** A record that cannot be decoded may have any field, and the read reports it. */
  #hasUndecodable = false
  #mayHaveEnums = false

  constructor(conditions: readonly Condition[]) {
    const fields = conditions.map((each) => ({ ...each, operator: 'exists' }) as const)
    this.#equalities = conditions
      .map(positiveOf)
      .filter((each) => each.operator === 'is' && !comparesWithNull(each))
    this.#tests = [...fields, ...this.#equalities].map((each) => recordFilter([each], this.lookups))
    this.#obstacles = fields.map((field) => obstacleFinder([field]))
  }

  /** @returns whether the search is complete */
  add({ data, decoded }: DecodedRecord): boolean {
    for (const test of this.#tests) test(data, decoded)
    this.#hasUndecodable ||= this.#obstacles.some((find) => find(data, decoded, false))
    this.#mayHaveEnums ||= this.#hasUndecodable || Boolean(decoded.keyTypes ?? decoded.valueTypes)
    if (this.#lacksField) return false
    return !this.#mayHaveEnums || this.#equalities.every((each) => this.lookups.hasSuccess(each))
  }

  get #lacksField(): boolean {
    return !this.#hasUndecodable && this.lookups.absentFields.length > 0
  }

  get lacksName(): boolean {
    return this.#lacksField || this.lookups.unknownSymbols.length > 0
  }

  /** @throws TypeError if {@link lacksName} */
  check(): void {
    if (this.#lacksField) this.lookups.requireFields()
    this.lookups.requireSymbols()
  }
}

/**
 * Reads a topic until it has seen each field and each enum symbol that the filters name, usually in its first record.
 * A misspelt one would otherwise select no record or, with `!=`, all of them.
 *
 * @throws UsageError if the ranges have records, and no record of their partitions has such a field or symbol
 */
export async function requireFields(
  selector: RecordSelector,
  { reader, ranges }: TopicRanges,
): Promise<void> {
  const fields = selector.conditions.filter(({ place }) => place === 'json' || place === 'key json')
  if (fields.length === 0) return
  const search = new NameSearch(fields)
  const endsSearch = (record: DecodedRecord): boolean => search.add(record)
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
  if (await isFoundIn(ranges)) return
  await selector.acceptDeclaredNames(search.lookups)
  if (!search.lacksName) return
  // The range of a periodic job can lack an optional field.
  const starts = await reader.offsetsAt(EARLIEST)
  const ends = await reader.offsetsAt(LATEST, options.isolation)
  const others = ranges.flatMap(({ topic, partition, from, to }) => [
    { topic, partition, from: offsetIn(starts, topic, partition), to: from },
    { topic, partition, from: to, to: offsetIn(ends, topic, partition) },
  ])
  if (await isFoundIn(others)) return
  await selector.acceptDeclaredNames(search.lookups)
  withUsageErrors('invalid filter', () => search.check())
}
