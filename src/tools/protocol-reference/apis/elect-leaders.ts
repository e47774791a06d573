import { FIRST, FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker',
  purpose:
    'Triggers leader elections: preferred elections to balance the load, or unclean elections when no in-sync replica is available.',
  versions: {
    0: `${FIRST} Supports only preferred leader elections (KIP-183).`,
    1: 'Adds unclean elections and a top-level error code (KIP-460).',
    2: FLEXIBLE,
  },
  errors: [
    'ELECTION_NOT_NEEDED',
    'PREFERRED_LEADER_NOT_AVAILABLE',
    'ELIGIBLE_LEADERS_NOT_AVAILABLE',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'NOT_CONTROLLER',
    'REQUEST_TIMED_OUT',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    electionType:
      '0: elect the preferred leader. 1: unclean election, which elects any live replica if none is in sync and can lose records.',
    topicPartitions: 'The partitions to elect leaders for. Null for all.',
  },
  response: {
    replicaElectionResults: 'One result for each topic.',
    partitionResult: 'One entry for each partition.',
    partitionId: 'The partition index.',
  },
}
