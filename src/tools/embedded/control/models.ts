import {
  newRecordFields,
  optionalRecordFields,
  RecordModel,
  recordFields,
  recordModel,
} from '../../admin/models.ts'
import type { ShareRecordView } from '../../admin/views.ts'
import {
  anyObject,
  either,
  flag,
  integer,
  list,
  nullable,
  number,
  type Of,
  object,
  oneOf,
  type Schema,
  text,
} from '../../http/schema.ts'
import type { WaitFinding } from '../api/test-warnings.ts'
import { faultKinds } from '../faults/check-spec.ts'
import type { FaultSpec } from '../faults/fault-spec.ts'
import { PROFILE_NAMES } from '../options/profiles.ts'

/** JSON schemas of the control API's requests and responses. */

export const Health = object(
  {
    status: oneOf(['ok']),
    bootstrapServers: text("The value for the clients' bootstrap.servers."),
    clusterId: text(),
    nodeId: integer(),
    profile: oneOf(PROFILE_NAMES),
  },
  {
    currentServers: text(
      'In a cluster, the bootstrap servers that are not stopped, paused, isolated or fenced, if there are any.',
    ),
    schemaRegistryUrl: text('The URL of the schema registry, if it is enabled.'),
  },
)

export const decode = flag('Decode keys and values with their registered schemas (default: false).')

export const RecordPage = object(
  { records: list(RecordModel) },
  {
    next: list(
      object({ partition: integer(), from: integer() }),
      'The query that continues each partition with more than max records. Omitted if there is none.',
    ),
  },
)

const ShareState = oneOf(['available', 'acquired', 'acknowledged', 'archived'])
const ShareRecordModel = object(
  {
    ...recordFields,
    state: ShareState,
    deliveryCount: integer('Number of times that the record was delivered.'),
    memberId: nullable(text('The member that has acquired the record.')),
    lockedUntilMs: nullable(
      integer('When the acquisition lock expires, in ms since the Unix epoch.'),
    ),
  },
  optionalRecordFields,
)
export type ShareRecordModel = Of<typeof ShareRecordModel>
export const ShareRecords = object(
  { records: list(ShareRecordModel) },
  { truncated: flag('True if a partition has more than max records; otherwise omitted.') },
)
export const shareRecordQuery = {
  topic: text('Only this topic.'),
  partition: integer('Only this partition.', 0),
  state: ShareState,
  deliveryCount: integer('Minimum delivery count.', 0),
  max: integer('Maximum number of records per partition.', 0),
  decode,
}
export const Expired = object({ expired: integer('Number of records.') })

export const NewRecord = object({}, newRecordFields)
const SchemaSelector = nullable(
  either(
    text(),
    object({ subject: text() }, { version: integer(undefined, 1), message: text() }),
    "The subject to serialize with, or null for none (default: that of the topic's seed).",
  ),
)
export const NewRecords = object(
  { records: list(NewRecord) },
  { keySchema: SchemaSelector, valueSchema: SchemaSelector },
)

export const SeedUpload = object({ id: text() })

export const Entry = object(
  {
    number: integer('Sequence number of the request, starting at 1.'),
    broker: integer('Node id of the broker that received the request.'),
    api: text(),
    version: integer(),
    correlationId: integer(),
    clientId: nullable(text()),
    connection: text(),
    listener: text(),
    atMs: integer('Milliseconds since the Unix epoch.'),
    outcome: nullable(
      oneOf(['answered', 'unanswered', 'disconnected'], 'Null while the request is in flight.'),
    ),
    durationMs: nullable(number()),
    errors: list(text()),
    faults: list(integer('Id of a fault that fired on the request.')),
    requestBytes: integer(),
    responseBytes: integer(),
    request: anyObject("The request body, with the protocol's field names."),
    response: nullable(anyObject()),
  },
  {
    reasons: list(
      object(
        {
          kind: text('Such as wrong-sequence.'),
          message: text('Why the broker rejected the request.'),
        },
        {
          error: text('Omitted if the request succeeds here, but loses data on Apache Kafka.'),
          topic: text(),
          partition: integer(),
        },
      ),
    ),
  },
)
export type Entry = Of<typeof Entry>
export const Entries = object(
  {
    entries: list(Entry),
    lastNumber: integer('Number of the last request; 0 before the first.'),
  },
  { truncated: flag('True if entries exceed max or may have been evicted; otherwise omitted.') },
)

export const Warnings = object({
  warnings: list(
    object({
      kind: text('Such as retry-without-idempotence.'),
      subject: text('The client or group, and the topic.'),
      message: text('The behaviour, its risk and the remedy.'),
      evidence: list(object({ number: integer('Number of the journal entry.'), text: text() })),
    }),
  ),
})

