export const PLAIN = 'plain'
/** A partition for each codec. */
export const CODECS = 'codecs'
export const IDEMPOTENT = 'idempotent'
export const COMPACTED = 'compacted'
/** A topic with LogAppendTime. */
export const APPEND_TIME = 'append-time'
/** A topic whose first records are deleted. */
export const TRIMMED = 'trimmed'
export const TRANSACTIONS = 'transactions'

/** A group that commits offsets without members. */
export const SIMPLE = 'simple'
/** A classic group whose member survives every broker swap. */
export const MEMBERS = 'members'
/** A group whose offsets are committed in transactions. */
export const TRANSACTIONAL = 'transactional'
/** A KIP-848 and a KIP-1071 group, whose members survive every broker swap. */
export const CONSUMERS = 'consumers'
export const STREAMS = 'streams'
export const GROUPS = [SIMPLE, MEMBERS, TRANSACTIONAL, CONSUMERS, STREAMS] as const
export const CONFIGURED_GROUP = 'configured'

/** The minimum that Kafka allows. */
const SEGMENT_BYTES = '1048576'
/** Less than the time between two batches, so that each starts a segment. */
const SEGMENT_MS = '1000'
const BASE_CONFIGS = { 'retention.ms': '-1', 'index.interval.bytes': '1000' }

export const TOPICS: Readonly<
  Record<
    string,
    { readonly partitions: number; readonly configs: Readonly<Record<string, string>> }
  >
> = {
  [PLAIN]: { partitions: 2, configs: { ...BASE_CONFIGS, 'segment.bytes': SEGMENT_BYTES } },
  [CODECS]: { partitions: 5, configs: { ...BASE_CONFIGS, 'segment.bytes': SEGMENT_BYTES } },
  [IDEMPOTENT]: { partitions: 1, configs: { ...BASE_CONFIGS, 'segment.ms': SEGMENT_MS } },
  [COMPACTED]: {
    partitions: 1,
    configs: {
      ...BASE_CONFIGS,
      'cleanup.policy': 'compact',
      'min.cleanable.dirty.ratio': '0',
      'segment.ms': SEGMENT_MS,
    },
  },
  [APPEND_TIME]: {
    partitions: 1,
    configs: { ...BASE_CONFIGS, 'message.timestamp.type': 'LogAppendTime' },
  },
  [TRIMMED]: {
    partitions: 1,
    configs: { ...BASE_CONFIGS, 'segment.ms': SEGMENT_MS, 'max.message.bytes': '2000' },
  },
  [TRANSACTIONS]: { partitions: 2, configs: { ...BASE_CONFIGS, 'segment.ms': SEGMENT_MS } },
}

/** The directories of the logs that have several segments. */
export const SEGMENTED = [
  ...Array.from({ length: 2 }, (_, i) => `${PLAIN}-${i}`),
  ...Array.from({ length: 5 }, (_, i) => `${CODECS}-${i}`),
  `${IDEMPOTENT}-0`,
  `${TRANSACTIONS}-0`,
]
