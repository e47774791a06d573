// The partitions and warnings of records that are produced again, with or without edits.

import { partitionForKey } from '../../client/partitioner.js'
import { ATTEMPTS_HEADER, type Origin } from './dead-letter-headers.js'
import type { RecordContent } from './produce-records.js'

export interface TopicCount {
  readonly topic: string
  readonly count: number
}

interface ResentRecord {
  readonly record: RecordContent
  readonly origin: Origin | undefined
}

/** Returns a record's target partition, or undefined if there is a choice. */
export function fixedPartition(
  { record, origin }: ResentRecord,
  topic: string,
  partitions: number,
): number | undefined {
  if (partitions === 1) return 0
  if (record.key !== null) return partitionForKey(record.key, partitions)
  // Without a key, only the original partition retains a record's order.
  const original = origin?.topic === topic ? (origin.partition ?? -1) : -1
  return original >= 0 && original < partitions ? original : undefined
}

/** Reports the records that return to their original topic, but to another partition. */
export function partitionWarnings(
  records: readonly ResentRecord[],
  targets: ReadonlyMap<string, { readonly partitions: number }>,
): string[] {
  const moved: Origin[] = []
  for (const { record, origin } of records) {
    if (record.key === null || origin?.partition === undefined) continue
    const target = targets.get(origin.topic)
    if (target === undefined) continue
    if (partitionForKey(record.key, target.partitions) !== origin.partition) moved.push(origin)
  }
  return countByTopic(moved).map(
    ({ topic, count }) =>
      `For ${count} of the records, the Java client's key hash selects a different partition of ${topic} than the original one. Their producer may use another partitioner, as librdkafka does by default`,
  )
}

export function retryWarnings(records: readonly { readonly record: RecordContent }[]): string[] {
  const { length } = records.filter(({ record }) =>
    record.headers.some(({ key }) => key === ATTEMPTS_HEADER),
  )
  if (length === 0) return []
  return [
    `For ${length} of the records, the header ${ATTEMPTS_HEADER} still counts the earlier attempts, so Spring may not retry them after another failure`,
  ]
}

export function countByTopic(origins: readonly { readonly topic: string }[]): TopicCount[] {
  const counts = new Map<string, number>()
  for (const { topic } of origins) counts.set(topic, (counts.get(topic) ?? 0) + 1)
  return [...counts].map(([topic, count]) => ({ topic, count }))
}
