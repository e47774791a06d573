// The causes and remedies that a recorded reason proves. They replace the general texts of a rule.

import type { RejectionReason } from '../../../../protocol/rejection.ts'
import type { SubjectFinding } from '../rules/finding.ts'

type Advice = NonNullable<SubjectFinding['advice']>

export const REPEATED_NONCE: Advice = {
  cause:
    'The client repeats its SCRAM nonce, as librdkafka before 2.6.1 does. Apache Kafka 4 rejects that too, even with the correct password.',
  remedy:
    'Upgrade librdkafka to 2.6.1 or later, or start samsa with `--set samsa.legacy.api.versions.enable=true`.',
}

export const ENDED_EPOCH: Advice = {
  title: 'Producer uses its previous epoch',
  cause: 'The producer has ended a transaction with EndTxn version 5, which gave it a new epoch.',
  remedy: 'Use the producer id and epoch of each EndTxn response, and restart the sequences at 0.',
}

export const DISABLED_PROTOCOL: Advice = {
  title: 'Consumer group protocol is disabled',
  cause: 'The client uses `group.protocol=consumer`, which the broker has not enabled.',
  remedy:
    'Set `group.protocol=classic` in the client. Or include `consumer` in `group.coordinator.rebalance.protocols` of the broker, whose feature `group.version` must be 1.',
}

export const UNRELEASED_INSTANCE: Advice = {
  title: 'Instance id is still in use',
  cause:
    'The group still has a member with this `group.instance.id`. That client is running, or has stopped without leaving with the epoch -2.',
  remedy:
    'Give each running consumer its own instance id, and close a consumer before it exits. After a crash, wait for the session timeout.',
}

export const FORMER_LEADER_EPOCH: Advice = {
  title: 'Client uses the leader epoch of a deleted topic',
  cause: 'The topic was created again, and the client has kept the higher epoch of the old one.',
}

export const UNKNOWN_ID: Advice = {
  title: 'Client uses an unknown topic id',
  cause:
    'No topic has this id. The topic may have been created again, as by `samsa up --fresh`, or the client may send a wrong id.',
}

export const CORRUPT_BATCH: Advice = {
  cause: 'The broker rejected the batch as corrupt.',
  remedy: 'Correct the mistake that the failed request names, and send the records again.',
}

const FIRST_SEQUENCE: Advice = {
  cause: "The first batch of a producer's epoch in a partition must have the sequence number 0.",
  remedy: 'Restart the sequences at 0 with each new epoch, also after EndTxn version 5.',
}

const USED_SEQUENCE: Advice = {
  cause:
    "The sequence number has been used, and the batch does not match one of the producer's last five.",
  remedy:
    'Advance the sequence by the number of records in each batch, and retry a batch unchanged.',
}

const ADVICE: { readonly [Kind in RejectionReason['kind']]?: Advice } = {
  'malformed-batch': {
    title: 'Record batch is malformed',
    cause: 'The batch violates the record batch format.',
    remedy:
      'Correct the encoding that the evidence names. `samsa decode` explains the bytes of a request.',
  },
  'missing-key': {
    cause: 'A compacted topic rejects records without a key.',
    remedy: 'Give each record a key, or set `cleanup.policy=delete`.',
  },
  'schema-violation': {
    cause: 'The topic validates its records against their schemas.',
    remedy: "Use the serializer of the schema registry. The broker's log names the violation.",
  },
  'append-time-flag': {
    title: 'Timestamp type is invalid',
    cause: 'Only a broker may set the timestamp type LogAppendTime.',
    remedy: "Clear bit 3 of the batch's attributes.",
  },
  'record-too-large': {
    title: 'Record is too large',
    cause: 'The record exceeds `max.decompressed.message.bytes` of the topic.',
    remedy: 'Send smaller records, or raise that limit.',
  },
  'expansion-too-large': {
    cause: "The batch exceeds the broker's limit for decompressed data.",
    remedy: 'Send smaller records or batches.',
  },
  'missing-transactional-flag': {
    cause: 'A producer with an open transaction can only write transactional batches.',
    remedy: "Set bit 4 of the batch's attributes.",
  },
  'missing-transactional-id': {
    title: 'Transactional id is missing',
    cause:
      'Kafka returns an authorization error for a transactional batch without a transactional id.',
    remedy: 'Set `transactionalId` in the Produce request. No ACL is involved.',
  },
  'empty-protocol': {
    title: 'Member has no protocol',
    cause: 'A JoinGroup request needs a protocol type and at least one protocol.',
    remedy: 'For a consumer, send the protocol type `consumer` and an assignor such as `range`.',
  },
  'partition-not-in-transaction': {
    cause: 'The partition has not been added to the transaction, or the transaction has ended.',
    remedy:
      'Before Produce version 12, send AddPartitionsToTxn before the first write of each transaction.',
  },
  'session-epoch': {
    title: 'Session epoch is wrong',
    cause: 'Each request of a session must have the epoch after that of the previous one.',
    remedy:
      'Increment the epoch after each response. After this error, open a new session with the epoch 0.',
  },
  'unknown-fetch-session': {
    title: 'Fetch session does not exist',
    cause: 'The client keeps sending a session id that this broker does not have.',
    remedy: 'After this error, send a full fetch with the session id 0 and the epoch 0.',
  },
  'unknown-share-session': {
    title: 'Share session does not exist',
    cause: 'The client keeps using a session that this broker does not have.',
    remedy: 'After this error, send a ShareFetch with the epoch 0 and without acknowledgements.',
  },
  'not-acquired': {
    cause: 'A member can only acknowledge a record while it holds its lock.',
    remedy: 'Acknowledge each acquired offset once, within `share.record.lock.duration.ms`.',
  },
}

/** @returns undefined if the rule's own texts describe the reason */
export function adviceForReason(reason: RejectionReason): Advice | undefined {
  if (reason.kind !== 'wrong-sequence') return ADVICE[reason.kind]
  if (reason.isFirst) return FIRST_SEQUENCE
  return reason.received < reason.expected ? USED_SEQUENCE : undefined
}
