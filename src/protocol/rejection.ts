import { counted } from '../util/format.ts'
import { ZERO_UUID } from './codec/field.ts'
import { ErrorCode, errorName, errorText, KafkaError } from './errors.ts'

/** The cause of a rejected request, which its error code does not identify. It contains no record data. */
export type RejectionReason =
  /** The bytes of a batch violate its format. */
  | { readonly kind: 'malformed-batch'; readonly violation: string }
  | { readonly kind: 'missing-key' }
  | { readonly kind: 'schema-violation' }
  | { readonly kind: 'append-time-flag' }
  | {
      readonly kind: 'timestamp-out-of-range'
      readonly timestampMs: number
      readonly brokerTimeMs: number
    }
  | {
      readonly kind: 'batch-too-large' | 'record-too-large'
      readonly bytes: number
      readonly maxBytes: number
    }
  | { readonly kind: 'expansion-too-large'; readonly maxBytes: number }
  | {
      readonly kind: 'wrong-sequence'
      readonly expected: number
      readonly received: number
      /** Whether it is the first batch of its epoch in the partition. */
      readonly isFirst: boolean
    }
  | { readonly kind: 'stale-epoch'; readonly current: number; readonly received: number }
  | { readonly kind: 'missing-transactional-flag' }
  | { readonly kind: 'missing-transactional-id' }
  | { readonly kind: 'partition-not-in-transaction' }
  | { readonly kind: 'empty-protocol' }
  | {
      readonly kind: 'invalid-field'
      /** The name in the protocol reference. */
      readonly field: string
      readonly expected: string
      readonly received: string
    }
  /** The epoch of a fetch session or a share session. */
  | { readonly kind: 'session-epoch'; readonly expected: number; readonly received: number }
  | {
      readonly kind: 'unknown-fetch-session'
      readonly sessionId: number
      /** Completes "because", if the session has ended recently. */
      readonly end?: string | undefined
    }
  | {
      readonly kind: 'unknown-share-session'
      readonly groupId: string
      readonly memberId: string
      /** Completes "because", if the session has ended recently. */
      readonly end?: string | undefined
    }
  | { readonly kind: 'unknown-topic'; readonly topic: string }
  | { readonly kind: 'unknown-topic-id'; readonly topicId: string }
  | { readonly kind: 'unknown-partition'; readonly partition: number; readonly count: number }
  | {
      readonly kind: 'unknown-group'
      readonly groupId: string
      /** The generation or member epoch of the request, if it rules out a new group. */
      readonly epoch?: number | undefined
    }
  | {
      readonly kind: 'offset-out-of-range'
      readonly offset: number
      readonly startOffset: number
      readonly endOffset: number
    }
  /** An acknowledged record is not acquired by the member. */
  | { readonly kind: 'not-acquired'; readonly offset: number; readonly state: string }
  /** An open transaction has committed an offset for the partition. */
  | { readonly kind: 'pending-offset'; readonly producerId: number }
  | {
      readonly kind: 'not-authorized'
      readonly principal: string
      readonly operation: string
      readonly resource: string
    }
  /** samsa accepts this, but Apache Kafka drops all entries except the last. */
  | { readonly kind: 'repeated-partition'; readonly partition: number; readonly entries: number }
  | { readonly kind: 'other'; readonly description: string }

export function describeReason(reason: RejectionReason): string {
  switch (reason.kind) {
    case 'malformed-batch':
      return reason.violation.replace(/\.$/, '')
    case 'missing-key':
      return 'a record for a compacted topic has no key'
    case 'schema-violation':
      return "a record fails the topic's schema validation"
    case 'append-time-flag':
      return 'the batch has the timestamp type LogAppendTime'
    case 'timestamp-out-of-range':
      return `the timestamp ${reason.timestampMs} is too far from the broker's time, ${reason.brokerTimeMs}`
    case 'batch-too-large':
      return `the batch has ${reason.bytes} bytes, and the limit is ${reason.maxBytes}`
    case 'record-too-large':
      return `a record has ${reason.bytes} bytes, and the limit is ${reason.maxBytes}`
    case 'expansion-too-large':
      return `the records decompress to more than ${reason.maxBytes} bytes`
    case 'wrong-sequence':
      return `expected sequence number ${reason.expected}, but received ${reason.received}`
    case 'stale-epoch':
      return `the producer's epoch is ${reason.current}, but the batch has ${reason.received}`
    case 'missing-transactional-flag':
      return 'the producer has an open transaction, but the batch is not transactional'
    case 'missing-transactional-id':
      return 'a batch is transactional, but the request has no transactional id'
    case 'partition-not-in-transaction':
      return 'the partition is not part of an ongoing transaction of the producer'
    case 'empty-protocol':
      return 'the protocol type or the list of protocols is empty'
    case 'invalid-field':
      return `${reason.field} must be ${reason.expected}, but is ${reason.received}`
    case 'session-epoch':
      return `expected session epoch ${reason.expected}, but received ${reason.received}`
    case 'unknown-fetch-session':
      if (reason.end) return `fetch session ${reason.sessionId} has ended, because ${reason.end}`
      return `this broker has no fetch session ${reason.sessionId}, and only the epoch 0 opens one`
    case 'unknown-share-session': {
      const session = `share session of member ${reason.memberId} in group ${reason.groupId}`
      if (reason.end) return `the ${session} has ended, because ${reason.end}`
      return `this broker has no ${session}, and only a ShareFetch with the epoch 0 opens one`
    }
    case 'unknown-topic':
      return `topic ${reason.topic} does not exist`
    case 'unknown-topic-id':
      return `no topic has the id ${reason.topicId}`
    case 'unknown-partition':
      return `the topic has ${counted(reason.count, 'partition')}, but the request is for partition ${reason.partition}`
    case 'unknown-group':
      return `group ${reason.groupId} does not exist${reason.epoch === undefined ? '' : `, but the request has the epoch ${reason.epoch} of an existing member`}`
    case 'offset-out-of-range':
      return `offset ${reason.offset} is outside the log's range of ${reason.startOffset} to ${reason.endOffset}`
    case 'not-acquired':
      return `the member acknowledges offset ${reason.offset}, which ${reason.state}`
    case 'pending-offset':
      return `an open transaction of producer ${reason.producerId} has a pending offset for the partition`
    case 'not-authorized':
      return `${reason.principal} is denied ${reason.operation} on ${reason.resource}`
    case 'repeated-partition':
      return `partition ${reason.partition} has ${reason.entries} entries in the request, and Apache Kafka applies only the last one`
    case 'other':
      return reason.description
  }
}

