import {
  CLOSE_CONNECTION,
  type HandlerResponse,
  NO_RESPONSE,
  PooledResponse,
  releaseResponse,
} from '../../../network/handler.ts'
import type { Exchange, Proceed } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { type ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { MetadataResponse } from '../../../protocol/schema/metadata.ts'
import type { Struct } from './entities.ts'
import {
  entriesFor,
  failEntries,
  hasEntryErrors,
  type InjectedError,
  withoutFailures,
} from './error-entries.ts'
import type { FaultMoment } from './fault-spec.ts'
import type { Match, RequestMatcher } from './request-matcher.ts'
import { mergeMessages } from './split.ts'

export interface Injection {
  readonly exchange: Exchange
  readonly proceed: Proceed
  readonly matcher: RequestMatcher
  readonly match: Match
  readonly error: InjectedError
  /** With `after`, the request is still processed. */
  readonly when: FaultMoment
  /** Returns whether the fault fires. Call it only after finding a matching entry. */
  readonly fire: () => boolean
}

/**
 * Fails a request, or its selected entries, with the error response that the handler itself would build
 * (Kafka's `getErrorResponse`). Other entries are handled normally.
 */
export async function injectError(injection: Injection): Promise<HandlerResponse<unknown>> {
  const { exchange, proceed, match, when } = injection
  if (exchange.context.apiKey === ApiKey.Metadata) return failMetadata(injection)
  if (match.kind === 'all') return failFound(injection, await proceed())
  if (!injection.fire()) return proceed()
  if (match.kind === 'whole') {
    if (when === 'after') {
      const done = await proceed()
      if (messageOf(done) === undefined) return done
    }
    return refuseWhole(injection)
  }
  const { selectedPart, rest } = match.split
  if (!hasEntryErrors(exchange.handler.response)) {
    if (when === 'after') releaseResponse(await proceed())
    return refuse(injection, exchange.request)
  }
  const done = await proceed(when === 'after' ? exchange.request : rest)
  const real = messageOf(done)
  // A request without a response (acks=0) cannot report an error, so close the connection.
  if (real === undefined) return done === NO_RESPONSE ? CLOSE_CONNECTION : done
  return combine(injection, when === 'after' ? othersIn(injection, real) : real, selectedPart!)
}

/**
 * Fails the whole request. If topics or partitions were selected, each gets the error, even where the handler
 * would report it once on their parent (such as the group in OffsetFetch).
 */
function refuseWhole(injection: Injection): HandlerResponse<unknown> {
  const { exchange, matcher, error } = injection
  const { request, response } = exchange.handler
  const refused = refuse(injection, exchange.request)
  const isTopicLevel = error.level === 'topic' || error.level === 'partition'
  if (!isTopicLevel || !hasEntryErrors(response)) return refused
  const refusal = messageOf(refused)
  if (refusal === undefined) return refused
  if (matcher.splitter(exchange).split(response, refusal).selectedPart !== undefined) return refusal
  const reader = matcher.reader(exchange)
  const entries = entriesFor(request, exchange.request as Struct, response, reader, error)
  return mergeMessages(response, reader, withoutFailures(refusal), entries)
}

/** Returns the response message, if any, and releases its pooled buffers. */
function messageOf(result: HandlerResponse<unknown>): Struct | undefined {
  if (result === NO_RESPONSE || result === CLOSE_CONNECTION) return undefined
  releaseResponse(result)
  return (result instanceof PooledResponse ? result.message : result) as Struct
}

function refuse({ exchange, error }: Injection, request: unknown): HandlerResponse<unknown> {
  const { handler, context } = exchange
  const code = error.code as ErrorCode
  const refusal = new KafkaError(code, error.message ?? undefined)
  return handler.refuse(request, refusal, context)
}

/** Returns the response without the selected entries. */
function othersIn({ exchange, matcher }: Injection, real: Struct): Struct {
  const { response } = exchange.handler
  const { selectedPart, rest } = matcher.splitter(exchange).split(response, real)
  if (rest !== undefined || selectedPart === undefined) return rest ?? real
  // Every entry is selected.
  return mapArrays(real, () => [])
}

function mapArrays(value: Struct, map: (array: unknown[]) => unknown[]): Struct {
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, Array.isArray(each) ? map(each) : each]),
  )
}

/** Merges the real response with failed entries for the selected ones. */
function combine(injection: Injection, real: Struct, selectedPart: Struct): Struct {
  const { exchange, matcher, error } = injection
  const { request, response } = exchange.handler
  const reader = matcher.reader(exchange)
  const refusal = messageOf(refuse(injection, selectedPart))
  const splitter = matcher.splitter(exchange)
  if (refusal !== undefined && splitter.split(response, refusal).selectedPart !== undefined) {
    return mergeMessages(response, reader, real, refusal)
  }
  return mergeMessages(
    response,
    reader,
    real,
    entriesFor(request, selectedPart, response, reader, error),
  )
}

/** Fails the selected entries in the response to a request for all topics. */
function failFound(
  injection: Injection,
  result: HandlerResponse<unknown>,
): HandlerResponse<unknown> {
  const { exchange, matcher, error } = injection
  const { response } = exchange.handler
  if (result === NO_RESPONSE || result === CLOSE_CONNECTION) return result
  const real = (result instanceof PooledResponse ? result.message : result) as Struct
  const { selectedPart, rest } = matcher.splitter(exchange).split(response, real)
  if (selectedPart === undefined || !injection.fire()) return result
  releaseResponse(result)
  const failed = failEntries(response, selectedPart, error, false)
  if (rest === undefined) return failed
  return mergeMessages(response, matcher.reader(exchange), rest, failed)
}

/**
 * Keeps the broker list, as Kafka does even when every topic has an error. Clients ignore a Metadata response
 * without brokers.
 */
async function failMetadata(injection: Injection): Promise<HandlerResponse<unknown>> {
  const { exchange, proceed, match, error, when, matcher } = injection
  if (match.kind === 'all') return failFound(injection, await proceed())
  if (!injection.fire()) return proceed()
  const request = exchange.request as Struct
  const result = await proceed(when === 'after' ? request : withoutCreation(request))
  if (matcher.selection !== undefined) return failFound({ ...injection, fire: () => true }, result)
  const real = messageOf(result)
  if (real === undefined) return result
  if (request.topics === null) return failEntries(exchange.handler.response, real, error, true)
  const { topics, errorCode } = messageOf(refuse(injection, request)) as MetadataResponse
  return { ...real, topics, errorCode }
}

const withoutCreation = (request: Struct): Struct => ({ ...request, allowAutoTopicCreation: false })
