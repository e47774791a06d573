import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → group coordinator',
  purpose: 'Returns the start offsets and lag of share groups.',
  versions: {
    0: 'Initial version (KIP-932).',
    1: 'Adds the lag (KIP-1226).',
  },
  errors: [
    'GROUP_ID_NOT_FOUND',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
  ],
  request: {
    topics: 'The topics to describe. Null for all topics that the group has consumed.',
  },
  response: {
    lag: 'The number of records whose delivery is not complete, or -1 if unknown.',
  },
}
