import { ErrorCode, KafkaError } from '../protocol/errors.ts'

const MAX_LENGTH = 249

/** Returns why a topic name is invalid, or undefined if it is valid. */
export function topicNameFault(name: string): string | undefined {
  if (name === '') return 'the empty string is not allowed'
  if (name === '.' || name === '..') return `'${name}' is not allowed`
  if (name.length > MAX_LENGTH) {
    return `the length of '${name}' is longer than the max allowed length ${MAX_LENGTH}`
  }
  if (/^[a-zA-Z0-9._-]+$/.test(name)) return undefined
  return `'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`
}

/** Kafka's `Topic.isValid`. */
export function isTopicName(name: string): boolean {
  return topicNameFault(name) === undefined
}

/** @throws KafkaError INVALID_TOPIC_EXCEPTION with the reason (Kafka's `Topic.validate`) */
export function requireTopicName(name: string): void {
  const reason = topicNameFault(name)
  if (reason === undefined) return
  throw new KafkaError(ErrorCode.INVALID_TOPIC_EXCEPTION, `Topic name is invalid: ${reason}`)
}

/** Normalizes `.` to `_`, because names that differ only in these would collide in metric names. */
export function collisionKey(name: string): string {
  return name.replaceAll('.', '_')
}

const CASE_COLLISION_REASON =
  'The names differ only in case, and the data directory is on a case-insensitive file system. ' +
  'Choose another name.'

export function caseCollisionError(name: string, other: string): KafkaError {
  return new KafkaError(
    ErrorCode.INVALID_TOPIC_EXCEPTION,
    `Topic '${name}' collides with topic '${other}'. ${CASE_COLLISION_REASON}`,
  )
}

/** Recognizes a {@link caseCollisionError} in a response; other collisions have the same error code. */
export function isCaseCollision(errorMessage: string | null): boolean {
  return errorMessage?.endsWith(CASE_COLLISION_REASON) ?? false
}
