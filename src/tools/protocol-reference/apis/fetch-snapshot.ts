import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'controller or broker → quorum leader',
  purpose:
    "Fetches a snapshot of the metadata log in chunks. A replica needs it when its fetch offset is below the leader's log start offset.",
  versions: {
    0: 'Initial version (KIP-630).',
    1: 'Adds the directory id of the replica to the request, and the leader endpoint to the response (KIP-853).',
  },
  errors: [
    'SNAPSHOT_NOT_FOUND',
    'POSITION_OUT_OF_RANGE',
    'NOT_LEADER_OR_FOLLOWER',
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_LEADER_EPOCH',
    'INCONSISTENT_CLUSTER_ID',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    replicaId: 'The id of the fetching node.',
    maxBytes: 'The maximum number of snapshot bytes to return.',
    position: 'The byte position in the snapshot file to fetch from.',
    currentLeaderEpoch:
      'The quorum epoch known to the sender. The leader returns FENCED_LEADER_EPOCH for a lower value, including -1, and UNKNOWN_LEADER_EPOCH for a higher one.',
  },
  response: {
    currentLeader: 'The current quorum leader. Present if this node is not the leader.',
    'currentLeader.leaderId': 'The leader id, or -1 if unknown.',
    size: 'The total size of the snapshot in bytes.',
    unalignedRecords:
      'A chunk of the snapshot file. It can start and end in the middle of a record batch.',
    nodeEndpoints: 'The endpoint of the leader in `currentLeader`.',
  },
}
