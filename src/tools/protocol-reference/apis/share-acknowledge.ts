import { SHARE_GROUPS } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'share group member → partition leader',
  purpose:
    'Acknowledges the records that a share group member has acquired, without fetching more.',
  versions: {
    1: SHARE_GROUPS,
    2: 'The client can renew the acquisition lock of records that it is still processing (KIP-1222).',
  },
  errors: [
    'INVALID_RECORD_STATE',
    'SHARE_SESSION_NOT_FOUND',
    'INVALID_SHARE_SESSION_EPOCH',
    'NOT_LEADER_OR_FOLLOWER',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
    'KAFKA_STORAGE_ERROR',
  ],
  request: {
    topics: 'One entry for each topic.',
  },
  response: {},
}
