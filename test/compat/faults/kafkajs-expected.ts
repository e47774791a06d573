import type { ApiName } from '../../../src/protocol/api-keys.ts'
import type { ErrorName } from '../../../src/protocol/errors.ts'

const CLOSED = 'KafkaJSConnectionClosedError'
const TIMED_OUT = 'KafkaJSRequestTimeoutError'
const NO_COORDINATOR = 'KafkaJSGroupCoordinatorNotFound'
const NO_BROKER = 'KafkaJSNoBrokerAvailableError'

/** The effect of a fault on the application. */
export type Outcome =
  /** The application only sees a delay. */
  | 'recovers'
  /** A consumer crashes, and is started again by kafkajs. */
  | `restarts after ${string}`
  /** The application gets an error. */
  | `fails: ${string}`

export interface Expected {
  /** The highest version that kafkajs supports. */
  readonly version: number
  /** A retriable error, injected once. */
  readonly transient: readonly [ErrorName, Outcome | readonly [Outcome, Outcome]]
  /** A fatal error, injected on every request. */
  readonly permanent: readonly [ErrorName, Outcome]
  /** Two outcomes are listed if the result depends on timing. */
  readonly disconnected: Outcome | readonly [Outcome, Outcome]
  readonly dropped: Outcome
}

export const PRODUCER: Readonly<Partial<Record<ApiName, Expected>>> = {
  Produce: {
    version: 7,
    transient: ['NOT_LEADER_OR_FOLLOWER', 'recovers'],
    permanent: ['MESSAGE_TOO_LARGE', 'fails: MESSAGE_TOO_LARGE'],
    disconnected: 'recovers',
    dropped: 'recovers',
  },
  Metadata: {
    version: 6,
    transient: ['LEADER_NOT_AVAILABLE', 'recovers'],
    permanent: ['INVALID_TOPIC_EXCEPTION', 'fails: INVALID_TOPIC_EXCEPTION'],
    disconnected: `fails: ${CLOSED}`,
    dropped: `fails: ${TIMED_OUT}`,
  },
  FindCoordinator: {
    version: 2,
    transient: ['COORDINATOR_NOT_AVAILABLE', 'recovers'],
    permanent: ['TRANSACTIONAL_ID_AUTHORIZATION_FAILED', `fails: ${NO_COORDINATOR}`],
    disconnected: `fails: ${NO_COORDINATOR}`,
    dropped: `fails: ${NO_COORDINATOR}`,
  },
  InitProducerId: {
    version: 1,
    transient: ['CONCURRENT_TRANSACTIONS', 'recovers'],
    permanent: ['INVALID_TRANSACTION_TIMEOUT', 'fails: INVALID_TRANSACTION_TIMEOUT'],
    disconnected: `fails: ${CLOSED}`,
    dropped: `fails: ${TIMED_OUT}`,
  },
  AddPartitionsToTxn: {
    version: 1,
    transient: ['CONCURRENT_TRANSACTIONS', 'recovers'],
    permanent: ['INVALID_PRODUCER_EPOCH', 'fails: INVALID_PRODUCER_EPOCH'],
    disconnected: 'recovers',
    dropped: 'recovers',
  },
  // kafkajs leaves retries to the application.
  EndTxn: {
    version: 1,
    transient: ['CONCURRENT_TRANSACTIONS', 'fails: CONCURRENT_TRANSACTIONS'],
    permanent: ['INVALID_TXN_STATE', 'fails: INVALID_TXN_STATE'],
    disconnected: `fails: ${CLOSED}`,
    dropped: `fails: ${TIMED_OUT}`,
  },
}

export const CONSUMER: Readonly<Partial<Record<ApiName, Expected>>> = {
  Fetch: {
    version: 11,
    transient: ['NOT_LEADER_OR_FOLLOWER', 'recovers'],
    permanent: ['TOPIC_AUTHORIZATION_FAILED', 'fails: TOPIC_AUTHORIZATION_FAILED'],
    disconnected: [`restarts after ${NO_BROKER}`, 'recovers'],
    dropped: 'recovers',
  },
  JoinGroup: {
    version: 5,
    transient: ['UNKNOWN_MEMBER_ID', 'recovers'],
    permanent: ['GROUP_AUTHORIZATION_FAILED', 'fails: GROUP_AUTHORIZATION_FAILED'],
    disconnected: `restarts after ${CLOSED}`,
    dropped: `restarts after ${TIMED_OUT}`,
  },
  SyncGroup: {
    version: 3,
    transient: ['REBALANCE_IN_PROGRESS', 'recovers'],
    permanent: ['GROUP_AUTHORIZATION_FAILED', 'fails: GROUP_AUTHORIZATION_FAILED'],
    disconnected: `restarts after ${CLOSED}`,
    dropped: `restarts after ${TIMED_OUT}`,
  },
  Heartbeat: {
    version: 3,
    // It may commit for the generation that it is just leaving.
    transient: ['REBALANCE_IN_PROGRESS', ['recovers', 'fails: ILLEGAL_GENERATION']],
    permanent: ['GROUP_AUTHORIZATION_FAILED', 'fails: GROUP_AUTHORIZATION_FAILED'],
    // If its fetch loop also has a request on that connection, kafkajs removes its only broker.
    disconnected: ['recovers', `restarts after ${NO_BROKER}`],
    dropped: 'recovers',
  },
  OffsetCommit: {
    version: 5,
    transient: ['COORDINATOR_LOAD_IN_PROGRESS', 'recovers'],
    permanent: ['GROUP_AUTHORIZATION_FAILED', 'fails: GROUP_AUTHORIZATION_FAILED'],
    disconnected: 'recovers',
    dropped: 'recovers',
  },
  OffsetFetch: {
    version: 4,
    transient: ['COORDINATOR_LOAD_IN_PROGRESS', 'recovers'],
    permanent: ['GROUP_AUTHORIZATION_FAILED', 'fails: GROUP_AUTHORIZATION_FAILED'],
    disconnected: 'recovers',
    dropped: 'recovers',
  },
}
