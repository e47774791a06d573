import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'group coordinator → share coordinator',
  purpose: 'Deletes the stored state of a share group for some partitions.',
  versions: {
    0: 'Initial version (KIP-932).',
  },
  errors: [
    'FENCED_STATE_EPOCH',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'GROUP_ID_NOT_FOUND',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {},
  response: {},
}
