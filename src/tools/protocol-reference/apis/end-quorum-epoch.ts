import { FLEXIBLE, KNOWN_EPOCH, KNOWN_LEADER, KNOWN_LEADER_ADDRESS } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'resigning quorum leader → other voters',
  purpose:
    'Announces that the quorum leader is resigning, so that the voters start an election without waiting for a timeout.',
  versions: {
    0: 'Initial version (KIP-595).',
    1: `${FLEXIBLE} Adds the directory ids of the preferred candidates, and the leader endpoints (KIP-853).`,
  },
  errors: [
    'FENCED_LEADER_EPOCH',
    'INCONSISTENT_CLUSTER_ID',
    'CLUSTER_AUTHORIZATION_FAILED',
    'BROKER_NOT_AVAILABLE',
  ],
  request: {
    leaderId: 'The id of the resigning leader.',
    leaderEpoch: 'The epoch of the leader.',
    preferredSuccessors:
      'The ids of the other voters, most caught up first. The first starts an election immediately, and the others after a backoff.',
    preferredCandidates:
      'The other voters, most caught up first. The first starts an election immediately, and the others after a backoff.',
    candidateId: 'The id of the voter.',
    candidateDirectoryId: "The id of the voter's log directory.",
  },
  response: {
    leaderId: KNOWN_LEADER,
    leaderEpoch: KNOWN_EPOCH,
    nodeEndpoints: KNOWN_LEADER_ADDRESS,
  },
}
