import { type HandlerResponse, releaseResponse } from '../../../network/handler.ts'
import type { Exchange, Proceed } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { ErrorCode, type ErrorName, KafkaError } from '../../../protocol/errors.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import type { InitProducerIdRequest } from '../../../protocol/schema/init-producer-id.ts'
import type { MetadataResponse } from '../../../protocol/schema/metadata.ts'
import { messageOf } from '../evidence/traffic.ts'

const LIST_OFFSETS_WITH_OFFSET_NOT_AVAILABLE = 5
const PRODUCE_WITH_STORAGE_ERROR = 4
const FETCH_WITH_STORAGE_ERROR = 6
const NO_RECORDS = {
  highWatermark: -1,
  lastStableOffset: -1,
  logStartOffset: -1,
  abortedTransactions: [],
  records: Buffer.alloc(0),
}

/** Builds the response with which a broker reports a retriable error. Only reads are passed to `proceed`. */
export async function errorResponse(
  exchange: Exchange,
  error: ErrorName,
  proceed: Proceed,
): Promise<HandlerResponse<unknown>> {
  const { handler, request, context } = exchange
  const errorCode = ErrorCode[possibleError(exchange, error)]
  if (context.apiKey !== ApiKey.Metadata && context.apiKey !== ApiKey.Fetch) {
    return handler.refuse(request, new KafkaError(errorCode), context)
  }
  const response = await proceed()
  const message = messageOf(response) as (MetadataResponse & FetchResponse) | undefined
  if (message === undefined) return response
  const fail = (topics: readonly { readonly partitions: readonly object[] }[], fields: object) =>
    topics.map((topic) => ({
      ...topic,
      partitions: topic.partitions.map((each) => ({ ...each, ...fields, errorCode })),
    }))
  if (context.apiKey === ApiKey.Fetch)
    return { ...message, responses: fail(message.responses, NO_RECORDS) }
  releaseResponse(response)
  return { ...message, topics: fail(message.topics, { leaderId: -1 }) }
}

/** Replaces an error that a broker cannot return for this request. */
function possibleError(
  { context: { apiKey, apiVersion }, request }: Exchange,
  error: ErrorName,
): ErrorName {
  if (apiKey === ApiKey.InitProducerId && !(request as InitProducerIdRequest).transactionalId) {
    return 'COORDINATOR_LOAD_IN_PROGRESS'
  }
  if (error === 'KAFKA_STORAGE_ERROR') {
    const since = apiKey === ApiKey.Fetch ? FETCH_WITH_STORAGE_ERROR : PRODUCE_WITH_STORAGE_ERROR
    return apiVersion < since ? 'NOT_LEADER_OR_FOLLOWER' : error
  }
  if (error.endsWith('_LEADER_EPOCH')) {
    const partitions = (request as FetchRequest).topics.flatMap((topic) => topic.partitions)
    const hasEpochs =
      partitions.length > 0 && partitions.every((each) => each.currentLeaderEpoch >= 0)
    return hasEpochs ? error : 'NOT_LEADER_OR_FOLLOWER'
  }
  const isTooOld =
    error === 'OFFSET_NOT_AVAILABLE' && apiVersion < LIST_OFFSETS_WITH_OFFSET_NOT_AVAILABLE
  return isTooOld ? 'LEADER_NOT_AVAILABLE' : error
}
