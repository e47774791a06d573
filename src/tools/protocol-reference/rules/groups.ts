import type { RuleChapter } from '../types.ts'

export const groups: RuleChapter = {
  title: 'Groups',
  rules: [
    {
      title: 'The choice of a coordinator',
      apis: ['FindCoordinator', 'OffsetCommit', 'InitProducerId'],
      text: [
        'The coordinator of a group is the leader of partition `abs(hashCode(groupId)) % partitionCount` of `__consumer_offsets`, which also stores its offsets. A transactional id uses the same formula with `__transaction_state`. Both topics have 50 partitions by default.',
        '`hashCode` is that of a Java string: start with 0, and compute `31 * hash + unit` for each UTF-16 code unit, as a signed 32-bit integer. `abs` is the absolute value, except that -2147483648 gives 0. For example, `billing` belongs to partition 9 of 50.',
        'A client must still send FindCoordinator, because the first lookup creates the topic. Until then, even a single broker returns NOT_COORDINATOR. After that error or COORDINATOR_NOT_AVAILABLE, repeat the lookup.',
      ],
    },
    {
      title: 'Joining a classic group',
      apis: ['JoinGroup', 'SyncGroup'],
      text: [
        'Join with an empty `memberId`. Since version 4, the response is MEMBER_ID_REQUIRED with an id: join again with it (KIP-394). A static member skips this step.',
        'All members need the same `protocolType` and at least one common protocol, which the coordinator selects. Otherwise the error is INCONSISTENT_GROUP_PROTOCOL. A session timeout outside the limits of the broker gets INVALID_SESSION_TIMEOUT.',
        'The member whose `memberId` equals `leader` computes the assignment, and only its response has `members`. Every member then sends SyncGroup, the others with no `assignments`. A member that the leader omits receives an `assignment` of zero bytes, without even a version. Treat that as no partitions.',
      ],
    },
    {
      title: 'Rebalances of a classic group',
      apis: ['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup'],
      text: [
        'A rebalance starts when a member joins or leaves, when one rejoins with other metadata, or when the leader rejoins. A follower that rejoins unchanged only gets the current generation.',
        'The other members get REBALANCE_IN_PROGRESS from Heartbeat or SyncGroup, and must send JoinGroup with their member ids. The coordinator delays its responses until all have rejoined, so the request timeout must exceed `rebalanceTimeoutMs`. Heartbeats succeed again between JoinGroup and SyncGroup.',
        'A dynamic member is removed if it does not rejoin within the rebalance timeout, or sends no heartbeat within `sessionTimeoutMs`. It then gets UNKNOWN_MEMBER_ID, and must join with an empty id. A known member with another generation gets ILLEGAL_GENERATION, and must rejoin.',
      ],
    },
    {
      title: 'Subscription and assignment bytes',
      apis: ['JoinGroup', 'SyncGroup', 'DescribeGroups'],
      text: [
        'If `protocolType` is `consumer`, the metadata of a member is an `int16` version and a ConsumerProtocolSubscription. Its assignment is a version and a ConsumerProtocolAssignment. These versions are independent of the API version, and never use compact types. Other protocol types, such as `connect`, have their own formats.',
        'New versions only append fields. Read an unknown version as the newest known one, and ignore the remaining bytes.',
        'During a rebalance, DescribeGroups returns the members with zero bytes in `memberMetadata` and `memberAssignment`, and an empty `protocolData`.',
      ],
    },
    {
      title: 'Assignors and cooperative rebalances',
      apis: ['JoinGroup', 'SyncGroup'],
      text: [
        'The leader runs the assignor that `protocolName` names, for the topics of all members. The Java client assigns as follows, if no member has a rack or an instance id:',
        [
          '`range` splits each topic into consecutive ranges for its subscribers, sorted by member id. The first ones get the extra partitions.',
          '`roundrobin` distributes the partitions of all topics in turn.',
          '`cooperative-sticky` lets members retain their partitions during a rebalance, and report them in `ownedPartitions` (KIP-429).',
        ],
        'A cooperative move takes two rebalances. The first assigns the partition to no member. Its owner releases it and rejoins, and the second assigns it to the new member.',
      ],
    },
    {
      title: 'Static members',
      apis: ['JoinGroup', 'LeaveGroup', 'ConsumerGroupHeartbeat'],
      text: [
        'In a classic group, a restarted member joins with its `groupInstanceId` and an empty `memberId` (KIP-345). It gets a new member id and its previous assignment without a rebalance, even if its subscription has changed. The old member id then gets FENCED_INSTANCE_ID.',
        'A restarted leader gets `skipAssignment` since JoinGroup v9. In earlier versions, `leader` is its old member id, so that it acts as a follower.',
        'With the consumer protocol, the old member must first leave with epoch -2, which reserves its partitions. While it is a member, the new one gets UNRELEASED_INSTANCE_ID.',
      ],
    },
    {
      title: 'Heartbeats of the consumer protocol',
      apis: ['ConsumerGroupHeartbeat'],
      text: [
        'To join, send epoch 0, a subscription, `rebalanceTimeoutMs` and a `topicPartitions` array that is empty, not null. Since version 1, the client also generates its `memberId`. Otherwise the error is INVALID_REQUEST. Epoch -1 leaves the group. If that request gets UNKNOWN_MEMBER_ID, the member has already left.',
        'In later requests, a null field means no change. So does a null `assignment` in a response. Any other `assignment` is the complete set of partitions that the member may own.',
        'Acknowledge an assignment by sending the owned partitions in `topicPartitions`. Until a member has acknowledged a revocation, its epoch does not advance, and no other member gets those partitions. It is removed after the rebalance timeout.',
        'After FENCED_MEMBER_EPOCH or UNKNOWN_MEMBER_ID, release all partitions and join with epoch 0. The previous epoch is accepted if the request lists only partitions that are still assigned, so send all fields after a lost response. The coordinator then repeats the assignment.',
      ],
    },
    {
      title: 'Committing offsets',
      apis: ['OffsetCommit'],
      text: [
        'Commit the offset of the next record to read. The coordinator stores any number, without comparing it with the log or the previous commit. In a classic group, it does not check that the member owns the partition.',
        [
          'A client that is not a member sends generation -1 and an empty `memberId`. This works only while the group has no members. Otherwise the error is UNKNOWN_MEMBER_ID.',
          'A classic member needs the current generation, or it gets ILLEGAL_GENERATION. It can still commit after a rebalance has started, before it rejoins. Between JoinGroup and the SyncGroup of the leader, it gets REBALANCE_IN_PROGRESS.',
          'A member of the consumer protocol sends its member epoch, and gets UNSUPPORTED_VERSION before version 9. After STALE_MEMBER_EPOCH, retry with the epoch from the next heartbeat. This does not apply to a commit in a transaction, which must be aborted.',
        ],
      ],
    },
    {
      title: 'Missing offsets and groups',
      apis: ['OffsetFetch', 'DescribeGroups', 'ConsumerGroupDescribe'],
      text: [
        'For a partition without a commit, OffsetFetch returns offset -1, empty `metadata` and no error. The same applies to an unknown group or topic name. The client then applies `auto.offset.reset` by itself, with ListOffsets. Null `topics` selects all committed offsets, and an empty array none.',
        'DescribeGroups reports an unknown group in the state `Dead` without an error, and since version 6 with GROUP_ID_NOT_FOUND. It treats a group of the consumer protocol as unknown, and ConsumerGroupDescribe does the same with a classic group. An admin client must therefore try both.',
      ],
    },
    {
      title: 'Deletion and expiration of offsets',
      apis: ['DeleteGroups', 'OffsetDelete', 'OffsetCommit', 'DeleteTopics'],
      text: [
        'DeleteGroups returns NON_EMPTY_GROUP while the group has members. OffsetDelete works for an active consumer group, but returns GROUP_SUBSCRIBED_TO_TOPIC for the topics to which it subscribes.',
        'Deleting a topic also deletes its committed offsets.',
        'The offsets of a group without members expire after `offsets.retention.minutes`. In OffsetCommit v2 to v4, `retentionTimeMs` overrides that time, so send -1 for the default. An empty group is removed with its last offset.',
      ],
    },
    {
      title: 'Share sessions',
      apis: ['ShareFetch', 'ShareAcknowledge'],
      text: [
        'A ShareFetch with epoch 0 opens a session, and must have no acknowledgements. Each later ShareFetch or ShareAcknowledge increases the same epoch by 1, and -1 closes the session. After INVALID_SHARE_SESSION_EPOCH or SHARE_SESSION_NOT_FOUND, start again with epoch 0.',
        'A session also ends when the connection that opened it closes. The end of a session releases its records, unless a new epoch 0 has replaced it. Leaving the group with ShareGroupHeartbeat releases nothing.',
        'Fetch a partition only after a heartbeat has assigned it. Until the group has had that assignment, the error is UNKNOWN_SERVER_ERROR. With `share.auto.offset.reset=latest`, the first ShareFetch fixes the start, so records that are written between the assignment and that request are skipped.',
        'The response has whole batches. Deliver only the offsets in `acquiredRecords`.',
      ],
    },
    {
      title: 'Acknowledgements of share groups',
      apis: ['ShareFetch', 'ShareAcknowledge'],
      text: [
        'Acknowledged ranges include `lastOffset`, must be in ascending order, and have either one type or one for each offset. Otherwise the error is INVALID_REQUEST. A record that the member does not hold gets INVALID_RECORD_STATE, and so does a range that starts at the last offset of the previous one. Offsets before the start offset of the share partition are ignored.',
        '`acquiredRecords` also includes transaction markers. Acknowledge each acquired offset that has no record with the type 0. Otherwise it is acquired again after its lock expires, and the group keeps a lag. The type 0 for a real record discards it without an error.',
        'A ShareFetch with `isRenewAck` must have 0 in `maxWaitMs`, `minBytes`, `maxBytes` and `maxRecords`. Otherwise the error is INVALID_REQUEST.',
        'List each partition once, with all its ranges. Apache Kafka applies only the last entry of a partition, and returns no error.',
      ],
    },
  ],
}
