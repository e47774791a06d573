import type { ApiName } from '../../protocol/api-keys.ts'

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
        'Sent every few seconds. A response can assign or revoke partitions, and the next request acknowledges that in `topicPartitions`.',
      ],
      ['OffsetCommit', 'Commits the position of the consumer.'],
      ['ConsumerGroupHeartbeat', 'Leaves with member epoch -1.'],
    ],
  },
  {
    title: 'An application consumes, processes and produces in transactions',
    about:
      'The output records and the consumed offsets are committed atomically. This member uses the consumer protocol and transaction version 2. It commits a transaction, aborts the next one, and releases a partition during the third.',
    steps: [
      ['ApiVersions', 'Reads `transaction.version` from `finalizedFeatures`.'],
      ['Metadata', 'Finds the ids and leaders of the input and output topics.'],
      ['FindCoordinator', 'Finds the transaction coordinator, with `keyType` 1.'],
      [
        'InitProducerId',
        'Obtains a producer id and epoch 0, and aborts any transaction that a previous instance left open.',
      ],
      ['FindCoordinator', 'Finds the group coordinator, with `keyType` 0.'],
      [
        'ConsumerGroupHeartbeat',
        'Joins with member epoch 0. This response or a later one assigns the partitions 0 and 1.',
      ],
      [
        'ConsumerGroupHeartbeat',
        'Acknowledges both partitions. Repeats at the heartbeat interval.',
      ],
      ['OffsetFetch', 'Fetches their committed offsets, with `requireStable`.'],
      ['ListOffsets', 'Finds the earliest offset of a partition that has no committed offset.'],
      ['Fetch', 'Reads input records, with `isolationLevel` 1.'],
      [
        'Produce',
        'Writes the output with epoch 0 and sequence 0. This starts the transaction, and adds the partition to it.',
      ],
      [
        'TxnOffsetCommit',
        'Adds the next input offsets to the transaction, with the member id and member epoch.',
      ],
      [
        'EndTxn',
        'Commits, after all previous requests have succeeded. The response has producer epoch 1.',
      ],
      ['WriteTxnMarkers', 'The coordinator requests a transaction marker in each partition.'],
      ['Fetch', 'Reads the input of the second transaction.'],
      [
        'Produce',
        'Writes with epoch 1 and sequence 0. The leader rejects the batch, for example with MESSAGE_TOO_LARGE.',
      ],
      ['EndTxn', 'Aborts. The response has producer epoch 2.'],
      [
        'OffsetFetch',
        'Rewinds both partitions to their committed offsets. Repeats after UNSTABLE_OFFSET_COMMIT.',
      ],
      ['Fetch', 'Reads the same input again.'],
      ['Produce', 'Writes smaller batches, with epoch 2 and from sequence 0.'],
      [
        'ConsumerGroupHeartbeat',
        'Another member has joined, and the response assigns only partition 0. The member stops fetching partition 1, but does not acknowledge yet.',
      ],
      ['TxnOffsetCommit', 'Adds the offsets of both partitions, which the member still owns.'],
      ['EndTxn', 'Commits. The response has producer epoch 3.'],
      [
        'ConsumerGroupHeartbeat',
        'Acknowledges the revocation by listing only partition 0. The other member now receives partition 1, and starts at its committed offset.',
      ],
      ['Fetch', 'Continues with partition 0.'],
      [
        'ConsumerGroupHeartbeat',
        'Leaves with member epoch -1, after the last transaction has ended.',
      ],
    ],
  },
  {
    title: 'A consumer reads from a share group',
    about: 'Several consumers read the same partition, like workers on a queue.',
    steps: [
      ['FindCoordinator', 'Finds the group coordinator.'],
      ['ShareGroupHeartbeat', 'Joins the group. A later heartbeat receives the assignment.'],
      ['ShareFetch', 'Opens a share session, and acquires records under a time-limited lock.'],
      [
        'ShareAcknowledge',
        'Acknowledges the records. Acknowledgements can also be sent with the next ShareFetch.',
      ],
      [
        'ShareAcknowledge',
        'Closes the session with the epoch -1, which releases the remaining records.',
      ],
      ['ShareGroupHeartbeat', 'Leaves the group with the epoch -1.'],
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
