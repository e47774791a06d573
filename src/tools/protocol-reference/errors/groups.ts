import type { ErrorTexts } from '../types.ts'

/** Errors of groups and committed offsets. */
export const groups = {
  OFFSET_METADATA_TOO_LARGE: {
    meaning: 'The metadata string of a committed offset is too large.',
    cause: "It exceeds the broker's `offset.metadata.max.bytes`.",
    reaction: 'The client reports the error. Use shorter metadata.',
  },
  COORDINATOR_LOAD_IN_PROGRESS: {
    meaning: 'The coordinator is still loading its state from the log.',
    cause: 'The broker has just become the coordinator, after a restart or a leader change.',
    reaction: 'The client retries with the same broker after a backoff.',
  },
  COORDINATOR_NOT_AVAILABLE: {
    meaning: 'The coordinator is not available.',
    cause: 'The internal topic is being created, or the leader of its partition is down.',
    reaction: 'The client retries FindCoordinator after a backoff.',
  },
  NOT_COORDINATOR: {
    meaning: 'This broker is not the coordinator for the group or transactional id.',
    cause: 'The coordinator has moved to another broker.',
    reaction:
      'The client rediscovers the coordinator with FindCoordinator and resends the request.',
  },
  ILLEGAL_GENERATION: {
    meaning: 'The generation id is not the current one.',
    cause: 'The member missed a rebalance.',
    reaction:
      'The client rejoins the group. The offsets in a rejected commit are not stored. An open transaction must be aborted first.',
  },
  INCONSISTENT_GROUP_PROTOCOL: {
    meaning: 'The protocols of the member are incompatible with the group.',
    cause:
      'The member shares no assignor with the other members, or its protocol type is different or empty.',
    reaction:
      'The client reports the error. All members need a common `partition.assignment.strategy`.',
  },
  INVALID_GROUP_ID: {
    meaning: 'The group id is invalid.',
    cause: 'The group id is empty, but the request requires one.',
    reaction: 'The client reports the error.',
  },
  UNKNOWN_MEMBER_ID: {
    meaning: 'The group has no member with this id.',
    cause: 'The session of the member expired, or the group no longer exists.',
    reaction: 'The client aborts any open transaction, and rejoins the group as a new member.',
  },
  INVALID_SESSION_TIMEOUT: {
    meaning: 'The session timeout is outside the range that the broker allows.',
    cause:
      '`session.timeout.ms` is not between `group.min.session.timeout.ms` and `group.max.session.timeout.ms`.',
    reaction: 'The client reports the error.',
  },
  REBALANCE_IN_PROGRESS: {
    meaning: 'The group is rebalancing.',
    cause:
      'A member joined or left, or the subscribed topics changed. This error is how members learn of a rebalance.',
    reaction: 'The client rejoins the group.',
  },
  INVALID_COMMIT_OFFSET_SIZE: {
    meaning: 'The offset commit is too large.',
    cause:
      'Not returned by Apache Kafka 4. Older brokers returned it when the offsets did not fit in one batch of the internal topic.',
    reaction: 'The client reports the error.',
  },
  NON_EMPTY_GROUP: {
    meaning: 'The group is not empty.',
    cause: 'A client tried to delete the group or change its offsets while consumers were running.',
    reaction: 'The client reports the error. Stop the consumers first.',
  },
  GROUP_ID_NOT_FOUND: {
    meaning: 'The group does not exist, or has another type.',
    cause: 'The group id is misspelled, or the group was deleted or has expired.',
    reaction: 'The client reports the error, or creates a new group.',
  },
  MEMBER_ID_REQUIRED: {
    meaning: 'The member must rejoin with the member id in this response.',
    cause: 'This is a normal step for every new member of a classic group (KIP-394).',
    reaction: 'The client rejoins immediately with the assigned id.',
  },
  GROUP_MAX_SIZE_REACHED: {
    meaning: 'The group has reached its maximum size.',
    cause: 'The member count has reached `group.max.size` or `group.consumer.max.size`.',
    reaction: 'The client reports the error.',
  },
  FENCED_INSTANCE_ID: {
    meaning: 'Another client has the same `group.instance.id`.',
    cause: 'Two processes use the same instance id, or a new process has replaced this one.',
    reaction: 'The client stops, because it has been fenced.',
  },
  GROUP_SUBSCRIBED_TO_TOPIC: {
    meaning: 'The group is subscribed to this topic.',
    cause: 'A client tried to delete the offsets while consumers were running.',
    reaction: 'The client reports the error. Stop the consumers first.',
  },
  UNSTABLE_OFFSET_COMMIT: {
    meaning: 'An open transaction has pending offsets for this partition.',
    cause: 'The producer has not yet committed or aborted the transaction.',
    reaction: 'The client retries after a backoff, which avoids processing records twice.',
  },
  FENCED_MEMBER_EPOCH: {
    meaning: 'The member epoch does not match the one on the coordinator.',
    cause: 'The member was removed from the group, or heartbeats were lost.',
    reaction:
      'The client aborts any open transaction, abandons its partitions and rejoins with epoch 0.',
  },
  UNRELEASED_INSTANCE_ID: {
    meaning: 'Another member still uses this `group.instance.id`.',
    cause: 'The previous process has not left yet, or two processes use the same instance id.',
    reaction: 'The client reports the error. The previous member must leave first.',
  },
  UNSUPPORTED_ASSIGNOR: {
    meaning: 'The coordinator does not support this assignor.',
    cause: "The client's `group.remote.assignor` is not configured on the broker.",
    reaction: 'The client reports the error.',
  },
  STALE_MEMBER_EPOCH: {
    meaning: 'The member epoch is stale.',
    cause:
      'The coordinator bumped the epoch, and the member has not yet received it in a heartbeat.',
    reaction:
      'After OffsetCommit or OffsetFetch, the client retries with the epoch from the next heartbeat. After TxnOffsetCommit, it aborts the transaction and rewinds, because a retry can duplicate records.',
  },
  FENCED_STATE_EPOCH: {
    meaning: 'The state of the share partition has been reinitialized.',
    cause: 'A stale leader or coordinator is still writing. Only brokers receive this error.',
    reaction: 'The broker reloads the state.',
  },
  STREAMS_INVALID_TOPOLOGY: {
    meaning: 'The topology is invalid.',
    cause: 'The topology is inconsistent, for example in its copartitioned topics.',
    reaction: 'The client reports the error.',
  },
  STREAMS_INVALID_TOPOLOGY_EPOCH: {
    meaning: 'The topology epoch is invalid.',
    cause: 'Not returned by Apache Kafka 4. It is reserved for online topology updates.',
    reaction: 'The client reports the error.',
  },
  STREAMS_TOPOLOGY_FENCED: {
    meaning: 'The group has a newer topology.',
    cause: 'Not returned by Apache Kafka 4. It is reserved for online topology updates.',
    reaction: 'The instance with the old topology shuts down.',
  },
  GROUP_DELETION_FAILED: {
    meaning: 'The group was not deleted.',
    cause: "A broker plug-in failed to delete the group's topology description.",
    reaction: 'The client reports the error. The request can be repeated.',
  },
  STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED: {
    meaning: 'The topology description was not stored.',
    cause: 'The broker plug-in that stores descriptions failed.',
    reaction: 'The application continues. The broker may request the description again.',
  },
} satisfies ErrorTexts
