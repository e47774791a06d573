import type { MessageTexts } from '../types.ts'

/**
 * Keys and values of the records in `__consumer_offsets`, `__transaction_state` and
 * `__share_group_state`.
 */
export const internalTopics: MessageTexts = {
  OffsetCommitKey: {
    purpose: 'Identifies the group and partition of a committed offset.',
    fields: {},
  },
  OffsetCommitValue: {
    purpose: 'The committed offset of a group for one partition.',
    fields: {
      offset: 'The next offset to consume: the offset of the last processed record plus one.',
      leaderEpoch: 'The leader epoch of the last processed record, or -1 if unknown.',
      metadata: 'Application-defined metadata stored with the offset.',
      commitTimestamp: 'The commit time, in milliseconds since the Unix epoch.',
      expireTimestamp:
        "The expiry time of the offset, in milliseconds since the Unix epoch. -1 for the broker's retention.",
    },
  },
  LegacyOffsetCommitKey: {
    purpose: 'The format of OffsetCommitKey before Kafka 0.9.',
    fields: {},
  },
  LegacyOffsetCommitValue: {
    purpose: 'The format of OffsetCommitValue before Kafka 0.9.',
    fields: {
      offset: 'The next offset to consume: the offset of the last processed record plus one.',
      metadata: 'Application-defined metadata stored with the offset.',
      commitTimestamp: 'The commit time, in milliseconds since the Unix epoch.',
    },
  },
  GroupMetadataKey: {
    purpose: 'Identifies a classic group.',
    fields: {},
  },
  GroupMetadataValue: {
    purpose: 'One generation of a classic group, with its members and their assignments.',
    fields: {
      generation: 'The generation id, which increases with every rebalance.',
      protocol: 'The selected protocol (assignor), such as `range`. Null if the group is empty.',
      leader: 'The member id of the group leader. Null if the group is empty.',
      currentStateTimestamp:
        'The time of the last state change, in milliseconds since the Unix epoch. -1 if unknown.',
      rebalanceTimeout: 'The rebalance timeout of the member, in milliseconds.',
      sessionTimeout: 'The session timeout of the member, in milliseconds.',
      subscription:
        'The protocol metadata of the member; for consumers, a ConsumerProtocolSubscription.',
      assignment:
        "The assignment from the group leader. For consumers, this is a ConsumerProtocolAssignment, which lists the member's partitions.",
    },
  },
  ConsumerGroupMetadataKey: {
    purpose: 'Identifies a consumer group.',
    fields: {},
  },
  ConsumerGroupMetadataValue: {
    purpose: 'A group that uses the consumer protocol (KIP-848), and its epoch.',
    fields: {
      epoch:
        'The group epoch, which increases when the members, their subscriptions or the subscribed partitions change.',
    },
  },
  ConsumerGroupPartitionMetadataKey: {
    purpose: 'Identifies a consumer group.',
    fields: {},
  },
  ConsumerGroupPartitionMetadataValue: {
    purpose:
      'The metadata of the subscribed topics of a consumer group. Newer versions store a hash instead.',
    fields: {
      numPartitions: 'The number of partitions.',
      partitionMetadata: 'The metadata of each partition.',
      racks: "The racks of the partition's replicas.",
    },
  },
  ConsumerGroupMemberMetadataKey: {
    purpose: 'Identifies a member of a consumer group.',
    fields: {},
  },
  ConsumerGroupMemberMetadataValue: {
    purpose: 'A member of a consumer group, and its subscription.',
    fields: {
      subscribedTopicRegex:
        'The regular expression that the member subscribes to. Null if there is none.',
      rebalanceTimeoutMs:
        'The maximum time in milliseconds that the member may take to revoke partitions.',
      serverAssignor: 'The preferred server-side assignor. Null to let the coordinator choose.',
      classicMemberMetadata:
        'The metadata from JoinGroup. Present only if the member uses the classic protocol.',
      sessionTimeoutMs: 'The session timeout of the member, in milliseconds.',
      supportedProtocols: 'The protocols (assignors) that the member supports.',
      'supportedProtocols.name': 'The protocol name, such as `range`.',
      'supportedProtocols.metadata':
        'The subscription of the member, as a ConsumerProtocolSubscription.',
    },
  },
  ConsumerGroupTargetAssignmentMetadataKey: {
    purpose: 'Identifies a consumer group.',
    fields: {},
  },
  ConsumerGroupTargetAssignmentMetadataValue: {
    purpose: 'The epoch of the target assignment of a consumer group.',
    fields: {
      assignmentEpoch: 'The group epoch that the target assignment was computed for.',
    },
  },
  ConsumerGroupTargetAssignmentMemberKey: {
    purpose: 'Identifies a member of a consumer group.',
    fields: {},
  },
  ConsumerGroupTargetAssignmentMemberValue: {
    purpose: 'The target assignment of the member.',
    fields: {
      topicPartitions: 'The partitions, by topic.',
    },
  },
  ConsumerGroupCurrentMemberAssignmentKey: {
    purpose: 'Identifies a member of a consumer group.',
    fields: {},
  },
  ConsumerGroupCurrentMemberAssignmentValue: {
    purpose: 'The current assignment of the member.',
    fields: {
      memberEpoch: 'The current member epoch.',
      state:
        'The member state. 0: stable. 1: must revoke partitions. 2: waiting for other members to release partitions.',
      assignedPartitions: 'The current assignment of the member.',
      partitionsPendingRevocation: 'The partitions that the member must revoke.',
      assignmentEpochs: 'The epoch in which each partition was assigned to the member.',
    },
  },
  ConsumerGroupRegularExpressionKey: {
    purpose: 'Identifies a regular expression subscription of a consumer group.',
    fields: {
      regularExpression: 'The regular expression for topic names.',
    },
  },
  ConsumerGroupRegularExpressionValue: {
    purpose: 'The topics that a regular expression currently matches.',
    fields: {
      topics: 'The matching topic names.',
      version: 'The metadata log offset at which the expression was resolved.',
      timestamp: 'The time the expression was resolved, in milliseconds since the Unix epoch.',
    },
  },
  ShareGroupMetadataKey: {
    purpose: 'Identifies a share group.',
    fields: {},
  },
  ShareGroupMetadataValue: {
    purpose: 'A share group and its epoch.',
    fields: {
      epoch:
        'The group epoch, which increases when the members, their subscriptions or the subscribed partitions change.',
    },
  },
  ShareGroupMemberMetadataKey: {
    purpose: 'Identifies a member of a share group.',
    fields: {},
  },
  ShareGroupMemberMetadataValue: {
    purpose: 'A member of a share group, and its subscription.',
    fields: {},
  },
  ShareGroupTargetAssignmentMetadataKey: {
    purpose: 'Identifies a share group.',
    fields: {},
  },
  ShareGroupTargetAssignmentMetadataValue: {
    purpose: 'The epoch of the target assignment of a share group.',
    fields: {
      assignmentEpoch: 'The group epoch that the target assignment was computed for.',
    },
  },
  ShareGroupTargetAssignmentMemberKey: {
    purpose: 'Identifies a member of a share group.',
    fields: {},
  },
  ShareGroupTargetAssignmentMemberValue: {
    purpose: 'The target assignment of the member.',
    fields: {
      topicPartitions: 'The partitions, by topic.',
    },
  },
  ShareGroupCurrentMemberAssignmentKey: {
    purpose: 'Identifies a member of a share group.',
    fields: {},
  },
  ShareGroupCurrentMemberAssignmentValue: {
    purpose: 'The current assignment of the member.',
    fields: {
      memberEpoch: 'The current member epoch.',
      state: 'The member state. Always 0, because share group members do not revoke partitions.',
      assignedPartitions: 'The partitions assigned to the member.',
    },
  },
  ShareGroupStatePartitionMetadataKey: {
    purpose: 'Identifies a share group.',
    fields: {},
  },
  ShareGroupStatePartitionMetadataValue: {
    purpose: 'The partitions for which a share group has stored state.',
    fields: {
      initializingTopics: 'Topics whose state is being initialized.',
      initializedTopics: 'Topics whose state is initialized.',
      deletingTopics: 'Topics whose state is being deleted.',
    },
  },
  StreamsGroupMetadataKey: {
    purpose: 'Identifies a streams group.',
    fields: {},
  },
  StreamsGroupMetadataValue: {
    purpose: 'A streams group and its epoch.',
    fields: {
      epoch:
        'The group epoch, which increases when the members, their subscriptions or the subscribed partitions change.',
      validatedTopologyEpoch:
        'The last topology epoch whose topics were validated, or -1 if there is none.',
      storedDescriptionTopologyEpoch:
        'The topology epoch whose description a broker plug-in holds: -1 if none, -2 if unknown.',
      failedDescriptionTopologyEpoch:
        'The topology epoch whose description the plug-in rejected, or -1.',
      lastAssignmentConfigs: 'The group configs used for the last assignment.',
      'lastAssignmentConfigs.key': 'The config name.',
      'lastAssignmentConfigs.value': 'The config value as a string.',
    },
  },
  StreamsGroupMemberMetadataKey: {
    purpose: 'Identifies a member of a streams group.',
    fields: {},
  },
  StreamsGroupMemberMetadataValue: {
    purpose: 'A member of a streams group, and the process that it belongs to.',
    fields: {
      rebalanceTimeoutMs:
        'The maximum time in milliseconds that the member may take to revoke tasks.',
      topologyEpoch: 'The topology epoch of the member.',
    },
  },
  StreamsGroupTargetAssignmentMetadataKey: {
    purpose: 'Identifies a streams group.',
    fields: {},
  },
  StreamsGroupTargetAssignmentMetadataValue: {
    purpose: 'The epoch of the target assignment of a streams group.',
    fields: {
      assignmentEpoch: 'The group epoch that the target assignment was computed for.',
    },
  },
  StreamsGroupTargetAssignmentMemberKey: {
    purpose: 'Identifies a member of a streams group.',
    fields: {},
  },
  StreamsGroupTargetAssignmentMemberValue: {
    purpose: 'The target task assignment of the member.',
    fields: {},
  },
  StreamsGroupCurrentMemberAssignmentKey: {
    purpose: 'Identifies a member of a streams group.',
    fields: {},
  },
  StreamsGroupCurrentMemberAssignmentValue: {
    purpose: 'The current task assignment of the member.',
    fields: {
      memberEpoch: 'The current member epoch.',
      state:
        'The member state. 1: stable. 2: must revoke tasks. 3: waiting for other members to release tasks.',
      assignmentEpochs: 'The epoch in which each task was assigned to the member.',
      activeTasksPendingRevocation: 'The active tasks that the member must revoke.',
      standbyTasksPendingRevocation: 'The standby tasks that the member must revoke.',
      warmupTasksPendingRevocation: 'The warm-up tasks that the member must revoke.',
      partitions: 'The partition indexes, one for each task.',
    },
  },
  StreamsGroupTopologyKey: {
    purpose: 'Identifies a streams group.',
    fields: {},
  },
  StreamsGroupTopologyValue: {
    purpose: 'The topology of a streams group.',
    fields: {
      epoch: 'The topology epoch, which versions the topology of the application.',
      sourceTopicRegex: 'Regular expressions that match the source topics of the subtopology.',
      copartitionGroups:
        'Groups of topics that must have the same partition count, because the application joins them.',
      'copartitionGroups.sourceTopics': 'Indexes into the `sourceTopics` of the subtopology.',
      'copartitionGroups.sourceTopicRegex':
        'Indexes into the `sourceTopicRegex` of the subtopology.',
      'copartitionGroups.repartitionSourceTopics':
        'Indexes into the `repartitionSourceTopics` of the subtopology.',
    },
  },
  TransactionLogKey: {
    purpose: 'Identifies a transactional id.',
    fields: {},
  },
  TransactionLogValue: {
    purpose: 'The transaction state of a transactional id.',
    fields: {
      previousProducerId: 'The producer id of the previous transaction, or -1 if there is none.',
      nextProducerId:
        'The producer id for the next transaction, if this one is completing and its epoch is exhausted. Otherwise -1.',
      nextProducerEpoch:
        'The producer epoch for the next transaction, while this one is completing. Otherwise -1.',
      transactionTimeoutMs:
        'The time in milliseconds after which the coordinator aborts an open transaction.',
      transactionStatus:
        'The state. 0: Empty, 1: Ongoing, 2: PrepareCommit, 3: PrepareAbort, 4: CompleteCommit, 5: CompleteAbort, 6: Dead, 7: PrepareEpochFence.',
      transactionPartitions: 'The partitions in the transaction, by topic.',
      partitionIds: 'The partition indexes.',
      transactionLastUpdateTimestampMs:
        'The time of the last update, in milliseconds since the Unix epoch.',
      transactionStartTimestampMs:
        'The start time of the transaction in milliseconds since the Unix epoch, or -1 if none is open.',
      clientTransactionVersion:
        'The transaction version of the producer. From version 2, each transaction has its own producer epoch.',
    },
  },
  ShareSnapshotKey: {
    purpose: 'Identifies a share partition: a share group and a topic partition.',
    fields: {},
  },
  ShareSnapshotValue: {
    purpose: 'The complete delivery state of a share partition.',
    fields: {
      snapshotEpoch:
        'The snapshot epoch, which increases with every snapshot of this share partition.',
      createTimestamp: 'The time the state was created, in milliseconds since the Unix epoch.',
      writeTimestamp: 'The time the snapshot was written, in milliseconds since the Unix epoch.',
    },
  },
  ShareUpdateKey: {
    purpose: 'Identifies a share partition: a share group and a topic partition.',
    fields: {},
  },
  ShareUpdateValue: {
    purpose: 'The changes since the last snapshot.',
    fields: {
      startOffset: 'The new start offset of the share partition, or -1 if unchanged.',
      stateBatches: 'The offset ranges whose delivery state changed.',
      snapshotEpoch: 'The epoch of the snapshot that this update applies to.',
    },
  },
}
