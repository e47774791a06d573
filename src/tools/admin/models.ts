import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import type { LogRecord } from '../../protocol/records/record.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import { base64IfBinary } from '../http/json.ts'
import {
  anyObject,
  anything,
  either,
  flag,
  integer,
  list,
  mapOf,
  nullable,
  number,
  type Of,
  object,
  oneOf,
  text,
} from '../http/schema.ts'
import { gapText, type ListingGap } from './inspect/coordinators.ts'
import { recordTexts } from './inspect/record-view.ts'
import type { GroupState, PartitionView, RecordView } from './views.ts'

const MAX_INT32 = 2 ** 31 - 1

const partitionOffset = nullable(integer('Null if the partition is unavailable.'))
const Partition = object(
  {
    partition: integer(),
    leader: integer('Node id of the leader; -1 if there is none.'),
    leaderEpoch: integer(),
    replicas: list(integer('Node id of a replica.')),
    isr: list(integer('Node id of an in-sync replica.')),
    isAvailable: flag('False if no leader can report the offsets.'),
    logStartOffset: partitionOffset,
    highWatermark: partitionOffset,
    lastStableOffset: partitionOffset,
    logEndOffset: partitionOffset,
  },
  {
    isLocalReplica: flag(
      "Present if the leader is in another process. The offsets are then the local follower's, and can be stale.",
    ),
  },
)

const usesLocalReplicas = flag(
  "Present if the result is based on a local follower's offsets, which can be stale.",
)

export function partitionModel({ isEndUnknown, ...view }: PartitionView): Of<typeof Partition> {
  if (view.isAvailable) return isEndUnknown ? { ...view, logEndOffset: null } : view
  return {
    ...view,
    logStartOffset: null,
    highWatermark: null,
    lastStableOffset: null,
    logEndOffset: null,
  }
}

export const TopicName = object(
  {
    name: text(),
    partitionCount: integer(),
    messageCount: integer(
      'The high watermark minus the log start offset, summed over the available partitions.',
    ),
  },
  {
    unavailablePartitions: integer('Number of partitions that are not counted, if there are any.'),
    usesLocalReplicas,
  },
)

export function topicSummary(
  name: string,
  partitions: readonly PartitionView[],
): Of<typeof TopicName> {
  const available = partitions.filter(({ isAvailable }) => isAvailable)
  const unavailablePartitions = partitions.length - available.length
  return {
    name,
    partitionCount: partitions.length,
    messageCount: available.reduce(
      (sum, each) => sum + each.highWatermark - each.logStartOffset,
      0,
    ),
    ...(unavailablePartitions > 0 && { unavailablePartitions }),
    ...(available.some((each) => each.isLocalReplica) && { usesLocalReplicas: true }),
  }
}

export const Topics = object({ topics: list(TopicName) })

export const Topic = object({
  name: text(),
  configs: anyObject('Topic-level config overrides, by name.'),
  partitions: list(Partition),
})

export const NewConfigs = mapOf(either(text(), either(number(), flag())), 'Kafka configs, by name.')
export const newPartitions = integer(
  'Number of partitions (default: num.partitions).',
  1,
  MAX_INT32,
)
export const NewTopic = object({ name: text() }, { partitions: newPartitions, configs: NewConfigs })

const Header = object(
  { name: text(), value: nullable(text('Decoded as UTF-8.')) },
  { valueBase64: text('The value in Base64, if it is not valid UTF-8.') },
)

export const recordFields = {
  topic: text(),
  partition: integer(),
  offset: integer(),
  timestampMs: integer('Milliseconds since the Unix epoch.'),
  timestampType: oneOf(['CreateTime', 'LogAppendTime']),
  key: nullable(text('Decoded as UTF-8.')),
  value: nullable(text('Decoded as UTF-8; null for a tombstone.')),
  headers: list(Header),
  producerId: integer('-1 if there is none.'),
  producerEpoch: integer(),
  isTransactional: flag(),
}

export const optionalRecordFields = {
  keyBase64: text('The key in Base64, if it is not valid UTF-8.'),
  valueBase64: text('The value in Base64, if it is not valid UTF-8.'),
  decodedKey: anything('Like decodedValue, for the key.'),
  decodedValue: anything(
    'With decode, the value as decoded with its schema. A number that a double would round is a string.',
  ),
}

/** A key or value that is not valid UTF-8 is also given in Base64. */
export const RecordModel = object(recordFields, optionalRecordFields)
export type RecordModel = Of<typeof RecordModel>

export const Records = object({ records: list(RecordModel) })
/** Default limit on the records returned per partition. */
export const DEFAULT_MAX_RECORDS = 1000
/** Converts a record to its JSON form. */
export function recordModel(record: RecordView): RecordModel {
  const { keyBytes, valueBytes, ...rest } = record
  return withBase64(rest, keyBytes, valueBytes)
}

