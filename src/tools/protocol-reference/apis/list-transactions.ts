import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → each broker',
  purpose:
    'Lists the transactions that a broker coordinates. To list all transactions, a client queries every broker.',
  versions: {
    0: 'Initial version (KIP-664).',
    1: 'Adds a filter by transaction duration (KIP-994).',
    2: 'Adds a filter by transactional id pattern (KIP-1152).',
  },
  errors: [
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'INVALID_REGULAR_EXPRESSION',
  ],
  request: {
    stateFilters: 'The transaction states to filter by, such as `Ongoing`. Empty for all.',
    producerIdFilters: 'The producer ids to filter by. Empty for all.',
    durationFilter:
      'Returns only transactions that have been open longer than this, in milliseconds. -1 for all.',
    transactionalIdPattern:
      'An RE2 regular expression that transactional ids must match. Null or empty for all.',
  },
  response: {
    unknownStateFilters: 'The entries of `stateFilters` that are not valid states.',
    transactionStates: 'One entry for each transaction.',
    transactionState: 'The transaction state, such as `Ongoing`.',
  },
}
