import { CLIENT_THROTTLING, FLEXIBLE, PRODUCER_FENCED, TRANSACTION_ABORTABLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'producer → transaction coordinator',
  purpose:
    'Commits or aborts the current transaction of a producer. The coordinator persists the decision, responds, and then writes a marker to each partition in the transaction.',
  versions: {
    0: 'Initial version (KIP-98).',
    1: CLIENT_THROTTLING,
    2: PRODUCER_FENCED,
    3: FLEXIBLE,
    4: TRANSACTION_ABORTABLE,
    5: 'The producer epoch is bumped after every transaction, so that a delayed request cannot become part of the next one (KIP-890).',
  },
  errors: [
    'CONCURRENT_TRANSACTIONS',
    'INVALID_TXN_STATE',
    'PRODUCER_FENCED',
    'INVALID_PRODUCER_EPOCH',
    'INVALID_PRODUCER_ID_MAPPING',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
    'TRANSACTION_ABORTABLE',
  ],
  request: {
    committed: 'True commits the transaction, false aborts it.',
  },
  response: {
    producerId:
      'The producer id for the next transaction. It changes when the epoch is exhausted. -1 on error.',
    producerEpoch: 'The producer epoch for the next transaction. -1 on error.',
  },
}
