import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'broker → controller',
  purpose:
    'Reports the log directory of each replica, so that the controller knows which replicas a disk failure affects.',
  versions: {
    0: 'Initial version (KIP-858).',
  },
  errors: [
    'STALE_BROKER_EPOCH',
    'UNKNOWN_TOPIC_ID',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'NOT_LEADER_OR_FOLLOWER',
    'NOT_CONTROLLER',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {},
  response: { directories: 'The results, by log directory.' },
}
