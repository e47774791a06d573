import { CLIENT_THROTTLING, FLEXIBLE, PRODUCER_FENCED, TRANSACTION_ABORTABLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'producer → transaction coordinator',
  purpose:
    "Adds a consumer group to a transaction, before the producer commits the group's offsets with TxnOffsetCommit. Newer producers skip it, because TxnOffsetCommit adds the group implicitly (KIP-890).",
  versions: {
    0: 'Initial version (KIP-98).',
    1: CLIENT_THROTTLING,
    2: PRODUCER_FENCED,
    3: FLEXIBLE,
    4: TRANSACTION_ABORTABLE,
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
    'GROUP_AUTHORIZATION_FAILED',
    'TRANSACTION_ABORTABLE',
  ],
  request: {
    groupId: 'The group whose offsets the transaction commits.',
  },
  response: {},
}
