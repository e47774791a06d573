import { ErrorCode, type ErrorName, errorName, KafkaError } from '../../../protocol/errors.ts'
import { addToMessage, withAdvice } from '../../../util/error-message.ts'
import { ERROR_REMEDIES } from '../../protocol-reference/error-remedies.ts'

/** After any other error, the batch may have been appended. */
const REJECTIONS: readonly ErrorCode[] = [
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.POLICY_VIOLATION,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]

/** The errors whose cause the user must remove first. The remedy of a temporary error would repeat the whole write. */
const LASTING_ERRORS: readonly ErrorCode[] = [
  ...REJECTIONS,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
]

/** The rejection of a batch's retry. An earlier attempt may have been appended. */
export class RejectedRetryError extends KafkaError {}

/** A failure before any attempt to append a batch, such as a partition without a leader. */
export class UnsentBatchError extends KafkaError {}

/** Whether a batch has certainly not been written. */
export const isRejection = (error: Error): boolean =>
  error instanceof UnsentBatchError ||
  (error instanceof KafkaError &&
    !(error instanceof RejectedRetryError) &&
    REJECTIONS.includes(error.code))

/** The state of a write that has failed. */
export interface FailedWrite {
  /** Default: `failure`. */
  readonly event?: 'failure' | 'interruption' | undefined
  /** The number of written records, such as `3 of 8`. */
  readonly amount: string
  /** The last written record of each target, such as `orders-0 up to line 5`. */
  readonly written: readonly string[]
  /** The instruction for continuing; undefined if the caller accepts no resume token. */
  readonly resume: string | undefined
  /** The batch whose outcome is unknown, with the instruction for the case that it was written. */
  readonly unknown:
    | { readonly target: string; readonly lastPlace: string; readonly resume: string | undefined }
    | undefined
}

/** Adds the written records to the error of a write, with advice on how to continue. */
export function addFailureReport(error: Error, failure: FailedWrite): void {
  const { amount, written, unknown, event = 'failure' } = failure
  const facts = [` (${amount} records were written before the ${event}).`]
  const remedy = remedyOf(error)
  if (remedy !== undefined) facts.push(remedy)
  if (written.length > 0) facts.push(`Written: the records for ${written.join('; ')}.`)
  if (unknown !== undefined) {
    facts.push(
      `Check the end of ${unknown.target} first: the batch that ends with ${unknown.lastPlace} may also have been written.`,
      'It was if that record is in the partition, whose newest records samsa records shows with --partition N --last 10. If you are unsure, treat it as missing: that can duplicate the batch, but loses nothing.',
    )
  }
  addToMessage(error, facts.join(' '))
  withAdvice(error, ...adviceFor(failure))
}

/** Returns the remedy for a bare error name, which `explainError` no longer finds before a report. */
function remedyOf(error: Error): string | undefined {
  if (!(error instanceof KafkaError) || !LASTING_ERRORS.includes(error.code)) return undefined
  const name = errorName(error.code) as ErrorName
  return error.message.endsWith(name) ? ERROR_REMEDIES[name] : undefined
}

function adviceFor({ written, resume, unknown }: FailedWrite): string[] {
  if (resume === undefined) {
    if (written.length === 0) return []
    return [
      'To continue without duplicates, omit the written records, or delete their topics first',
    ]
  }
  if (unknown === undefined) return [`To continue without duplicates, ${resume}`]
  return [
    `To continue if that batch is missing, ${resume}`,
    `To continue if it was written, ${unknown.resume}`,
  ]
}
