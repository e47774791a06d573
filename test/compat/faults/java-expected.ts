import type { ApiName } from '../../../src/protocol/api-keys.ts'
import type { ErrorName } from '../../../src/protocol/errors.ts'

/** An injected error and the resulting exception class, or null if the client recovers. */
type Outcome = readonly [ErrorName, string | null]

/** The effect of a fault on an application that uses the Java client. */
export interface Expected {
  /** A retriable error, injected once. */
  readonly transient: Outcome
  /** A fatal error, injected on every request. */
  readonly permanent: Outcome
}

export const PRODUCER: Readonly<Partial<Record<ApiName, Expected>>> = {
  Produce: {
    transient: ['NOT_LEADER_OR_FOLLOWER', null],
    permanent: ['MESSAGE_TOO_LARGE', 'RecordTooLargeException'],
  },
  Metadata: {
    transient: ['LEADER_NOT_AVAILABLE', null],
    permanent: ['INVALID_TOPIC_EXCEPTION', 'InvalidTopicException'],
  },
  FindCoordinator: {
    transient: ['COORDINATOR_NOT_AVAILABLE', null],
    permanent: ['TRANSACTIONAL_ID_AUTHORIZATION_FAILED', 'TransactionalIdAuthorizationException'],
  },
  InitProducerId: {
    transient: ['CONCURRENT_TRANSACTIONS', null],
    permanent: ['PRODUCER_FENCED', 'ProducerFencedException'],
  },
  AddPartitionsToTxn: {
    transient: ['CONCURRENT_TRANSACTIONS', null],
    permanent: ['TOPIC_AUTHORIZATION_FAILED', 'TopicAuthorizationException'],
  },
  EndTxn: {
    transient: ['CONCURRENT_TRANSACTIONS', null],
    permanent: ['INVALID_TXN_STATE', 'InvalidTxnStateException'],
  },
}

export const CONSUMER: Readonly<Partial<Record<ApiName, Expected>>> = {
  Fetch: {
    transient: ['NOT_LEADER_OR_FOLLOWER', null],
    permanent: ['TOPIC_AUTHORIZATION_FAILED', 'TopicAuthorizationException'],
  },
  JoinGroup: {
    transient: ['UNKNOWN_MEMBER_ID', null],
    permanent: ['GROUP_AUTHORIZATION_FAILED', 'GroupAuthorizationException'],
  },
  SyncGroup: {
    transient: ['REBALANCE_IN_PROGRESS', null],
    permanent: ['GROUP_AUTHORIZATION_FAILED', 'GroupAuthorizationException'],
  },
  Heartbeat: {
    transient: ['REBALANCE_IN_PROGRESS', null],
    permanent: ['FENCED_INSTANCE_ID', 'FencedInstanceIdException'],
  },
  OffsetCommit: {
    transient: ['COORDINATOR_LOAD_IN_PROGRESS', null],
    permanent: ['GROUP_AUTHORIZATION_FAILED', 'GroupAuthorizationException'],
  },
  OffsetFetch: {
    transient: ['COORDINATOR_LOAD_IN_PROGRESS', null],
    permanent: ['GROUP_AUTHORIZATION_FAILED', 'GroupAuthorizationException'],
  },
}
