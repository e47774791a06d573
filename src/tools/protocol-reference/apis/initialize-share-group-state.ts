import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'group coordinator → share coordinator',
  purpose:
    'Initializes the stored state of a share group for new partitions. This is an inter-broker request.',
  versions: {
    0: 'Initial version (KIP-932).',
  },
  errors: [
    'FENCED_STATE_EPOCH',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'CLUSTER_AUTHORIZATION_FAILED',
    'UNKNOWN_TOPIC_OR_PARTITION',
  ],
  request: {
    startOffset:
      'The start offset of the share partition, or -1 to let `share.auto.offset.reset` determine it.',
  },
  response: {},
}