/** An error with a reason for the log, the journal and the diagnosis. The response does not include the reason. */
export class RejectionError extends KafkaError {
  readonly reason: RejectionReason

  /** @param message defaults to the error name */
  constructor(code: ErrorCode, reason: RejectionReason, message?: string) {
    super(code, message)
    this.reason = reason
  }
}

/** An error code, with anything that can explain it. */
export interface ExplainableError {
  readonly code: number
  readonly reason?: RejectionReason | undefined
  readonly message?: string | null | undefined
}

/** The error codes that have only one cause. */
const SINGLE_CAUSES: ReadonlyMap<number, string> = new Map([
  [ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, 'the broker has no delegation.token.secret.key'],
  [ErrorCode.DELEGATION_TOKEN_EXPIRED, 'the token has expired'],
  [ErrorCode.DELEGATION_TOKEN_NOT_FOUND, 'no token has this HMAC'],
  [ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH, 'the user is not an owner or a renewer of the token'],
  [
    ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
    'the connection is not authenticated, or is authenticated with a token',
  ],
  [ErrorCode.ELECTION_NOT_NEEDED, 'the partition already has the leader that the election selects'],
  [ErrorCode.FENCED_LEADER_EPOCH, 'the partition has a later leader epoch than the request'],
  [ErrorCode.FENCED_STATE_EPOCH, 'the share partition has a later state epoch than the request'],
  [ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC, 'a member of the group is subscribed to the topic'],
  [ErrorCode.INVALID_GROUP_ID, 'groupId must not be empty'],
  [ErrorCode.INVALID_PRINCIPAL_TYPE, 'the type of a principal must be User'],
  [ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, 'the partition has no reassignment to cancel'],
  [ErrorCode.NON_EMPTY_GROUP, 'the group has members'],
  [ErrorCode.NOT_COORDINATOR, 'this broker is not the coordinator, which FindCoordinator returns'],
  [ErrorCode.TOPIC_DELETION_DISABLED, 'the broker has delete.topic.enable=false'],
  [ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, 'no producer has initialized the transactional id'],
])

/** Returns an error's reason, or else its message. An error whose message quotes a record needs a reason. */
export function reasonOf({ code, reason, message }: ExplainableError): RejectionReason | undefined {
  if (reason !== undefined) return reason
  const isSpecific = message && message !== errorName(code) && message !== errorText(code)
  const description = isSpecific ? message.replace(/\.$/, '') : SINGLE_CAUSES.get(code)
  return description === undefined ? undefined : otherReason(description)
}

export const otherReason = (description: string): RejectionReason => ({
  kind: 'other',
  description,
})

/** @param expected completes "FIELD must be" */
export function fieldReason(
  field: string,
  expected: string | number,
  received: string | number | bigint | boolean | null,
): RejectionReason {
  const text = typeof received === 'string' ? JSON.stringify(received) : String(received)
  return { kind: 'invalid-field', field, expected: String(expected), received: text }
}

/** Creates the error for a field with a wrong value. See {@link fieldReason}. */
export const invalidField = (
  code: ErrorCode,
  ...reason: Parameters<typeof fieldReason>
): RejectionError => new RejectionError(code, fieldReason(...reason))

/** Creates an error whose description is not sent to the client, unlike a message. */
export const explained = (code: ErrorCode, description: string): RejectionError =>
  new RejectionError(code, otherReason(description))

/** Translates an error's code. The result has the same reason, but no message. */
export function withCode(error: KafkaError, code: ErrorCode): KafkaError {
  const reason = reasonOf(error)
  if (reason === undefined) return new KafkaError(code, undefined, { cause: error })
  return Object.assign(new RejectionError(code, reason), { cause: error })
}

/** @param known the topic, if it exists */
export function missingPartition(
  topic: string,
  partition: number,
  known: { readonly partitions: { readonly size: number } } | undefined,
): RejectionReason {
  if (known === undefined) return { kind: 'unknown-topic', topic }
  return { kind: 'unknown-partition', partition, count: known.partitions.size }
}

export function unknownTopicId(topicId: string): RejectionReason {
  if (topicId !== ZERO_UUID) return { kind: 'unknown-topic-id', topicId }
  const expected = 'the id that Metadata returns'
  return { kind: 'invalid-field', field: 'topicId', expected, received: 'the zero UUID' }
}

/** @param epoch the request's generation or member epoch */
export const unknownGroup = (
  code: ErrorCode,
  groupId: string,
  { epoch, message }: { readonly epoch?: number | undefined; readonly message?: string } = {},
): RejectionError => new RejectionError(code, { kind: 'unknown-group', groupId, epoch }, message)
