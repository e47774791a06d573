import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'controller → quorum leader',
  purpose:
    'Updates the endpoints of a voter after it restarts with different listeners, so that the other nodes can reach it.',
  versions: {
    0: 'Initial version (KIP-853).',
  },
  errors: [
    'VOTER_NOT_FOUND',
    'NOT_LEADER_OR_FOLLOWER',
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_LEADER_EPOCH',
    'REQUEST_TIMED_OUT',
    'INCONSISTENT_CLUSTER_ID',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    currentLeaderEpoch: 'The quorum epoch known to the controller.',
    kRaftVersionFeature: 'The range of `kraft.version` that the controller supports.',
  },
  response: {
    currentLeader: 'The current quorum leader. Present if this node is not the leader.',
    'currentLeader.leaderId': 'The leader id, or -1 if unknown.',
    'currentLeader.leaderEpoch': 'The latest epoch known to the node.',
  },
}
