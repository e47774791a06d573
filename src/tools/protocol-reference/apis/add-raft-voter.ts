import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client or controller → quorum leader, or any broker',
  purpose:
    'Adds a controller to the voters of the quorum. The controller must be running and caught up with the metadata log.',
  versions: {
    0: 'Initial version (KIP-853).',
    1: 'The leader can respond before the change is committed, which lets a controller add itself at startup (KIP-1186).',
  },
  errors: [
    'DUPLICATE_VOTER',
    'NOT_LEADER_OR_FOLLOWER',
    'REQUEST_TIMED_OUT',
    'INCONSISTENT_CLUSTER_ID',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    clusterId:
      'The expected cluster id. A node in another cluster rejects the request. Null skips the check.',
    ackWhenCommitted:
      'If true, the leader responds after a majority of voters has stored the change. If false, it responds once it has appended the change locally.',
    timeoutMs:
      'The maximum time in milliseconds that the quorum leader waits for the voter to be added. It then returns REQUEST_TIMED_OUT.',
  },
  response: {},
}
