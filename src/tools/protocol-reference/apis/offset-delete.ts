import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → group coordinator',
  purpose:
    'Deletes committed offsets without deleting the group. The group must not be subscribed to the affected topics.',
  versions: {
    0: 'Initial version (KIP-496).',
  },
  errors: [
    'GROUP_SUBSCRIBED_TO_TOPIC',
    'GROUP_ID_NOT_FOUND',
    'NON_EMPTY_GROUP',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
    'INVALID_GROUP_ID',
  ],
  request: {},
  response: {},
}
