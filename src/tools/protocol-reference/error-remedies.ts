// Remedies for the errors that a user's own action can get.

import type { ErrorName } from '../../protocol/errors.ts'

export const PURGE_NEEDS_DELETE_POLICY =
  "records can be deleted only if the topic's cleanup.policy includes delete"

const START_BROKERS = 'Start the stopped brokers, or wait for the election, and try again.'
const GRANT_ACCESS = 'Add an ACL that allows the operation.'

export const ERROR_REMEDIES: { readonly [name in ErrorName]?: string } = {
  BROKER_NOT_AVAILABLE: 'Start the broker, and try again.',
  CLUSTER_AUTHORIZATION_FAILED: GRANT_ACCESS,
  CONCURRENT_TRANSACTIONS: 'Try again when the transaction has ended.',
  COORDINATOR_LOAD_IN_PROGRESS: 'Try again in a moment.',
  COORDINATOR_NOT_AVAILABLE: START_BROKERS,
  GROUP_AUTHORIZATION_FAILED: GRANT_ACCESS,
  KAFKA_STORAGE_ERROR: 'Remove the cause of the disk error, and restart the broker.',
  LEADER_NOT_AVAILABLE: START_BROKERS,
  MESSAGE_TOO_LARGE: "Increase the topic's max.message.bytes.",
  NON_EMPTY_GROUP: 'Stop its consumers first.',
  NOT_CONTROLLER: START_BROKERS,
  NOT_COORDINATOR: START_BROKERS,
  NOT_ENOUGH_REPLICAS: "Start the stopped brokers, or lower the topic's min.insync.replicas.",
  NOT_LEADER_OR_FOLLOWER: START_BROKERS,
  POLICY_VIOLATION: "Check the topic's configuration, such as its cleanup.policy.",
  REQUEST_TIMED_OUT: 'A change may still take effect. Check the brokers and the controllers.',
  TOPIC_AUTHORIZATION_FAILED: GRANT_ACCESS,
  UNKNOWN_MEMBER_ID: "Check the group's current members.",
  UNKNOWN_TOPIC_OR_PARTITION: 'Check the name, or create the topic.',
}
