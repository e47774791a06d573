import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → quorum leader, or any broker',
  purpose: 'Removes a controller from the voters of the quorum.',
  versions: {
    0: 'Initial version (KIP-853).',
  },
  errors: [
    'VOTER_NOT_FOUND',
    'NOT_LEADER_OR_FOLLOWER',
    'REQUEST_TIMED_OUT',
    'INCONSISTENT_CLUSTER_ID',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    clusterId:
      'The expected cluster id. A node in another cluster rejects the request. Null skips the check.',
  },
  response: {},
}
