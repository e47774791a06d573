// Counts and lists the records of an end state.
import { counted, listed } from '../../../util/format.ts'
import {
  type EndState,
  inTopics,
  type PartitionState,
  type Partitions,
  recordsIn,
  type StoredRecord,
} from '../evidence/end-state.ts'
import { countsOf } from './result-matching.ts'

export type Selector = (record: StoredRecord, partition: PartitionState) => boolean

export function describe(
  title: string,
  partitions: Partitions,
  selects: Selector,
): readonly string[] {
  return partitions.flatMap((each) => {
    const offsets = each.records
      .filter((record) => selects(record, each))
      .map(({ offset }) => offset)
    const starts = offsets.filter((offset, i) => offsets[i - 1] !== offset - 1)
    const ends = offsets.filter((offset, i) => offsets[i + 1] !== offset + 1)
    const ranges = starts.map((start, i) =>
      start === ends[i] ? `${start}` : `${start}-${ends[i]}`,
    )
    if (offsets.length === 0) return []
    return `${title}: ${counted(offsets.length, 'record')} in ${each.topic}-${each.partition} at ${listed(ranges)}`
  })
}

export const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0)

export const sizeOf = (state: EndState, topic: string): number =>
  recordsIn(inTopics(state, [topic])).length

export const countIf = (partitions: Partitions, selects: Selector): number =>
  sum(partitions.map((at) => at.records.filter((each) => selects(each, at)).length))

export const countsIn = (partitions: Partitions): ReadonlyMap<string, number> =>
  countsOf(recordsIn(partitions).map(({ hash }) => hash))
