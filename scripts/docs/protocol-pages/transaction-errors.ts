import type { ApiName } from '../../../src/protocol/api-keys.ts'
import { ErrorCode, type ErrorName, isRetriableCode } from '../../../src/protocol/errors.ts'

/** The reactions of a transactional client, which docs/protocol/exactly-once.md defines. */
export type Action = 'retry' | 'abort and rewind' | 'reinitialize' | 'rejoin' | 'stop'

export interface ErrorRow {
  readonly apis: readonly ApiName[]
  /** `other` stands for every error that is not retriable and has no row of its own. */
  readonly errors: readonly ErrorName[] | 'other'
  readonly action: Action
  readonly note: string
}

const ADDS: readonly ApiName[] = ['AddPartitionsToTxn', 'AddOffsetsToTxn']

/**
 * The behavior of the Java client of Apache Kafka 4.4. An error without a row is retried if it is
 * retriable, and otherwise stops the client.
 *
 * `test/compat/transaction-errors` compares the producer's rows with that client, and
 * `test/oracle/rules` all rows with Apache Kafka's responses.
 */
export const errorRows: readonly ErrorRow[] = [
  {
    apis: ['ApiVersions'],
    errors: ['UNSUPPORTED_VERSION'],
    action: 'retry',
    note: 'Use a version from the range in the response.',
  },
  {
    apis: ['FindCoordinator'],
    errors: ['GROUP_AUTHORIZATION_FAILED'],
    action: 'abort and rewind',
    note: 'The error repeats until the client has an ACL for the group.',
  },
  {
    apis: ['InitProducerId'],
    errors: ['CONCURRENT_TRANSACTIONS'],
    action: 'retry',
    note: 'The coordinator is completing the previous transaction.',
  },
  {
    apis: ['InitProducerId'],
    errors: ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'],
    action: 'stop',
    note: 'Do not send -1 as the id and epoch instead: that fences the newer instance.',
  },
  {
    apis: ADDS,
    errors: ['CONCURRENT_TRANSACTIONS'],
    action: 'retry',
    note: 'Usual directly after EndTxn.',
  },
  {
    apis: ADDS,
    errors: ['TRANSACTION_ABORTABLE'],
    action: 'abort and rewind',
    note: '',
  },
  {
    apis: ADDS,
    errors: [
      'PRODUCER_FENCED',
      'INVALID_PRODUCER_EPOCH',
      'INVALID_PRODUCER_ID_MAPPING',
      'INVALID_TXN_STATE',
      'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
    ],
    action: 'stop',
    note: '',
  },
  {
    apis: ['AddPartitionsToTxn'],
    errors: 'other',
    action: 'abort and rewind',
    note: 'For OPERATION_NOT_ATTEMPTED, follow the error of the other partitions.',
  },
  {
    apis: ['AddOffsetsToTxn'],
    errors: ['GROUP_AUTHORIZATION_FAILED'],
    action: 'abort and rewind',
    note: 'The error repeats until the client has an ACL for the group.',
  },
  {
    apis: ['Produce'],
    errors: ['CONCURRENT_TRANSACTIONS', 'NOT_ENOUGH_REPLICAS'],
    action: 'retry',
    note: 'Usual directly after EndTxn. The leader also returns NOT_ENOUGH_REPLICAS if it cannot reach the transaction coordinator.',
  },
  {
    apis: ['Produce'],
    errors: ['OUT_OF_ORDER_SEQUENCE_NUMBER'],
    action: 'reinitialize',
    note: 'If an earlier batch of the partition is still being retried, retry this one after it instead.',
  },
  {
    apis: ['Produce'],
    errors: ['INVALID_PRODUCER_EPOCH'],
    action: 'reinitialize',
    note: 'The transaction has timed out, or another instance has taken over. The response to the abort decides whether the client continues.',
  },
  {
    apis: ['Produce'],
    errors: ['TRANSACTION_ABORTABLE', 'INVALID_TXN_STATE'],
    action: 'reinitialize',
    note: 'The partition is not in the transaction.',
  },
  {
    apis: ['Produce'],
    errors: [
      'INVALID_PRODUCER_ID_MAPPING',
      'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
      'CLUSTER_AUTHORIZATION_FAILED',
      'PRODUCER_FENCED',
      'UNSUPPORTED_VERSION',
    ],
    action: 'stop',
    note: '',
  },
  {
    apis: ['Produce'],
    errors: 'other',
    action: 'reinitialize',
    note: 'For example MESSAGE_TOO_LARGE, INVALID_RECORD or TOPIC_AUTHORIZATION_FAILED. The same batch fails again, so change it or stop.',
  },
  {
    apis: ['TxnOffsetCommit'],
    errors: ['CONCURRENT_TRANSACTIONS'],
    action: 'retry',
    note: 'Usual directly after EndTxn.',
  },
  {
    apis: ['TxnOffsetCommit'],
    errors: [
      'STALE_MEMBER_EPOCH',
      'ILLEGAL_GENERATION',
      'UNKNOWN_MEMBER_ID',
      'GROUP_ID_NOT_FOUND',
      'FENCED_INSTANCE_ID',
    ],
    action: 'abort and rewind',
    note: '**Never retry with a newer member epoch or generation**: another member may have processed the same records. Send a heartbeat between the abort and the rewind.',
  },
  {
    apis: ['TxnOffsetCommit'],
    errors: ['TRANSACTION_ABORTABLE', 'GROUP_AUTHORIZATION_FAILED'],
    action: 'abort and rewind',
    note: '',
  },
  {
    apis: ['TxnOffsetCommit'],
    errors: ['INVALID_PRODUCER_EPOCH', 'INVALID_PRODUCER_ID_MAPPING', 'INVALID_TXN_STATE'],
    action: 'stop',
    note: 'INVALID_PRODUCER_EPOCH can also mean that the transaction has timed out.',
  },
  {
    apis: ['EndTxn'],
    errors: ['CONCURRENT_TRANSACTIONS'],
    action: 'retry',
    note: 'Usual after a lost response.',
  },
  {
    apis: ['EndTxn'],
    errors: ['TRANSACTION_ABORTABLE'],
    action: 'abort and rewind',
    note: 'If the request was already an abort, stop.',
  },
  {
    apis: ['EndTxn'],
    errors: [
      'PRODUCER_FENCED',
      'INVALID_PRODUCER_EPOCH',
      'INVALID_PRODUCER_ID_MAPPING',
      'INVALID_TXN_STATE',
    ],
    action: 'stop',
    note: 'Another instance has taken over, the transactional id has expired, or the transaction has timed out.',
  },
  {
    apis: ['ConsumerGroupHeartbeat'],
    errors: ['FENCED_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID'],
    action: 'rejoin',
    note: 'Unless the member was leaving.',
  },
  {
    apis: ['Heartbeat'],
    errors: ['REBALANCE_IN_PROGRESS'],
    action: 'rejoin',
    note: 'The member still owns its partitions, so it can commit the open transaction instead of aborting it.',
  },
  {
    apis: ['Heartbeat', 'SyncGroup'],
    errors: ['ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID'],
    action: 'rejoin',
    note: '',
  },
  {
    apis: ['SyncGroup'],
    errors: ['REBALANCE_IN_PROGRESS'],
    action: 'rejoin',
    note: '',
  },
  {
    apis: ['JoinGroup'],
    errors: ['MEMBER_ID_REQUIRED'],
    action: 'retry',
    note: 'Use the member id from the response.',
  },
  {
    apis: ['JoinGroup'],
    errors: ['UNKNOWN_MEMBER_ID', 'REBALANCE_IN_PROGRESS'],
    action: 'rejoin',
    note: '',
  },
  {
    apis: ['OffsetFetch'],
    errors: ['UNSTABLE_OFFSET_COMMIT'],
    action: 'retry',
    note: 'Do not fetch the partition yet, and keep sending heartbeats. After a crash of another member, this lasts until its transaction times out.',
  },
  {
    apis: ['OffsetFetch'],
    errors: ['STALE_MEMBER_EPOCH'],
    action: 'retry',
    note: 'Send a heartbeat first, and use its epoch and assignment.',
  },
  {
    apis: ['OffsetFetch'],
    errors: ['UNKNOWN_MEMBER_ID'],
    action: 'rejoin',
    note: 'The Java consumer reports the error, and rejoins after its next heartbeat.',
  },
  {
    apis: ['Fetch'],
    errors: ['OFFSET_OUT_OF_RANGE'],
    action: 'stop',
    note: 'The records are gone, as after retention. The Java consumer applies `auto.offset.reset` unless it is `none`, which skips or repeats records.',
  },
  {
    apis: ['Fetch'],
    errors: ['CORRUPT_MESSAGE'],
    action: 'stop',
    note: '',
  },
  {
    apis: ['Fetch'],
    errors: [
      'INVALID_FETCH_SESSION_EPOCH',
      'FETCH_SESSION_ID_NOT_FOUND',
      'FETCH_SESSION_TOPIC_ID_ERROR',
    ],
    action: 'retry',
    note: 'Send a full fetch. A client without fetch sessions never gets these errors.',
  },
  {
    apis: ['Fetch'],
    errors: ['UNKNOWN_SERVER_ERROR'],
    action: 'retry',
    note: '',
  },
  {
    apis: ['ListOffsets'],
    errors: ['TOPIC_AUTHORIZATION_FAILED'],
    action: 'stop',
    note: '',
  },
  {
    apis: ['ListOffsets'],
    errors: 'other',
    action: 'retry',
    note: '',
  },
]

/** Looks up an error in the order that the page describes. */
export function actionAfter(api: ApiName, error: ErrorName): Action {
  const rows = errorRows.filter(({ apis }) => apis.includes(api))
  const named = rows.find(({ errors }) => errors !== 'other' && errors.includes(error))
  if (named !== undefined) return named.action
  if (isRetriableCode(ErrorCode[error])) return 'retry'
  return rows.find(({ errors }) => errors === 'other')?.action ?? 'stop'
}
