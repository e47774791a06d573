import type { Rule } from './rule.ts'

export const TRANSACTION_RULES = {
  'producer-fenced': {
    tone: 'bad',
    title: 'Producer was fenced',
    cause:
      'The request does not have the current epoch of its producer. Usual causes: another producer has started with the same `transactional.id`; a transaction has exceeded `transaction.timeout.ms`; or the client has sent an epoch that it never received.',
    remedy: ({ setting }) =>
      `Give each running producer its own ${setting('transactional.id')}, and commit within ${setting('transaction.timeout.ms')} or raise it. Recreate a fenced producer. In a client of your own, send the epoch of the latest InitProducerId or EndTxn response.`,
    absorbs: ['failed-request'],
  },
  'transaction-timed-out': {
    tone: 'warn',
    title: 'Transaction timed out',
    cause:
      'The producer did not commit within `transaction.timeout.ms`, so the coordinator aborted its records and fenced it.',
    remedy: ({ setting }) =>
      `Commit every transaction, and raise ${setting('transaction.timeout.ms')} above its longest duration. Recreate the producer.`,
    absorbs: ['producer-fenced', 'failed-request'],
  },
  'invalid-transaction-timeout': {
    tone: 'bad',
    title: 'Transaction timeout is too long',
    cause:
      '`transaction.timeout.ms` exceeds `transaction.max.timeout.ms` of the broker (default: 15 minutes).',
    remedy: ({ setting }) =>
      `Lower ${setting('transaction.timeout.ms')} in the producer, or raise the limit of the broker.`,
  },
  'hanging-transaction': {
    tone: 'bad',
    title: 'Transaction is hanging',
    cause: 'A partition has an open transaction that no coordinator knows, so it never times out.',
    remedy: ({ topics, partition, offset, command }) =>
      topics && partition && offset
        ? `Run ${command('transactions abort', [topics[0]!, partition, offset])}.`
        : 'Abort it on the Transactions page of the console.',
    absorbs: ['open-transaction'],
  },
  'blocking-transaction': {
    tone: 'warn',
    title: 'Open transaction blocks consumers',
    cause:
      'The producer has neither committed nor aborted. `read_committed` consumers wait until it does, or until the transaction times out.',
    remedy: ({ transactionalId, command }) => [
      'Commit or abort on every path, including errors and shutdown.',
      transactionalId &&
        `To abort it now, run ${command('transactions fence', [transactionalId])}.`,
    ],
    absorbs: ['open-transaction'],
  },
  'open-transaction': {
    tone: 'info',
    title: 'Transaction is open',
    cause: '`read_committed` consumers cannot read past the first offset of an open transaction.',
    remedy: 'Commit more often to lower the latency.',
  },
  'offsets-outside-transaction': {
    tone: 'warn',
    title: 'Offsets are committed outside the transaction',
    cause: 'The results and the input offsets are not committed atomically.',
    remedy:
      'Commit offsets only through the transaction of the producer, and disable automatic commits.',
  },
  'read-uncommitted': {
    tone: 'info',
    title: 'Consumer receives aborted records',
    cause: 'The consumer uses `read_uncommitted`, which is the default in Java.',
    remedy: ({ setting }) => `Set ${setting('isolation.level=read_committed')}.`,
  },
  'only-aborted': {
    tone: 'info',
    title: 'All records are aborted',
    cause: '`read_committed` consumers skip the records of aborted transactions.',
    remedy: 'Commit the transaction in the producer.',
  },
} as const satisfies Record<string, Rule>