export const FaultSpecModel: Schema<FaultSpec> = {
  type: 'object',
  required: ['kind'],
  properties: {
    kind: oneOf(faultKinds, 'The kind of fault.'),
    api: either(
      text(),
      list(text()),
      'A Kafka API name, a list of names, * for all, or a schema registry request such as GET /schemas/ids/*.',
    ),
    error: either(
      text(),
      integer(),
      'A Kafka error name or code. For the schema registry, an error_code or HTTP status.',
    ),
    message: text('The error message to return.'),
    when: oneOf(['before', 'after'], 'Whether to fire before or after the request is processed.'),
    ms: number('The delay or throttle time in milliseconds.'),
    max: integer('The highest API version; -1 disables the API.'),
    min: integer(),
    release: text('An Apache Kafka release, such as 2.8.'),
    path: text('A substring of the file path, or a /regular expression/.'),
    operation: oneOf(['read', 'write', 'sync']),
    code: text('The system error code (default: EIO).'),
    problem: text('The problem of a certificate: expired, foreign or otherHost.'),
    clientId: text('An exact name or a /regular expression/.'),
    topic: text('An exact name or a /regular expression/.'),
    partition: integer(),
    group: text('An exact name or a /regular expression/.'),
    transactionalId: text('An exact name or a /regular expression/.'),
    key: text('A record key, exact or as a /regular expression/.'),
    value: text('A record value, exact or as a /regular expression/.'),
    header: text('A record header as name or name=value, exact or as a /regular expression/.'),
    broker: integer('Node id.'),
    connection: text('A connection id, as shown in the journal.'),
    once: flag('Fire only on the first matching request.'),
    times: integer('Fire on this many matching requests.'),
    onCall: integer('Fire only on the nth matching request, counting from 1.'),
    probability: number('Fire on each matching request with this probability, from 0 to 1.'),
    seed: integer('Random seed for probability (default: 1).'),
  },
}
export const FaultModel = object({
  id: integer(),
  spec: FaultSpecModel,
  calls: integer('Number of matching requests, whether or not the fault fired.'),
  hits: integer('Number of times that the fault has fired.'),
  paused: integer('Number of requests that the fault is holding.'),
  isActive: flag('Whether the fault can still fire.'),
})
export const Faults = object({ faults: list(FaultModel) })
export const Rebalanced = object({ members: integer('Number of members.') })
export const Evicted = object({ members: integer('Number of removed members.') })
export const Redelivered = object({ partitions: integer('Number of affected partitions.') })

const BROKER_STATES = ['running', 'paused', 'stopped', 'failed'] as const
export const BrokerModel = object({
  nodeId: integer(),
  address: text('The host:port for clients.'),
  state: oneOf(
    BROKER_STATES,
    'A paused broker neither receives nor sends data. A failed one needs a stop and a start.',
  ),
})
export const Brokers = object({ brokers: list(BrokerModel) })

export const ClockModel = object({
  isVirtual: flag(),
  nowMs: integer('Milliseconds since the Unix epoch.'),
  now: text('The same time in ISO 8601.'),
})
export const Advance = object({
  advance: either(
    text(),
    number(),
    "A duration: milliseconds, or a number with a unit, such as '45s', '1.5h', '7d'.",
  ),
})

const removalFields = {
  topicsWithOwnRecords: list(
    text(),
    'The topics that lost records which neither the new data nor the seeds have.',
  ),
  undo: oneOf(
    ['kept', 'unneeded', 'earlier', 'impossible'],
    'impossible: the disk was full, or a partition was offline; unneeded: nothing was lost; earlier: nothing was saved, because only the earlier undo has such records.',
  ),
}
const snapshotFields = {
  id: text(),
  topics: integer('Number of topics.'),
  groups: integer('Number of groups.'),
  bytes: integer('Total size of the records.'),
}
export const SnapshotModel = object(snapshotFields)
export const RestoredSnapshot = object({ ...snapshotFields, ...removalFields })
export const Snapshots = object({ snapshots: list(SnapshotModel) })

export const AdvertisedListeners = object({
  address: nullable(text('host:port, or null to restore the default.')),
})

export const Seeded = object(
  { done: flag() },
  { warnings: list(text(), 'For example, that records are already past the retention time.') },
)

export const warningFields = {
  warnings: list(text(), 'Reasons why a test may pass wrongly. Absent if there are none.'),
  findings: list(
    object({
      level: oneOf(['warning', 'notice'], 'A notice must not fail a test.'),
      text: text(),
    }),
    'The same warnings, with their levels.',
  ),
}
export const DoneWithWarnings = object({ done: flag() }, warningFields)
export const findingsModel = (findings: readonly WaitFinding[]) =>
  findings.length > 0 ? { warnings: findings.map((each) => each.text), findings } : {}
export const warningsModel = (warnings: readonly string[]) =>
  findingsModel(warnings.map((warning) => ({ level: 'warning', text: warning })))

export const ResetResult = object(
  {
    done: flag(),
    topics: list(text(), 'The removed topics.'),
    groups: list(text(), 'The removed groups.'),
    ...removalFields,
  },
  warningFields,
)

/** Maximum number of records per partition in one response. */
export const MAX_RECORDS = 10_000

export function shareRecordModel(record: ShareRecordView): ShareRecordModel {
  const { state, deliveryCount, memberId, lockedUntilMs } = record
  return { ...recordModel(record), state, deliveryCount, memberId, lockedUntilMs }
}
