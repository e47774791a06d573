import { CLIENT_THROTTLING, FIRST, FLEXIBLE, STATIC_MEMBERS, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'consumer → group coordinator',
  purpose:
    'Commits the offsets of a group: for each partition, the next offset to consume. After a restart or rebalance, consumers retrieve them with OffsetFetch.',
  versions: {
    0: `${FIRST} Stores offsets in ZooKeeper.`,
    1: 'Stores offsets in Kafka. Adds the member id, generation and commit timestamp.',
    2: 'Replaces the commit timestamp with a retention time.',
    3: THROTTLE_TIME,
    4: CLIENT_THROTTLING,
    5: 'Removes the retention time, which now comes only from the broker configuration (KIP-211).',
    6: 'Adds the leader epoch of the last consumed record, so that log truncation can be detected (KIP-320).',
    7: STATIC_MEMBERS,
    8: FLEXIBLE,
    9: 'Supports the consumer protocol. The broker can return STALE_MEMBER_EPOCH and GROUP_ID_NOT_FOUND (KIP-848).',
    10: 'Identifies topics by id instead of name (KIP-848).',
  },
  errors: [
    'ILLEGAL_GENERATION',
    'UNKNOWN_MEMBER_ID',
    'REBALANCE_IN_PROGRESS',
    'STALE_MEMBER_EPOCH',
    'FENCED_INSTANCE_ID',
    'GROUP_ID_NOT_FOUND',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'OFFSET_METADATA_TOO_LARGE',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
    'INVALID_GROUP_ID',
  ],
  request: {
    generationIdOrMemberEpoch:
      'The generation in a classic group, or the member epoch with the consumer protocol. -1 if the client is not a member.',
    memberId: 'The member id. Empty if the client is not a member.',
    retentionTimeMs: 'The offset retention time in milliseconds. -1 for the broker default.',
    topics: 'The offsets to commit, by topic.',
    commitTimestamp:
      "The commit time in milliseconds since the Unix epoch. -1 to use the broker's clock.",
    committedOffset:
      'The next offset to consume: the offset of the last processed record plus one.',
  },
  response: {
    topics: 'One result for each topic.',
  },
}
