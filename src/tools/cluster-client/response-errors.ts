import { ErrorCode, type ErrorName, errorName, KafkaError } from '../../protocol/errors.ts'

/** Matches `errorCode`, `partitionErrorCode`, `topicConfigErrorCode` and similar fields. */
const ERROR_FIELD = /[eE]rrorCode$/

/** Creates an error such as `orders-0: NOT_LEADER_OR_FOLLOWER`. */
export const namedError = (subject: string, errorCode: number): KafkaError =>
  new KafkaError(errorCode as ErrorCode, `${subject}: ${errorName(errorCode)}`)

/** Returns the distinct errors at any depth of a response. */
export function errorsIn(response: unknown): ErrorName[] {
  return errorCodesIn(response).map((code) => errorName(code) as ErrorName)
}

export function errorCodesIn(response: unknown): readonly ErrorCode[] {
  const found = new Set<ErrorCode>()
  collect(response, found)
  return [...found]
}

function collect(value: unknown, found: Set<ErrorCode>): void {
  if (Array.isArray(value)) {
    for (const each of value) collect(each, found)
    return
  }
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return
  for (const name in value) {
    const field: unknown = value[name as keyof object]
    if (typeof field === 'object') collect(field, found)
    else if (typeof field === 'number' && field !== ErrorCode.NONE && ERROR_FIELD.test(name)) {
      found.add(field as ErrorCode)
    }
  }
}
