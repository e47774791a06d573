// Assigns error responses and closed connections to rules.

import { ErrorCode, type ErrorName, isRetriableCode } from '../../../../protocol/errors.ts'
import type { FailureEvent } from '../../history/failures.ts'
import { COMMAND_CLIENT_ID } from '../evidence/history-view.ts'
import type { RuleName } from '../rules/rules.ts'

const ERROR_RULES: Readonly<Partial<Record<ErrorName, RuleName>>> = {
  COORDINATOR_NOT_AVAILABLE: 'no-coordinator',
  FENCED_INSTANCE_ID: 'duplicate-instance-id',
  INCONSISTENT_GROUP_PROTOCOL: 'inconsistent-protocol',
  INVALID_PRODUCER_EPOCH: 'producer-fenced',
  INVALID_RECORD: 'invalid-record',
  INVALID_REPLICATION_FACTOR: 'replication-factor',
  INVALID_SESSION_TIMEOUT: 'invalid-session-timeout',
  INVALID_TIMESTAMP: 'invalid-timestamp',
  INVALID_TOPIC_EXCEPTION: 'invalid-topic',
  INVALID_TRANSACTION_TIMEOUT: 'invalid-transaction-timeout',
  MESSAGE_TOO_LARGE: 'record-too-large',
  NOT_ENOUGH_REPLICAS: 'not-enough-replicas',
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: 'not-enough-replicas',
  OFFSET_OUT_OF_RANGE: 'offset-out-of-range',
  OUT_OF_ORDER_SEQUENCE_NUMBER: 'out-of-order-sequence',
  PRODUCER_FENCED: 'producer-fenced',
  SASL_AUTHENTICATION_FAILED: 'authentication-failed',
  UNKNOWN_TOPIC_ID: 'recreated-topic',
  UNKNOWN_TOPIC_OR_PARTITION: 'missing-topic',
  UNRELEASED_INSTANCE_ID: 'duplicate-instance-id',
  UNSUPPORTED_SASL_MECHANISM: 'sasl-mechanism',
}

/** Clients recover from these by rejoining or reinitializing, although Kafka does not call them retriable. */
const RECOVERABLE: ReadonlySet<ErrorName> = new Set([
  'FENCED_MEMBER_EPOCH',
  'ILLEGAL_GENERATION',
  'REBOOTSTRAP_REQUIRED',
  'STALE_MEMBER_EPOCH',
  'UNKNOWN_MEMBER_ID',
  'UNKNOWN_PRODUCER_ID',
])
/** The answers to an admin client that checks for an object, or ensures a state. */
const ANSWERS =
  /_NOT_FOUND$|^UNKNOWN_TOPIC|^TOPIC_ALREADY_EXISTS$|^ELECTION_NOT_NEEDED$|^NO_REASSIGNMENT|_DISABLED$/

const MEMBER_APIS = /GroupHeartbeat$|^OffsetCommit$/

export const isAdminApi = (api = ''): boolean =>
  /Describe|Alter|Delete|^Create|^Elect|^List(?!Offsets)/.test(api)

/** Returns the rule of a failure, or undefined if a correct client can cause it on purpose. */
export function ruleOf({ api, error, refusal }: FailureEvent): RuleName | undefined {
  if (refusal === 'tls-handshake-abandoned') return 'tls-handshake-failed'
  if (refusal === 'incomplete-request') return 'invalid-request'
  // The other codes have rules of the same name.
  if (refusal !== undefined) return refusal
  if (error === undefined) return api ? 'failed-request' : 'invalid-request'
  if ((isAdminApi(api) || api === 'OffsetFetch') && ANSWERS.test(error)) return undefined
  // The topic already has at least the requested number of partitions.
  if (api === 'CreatePartitions' && error === 'INVALID_PARTITIONS') return undefined
  if (api === 'LeaveGroup' || api?.includes('Telemetry')) return undefined
  if (error.endsWith('AUTHORIZATION_FAILED')) return 'not-authorized'
  if (api === 'SaslHandshake' && error === 'ILLEGAL_SASL_STATE') return 'sasl-not-enabled'
  if (api === 'OffsetCommit' && error === 'UNKNOWN_MEMBER_ID') return 'commit-rejected'
  if (error === 'GROUP_ID_NOT_FOUND' && MEMBER_APIS.test(api ?? '')) return 'lost-group'
  if (api === 'DeleteRecords') return 'failed-request'
  return ERROR_RULES[error] ?? 'failed-request'
}

/** Whether clients recover from an error in normal operation, such as after a leader change. */
export const isTransient = (error: ErrorName): boolean =>
  RECOVERABLE.has(error) || isRetriableCode(ErrorCode[error])

/** Whether an error is a normal response to one of samsa's commands, which request the offsets from every broker. */
export const isExpectedByCommand = (
  clientId: string | null,
  api: string | null,
  error: string | null,
): boolean =>
  clientId === COMMAND_CLIENT_ID && api === 'ListOffsets' && error === 'NOT_LEADER_OR_FOLLOWER'
