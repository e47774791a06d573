import type { ApiName } from '../api-keys.js'

/** A common task, described as the sequence of requests that performs it. */
export interface Conversation {
  readonly title: string
  readonly about: string
  /** The requests in the order they are sent, each with its purpose in this task. */
  readonly steps: readonly (readonly [api: ApiName, text: string])[]
}

/** Request flows of Apache Kafka 4.4 clients. Every new connection starts with ApiVersions. */
export const conversations: readonly Conversation[] = [
  {
    title: 'A producer sends records',
    about: 'The producer is idempotent, which is the default in the Java client.',
    steps: [
      ['ApiVersions', 'Discovers the API versions that the broker supports.'],
      ['Metadata', 'Finds the leader of each partition of the topic.'],
      ['InitProducerId', 'Obtains a producer id and epoch.'],
      [
        'Produce',
        'Sends record batches to the partition leader. Repeats while there are records to send.',
      ],
    ],
  },
  {
    title: 'A consumer joins a classic group',
    about:
      'The group leader, one of the members, assigns the partitions (`group.protocol=classic`).',
    steps: [
      ['Metadata', 'Discovers the brokers and partitions.'],
      ['FindCoordinator', 'Finds the group coordinator.'],
      ['JoinGroup', 'Returns MEMBER_ID_REQUIRED and an id for the new member.'],
      ['JoinGroup', 'Joins with that id. The coordinator responds once all members have joined.'],
      [
        'SyncGroup',
        'The group leader submits the assignment, and each member receives its partitions.',
      ],
      ['OffsetFetch', 'Fetches the committed offsets of the group.'],
      [
        'ListOffsets',
        'Finds the earliest or latest offset of partitions that have no committed offset.',
      ],
      ['Fetch', 'Reads records from each partition leader. Repeats continuously.'],
      [
        'Heartbeat',
        'Sent every few seconds. REBALANCE_IN_PROGRESS makes the member rejoin with JoinGroup.',
      ],
      ['OffsetCommit', 'Commits the position of the consumer.'],
      ['LeaveGroup', 'Leaves the group when the consumer closes.'],
    ],
  },
  {
    title: 'A consumer joins a group with the consumer protocol',
    about: 'The group coordinator assigns the partitions (`group.protocol=consumer`, KIP-848).',
    steps: [
      ['Metadata', 'Discovers the brokers and partitions.'],
      ['FindCoordinator', 'Finds the group coordinator.'],
      [
        'ConsumerGroupHeartbeat',
        'Joins with member epoch 0. The response contains the assignment.',
      ],
      ['OffsetFetch', 'Fetches the committed offsets of the group.'],
      [
        'ListOffsets',
        'Finds the earliest or latest offset of partitions that have no committed offset.',
      ],
      ['Fetch', 'Reads records from each partition leader. Repeats continuously.'],
      [
        'ConsumerGroupHeartbeat',
        'Sent every few seconds. A response can assign or revoke partitions.',
      ],
      ['OffsetCommit', 'Commits the position of the consumer.'],
      ['ConsumerGroupHeartbeat', 'Leaves with member epoch -1.'],
    ],
  },
  {
    title: 'An application consumes, processes and produces in transactions',
    about: 'The output records and the consumed offsets are committed atomically.',
    steps: [
      ['FindCoordinator', 'Finds the transaction coordinator for the transactional id.'],
      [
        'InitProducerId',
        'Obtains a producer id and epoch, and aborts any transaction that a previous instance left open.',
      ],
      ['Produce', 'The first batch sent to a partition adds that partition to the transaction.'],
      ['TxnOffsetCommit', 'Adds the consumed offsets to the transaction.'],
      ['EndTxn', 'Commits or aborts the transaction.'],
      ['WriteTxnMarkers', 'The coordinator requests a transaction marker in each partition.'],
    ],
  },
  {
    title: 'A consumer reads from a share group',
    about: 'Several consumers read the same partition, like workers on a queue.',
    steps: [
      ['FindCoordinator', 'Finds the group coordinator.'],
      ['ShareGroupHeartbeat', 'Joins the group and receives an assignment.'],
      ['ShareFetch', 'Acquires records under a time-limited lock.'],
      [
        'ShareAcknowledge',
        'Acknowledges the records. Acknowledgements can also be sent with the next ShareFetch.',
      ],
    ],
  },
  {
    title: 'A client authenticates',
    about: 'Required on every connection to a SASL listener.',
    steps: [
      ['ApiVersions', 'Allowed before authentication.'],
      ['SaslHandshake', 'Selects the SASL mechanism.'],
      ['SaslAuthenticate', 'Sent once for `PLAIN` and twice for `SCRAM`.'],
    ],
  },
  {
    title: 'An admin client reports consumer lag',
    about: 'The requests behind `kafka-consumer-groups --describe`.',
    steps: [
      ['FindCoordinator', 'Finds the group coordinator.'],
      ['ConsumerGroupDescribe', 'Describes the group if it uses the consumer protocol.'],
      ['DescribeGroups', 'Otherwise, describes it as a classic group.'],
      ['OffsetFetch', 'Fetches the committed offsets.'],
      [
        'ListOffsets',
        'Fetches the end offsets. The lag is the end offset minus the committed offset.',
      ],
    ],
  },
  {
    title: 'A broker starts',
    about: 'The broker contacts the active controller.',
    steps: [
      ['Fetch', 'Replicates the metadata log to learn the state of the cluster.'],
      ['BrokerRegistration', 'Registers the broker id and listeners.'],
      [
        'BrokerHeartbeat',
        'The controller unfences the broker once it has caught up with the metadata log.',
      ],
      ['Fetch', 'Replicates the partitions that the broker follows from their leaders.'],
      [
        'AlterPartition',
        'Each leader asks the controller to add the broker to the ISR once it has caught up.',
      ],
    ],
  },
  {
    title: 'Controllers elect a leader',
    about: 'A voter has received no response from the leader within the fetch timeout.',
    steps: [
      ['Vote', 'Checks whether the voter could win an election (`preVote`).'],
      ['Vote', 'The candidate starts a new epoch and requests votes.'],
      ['BeginQuorumEpoch', 'After winning a majority, the candidate announces itself as leader.'],
      ['Fetch', 'The followers replicate the metadata log from the new leader.'],
    ],
  },
]
