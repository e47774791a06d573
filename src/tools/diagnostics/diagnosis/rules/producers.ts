import { explainLag } from './remedies/consumers.ts'
import { useMurmur2 } from './remedies/producers.ts'
import type { Rule } from './rule.ts'

export const PRODUCER_RULES = {
  'missing-topic': {
    tone: 'warn',
    title: 'Topic does not exist',
    cause:
      'The name may be misspelled, or the topic may not have been created yet. Many consumers do not create topics automatically.',
    remedy: ({ topics, command }) =>
      `Correct the name in the client, or ${topics ? `run ${command('topics create', topics)}` : 'create the topic'}.`,
  },
  'misspelled-topic': {
    tone: 'warn',
    title: 'Topic name may be misspelled',
    cause:
      'A group waits on an empty topic, while no client reads the records of a topic with almost the same name.',
    remedy:
      'If the group should read those records, use the same topic name in the producer and the consumer.',
  },
  'invalid-topic': {
    tone: 'bad',
    title: 'Topic name is invalid',
    cause:
      'A topic name has 1 to 249 letters, digits, dots, underscores and hyphens. Clients cannot write to internal topics.',
    remedy: 'Correct the name. Look for spaces, quotes, and several names in one string.',
  },
  'replication-factor': {
    tone: 'bad',
    title: 'Replication factor is invalid',
    cause: 'A topic cannot have more replicas than the cluster has running brokers.',
    remedy:
      'Use the replication factor -1 (the default of the broker) or 1, or start samsa with `--brokers 3`.',
  },
  'record-too-large': {
    tone: 'bad',
    title: 'Record is too large',
    cause:
      'The batch exceeds `max.message.bytes` of the topic, which defaults to `message.max.bytes` of the broker (about 1 MB).',
    remedy: ({ topics, configValue, command }) => [
      'Send smaller records or batches.',
      topics &&
        configValue &&
        `To raise the limit instead, run ${command('configs set', ['topic', topics[0]!, `max.message.bytes=${configValue}`])}.`,
    ],
  },
  'invalid-record': {
    tone: 'bad',
    title: 'Record is invalid',
    cause:
      'A record of a compacted topic has no key, a record fails the validation of its topic, or the batch is malformed.',
    remedy: "Correct the record as the evidence or the broker's log describes.",
  },
  'invalid-timestamp': {
    tone: 'bad',
    title: 'Record timestamp is out of range',
    cause:
      'The timestamp differs from the time of the broker by more than `message.timestamp.after.max.ms` or `message.timestamp.before.max.ms`.',
    remedy:
      'Specify timestamps in milliseconds since the Unix epoch, or raise those limits for the topic.',
  },
  'timestamp-in-seconds': {
    tone: 'warn',
    title: 'Record timestamps are in seconds',
    cause:
      'Kafka reads a timestamp as milliseconds, so these records date from 1970, and retention deletes them early.',
    remedy: 'Multiply the timestamp by 1000, or let the producer set it.',
  },
  'unacknowledged-write': {
    tone: 'bad',
    title: 'Write with acks=0 was rejected',
    cause:
      'The broker discarded the records and closed the connection. With `acks=0`, the producer receives no error.',
    remedy: ({ setting }) => `Set ${setting('acks=all')} to receive the error.`,
  },
  'out-of-order-sequence': {
    tone: 'bad',
    title: 'Producer sequence is out of order',
    cause:
      'The batch does not have the next sequence number of its producer, so an earlier batch may be missing.',
    remedy: ({ has, setting }) => [
      'Recreate the producer after this error.',
      has('max.in.flight.requests.per.connection=1') &&
        `If it recurs, set ${setting('max.in.flight.requests.per.connection=1')}.`,
    ],
  },
  'discarded-write': {
    tone: 'warn',
    title: 'Acknowledged records were discarded',
    cause:
      'The producer reused the sequence numbers of a stored batch, so the broker treated the new records as a retry. kafkajs does this after a failed send.',
    remedy:
      'Send the missing records again. After a failed send, create a new producer, and do not overlap the sends of one producer. The problem ends 10 minutes after the last loss.',
  },
  'repeated-partition': {
    tone: 'warn',
    title: 'Request loses data on Apache Kafka',
    cause:
      'The request lists a partition more than once. samsa applies every entry, but Apache Kafka drops the records or acknowledgements of all but the last, and returns no error.',
    remedy:
      'Send one entry per partition, with all its records or acknowledgements. The problem ends 10 minutes after the last such request.',
  },
  'write-not-repeated': {
    tone: 'info',
    title: 'Rejected write was not repeated',
    cause:
      'The application may have handled the error. kafkajs can also omit a retry and report success, if one send has records for several partitions.',
    remedy: ({ library = 'kafkajs' }) => [
      'Check that the application handles failed sends.',
      (library === 'kafkajs' || library === 'NestJS') &&
        `With ${library}, pass the records of only one partition to each send.`,
    ],
  },
  'mixed-partitioners': {
    tone: 'warn',
    title: 'Producers use different partitioners',
    cause:
      'Libraries hash keys differently, so the records of one key are in two partitions and lose their order.',
    remedy: useMurmur2,
  },
  'split-keys': {
    tone: 'info',
    title: 'Keys are in several partitions',
    cause:
      'The producers may select partitions differently, or the number of partitions may have changed.',
    remedy: 'If the order of each key matters, use the same partitioner in every producer.',
  },
  'skewed-partitions': {
    tone: 'info',
    title: 'One partition has far more records',
    cause: 'The records may have few distinct keys, or the producer may select the partition.',
    remedy: (context) => ['Use keys with more distinct values.', explainLag(context)],
  },
  'retry-without-idempotence': {
    tone: 'warn',
    title: 'Retry duplicated records',
    cause:
      'The broker appended a batch, but the producer received no acknowledgement and sent it again.',
    remedy: ({ has, setting }) =>
      has('enable.idempotence=true')
        ? `Set ${setting('enable.idempotence=true')}.`
        : 'Use an idempotent producer, or ignore duplicates in the consumer.',
    absorbs: ['no-response'],
  },
} as const satisfies Record<string, Rule>
