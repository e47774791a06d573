import { type ErrorCode, KafkaError } from './errors.ts'

/** The cause of a rejected request, which its error code does not identify. It contains no record data. */
export type RejectionReason =
  /** The bytes of a batch violate its format. */
  | { readonly kind: 'malformed-batch'; readonly violation: string }
  | { readonly kind: 'missing-key' }
  | { readonly kind: 'schema-violation' }
  | { readonly kind: 'append-time-flag' }
  | {
      readonly kind: 'timestamp-out-of-range'
      readonly timestampMs: number
      readonly brokerTimeMs: number
    }
  | {
      readonly kind: 'batch-too-large' | 'record-too-large'
      readonly bytes: number
      readonly maxBytes: number
    }
  | { readonly kind: 'expansion-too-large'; readonly maxBytes: number }
  | {
      readonly kind: 'wrong-sequence'
      readonly expected: number
      readonly received: number
      /** Whether it is the first batch of its epoch in the partition. */
      readonly isFirst: boolean
    }
  | { readonly kind: 'stale-epoch'; readonly current: number; readonly received: number }
  | { readonly kind: 'missing-transactional-flag' }
  | { readonly kind: 'missing-transactional-id' }
  | { readonly kind: 'partition-not-in-transaction' }
  | { readonly kind: 'empty-protocol' }

export function describeReason(reason: RejectionReason): string {
  switch (reason.kind) {
    case 'malformed-batch':
      return reason.violation.replace(/\.$/, '')
    case 'missing-key':
      return 'a record for a compacted topic has no key'
    case 'schema-violation':
      return "a record fails the topic's schema validation"
    case 'append-time-flag':
      return 'the batch has the timestamp type LogAppendTime'
    case 'timestamp-out-of-range':
      return `the timestamp ${reason.timestampMs} is too far from the broker's time, ${reason.brokerTimeMs}`
    case 'batch-too-large':
      return `the batch has ${reason.bytes} bytes, and the limit is ${reason.maxBytes}`
    case 'record-too-large':
      return `a record has ${reason.bytes} bytes, and the limit is ${reason.maxBytes}`
    case 'expansion-too-large':
      return `the records decompress to more than ${reason.maxBytes} bytes`
    case 'wrong-sequence':
      return `expected sequence number ${reason.expected}, but received ${reason.received}`
    case 'stale-epoch':
      return `the producer's epoch is ${reason.current}, but the batch has ${reason.received}`
    case 'missing-transactional-flag':
      return 'the producer has an open transaction, but the batch is not transactional'
    case 'missing-transactional-id':
      return 'a batch is transactional, but the request has no transactional id'
    case 'partition-not-in-transaction':
      return 'the partition is not part of an ongoing transaction of the producer'
    case 'empty-protocol':
      return 'the protocol type or the list of protocols is empty'
  }
}

/** An error with a reason for the log, the journal and the diagnosis. The response does not include the reason. */
export class RejectionError extends KafkaError {
  readonly reason: RejectionReason

  /** @param message defaults to the error name */
  constructor(code: ErrorCode, reason: RejectionReason, message?: string) {
    super(code, message)
    this.reason = reason
  }
}

export const reasonOf = (
  error: KafkaError & { readonly reason?: RejectionReason | undefined },
): RejectionReason | undefined => error.reason
