import type { ErrorTexts } from '../types.ts'

/** Errors of topics, partitions and leadership. */
export const topics = {
  UNKNOWN_TOPIC_OR_PARTITION: {
    meaning: 'The topic or partition is unknown to the broker.',
    cause:
      'The name is misspelled, the topic was deleted, or the metadata of a new topic has not reached this broker yet.',
    reaction: 'The client refreshes its metadata and retries until its timeout expires.',
  },
  LEADER_NOT_AVAILABLE: {
    meaning: 'The partition currently has no leader.',
    cause: 'The topic was just created, or all eligible replicas are down.',
    reaction: 'The client refreshes its metadata after a backoff.',
  },
  NOT_LEADER_OR_FOLLOWER: {
    meaning: 'This broker is not the leader or a replica of the partition.',
    cause: 'The leader changed after the client fetched its metadata.',
    reaction:
      'The client finds the new leader from Metadata or from the response itself, and resends the request.',
  },
  REPLICA_NOT_AVAILABLE: {
    meaning: 'The replica is not available on this broker.',
    cause: 'The replica is being created, moved or deleted.',
    reaction: 'The client refreshes its metadata and retries.',
  },
  INVALID_TOPIC_EXCEPTION: {
    meaning: 'The topic name is invalid, or the topic cannot be written to.',
    cause:
      'The name is empty or too long, or contains characters other than letters, digits, dots, dashes and underscores. Producing to an internal topic also causes it.',
    reaction: 'The client reports the error.',
  },
  TOPIC_ALREADY_EXISTS: {
    meaning: 'A topic with this name already exists.',
    cause: 'Another client created the topic, or the request was retried.',
    reaction: 'The client uses the existing topic, or reports the error.',
  },
  INVALID_PARTITIONS: {
    meaning: 'The partition count is invalid.',
    cause:
      'The count is not positive, or does not exceed the current count when adding partitions.',
    reaction: 'The client reports the error.',
  },
  INVALID_REPLICATION_FACTOR: {
    meaning: 'The replication factor is invalid.',
    cause: 'It exceeds the number of brokers, or is not positive.',
    reaction: 'The client reports the error.',
  },
  INVALID_REPLICA_ASSIGNMENT: {
    meaning: 'The replica assignment is invalid.',
    cause:
      'A broker is unknown or listed twice, or the partitions have different numbers of replicas.',
    reaction: 'The client reports the error.',
  },
  LOG_DIR_NOT_FOUND: {
    meaning: 'The log directory was not found on the broker.',
    cause: 'The path is not in `log.dirs`, or the directory is offline.',
    reaction: 'The client reports the error.',
  },
  REASSIGNMENT_IN_PROGRESS: {
    meaning: 'A reassignment of the partition is in progress.',
    cause:
      'Not returned by Apache Kafka 4. Older brokers used it to reject some changes during a reassignment.',
    reaction: 'The client waits until the reassignment completes.',
  },
  LISTENER_NOT_FOUND: {
    meaning: 'The leader has no listener with this name.',
    cause: 'The brokers are configured with different listeners.',
    reaction: 'The client refreshes its metadata after a backoff.',
  },
  TOPIC_DELETION_DISABLED: {
    meaning: 'Topic deletion is disabled.',
    cause: '`delete.topic.enable` is false on the brokers.',
    reaction: 'The client reports the error.',
  },
  FENCED_LEADER_EPOCH: {
    meaning: "The leader epoch in the request is older than the broker's.",
    cause: 'The leader changed after the client fetched its metadata.',
    reaction: 'The client refreshes its metadata and retries.',
  },
  UNKNOWN_LEADER_EPOCH: {
    meaning: "The leader epoch in the request is newer than the broker's.",
    cause: 'The leader change has not reached this broker yet.',
    reaction: 'The client retries after a backoff.',
  },
  PREFERRED_LEADER_NOT_AVAILABLE: {
    meaning: 'The preferred leader is not available.',
    cause: 'Its broker is down, or its replica is not in sync.',
    reaction: 'The client retries when the broker is available again.',
  },
  ELIGIBLE_LEADERS_NOT_AVAILABLE: {
    meaning: 'No eligible replica is available to lead the partition.',
    cause: 'All replicas that have every committed record are down.',
    reaction:
      'The client retries when a replica is available again. An unclean election can lose records.',
  },
  ELECTION_NOT_NEEDED: {
    meaning: 'No election is needed.',
    cause: 'The partition already has the desired leader.',
    reaction: 'No action is needed.',
  },
  NO_REASSIGNMENT_IN_PROGRESS: {
    meaning: 'No reassignment of the partition is in progress.',
    cause: 'A client tried to cancel a reassignment that has completed or never started.',
    reaction: 'No action is needed.',
  },
  UNKNOWN_TOPIC_ID: {
    meaning: 'The topic id is unknown to the broker.',
    cause:
      'The topic was deleted and possibly recreated, or the metadata of a new topic has not reached this broker yet.',
    reaction: 'The client refreshes its metadata and retries.',
  },
  INCONSISTENT_TOPIC_ID: {
    meaning: 'The topic id in the request does not match the one in the log.',
    cause: 'The topic was deleted and recreated, and the request refers to the old topic.',
    reaction: 'The client refreshes its metadata and retries.',
  },
  INELIGIBLE_REPLICA: {
    meaning: 'The proposed ISR contains an ineligible replica.',
    cause:
      'Its broker is fenced, is shutting down, or has restarted. Only brokers receive this error.',
    reaction: 'The leader proposes an ISR without that replica.',
  },
  NEW_LEADER_ELECTED: {
    meaning: 'The ISR update succeeded, but leadership moved to another replica.',
    cause: 'The update completed a partition reassignment. Only brokers receive this error.',
    reaction: 'The previous leader steps down.',
  },
} satisfies ErrorTexts
