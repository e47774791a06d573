import type { Logger } from '../env/logger.ts'
import { ExecutorFullError } from '../env/threads/executor.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'

/**
 * Converts an error for a response. A KafkaError is returned unchanged, and a full executor becomes the retriable
 * REQUEST_TIMED_OUT. Any other error is a bug: it is logged and becomes UNKNOWN_SERVER_ERROR.
 *
 * @param message the log message
 * @param details additional log fields
 */
export function asKafkaError(
  error: unknown,
  logger: Logger,
  message: string,
  details?: Readonly<Record<string, unknown>>,
): KafkaError {
  if (error instanceof KafkaError) return error
  if (error instanceof ExecutorFullError) {
    return new KafkaError(ErrorCode.REQUEST_TIMED_OUT, error.message)
  }
  logger.error({ ...details, err: error }, message)
  return new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, undefined, { cause: error })
}
