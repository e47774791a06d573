import { CLIENT_THROTTLING, FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → group coordinator',
  purpose: 'Deletes empty groups and their committed offsets.',
  versions: {
    0: 'Initial version (KIP-229).',
    1: CLIENT_THROTTLING,
    2: FLEXIBLE,
    3: 'Adds an error message for each group.',
  },
  errors: [
    'NON_EMPTY_GROUP',
    'GROUP_DELETION_FAILED',
    'GROUP_ID_NOT_FOUND',
    'INVALID_GROUP_ID',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'GROUP_AUTHORIZATION_FAILED',
  ],
  request: {
    groupsNames: 'The ids of the groups to delete.',
  },
  response: {
    results: 'One entry for each group.',
  },
}
