import { ErrorCode, errorName, KafkaError } from '../protocol/errors.ts'
import { withCode } from '../protocol/rejection.ts'

/**
 * Maps an append error to one that makes clients retry or look up the coordinator again (Kafka's
 * `CoordinatorOperationExceptionHelper`).
 */
export function asResponseError(error: KafkaError): KafkaError {
  const code = responseCode(error.code)
  return code === error.code ? error : withCode(error, code)
}

/** Returns whether an operation failed because this broker has lost the partition's leadership, or is handing it over. */
export function isLeadershipLoss(error: unknown): boolean {
  if (!(error instanceof KafkaError)) return false
  return error.code === ErrorCode.NOT_COORDINATOR || error.code === ErrorCode.NOT_LEADER_OR_FOLLOWER
}

/** Returns the error message for a response, or null if it adds nothing to the code. */
export function messageOf({ code, message }: KafkaError): string | null {
  return code === ErrorCode.UNKNOWN_SERVER_ERROR || message === errorName(code) ? null : message
}

function responseCode(code: ErrorCode): ErrorCode {
  switch (code) {
    case ErrorCode.NETWORK_EXCEPTION:
      return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.NOT_ENOUGH_REPLICAS:
    case ErrorCode.REQUEST_TIMED_OUT:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.KAFKA_STORAGE_ERROR:
      return ErrorCode.NOT_COORDINATOR
    case ErrorCode.MESSAGE_TOO_LARGE:
    case ErrorCode.RECORD_LIST_TOO_LARGE:
    case ErrorCode.INVALID_FETCH_SIZE:
      return ErrorCode.UNKNOWN_SERVER_ERROR
    default:
      return code
  }
}
