import { KNOWN_EPOCH, KNOWN_LEADER, KNOWN_LEADER_ADDRESS } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'controller → other voters',
  purpose:
    'Requests votes to become the leader of the metadata log. A voter sends it after losing contact with the leader.',
  versions: {
    0: 'Initial version (KIP-595).',
    1: 'Adds the id and directory id of the receiving voter to the request, and the leader endpoint to the response (KIP-853).',
    2: 'Adds pre-vote: a voter checks that it can win before it starts a new epoch, so that a partitioned voter does not disrupt a healthy leader (KIP-996).',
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
    replicaEpoch: "The epoch of the election, or the sender's current epoch in a pre-vote.",
    replicaId: 'The id of the candidate.',
    replicaDirectoryId: 'The directory id of the candidate.',
    lastOffsetEpoch:
      "The leader epoch of the last record in the candidate's log. Voters reject a candidate whose log is behind theirs.",
    'partitions.lastOffset': 'The log end offset of the candidate.',
    preVote: 'Whether this is a non-binding pre-vote.',
  },
  response: {
    leaderId: KNOWN_LEADER,
    leaderEpoch: KNOWN_EPOCH,
    voteGranted: 'Whether the vote was granted.',
    nodeEndpoints: KNOWN_LEADER_ADDRESS,
  },
}
