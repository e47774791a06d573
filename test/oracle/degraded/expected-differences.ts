import type { Results } from './states.ts'

interface ExpectedDifference {
  /** The anchor of its entry in docs/deviations.md. */
  readonly deviation: string
  readonly states: readonly string[]
  /** samsa's results. An API that it does not advertise has none. */
  readonly results: Partial<Results>
}

/** The states in which the follower is in the ISR, so that every write is appended and waits. */
const UNREPLICATED = ['paused-follower', 'no-quorum']
const UNCOMMITTED = [...UNREPLICATED, 'below-min-isr']
const TIMED_OUT = 'waits, COORDINATOR_NOT_AVAILABLE'

export const expectedDifferences: readonly ExpectedDifference[] = [
  {
    deviation: 'usable-at-once',
    states: ['paused-follower', 'below-min-isr', 'latency'],
    results: { 'broker 1: Metadata v12, automatic creation': 'NONE' },
  },
  {
    deviation: 'usable-at-once',
    states: ['latency'],
    results: { 'broker 1: Metadata v12, a burst': 'waits, NONE UNKNOWN_TOPIC_OR_PARTITION' },
  },
  {
    deviation: 'pending-transitions',
    states: UNCOMMITTED,
    results: {
      'broker 1: AddPartitionsToTxn v3, mine, already added': `${TIMED_OUT} NONE`,
      'broker 1: EndTxn v3, mine, a wrong epoch': 'CONCURRENT_TRANSACTIONS',
    },
  },
  {
    deviation: 'pending-transitions',
    states: UNREPLICATED,
    results: { 'broker 1: EndTxn v3, mine': TIMED_OUT },
  },
  {
    deviation: 'pending-transitions',
    states: ['below-min-isr'],
    results: { 'broker 1: EndTxn v3, mine': 'COORDINATOR_NOT_AVAILABLE' },
  },
  {
    deviation: 'transaction-write-timeout',
    states: UNCOMMITTED,
    results: { 'broker 1: AddPartitionsToTxn v3, mine': `${TIMED_OUT} NONE` },
  },
  {
    deviation: 'transaction-write-timeout',
    states: UNREPLICATED,
    results: {
      'broker 1: AddPartitionsToTxn v3, other': `${TIMED_OUT} NONE`,
      'broker 1: AddOffsetsToTxn v3, another id': TIMED_OUT,
      'broker 1: EndTxn v3, another id': TIMED_OUT,
      'broker 1: InitProducerId v5, a new id': TIMED_OUT,
      'broker 1: InitProducerId v5, an open transaction': TIMED_OUT,
    },
  },
  {
    deviation: 'unrelated-writes',
    states: UNCOMMITTED,
    results: {
      'broker 1: JoinGroup v9, mine, the leader': 'waits, NONE',
      'broker 1: DeleteShareGroupOffsets v0, with members': 'NON_EMPTY_GROUP',
    },
  },
  {
    deviation: 'lower-min-isr',
    states: ['below-min-isr'],
    results: { 'broker 1: ListOffsets v9, a lower minimum': 'NONE: 2' },
  },
  {
    deviation: 'standby-controllers',
    states: ['no-quorum', 'other-nodes'],
    results: {
      'controller 1: ListPartitionReassignments v0, every topic': 'NOT_CONTROLLER',
      'controller 1: CreateAcls v3, an empty resource name': 'NOT_CONTROLLER',
      'controller 1: AlterPartition v3, no partitions': 'NOT_CONTROLLER',
      'controller 1: Envelope v0, an unparsable request': 'NOT_CONTROLLER',
    },
  },
  {
    deviation: 'controller-apis',
    states: ['no-quorum', 'other-nodes'],
    results: {
      'controller 1: DescribeUserScramCredentials v0, an unknown credential': undefined,
      'controller 1: DescribeDelegationToken v3, all tokens': undefined,
    },
  },
  {
    deviation: 'controller-apis',
    states: ['other-nodes'],
    results: {
      'controller 3: DescribeUserScramCredentials v0, an unknown credential': undefined,
      'controller 3: DescribeDelegationToken v3, all tokens': undefined,
    },
  },
]
