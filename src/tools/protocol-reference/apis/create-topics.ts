import { CLIENT_THROTTLING, FLEXIBLE, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client or broker → controller, or any broker',
  purpose:
    'Creates topics. A broker forwards the request to the controller, which assigns the replicas of each partition.',
  versions: {
    0: 'Initial version (KIP-4).',
    1: 'Adds `validateOnly`, and error messages in the response (KIP-4).',
    2: THROTTLE_TIME,
    3: CLIENT_THROTTLING,
    4: 'The partition count and replication factor can be left to the broker defaults (KIP-464).',
    5: `${FLEXIBLE} The response includes the configuration of the new topic (KIP-525).`,
    6: 'The broker can return THROTTLING_QUOTA_EXCEEDED if partitions are created too quickly (KIP-599).',
    7: 'The response includes the topic id (KIP-516).',
  },
  errors: [
    'TOPIC_ALREADY_EXISTS',
    'INVALID_TOPIC_EXCEPTION',
    'INVALID_PARTITIONS',
    'INVALID_REPLICATION_FACTOR',
    'INVALID_REPLICA_ASSIGNMENT',
    'INVALID_CONFIG',
    'POLICY_VIOLATION',
    'NOT_CONTROLLER',
    'REQUEST_TIMED_OUT',
    'THROTTLING_QUOTA_EXCEEDED',
    'CLUSTER_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
  ],
  request: {
    topics: 'The topics to create.',
    numPartitions:
      'The number of partitions. -1 to use the broker default, or if `assignments` is given.',
    replicationFactor:
      'The number of replicas per partition. -1 to use the broker default, or if `assignments` is given.',
    assignments: 'A manual replica assignment. Empty to let the controller choose.',
    brokerIds: 'The broker ids of the replicas. The first is the preferred leader.',
    configs: 'The config overrides of the topic.',
  },
  response: {
    topicId: 'The id of the new topic. All zeros on error.',
    topicConfigErrorCode:
      'An error code if the client is not authorized to describe the topic configuration; otherwise 0.',
    numPartitions: 'The number of partitions. -1 on error.',
    replicationFactor: 'The number of replicas per partition. -1 on error.',
    configs: 'The topic configuration. Null if the client is not authorized to describe it.',
  },
}
