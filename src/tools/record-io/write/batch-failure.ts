// Interprets the failed attempts to produce a batch.

import { isRetriablePartitionError } from '../../../client/retry.ts'
import { NetworkError } from '../../../env/net/network.ts'
import { ErrorCode, errorName, KafkaError } from '../../../protocol/errors.ts'
import { isMemoryFull } from '../../../protocol/memory-full.ts'
import type { ProduceResponse } from '../../../protocol/schema/produce.ts'
import { type PartitionRows, placeOf } from './partitioning.ts'

/** The errors that a batch gets for its content or its sender. */
export const REJECTIONS: readonly ErrorCode[] = [
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.POLICY_VIOLATION,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]

/** After any other error, the batch may have been appended. */
const BEFORE_APPEND: readonly ErrorCode[] = [
  ...REJECTIONS,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
]

type PartitionResponse = ProduceResponse['responses'][number]['partitionResponses'][number]

export interface BatchFailure {
  readonly error: Error
  readonly mayBeAppended: boolean
  /** Whether a retry can succeed. */
  readonly isTemporary: boolean
}

/** A partition has records of a write, but lacks earlier ones. No resume token can describe that. */
export class GapError extends Error {}

export const overtakenError = (topic: string, { partition }: PartitionRows): Error =>
  new KafkaError(
    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    `${topic}-${partition}: a delayed request of the earlier attempt has arrived during this one`,
  )

export const possibleDuplicateError = (
  topic: string,
  { partition, records, rows }: PartitionRows,
): Error =>
  new Error(
    `${topic}-${partition} may have the records from ${placeOf(records, rows[0]!)} to ${placeOf(records, rows.at(-1)!)} twice. They were repeated after an error, and are so old that the leader may not have recognized them. The log could not be checked, because the Read permission is missing or that part is deleted`,
  )

/** Describes a request that has no response. */
export function requestFailure(error: Error, isSent: boolean): BatchFailure {
  const { cause } = error
  const isRefused = cause instanceof NetworkError && cause.code === 'ECONNREFUSED'
  const isTemporary = isRetriablePartitionError(error)
  return { error, mayBeAppended: isSent && !isRefused, isTemporary }
}

/** Describes the response to a batch that is not acknowledged. */
export function responseFailure(
  topic: string,
  { partition, records, rows }: PartitionRows,
  response: PartitionResponse | undefined,
): BatchFailure {
  const target = `${topic}-${partition}`
  if (response === undefined) {
    const message = `${target} is missing from the response`
    return requestFailure(new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, message), true)
  }
  const { errorMessage, recordErrors } = response
  const code = response.errorCode as ErrorCode
  const isFull = isMemoryFull(errorMessage)
  const isTemporary = isRetriablePartitionError(new KafkaError(code)) && !isFull
  const [invalid] = recordErrors
  const place = invalid && records.placeOf(rows[invalid.batchIndex] ?? rows[0]!)
  const reason = (isTemporary ? undefined : errorMessage) ?? errorName(code)
  const message = place
    ? `${place}: ${target}: ${invalid.batchIndexErrorMessage ?? reason}`
    : `${target}: ${reason}`
  return {
    error: Object.assign(new KafkaError(code, message), { keyPath: place }),
    mayBeAppended: !isFull && !BEFORE_APPEND.includes(code),
    isTemporary,
  }
}
