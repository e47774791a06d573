import { ApiKey, type ApiName } from '../../protocol/api-keys.ts'
import { apis } from '../../protocol/apis.ts'
import { decodeRequestHeader } from '../../protocol/codec/headers.ts'
import { DecodeError, decode } from '../../protocol/codec/index.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import { isRangeError } from '../../util/realms.ts'
import { toJsonValue } from '../http/json.ts'
import type { Exchange, Frame, Malformed, Outcome } from './exchange.ts'
import { type Explanation, explainRequest, explainResponse } from './explain/explain.ts'
import type { Background } from './explain/story/sentence.ts'
import { describeExchange, type ExchangeDescription } from './explain/story/story.ts'

/** The JSON form of an exchange in a list. */
export interface ExchangeSummary {
  readonly number: number
  readonly content: Exchange['content']
  /** This field and the next three are null unless `content` is `request`. */
  readonly api: ApiName | null
  readonly version: number | null
  readonly correlationId: number | null
  /** Also null if the client sent no client id. */
  readonly clientId: string | null
  readonly connection: {
    readonly id: string
    /** `address:port` */
    readonly client: string
    /** Null if unknown. */
    readonly broker: number | null
    readonly listener: string
  }
  /** Fractional ms since the Unix epoch. */
  readonly atMs: number
  /** Null until there is a response. */
  readonly durationMs: number | null
  readonly outcome: Outcome
  /** Excludes the size prefix. */
  readonly requestBytes: number
  readonly responseBytes: number | null
  readonly errors: readonly ErrorName[]
  /** Topic names, or ids where the name is unknown. */
  readonly topics: readonly string[]
  readonly groups: readonly string[]
  /** The reason, if this request caused the connection to be closed. */
  readonly refusal: string | null
  readonly malformed: Malformed
  readonly story: ExchangeDescription
}

/** A request or response with its field-by-field explanation. */
export interface FrameView {
  /** The retained bytes, in base64. */
  readonly bytes: string
  /** The original length. */
  readonly length: number
  /** Undefined for raw SASL tokens and for responses to non-Kafka data. */
  readonly explanation?: Explanation
}

export interface ExchangeDetail extends ExchangeSummary {
  readonly request: FrameView
  readonly response: FrameView | null
  /** The request body as JSON that can be resent; omitted if it cannot be decoded. */
  readonly body?: unknown
}

export function summaryOf(exchange: Exchange, background: Background): ExchangeSummary {
  const { connection, request, response } = exchange
  return {
    number: exchange.number,
    content: exchange.content,
    api: exchange.api ?? null,
    version: exchange.version ?? null,
    correlationId: exchange.correlationId ?? null,
    clientId: exchange.clientId ?? null,
    connection: {
      id: connection.id,
      client: `${connection.clientAddress}:${connection.clientPort}`,
      broker: connection.broker ?? null,
      listener: connection.listener,
    },
    atMs: exchange.atMs,
    durationMs: exchange.durationMs ?? null,
    outcome: exchange.outcome,
    requestBytes: request.length,
    responseBytes: response?.length ?? null,
    errors: exchange.errors,
    topics: [...new Set(exchange.topics.map(background.topicName))],
    groups: exchange.groups,
    refusal: exchange.refusal ?? null,
    malformed: exchange.malformed,
    story: describeExchange(exchange, background),
  }
}

export function detailOf(exchange: Exchange, background: Background): ExchangeDetail {
  const { api, version, content, request, response } = exchange
  const explained =
    content === 'token'
      ? {}
      : { explanation: explainRequest(request.bytes, { length: request.length }) }
  exchange.diagnoseFully()
  const body = bodyOf(exchange)
  return {
    ...summaryOf(exchange, background),
    request: { ...frameOf(request), ...explained },
    response: response === undefined ? null : responseView(response, api, version),
    ...(body !== undefined && { body }),
  }
}

function responseView(frame: Frame, api: ApiName | undefined, version = 0): FrameView {
  const { bytes, length } = frame
  if (api === undefined) return frameOf(frame)
  return { ...frameOf(frame), explanation: explainResponse(bytes, api, version, { length }) }
}

const frameOf = ({ bytes, length }: Frame) => ({ bytes: bytes.toString('base64'), length })

function bodyOf({ api, version, request: { bytes } }: Exchange): unknown {
  if (api === undefined) return undefined
  try {
    const { bodyOffset } = decodeRequestHeader(bytes)
    return toJsonValue(decode(apis.get(ApiKey[api])!.request, version!, bytes, bodyOffset).value)
  } catch (error) {
    if (error instanceof DecodeError || isRangeError(error)) return undefined
    throw error
  }
}
