import { CLIENT_THROTTLING, FIRST, FLEXIBLE, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'consumer or admin client → partition leader',
  purpose:
    'Looks up the earliest offset, the latest offset, or the first offset at or after a timestamp. Consumers use it when they have no committed offset, and admin clients use it to compute lag.',
  versions: {
    0: `${FIRST} Returns a list of segment base offsets.`,
    1: 'Returns a single offset and its timestamp instead of a list (KIP-79).',
    2: `${THROTTLE_TIME} Adds the isolation level: read_committed consumers receive the last stable offset (KIP-98).`,
    3: CLIENT_THROTTLING,
    4: 'Adds leader epochs to the request and the response, which fences stale clients and stale leaders (KIP-320).',
    5: 'The broker can return OFFSET_NOT_AVAILABLE until the high watermark of a new leader has caught up (KIP-207).',
    6: FLEXIBLE,
    7: 'Timestamp -3 requests the record with the largest timestamp (KIP-734).',
    8: 'Timestamp -4 requests the earliest offset on local storage (KIP-405).',
    9: 'Timestamp -5 requests the latest offset in tiered storage (KIP-1005).',
    10: 'Adds a timeout for tiered storage lookups (KIP-1075).',
    11: 'Timestamp -6 requests the earliest offset that is not yet uploaded to tiered storage (KIP-1023).',
  },
  errors: [
    'NOT_LEADER_OR_FOLLOWER',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_LEADER_EPOCH',
    'OFFSET_NOT_AVAILABLE',
    'TOPIC_AUTHORIZATION_FAILED',
    'REQUEST_TIMED_OUT',
    'KAFKA_STORAGE_ERROR',
  ],
  request: {
    isolationLevel:
      'Determines the latest visible offset. 0 (read_uncommitted): the high watermark. 1 (read_committed): the last stable offset.',
    timestamp:
      'The target timestamp in milliseconds since the Unix epoch; the first record at or after it is returned. -1: latest offset, -2: earliest offset, -3: the record with the largest timestamp. -4, -5 and -6 apply to tiered storage.',
    maxNumOffsets: 'The maximum number of offsets to return.',
    timeoutMs: 'The timeout for tiered storage lookups, in milliseconds.',
    replicaId: 'The broker id of the requesting replica, or -1 for a client.',
  },
  response: {
    oldStyleOffsets: 'The segment base offsets, newest first.',
    timestamp:
      'The timestamp of the matching record, in milliseconds since the Unix epoch. -1 if no record matches, or if the earliest or latest offset was requested.',
    offset: 'The resulting offset, or -1 if no record matches.',
    'partitions.leaderEpoch': 'The leader epoch of the matching record, or -1 if unknown.',
  },
}
