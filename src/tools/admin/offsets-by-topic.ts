import type { OffsetToCommit } from './views.ts'

/** Offsets by topic, then by partition. A single number applies to all partitions. */
export type OffsetsByTopic = Readonly<Record<string, number | Readonly<Record<number, number>>>>

/** Expands the offsets into one commit per partition. */
export function commitsOf(
  offsets: OffsetsByTopic,
  partitionsOf: (topic: string) => readonly number[],
): readonly OffsetToCommit[] {
  return Object.entries(offsets).flatMap(([topic, given]) => {
    const each =
      typeof given === 'number'
        ? partitionsOf(topic).map((partition) => [partition, given] as const)
        : Object.entries(given).map(([partition, offset]) => [Number(partition), offset] as const)
    return each.map(([partition, offset]) => ({ topic, partition, offset: BigInt(offset) }))
  })
}
