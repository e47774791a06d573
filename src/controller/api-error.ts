import { ConfigException } from '../metadata/config/config-exception.ts'
import { ErrorCode, errorName, KafkaError } from '../protocol/errors.ts'

/** The error code and message of one entry in a response (Kafka's `ApiError`). */
export interface ApiError {
  readonly errorCode: number
  readonly errorMessage: string | null
}

export const NO_ERROR: ApiError = { errorCode: ErrorCode.NONE, errorMessage: null }

export function apiError(errorCode: ErrorCode, errorMessage: string): ApiError {
  return { errorCode, errorMessage }
}

/**
 * Converts an exception to an `ApiError`.
 *
 * @throws the exception itself if it is not meant for clients
 */
export function toApiError(error: unknown): ApiError {
  if (error instanceof ConfigException) return apiError(ErrorCode.INVALID_CONFIG, error.message)
  if (!(error instanceof KafkaError)) throw error
  const hasMessage = error.message !== errorName(error.code)
  return { errorCode: error.code, errorMessage: hasMessage ? error.message : null }
}

/** Runs `check` and returns the error it throws, or `NO_ERROR`. */
export function errorOf(check: () => void): ApiError {
  try {
    check()
    return NO_ERROR
  } catch (error) {
    return toApiError(error)
  }
}

/** Returns the keys that occur more than once. */
export function duplicates<T>(entries: readonly T[], keyOf: (entry: T) => string): Set<string> {
  const seen = new Set<string>()
  const repeated = new Set<string>()
  for (const entry of entries) {
    const key = keyOf(entry)
    if (seen.has(key)) repeated.add(key)
    seen.add(key)
  }
  return repeated
}
