import { ErrorCode, type ErrorName, errorName, KafkaError } from '../../../protocol/errors.ts'
import { addToMessage, withAdvice } from '../../../util/error-message.ts'
import { ERROR_REMEDIES } from '../../protocol-reference/error-remedies.ts'
import { GapError, REJECTIONS } from './batch-failure.ts'

/** Returns the instruction for continuing a write, such as `repeat the command with --resume TOKEN`. */
export type ResumeAdvice = (token: string) => string

/** The number of partitions that a message names, if a token has them all. */
const MAX_NAMED = 12

const WITHOUT_TOKEN =
  'To continue without duplicates, omit the written records, or delete their topics first'

const NO_LEADER = 'No leader was available. Start the stopped brokers, or wait for the election.'

/** The errors whose cause the user must remove first. The remedy of a temporary error would repeat the whole write. */
const LASTING_ERRORS: readonly ErrorCode[] = [
  ...REJECTIONS,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
]

export const invalidTokenError = (): TypeError =>
  new TypeError('the resume token is invalid: copy it from the error message')

export function shortList(items: readonly string[]): string {
  if (items.length <= MAX_NAMED) return items.join('; ')
  return `${items.slice(0, MAX_NAMED - 1).join('; ')}; and ${items.length - MAX_NAMED + 1} more`
}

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
  /** The records without a response, such as `orders-0 from line 6 to line 9`; empty if there are none. */
  readonly unconfirmed: string
}

/** Adds the written records to the error of a write, with advice on how to continue. */
export function addFailureReport(error: Error, failure: FailedWrite): void {
  const { amount, written, unconfirmed, event = 'failure' } = failure
  const resume = error instanceof GapError ? undefined : failure.resume
  const facts = [` (${amount} records were written before the ${event}).`]
  const remedy = remedyOf(error)
  if (remedy !== undefined) facts.push(remedy)
  const list = resume === undefined ? written.join('; ') : shortList(written)
  if (list !== '') facts.push(`Written: the records for ${list}.`)
  if (unconfirmed !== '') facts.push(`The records for ${unconfirmed} may also have been written.`)
  addToMessage(error, facts.join(' '))
  if (resume !== undefined) withAdvice(error, `To continue without duplicates, ${resume}`)
  else if (written.length > 0) withAdvice(error, WITHOUT_TOKEN)
}

/** Returns the remedy for a bare error name, which `explainError` no longer finds before a report. */
function remedyOf(error: Error): string | undefined {
  if (!(error instanceof KafkaError)) return undefined
  const name = errorName(error.code) as ErrorName
  if (!error.message.endsWith(name)) return undefined
  if (error.code === ErrorCode.NOT_LEADER_OR_FOLLOWER) return NO_LEADER
  return LASTING_ERRORS.includes(error.code) ? ERROR_REMEDIES[name] : undefined
}
