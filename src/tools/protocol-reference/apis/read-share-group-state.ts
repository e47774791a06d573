import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'partition leader → share coordinator',
  purpose:
    'Reads the delivery state of a share partition. A new partition leader resumes from this state.',
  versions: {
    0: 'Initial version (KIP-932).',
  },
  errors: [
    'FENCED_LEADER_EPOCH',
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
