import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → quorum leader, or any broker',
  purpose:
    'Describes the controller quorum: its leader, and the replication progress of each voter and observer.',
  versions: {
    0: 'Initial version (KIP-595).',
    1: 'Adds the last fetch time and last caught-up time of each replica (KIP-836).',
    2: 'Adds directory ids, controller endpoints and error messages (KIP-853).',
  },
  errors: ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION', 'CLUSTER_AUTHORIZATION_FAILED'],
  request: {
    topics: 'The partitions to describe. Only partition 0 of `__cluster_metadata` is valid.',
  },
  response: {
    leaderId: 'The id of the quorum leader, or -1 if there is none.',
    highWatermark:
      'The offset below which the log is committed, that is, stored by a majority of voters.',
    currentVoters: 'The voters of the quorum.',
    observers:
      'The nodes that replicate the log without voting: brokers, and controllers that are not yet voters.',
    replicaId: 'The node id.',
    logEndOffset: 'The log end offset of the node, or -1 if unknown.',
    lastFetchTimestamp:
      "The time of the node's last fetch on the leader's clock, in milliseconds since the Unix epoch. -1 if unknown.",
    lastCaughtUpTimestamp:
      "The time the node was last caught up with the leader, on the leader's clock, in milliseconds since the Unix epoch. -1 if unknown.",
    nodes: 'The controllers and their endpoints.',
  },
}
