// The partitions and warnings of records that are produced again, with or without edits.

import { counted } from '../../../util/format.ts'
import { ATTEMPTS_HEADER, type Origin } from './dead-letter-headers.ts'
import type { RecordContent } from './packed-records.ts'

export interface TopicCount {
  readonly topic: string
  readonly count: number
}

/** Describes {@link fixedPartition} in a dialog. */
export const PARTITION_RULE =
  'a record that returns to its original topic goes to the partition in its headers, if they name one. Otherwise, the key selects the partition, as in the Java client'

/**
 * Returns a record's target partition, or undefined if there is a choice.
 *
 * @param byKey the partition of the record's key, if it has one
 */
export function fixedPartition(
  byKey: number | undefined,
  origin: Origin | undefined,
  topic: string,
  partitions: number,
): number | undefined {
  if (partitions === 1) return 0
  // The original producer may hash keys in another way, as librdkafka does by default.
  const original = origin?.topic === topic ? (origin.partition ?? -1) : -1
  return original >= 0 && original < partitions ? original : byKey
}

export const hasAttempts = ({ headers }: RecordContent): boolean =>
  headers.some(({ key }) => key === ATTEMPTS_HEADER)

/** @param count the number of records for which {@link hasAttempts} is true */
export function retryWarnings(count: number): string[] {
  if (count === 0) return []
  return [
    `For ${count} of the records, the header ${ATTEMPTS_HEADER} still counts the earlier attempts, so Spring may not retry them after another failure`,
  ]
}

export const topicCounts = (counts: ReadonlyMap<string, number>): TopicCount[] =>
  [...counts].map(([topic, count]) => ({ topic, count }))

export function countTopic(counts: Map<string, number>, topic: string): void {
  counts.set(topic, (counts.get(topic) ?? 0) + 1)
}

/** @param count the number of records whose original partition does not exist */
export function misplacedWarnings(count: number): string[] {
  if (count === 0) return []
  return [
    `The original partition of ${counted(count, 'record')} does not exist, so the key selects another one, which can differ from that of the key's other records`,
  ]
}
