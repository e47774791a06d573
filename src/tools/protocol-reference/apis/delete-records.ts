import { CLIENT_THROTTLING, FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → partition leader',
  purpose:
    'Deletes the records of a partition below an offset. The leader advances the log start offset, and removes the segment files later.',
  versions: {
    0: 'Initial version (KIP-107).',
    1: CLIENT_THROTTLING,
    2: FLEXIBLE,
  },
  errors: [
    'OFFSET_OUT_OF_RANGE',
    'NOT_LEADER_OR_FOLLOWER',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'POLICY_VIOLATION',
    'REQUEST_TIMED_OUT',
    'TOPIC_AUTHORIZATION_FAILED',
    'INVALID_TOPIC_EXCEPTION',
  ],
  request: {
    offset:
      'The new log start offset; earlier records are deleted. -1 deletes all records below the high watermark.',
  },
  response: {
    lowWatermark: 'The lowest log start offset among the replicas. -1 on error.',
  },
}