/** Like {@link recordModel}, for a record of a batch. */
export function storedModel(
  { topic, partition }: TopicPartition,
  batch: Buffer,
  at: number,
  record: Omit<LogRecord, 'sequence'>,
): RecordModel {
  return withBase64(recordTexts(topic, partition, batch, at, record), record.key, record.value)
}

function withBase64(texts: RecordModel, key: Buffer | null, value: Buffer | null): RecordModel {
  const keyBase64 = base64IfBinary(texts.key, key)
  const valueBase64 = base64IfBinary(texts.value, value)
  if (keyBase64 !== undefined) Object.assign(texts, { keyBase64 })
  if (valueBase64 !== undefined) Object.assign(texts, { valueBase64 })
  return texts
}

const RecordValue = anything(
  'A string, null, or {"base64": …} for bytes. Any other value is sent as JSON.',
)

export const newRecordFields = {
  partition: integer("Default: chosen by the key's hash, as in the Java client.", 0, MAX_INT32),
  key: RecordValue,
  value: RecordValue,
  headers: either(
    anyObject(),
    list(object({ name: text(), value: RecordValue })),
    'Values by name, or a list if a name repeats.',
  ),
  timestamp: either(
    integer(),
    text(),
    'Milliseconds since the Unix epoch, or an ISO 8601 date (default: now).',
  ),
}

export const Produced = object({ produced: integer('Number of records.') })

const Assignment = object({ topic: text(), partitions: list(integer()) })
const GROUP_STATES = [
  'Empty',
  'PreparingRebalance',
  'CompletingRebalance',
  'Assigning',
  'Reconciling',
  'Stable',
  'Dead',
  'NotReady',
] as const satisfies readonly GroupState[]

export const GroupStateModel = oneOf(GROUP_STATES)

const Tasks = object({ active: list(text()), standby: list(text()), warmup: list(text()) })

export const Group = object({
  groupId: text(),
  state: GroupStateModel,
  type: oneOf(['classic', 'consumer', 'share', 'streams', 'unknown']),
  members: list(
    object(
      {
        memberId: text(),
        instanceId: nullable(text()),
        clientId: text(),
        clientHost: text(),
        subscription: list(text()),
        assignment: list(Assignment),
      },
      { tasks: Tasks },
    ),
  ),
})

export const MissingPart = object(
  { error: text('The name of the error code.'), message: text() },
  {
    nodeId: integer('The broker whose request has failed.'),
    partitions: list(integer(), "The affected partitions of the coordinator's internal topic."),
    groupId: text('A group that cannot be described.'),
  },
)
const missingFields = { missing: list(MissingPart, 'Absent if the list is complete.') }

export function missingModel(gaps: readonly ListingGap[]): { missing?: Of<typeof MissingPart>[] } {
  const missing = gaps.map((gap) => {
    const code = gap.error instanceof KafkaError ? gap.error.code : ErrorCode.UNKNOWN_SERVER_ERROR
    return { ...gap, error: errorName(code), message: gapText(gap) }
  })
  return missing.length > 0 ? { missing } : {}
}

export const Groups = object({ groups: list(Group) }, missingFields)

const LAG = 'The high watermark minus the offset, or 0 if no readable records remain.'
const placeFields = { topic: text(), partition: integer() }
const commitFields = { ...placeFields, offset: integer(), metadata: nullable(text()) }
const lagIfKnown = nullable(integer(`${LAG} Null if it is unknown, as without a leader.`))
const outsideLog = object({
  logStartOffset: integer('The first offset of the log. A lower commit has lost unread records.'),
  highWatermark: integer('The end of the log. A higher commit is not a valid position.'),
})

export const CommittedOffset = object({ ...commitFields, lag: integer(LAG) })
export const CommittedOffsets = object(
  {
    offsets: list(object({ ...commitFields, lag: lagIfKnown }, { outsideLog })),
    uncommitted: list(
      object({ ...placeFields, lag: lagIfKnown }),
      'The assigned partitions without a committed offset.',
    ),
    lag: nullable(
      integer(
        'Total lag of the group, including partitions without a committed offset. Null if the lag of a partition is unknown.',
      ),
    ),
  },
  { usesLocalReplicas },
)

export const OffsetsByTopic = mapOf(
  either(integer(undefined, 0), mapOf(integer(undefined, 0))),
  'Offsets by topic, then by partition. A single number applies to all partitions.',
)

export const NewOffsets = object({ offsets: OffsetsByTopic })

export const Transactions = object(
  {
    transactions: list(
      object({
        transactionalId: text(),
        state: text(),
        producerId: integer(),
        producerEpoch: integer(),
        timeoutMs: integer(),
        startedMs: integer('Milliseconds since the Unix epoch; -1 if no transaction is open.'),
        partitions: list(Assignment),
      }),
    ),
  },
  missingFields,
)

export const Fencing = object({ producerId: integer(), producerEpoch: integer() })

export const Done = object({ done: flag() })
