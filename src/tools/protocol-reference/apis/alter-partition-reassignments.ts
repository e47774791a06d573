import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker',
  purpose:
    'Reassigns partitions to other brokers, or cancels an ongoing reassignment. The old replicas are removed after the new ones have caught up.',
  versions: {
    0: 'Initial version (KIP-455).',
    1: 'The client can disallow changes to the replication factor (KIP-860).',
  },
  errors: [
    'INVALID_REPLICA_ASSIGNMENT',
    'NO_REASSIGNMENT_IN_PROGRESS',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'INVALID_REPLICATION_FACTOR',
    'NOT_CONTROLLER',
    'REQUEST_TIMED_OUT',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    allowReplicationFactorChange:
      'Whether a reassignment may change the replication factor. If false, such a reassignment is rejected.',
    topics: 'The partitions to reassign, by topic.',
    replicas:
      'The target replicas as broker ids, with the preferred leader first. Null cancels an ongoing reassignment.',
  },
  response: {
    allowReplicationFactorChange: 'The value from the request.',
    responses: 'One result for each topic.',
  },
}
