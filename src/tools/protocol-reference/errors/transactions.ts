import type { ErrorTexts } from '../types.ts'

/** Errors of transactions. */
export const transactions = {
  INVALID_PRODUCER_EPOCH: {
    meaning: 'The producer epoch is stale.',
    cause:
      'A new instance with this `transactional.id` has started, or the transaction timed out and was aborted.',
    reaction:
      'After Produce, a transactional client aborts the transaction, and continues only if the abort succeeds. After other requests, it stops.',
  },
  INVALID_TXN_STATE: {
    meaning: 'The operation is not valid in the current transaction state.',
    cause: 'The producer commits a transaction that it has not started, or that has timed out.',
    reaction: 'After Produce, the client aborts the transaction. After other requests, it stops.',
  },
  INVALID_PRODUCER_ID_MAPPING: {
    meaning: 'The producer id does not belong to this transactional id.',
    cause: 'The transactional id expired on the coordinator (`transactional.id.expiration.ms`).',
    reaction:
      'The client stops. Another instance may have used the transactional id in the meantime, so continuing with a new producer id can duplicate records.',
  },
  INVALID_TRANSACTION_TIMEOUT: {
    meaning: 'The transaction timeout is outside the range that the broker allows.',
    cause:
      "`transaction.timeout.ms` is 0, negative, or above the broker's `transaction.max.timeout.ms`.",
    reaction: 'The client reports the error.',
  },
  CONCURRENT_TRANSACTIONS: {
    meaning: 'The previous transaction of the producer is still completing.',
    cause: 'The coordinator has not written all markers yet.',
    reaction: 'The client retries after a backoff.',
  },
  TRANSACTION_COORDINATOR_FENCED: {
    meaning: 'This transaction coordinator has been replaced.',
    cause: 'Another broker now coordinates the transaction. Only brokers receive this error.',
    reaction: 'The stale coordinator stops.',
  },
  PRODUCER_FENCED: {
    meaning: 'A newer producer has taken over this transactional id.',
    cause: 'Two processes use the same `transactional.id`, or the transaction timed out.',
    reaction: 'The client stops, because the newer producer has fenced it.',
  },
  TRANSACTIONAL_ID_NOT_FOUND: {
    meaning: 'The transactional id is unknown to the coordinator.',
    cause: 'The id was never used, or has expired.',
    reaction: 'The client reports the error.',
  },
  TRANSACTION_ABORTABLE: {
    meaning: 'The transaction can no longer be committed.',
    cause: 'An operation in the transaction failed permanently.',
    reaction:
      'The client aborts the transaction, returns to its committed offsets, and starts a new one. The producer remains usable.',
  },
} satisfies ErrorTexts
