import { ErrorCode, KafkaError } from '../../protocol/errors.ts'

/** Resolves to undefined if the broker does not support the request. */
export async function ifSupported<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response
  } catch (error) {
    const isUnsupported =
      error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION
    if (isUnsupported) return undefined
    throw error
  }
}
