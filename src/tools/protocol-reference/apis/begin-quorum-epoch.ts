import { FLEXIBLE, KNOWN_EPOCH, KNOWN_LEADER, KNOWN_LEADER_ADDRESS } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'new quorum leader → other voters',
  purpose:
    'Announces a new quorum leader to the other voters. The leader resends it until each voter has fetched.',
  versions: {
    0: 'Initial version (KIP-595).',
    1: `${FLEXIBLE} Adds the key of the receiving voter and the leader endpoints (KIP-853).`,
  },
  errors: [
    'FENCED_LEADER_EPOCH',
    'INCONSISTENT_CLUSTER_ID',
    'INVALID_VOTER_KEY',
    'CLUSTER_AUTHORIZATION_FAILED',
    'BROKER_NOT_AVAILABLE',
  ],
  request: {
    voterId: 'The id of the receiving voter.',
    leaderId: 'The id of the new leader.',
    leaderEpoch: 'The epoch of the leader.',
  },
  response: {
    leaderId: KNOWN_LEADER,
    leaderEpoch: KNOWN_EPOCH,
    nodeEndpoints: KNOWN_LEADER_ADDRESS,
  },
}
