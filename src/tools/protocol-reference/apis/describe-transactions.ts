import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → transaction coordinator',
  purpose: 'Describes transactions: their state, start time and partitions.',
  versions: {
    0: 'Initial version (KIP-664).',
  },
  errors: [
    'TRANSACTIONAL_ID_NOT_FOUND',
    'NOT_COORDINATOR',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  ],
  request: {
    transactionalIds: 'The transactional ids to describe.',
  },
  response: {
    transactionStates: 'One entry for each transactional id.',
    transactionState:
      'The transaction state: `Ongoing` while open, `PrepareCommit` or `PrepareAbort` while markers are written, then `CompleteCommit` or `CompleteAbort`. `Empty` before the first transaction.',
    transactionTimeoutMs:
      'The time in milliseconds after which the coordinator aborts an open transaction.',
    transactionStartTimeMs:
      'The start time of the transaction in milliseconds since the Unix epoch, or -1 if none is open.',
    topics: 'The topics in the transaction.',
    'topics.partitions': 'The partition indexes.',
  },
}
