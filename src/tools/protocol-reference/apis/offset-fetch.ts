import { CLIENT_THROTTLING, FIRST, FLEXIBLE, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'consumer or admin client → group coordinator',
  purpose:
    'Returns the committed offsets of a group. Consumers resume from them, and admin clients use them to compute lag.',
  versions: {
    0: `${FIRST} Reads offsets from ZooKeeper.`,
    1: 'Reads offsets from Kafka.',
    2: 'A null topic list requests all topics. Adds a group-level error code (KIP-88).',
    3: THROTTLE_TIME,
    4: CLIENT_THROTTLING,
    5: 'Adds the committed leader epoch (KIP-320).',
    6: FLEXIBLE,
    7: 'The client can require stable offsets, and then receives UNSTABLE_OFFSET_COMMIT while a transactional commit is pending (KIP-447).',
    8: 'Supports several groups per request (KIP-709).',
    9: 'Adds the member id and member epoch for the consumer protocol (KIP-848).',
    10: 'Identifies topics by id instead of name (KIP-848).',
  },
  errors: [
    'UNSTABLE_OFFSET_COMMIT',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'GROUP_ID_NOT_FOUND',
    'UNKNOWN_MEMBER_ID',
    'STALE_MEMBER_EPOCH',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
  ],
  request: {
    topics: 'The topics to fetch offsets for. Null for all topics with committed offsets.',
    groups: 'The groups to fetch offsets for.',
    'groups.topics': 'The topics to fetch offsets for. Null for all topics with committed offsets.',
    memberId:
      'The member id with the consumer protocol, which the coordinator then checks. Null for other clients, including members of a classic group.',
    memberEpoch: 'The member epoch, or -1 if `memberId` is null.',
    requireStable:
      'Whether to return UNSTABLE_OFFSET_COMMIT while an open transaction has pending offsets for these partitions. The Java consumer sets it with either isolation level.',
  },
  response: {
    metadata: 'Application-defined metadata stored with the offset.',
  },
}
