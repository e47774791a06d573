import { OLDEST_SUPPORTED } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'partition leader → controller',
  purpose:
    'Proposes a new set of in-sync replicas (ISR) after a follower has fallen behind or caught up. The change takes effect when the controller accepts it.',
  versions: {
    2: `${OLDEST_SUPPORTED} Identifies topics by id instead of name (KIP-841).`,
    3: 'Adds the broker epoch of each replica, so that a broker that has since restarted cannot join the ISR (KIP-903).',
  },
  errors: [
    'INVALID_UPDATE_VERSION',
    'FENCED_LEADER_EPOCH',
    'INELIGIBLE_REPLICA',
    'NEW_LEADER_ELECTED',
    'OPERATION_NOT_ATTEMPTED',
    'STALE_BROKER_EPOCH',
    'UNKNOWN_TOPIC_ID',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'NOT_CONTROLLER',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    brokerId: 'The id of the requesting broker, which leads the partitions.',
    leaderEpoch: 'The leader epoch of the partition.',
    newIsr: 'The broker ids of the proposed ISR, including the leader.',
    newIsrWithEpochs: 'The proposed ISR, including the leader.',
    'newIsrWithEpochs.brokerEpoch': 'The broker epoch known to the leader. -1 skips the check.',
    'newIsrWithEpochs.brokerId': 'The broker id of this replica in the proposed ISR.',
  },
  response: {
    isr: 'The broker ids of the current ISR.',
  },
}
