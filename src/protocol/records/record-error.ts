import { ErrorCode, type KafkaError } from '../errors.ts'
import { RejectionError } from '../rejection.ts'

/** Creates the error for a batch that violates its format. */
export function malformedBatch(code: ErrorCode, violation: string): KafkaError {
  return new RejectionError(code, { kind: 'malformed-batch', violation }, violation)
}

/** Creates the error for bytes that do not match their checksum or format. */
export function corrupt(message: string): KafkaError {
  return malformedBatch(ErrorCode.CORRUPT_MESSAGE, message)
}

/** Creates the error for records that break a validation rule. */
export function invalid(message: string): KafkaError {
  return malformedBatch(ErrorCode.INVALID_RECORD, message)
}

/** The decompressed size of a batch exceeds the caller's limit. */
export class TooLargeError extends RejectionError {
  readonly maxBytes: number

  constructor(maxBytes: number) {
    super(
      ErrorCode.MESSAGE_TOO_LARGE,
      { kind: 'expansion-too-large', maxBytes },
      `Records decompress to more than ${maxBytes} bytes`,
    )
    this.maxBytes = maxBytes
    this.name = 'TooLargeError'
  }
}
