import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → group coordinator',
  purpose:
    'Sets the start offsets of a share group, to reprocess or skip records. The group must be empty.',
  versions: {
    0: 'Initial version (KIP-932).',
  },
  errors: [
    'NON_EMPTY_GROUP',
    'GROUP_ID_NOT_FOUND',
    'INVALID_GROUP_ID',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
    'KAFKA_STORAGE_ERROR',
  ],
  request: {
    startOffset: 'The new start offset.',
  },
  response: {},
}
