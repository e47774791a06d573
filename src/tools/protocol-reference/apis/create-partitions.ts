import { CLIENT_THROTTLING, FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker',
  purpose:
    'Increases the partition count of topics. The count can never be reduced. Increasing it changes which partition a key maps to.',
  versions: {
    0: 'Initial version (KIP-195).',
    1: CLIENT_THROTTLING,
    2: FLEXIBLE,
    3: 'The broker can return THROTTLING_QUOTA_EXCEEDED if partitions are created too quickly (KIP-599).',
  },
  errors: [
    'INVALID_PARTITIONS',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'INVALID_REPLICA_ASSIGNMENT',
    'INVALID_REPLICATION_FACTOR',
    'POLICY_VIOLATION',
    'NOT_CONTROLLER',
    'REQUEST_TIMED_OUT',
    'THROTTLING_QUOTA_EXCEEDED',
    'TOPIC_AUTHORIZATION_FAILED',
  ],
  request: {
    count: 'The new total number of partitions.',
    assignments: 'The replica assignment of each new partition. Null to let the controller choose.',
    brokerIds: 'The broker ids of the replicas. The first is the preferred leader.',
  },
  response: {
    'results.name': 'The topic name.',
  },
}
