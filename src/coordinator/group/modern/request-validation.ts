import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'

/** Matches the strings that Java's `trim` reduces to empty. */
const BLANK = /^[\0- ]*$/

/** @throws KafkaError INVALID_REQUEST */
export function requireNotBlank(value: string | null, field: string): void {
  if (value !== null && BLANK.test(value)) throw invalidRequest(`${field} can't be empty.`)
}

export function invalidRequest(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_REQUEST, message)
}
