import { FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'follower or consumer → partition leader',
  purpose:
    "Returns the end offset of a leader epoch in the leader's log. Followers and consumers use it to detect log truncation after a leader change.",
  versions: {
    0: 'Initial version (KIP-101).',
    1: 'Adds the leader epoch that the end offset belongs to (KIP-279).',
    2: 'Adds the current leader epoch and allows requests from consumers (KIP-320). Adds `throttleTimeMs` to the response.',
    3: 'Adds the replica id, because followers can see more of the log than consumers (KIP-392).',
    4: FLEXIBLE,
  },
  errors: [
    'NOT_LEADER_OR_FOLLOWER',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_LEADER_EPOCH',
    'TOPIC_AUTHORIZATION_FAILED',
    'KAFKA_STORAGE_ERROR',
  ],
  request: {
    replicaId:
      'The broker id of the follower. -1 for a consumer, or -2 for a debugging tool that can see more than consumers.',
    leaderEpoch: 'The leader epoch to look up.',
  },
  response: {
    leaderEpoch:
      "The largest epoch in the leader's log that does not exceed the requested one, or -1 if there is none.",
    endOffset: 'The first offset after that epoch, or -1 if there is none.',
  },
}
