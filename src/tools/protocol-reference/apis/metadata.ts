import { CLIENT_THROTTLING, FIRST, FLEXIBLE, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'any client → any broker',
  purpose:
    'Returns the brokers and their endpoints, the topics, and the leader of each partition. Clients send it after ApiVersions, and again whenever their metadata turns out to be stale.',
  versions: {
    0: FIRST,
    1: 'Adds the controller id, broker racks and the internal topic flag. A null topic list requests all topics and an empty list requests none; in version 0, an empty list requests all (KIP-4).',
    2: 'Adds the cluster id (KIP-78).',
    3: THROTTLE_TIME,
    4: 'The client can disable automatic topic creation.',
    5: 'Adds offline replicas (KIP-112).',
    6: CLIENT_THROTTLING,
    7: 'Adds the leader epoch of each partition (KIP-320).',
    8: 'The client can request its authorized operations (KIP-430).',
    9: FLEXIBLE,
    10: 'Adds topic ids to the response. The request also has the field, but lookup by id requires version 12 (KIP-516).',
    11: 'Moves the authorized cluster operations to DescribeCluster (KIP-700).',
    12: 'Supports lookup by topic id (KIP-516).',
    13: 'Adds a top-level error code. REBOOTSTRAP_REQUIRED instructs the client to reconnect to its bootstrap servers (KIP-1102).',
  },
  errors: [
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'LEADER_NOT_AVAILABLE',
    'REPLICA_NOT_AVAILABLE',
    'LISTENER_NOT_FOUND',
    'INVALID_TOPIC_EXCEPTION',
    'TOPIC_AUTHORIZATION_FAILED',
    'REBOOTSTRAP_REQUIRED',
  ],
  request: {
    topics: 'The topics to describe. Null for all topics; an empty array returns only the brokers.',
    'topics.topicId': 'The topic id, or all zeros to identify the topic by name.',
    'topics.name': 'The topic name, or null to identify the topic by id.',
    allowAutoTopicCreation:
      'Whether the broker may create missing topics. `auto.create.topics.enable` must also be true on the broker.',
    includeTopicAuthorizedOperations: 'Whether to return the authorized operations for each topic.',
  },
  response: {
    controllerId:
      'The broker to send admin requests to. With KRaft, every broker forwards them, so this is an arbitrary broker. -1 if there is none.',
    clusterId: 'The cluster id, which is set when the storage is first formatted.',
    'topics.name': 'The topic name. Null if the request used an unknown topic id.',
  },
}
