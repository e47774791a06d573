import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'partition leader → share coordinator',
  purpose: 'Persists the delivery state of a share partition.',
  versions: {
    0: 'Initial version (KIP-932).',
    1: 'Adds the number of records whose delivery is complete, which is used to compute lag (KIP-1226).',
  },
  errors: [
    'FENCED_LEADER_EPOCH',
    'FENCED_STATE_EPOCH',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'GROUP_ID_NOT_FOUND',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    startOffset:
      'The start offset of the share partition; all earlier records are complete. -1 leaves it unchanged.',
  },
  response: {},
}
