import type { ErrorTexts } from '../types.ts'

/** Errors of producing and fetching records. */
export const records = {
  OFFSET_OUT_OF_RANGE: {
    meaning: 'The requested offset is outside the range of the partition.',
    cause: 'Retention deleted the records, or the log was truncated.',
    reaction:
      'A consumer resets to the earliest or latest offset, according to `auto.offset.reset`.',
  },
  CORRUPT_MESSAGE: {
    meaning: 'A record batch failed its checksum or is malformed.',
    cause:
      'The data was corrupted in transit, or the client builds invalid batches. Older versions also return it for a record without a key in a compacted topic.',
    reaction: 'A producer retries the batch. A consumer reports the error.',
  },
  INVALID_FETCH_SIZE: {
    meaning: 'The fetch size is invalid.',
    cause: 'Not returned by Apache Kafka 4. Older brokers returned it for a negative fetch size.',
    reaction: 'The client reports the error.',
  },
  MESSAGE_TOO_LARGE: {
    meaning: 'A record batch is larger than the topic allows.',
    cause: "The batch exceeds the topic's `max.message.bytes` or the broker's `message.max.bytes`.",
    reaction: 'A producer splits a batch that has several records. A single record fails.',
  },
  RECORD_LIST_TOO_LARGE: {
    meaning: 'A record batch is larger than a log segment.',
    cause: "The batch exceeds the topic's `segment.bytes`.",
    reaction: 'The client reports the error.',
  },
  NOT_ENOUGH_REPLICAS: {
    meaning: 'There are too few in-sync replicas to accept records with `acks=all`.',
    cause:
      'Brokers are down or slow, so the ISR is smaller than `min.insync.replicas`. Nothing was written.',
    reaction: 'The client retries until the delivery timeout expires.',
  },
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: {
    meaning: 'The records were appended, but there are too few in-sync replicas.',
    cause: 'The ISR shrank while the request was waiting for replication.',
    reaction: 'The client retries. Without idempotence, this can write duplicates.',
  },
  INVALID_REQUIRED_ACKS: {
    meaning: 'The value of `acks` is invalid.',
    cause: 'The value is not 0, 1 or -1 (`all`).',
    reaction: 'The client reports the error.',
  },
  INVALID_TIMESTAMP: {
    meaning: 'A timestamp is out of range.',
    cause:
      "The record timestamp differs from the broker's clock by more than the topic's `message.timestamp.before.max.ms` or `message.timestamp.after.max.ms`.",
    reaction:
      "The client reports the error. Check the client's clock, and that timestamps are in milliseconds.",
  },
  UNSUPPORTED_FOR_MESSAGE_FORMAT: {
    meaning: 'The message format of the log does not support the request.',
    cause: 'The topic contains messages in a legacy format that predates record batches.',
    reaction: 'The client reports the error.',
  },
  OUT_OF_ORDER_SEQUENCE_NUMBER: {
    meaning: 'The sequence numbers of an idempotent producer have a gap before this batch.',
    cause: 'An earlier batch was lost, or two producers have the same id.',
    reaction:
      'The client retries after its earlier batches have completed. If the error persists, records were lost, and the producer reports it.',
  },
  DUPLICATE_SEQUENCE_NUMBER: {
    meaning: 'The broker has already received this batch.',
    cause:
      'Not returned by Apache Kafka 4, which acknowledges a duplicate batch like the original.',
    reaction: 'The client treats it as a success: the records were written once.',
  },
  UNKNOWN_PRODUCER_ID: {
    meaning: 'The broker has no state for this producer id.',
    cause:
      'Not returned by Apache Kafka 4. Older brokers returned it after all records of the producer had been deleted.',
    reaction: 'The client bumps its epoch and resets its sequence numbers.',
  },
  FETCH_SESSION_ID_NOT_FOUND: {
    meaning: 'The fetch session was not found.',
    cause: 'The broker evicted the session from its cache, or restarted.',
    reaction: 'The client sends a full Fetch request, which creates a new session.',
  },
  INVALID_FETCH_SESSION_EPOCH: {
    meaning: 'The fetch session epoch is not the expected one.',
    cause: 'A response was lost.',
    reaction: 'The client sends a full Fetch request, which creates a new session.',
  },
  FETCH_SESSION_TOPIC_ID_ERROR: {
    meaning: 'The fetch session mixes topic names and ids.',
    cause:
      'The client changed its Fetch version within the session, which can happen during a broker upgrade.',
    reaction: 'The client sends a full Fetch request, which creates a new session.',
  },
  UNSUPPORTED_COMPRESSION_TYPE: {
    meaning: 'The compression type is not supported for this request.',
    cause:
      'A client without zstd support reads zstd batches, or a client specifies an unknown compression type.',
    reaction: 'The client reports the error. Upgrade the client.',
  },
  OFFSET_NOT_AVAILABLE: {
    meaning: 'The high watermark of the new leader has not caught up yet.',
    cause: 'The broker has just become the leader.',
    reaction: 'The client retries after a backoff.',
  },
  INVALID_RECORD: {
    meaning: 'A record failed validation.',
    cause:
      'A record for a compacted topic has no key, a record fails schema validation, or the batch is inconsistent.',
    reaction:
      'The client reports the error. From version 8, the response identifies individual invalid records. For an invalid batch, the reason is in the broker log.',
  },
  OFFSET_MOVED_TO_TIERED_STORAGE: {
    meaning: 'The records are only in tiered storage.',
    cause: "A follower requested records that are no longer on the leader's local storage.",
    reaction:
      'The follower rebuilds its state from tiered storage, and resumes fetching after that point.',
  },
  INVALID_RECORD_STATE: {
    meaning: 'The record is not currently acquired by this client.',
    cause: 'The acquisition lock expired, and the record was released to other members.',
    reaction: 'The client discards its result, because the record will be redelivered.',
  },
  SHARE_SESSION_NOT_FOUND: {
    meaning: 'The share session was not found.',
    cause: 'The session or the connection that opened it was closed, or the broker restarted.',
    reaction: 'The client opens a new session.',
  },
  INVALID_SHARE_SESSION_EPOCH: {
    meaning: 'The share session epoch is not the expected one.',
    cause: 'A response was lost.',
    reaction: 'The client opens a new session.',
  },
  SHARE_SESSION_LIMIT_REACHED: {
    meaning: 'The broker has reached its limit of share sessions.',
    cause: 'Too many share consumers are connected.',
    reaction: 'The client retries after a backoff.',
  },
} satisfies ErrorTexts
