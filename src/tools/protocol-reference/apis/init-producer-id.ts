import { CLIENT_THROTTLING, FLEXIBLE, PRODUCER_FENCED, TRANSACTION_ABORTABLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'producer → transaction coordinator, or any broker',
  purpose:
    'Assigns a producer id and epoch, which the producer includes in every batch. For a transactional producer, it also completes any transaction left open by a previous instance with the same transactional id, and fences that instance.',
  versions: {
    0: 'Initial version (KIP-98).',
    1: CLIENT_THROTTLING,
    2: FLEXIBLE,
    3: 'A producer can send its current id and epoch to recover from an error with an epoch bump (KIP-360).',
    4: PRODUCER_FENCED,
    5: TRANSACTION_ABORTABLE,
    6: 'Adds two-phase commit: a prepared transaction can outlive its producer, and an external coordinator decides the outcome (KIP-939).',
  },
  errors: [
    'CONCURRENT_TRANSACTIONS',
    'PRODUCER_FENCED',
    'INVALID_PRODUCER_EPOCH',
    'INVALID_TRANSACTION_TIMEOUT',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
    'CLUSTER_AUTHORIZATION_FAILED',
    'TRANSACTION_ABORTABLE',
  ],
  request: {
    transactionalId:
      'The `transactional.id` of the producer. Null for a producer that is only idempotent.',
    transactionTimeoutMs:
      'The time in milliseconds after which the coordinator aborts an open transaction (`transaction.timeout.ms`).',
    producerId: 'The current producer id, or -1 if the producer has none.',
    producerEpoch: 'The current producer epoch, or -1 if the producer has none.',
    enable2Pc:
      'Whether the producer participates in two-phase commit. If so, its transactions never time out.',
    keepPreparedTxn: 'Whether to keep the ongoing transaction instead of aborting it.',
  },
  response: {
    producerId: 'The producer id for the following batches, or -1 on error.',
    producerEpoch: 'The producer epoch for the following batches, or -1 on error.',
    ongoingTxnProducerId: 'The producer id of the kept transaction, or -1 if there is none.',
    ongoingTxnProducerEpoch: 'The producer epoch of the kept transaction, or -1 if there is none.',
  },
}
