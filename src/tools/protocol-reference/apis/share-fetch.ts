import { SHARE_GROUPS } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'share group member → partition leader',
  purpose:
    'Fetches records for a share group member. The member holds a time-limited acquisition lock on them, so no other member receives them. The next request can acknowledge them.',
  versions: {
    1: SHARE_GROUPS,
    2: 'Adds a strict record limit (KIP-1206) and acquisition lock renewal (KIP-1222).',
  },
  errors: [
    'SHARE_SESSION_NOT_FOUND',
    'INVALID_SHARE_SESSION_EPOCH',
    'SHARE_SESSION_LIMIT_REACHED',
    'INVALID_RECORD_STATE',
    'NOT_LEADER_OR_FOLLOWER',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'OFFSET_NOT_AVAILABLE',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
    'KAFKA_STORAGE_ERROR',
  ],
  request: {
    maxWaitMs: 'The maximum time in milliseconds that the broker waits for `minBytes` of data.',
    minBytes: 'The minimum number of record bytes to wait for.',
    maxBytes:
      'The maximum number of record bytes in the response. The first batch is returned even if it is larger, so that the client can make progress.',
    maxRecords:
      'The maximum number of records to acquire. It can be exceeded, because batches are not split.',
    batchSize: 'The preferred number of records in each entry of `acquiredRecords`.',
    shareAcquireMode:
      '0: acquire whole batches, which is faster. 1: never acquire more than `maxRecords`.',
    topics:
      'The partitions to fetch and the acknowledgements, by topic. Within a session, only changes are listed.',
    forgottenTopicsData: 'The partitions to remove from the session.',
    'forgottenTopicsData.partitions': 'The partition indexes.',
  },
  response: {
    responses: 'The records, by topic.',
    acknowledgeErrorCode: 'The error code for the acknowledgements, or 0 if they succeeded.',
    acknowledgeErrorMessage:
      'The error message for the acknowledgements, or null if there is none.',
    'partitions.records':
      'The record batches, exactly as stored in the log. The client may process only the records in `acquiredRecords`.',
    acquiredRecords: 'The offset ranges that the client has acquired.',
  },
}
