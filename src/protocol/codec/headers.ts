import { ApiKey } from '../api-keys.ts'
import { type Api, apis } from '../apis.ts'
import { readInt16 } from '../big-endian.ts'
import { ErrorCode } from '../errors.ts'
import { decode, writeMessage } from './codec.ts'
import { int16, int32, string } from './field.ts'
import { type AnyMessage, data, type Infer, type Input, type Message } from './message.ts'
import { DecodeError } from './reader.ts'
import { includes } from './versions.ts'
import { Writer } from './writer.ts'

export const RequestHeader = data('RequestHeader', '1-2', '2+', () => ({
  requestApiKey: int16,
  requestApiVersion: int16,
  correlationId: int32,
  // Never compact, so that every broker can parse the header and respond (KIP-511).
  clientId: string.nullable.inflexible,
}))
export type RequestHeader = Infer<typeof RequestHeader>

export const ResponseHeader = data('ResponseHeader', '0-1', '1+', () => ({
  correlationId: int32,
}))
export type ResponseHeader = Infer<typeof ResponseHeader>

/**
 * Returns the request header version, even for API versions newer than Kafka 4.4.
 *
 * @throws RangeError for an unknown API, whose requests cannot be parsed at all
 */
export function requestHeaderVersion(apiKey: number, apiVersion: number): 1 | 2 {
  return includes(apiOf(apiKey).request.flexible, apiVersion) ? 2 : 1
}

/**
 * Returns the response header version.
 *
 * @throws RangeError for an unknown API
 */
export function responseHeaderVersion(apiKey: number, apiVersion: number): 0 | 1 {
  // A client sends ApiVersions before it knows the broker's versions, so it must always be able to
  // parse the response (KIP-511).
  if (apiKey === ApiKey.ApiVersions) return 0
  return includes(apiOf(apiKey).response.flexible, apiVersion) ? 1 : 0
}

function apiOf(key: number): Api {
  const api = apis.get(key)
  if (api === undefined) throw new RangeError(`unknown API key ${key}`)
  return api
}

/** A request header and the offset of the body. */
export interface DecodedRequestHeader {
  readonly header: RequestHeader
  readonly bodyOffset: number
}

/**
 * Decodes the header of a request frame without its size prefix.
 *
 * @throws DecodeError if the header is malformed or the API key is unknown
 */
export function decodeRequestHeader(frame: Buffer, offset = 0): DecodedRequestHeader {
  if (frame.length - offset < 4) throw new DecodeError('no request header', offset)
  const apiKey = readInt16(frame, offset)
  if (!apis.has(apiKey)) throw new DecodeError(`unknown API key ${apiKey}`, offset)
  const version = requestHeaderVersion(apiKey, readInt16(frame, offset + 2))
  const { value, end } = decode(RequestHeader, version, frame, offset)
  return { header: value, bodyOffset: end }
}

/**
 * Recognizes librdkafka's Metadata request for all topics, which writes the null array as four zero bytes. Kafka
 * ignores the three bytes that this leaves over, and librdkafka's users cannot correct it.
 *
 * @param end the offset at which decoding the request ended
 */
export const isLibrdkafkaPadding = (frame: Buffer, end: number): boolean =>
  frame.length - end === 3 &&
  readInt16(frame, 0) === ApiKey.Metadata &&
  requestHeaderVersion(ApiKey.Metadata, readInt16(frame, 2)) === 2 &&
  frame.readInt32BE(decodeRequestHeader(frame).bodyOffset) === 0

/** Encodes a whole request frame: size, header, body. */
export function encodeRequestFrame<V, I>(
  message: Message<V, I>,
  apiVersion: number,
  header: { readonly correlationId: number; readonly clientId: string | null },
  body: I,
): Buffer[] {
  const fullHeader: Input<typeof RequestHeader> = {
    requestApiKey: message.key,
    requestApiVersion: apiVersion,
    ...header,
  }
  const writer = new Writer()
  writer.beginFrame()
  writeMessage(writer, RequestHeader, requestHeaderVersion(message.key, apiVersion), fullHeader)
  writeMessage(writer, message, apiVersion, body)
  return writer.frame()
}

/** Encodes a whole response frame: size, header, body. */
export function encodeResponseFrame<V, I>(
  message: Message<V, I>,
  apiVersion: number,
  correlationId: number,
  body: I,
): Buffer[] {
  return writeResponse(message, apiVersion, correlationId, body).frame()
}

/** Returns a writer that contains a response frame, whose records may be regions. */
export function writeResponse<V, I>(
  message: Message<V, I>,
  apiVersion: number,
  correlationId: number,
  body: I,
): Writer {
  const writer = new Writer()
  writer.beginFrame()
  const headerVersion = responseHeaderVersion(message.key, apiVersion)
  writeMessage(writer, ResponseHeader, headerVersion, { correlationId })
  writeMessage(writer, message, apiVersion, body)
  return writer
}

export interface DecodedResponse<V> {
  readonly correlationId: number
  readonly body: V
}

/**
 * Decodes a response frame without its size prefix.
 *
 * @param apiVersion the version of the request
 * @throws DecodeError
 */
export function decodeResponseFrame<V, I>(
  message: Message<V, I>,
  apiVersion: number,
  frame: Buffer,
): DecodedResponse<V> {
  const headerVersion = responseHeaderVersion(message.key, apiVersion)
  const { value: header, end } = decode(ResponseHeader, headerVersion, frame)
  const { value: body } = decode(message, responseVersion(message, apiVersion, frame), frame, end)
  return { correlationId: header.correlationId, body }
}

/** The error code follows response header v0, which ApiVersions always uses. */
const API_VERSIONS_ERROR_AT = 4

/**
 * Returns the version of a response. A broker that does not support the version of an ApiVersions
 * request responds in version 0, which every client can parse (KIP-511).
 *
 * @param apiVersion the version of the request
 * @param frame may be truncated
 */
export function responseVersion(
  { key }: Pick<AnyMessage, 'key'>,
  apiVersion: number,
  frame: Buffer,
): number {
  const isUnsupported =
    key === ApiKey.ApiVersions &&
    frame.length >= API_VERSIONS_ERROR_AT + 2 &&
    readInt16(frame, API_VERSIONS_ERROR_AT) === ErrorCode.UNSUPPORTED_VERSION
  return isUnsupported ? 0 : apiVersion
}
