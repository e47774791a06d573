/** Topic configs that Apache Kafka 4.0 removed. Like Kafka, a node ignores their metadata records. */
export const REMOVED_TOPIC_CONFIGS: ReadonlySet<string> = new Set([
  'message.downconversion.enable',
  'message.format.version',
  'message.timestamp.difference.max.ms',
])

/** The minimum segment size since Apache Kafka 4.0 (KIP-1030). */
export const MIN_SEGMENT_BYTES = 1_048_576

/** Raises a smaller segment size, which Apache Kafka 3 may have stored for a topic or broker, to the minimum. */
export function withValidSegmentBytes(
  stored: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const name = ['segment.bytes', 'log.segment.bytes'].find(
    (each) => Number(stored.get(each)) < MIN_SEGMENT_BYTES,
  )
  return name === undefined ? stored : new Map(stored).set(name, String(MIN_SEGMENT_BYTES))
}
