import { partitionName } from '../../../../protocol/topic-partition.ts'
import type { KafkaOperations } from '../../context/kafka-operations.ts'

/** Offsets by topic and partition. A plain number applies to all partitions. */
export type GivenOffsets = Readonly<Record<string, number | Readonly<Record<string, number>>>>

/** Returns a warning for each committed offset from which a consumer cannot fetch. */
export async function outsideOffsetWarnings(
  operations: KafkaOperations,
  given: GivenOffsets,
): Promise<string[]> {
  const warnings: string[] = []
  for (const [topic, offsets] of Object.entries(given)) {
    // The commit does not depend on this lookup, and reports its own errors.
    const { partitions } = await operations.topic(topic).catch(() => ({ partitions: [] }))
    for (const { partition, logStartOffset: start, logEndOffset: end } of partitions) {
      const offset = typeof offsets === 'number' ? offsets : offsets[partition]
      if (offset === undefined || start === null || end === null) continue
      if (start <= offset && offset <= end) continue
      const bound = offset < start ? `starts at ${start}` : `ends at ${end}`
      warnings.push(
        `offset ${offset} is outside ${partitionName({ topic, partition })}, which ${bound}; a consumer will apply its auto.offset.reset`,
      )
    }
  }
  return warnings
}
