import { FLEXIBLE, OLDEST_SUPPORTED } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'transaction coordinator → partition leader',
  purpose:
    'Completes a transaction in the partitions that it wrote to. The leader appends a control record that marks the transaction as committed or aborted.',
  versions: {
    1: `${OLDEST_SUPPORTED} ${FLEXIBLE}`,
    2: 'Adds the transaction version of the marker (KIP-1228).',
  },
  errors: [
    'NOT_LEADER_OR_FOLLOWER',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'TRANSACTION_COORDINATOR_FENCED',
    'INVALID_PRODUCER_EPOCH',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    markers: 'One marker for each transaction to complete.',
    transactionResult: 'True if the transaction is committed, false if it is aborted.',
    coordinatorEpoch:
      "The leader epoch of the coordinator's `__transaction_state` partition. A marker with an older epoch is rejected.",
    transactionVersion:
      'The transaction version of the producer. From version 2, each transaction has its own producer epoch, and the leader validates the marker more strictly.',
  },
  response: {
    markers: 'One entry for each transaction.',
  },
}
