import { ApiKey, apiName } from '../../../protocol/api-keys.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import {
  RequestHeader,
  ResponseHeader,
  requestHeaderVersion,
  responseHeaderVersion,
  responseVersion,
} from '../../../protocol/codec/headers.ts'
import { type AnyMessage, hasVersion } from '../../../protocol/codec/message.ts'
import { includes, type Versions } from '../../../protocol/codec/versions.ts'
import { type Annotation, leftOver } from './annotation.ts'
import { type Context, contextOf } from './context.ts'
import { annotate, isComplete } from './message.ts'

/** A frame with its API, its versions and the meaning of each byte. */
export interface AnnotatedFrame {
  /** Undefined if the API key is unknown. */
  readonly api: Api | undefined
  /** The API version of the body. Undefined if the frame is too short to contain it. */
  readonly version: number | undefined
  readonly headerVersion: number | undefined
  readonly annotations: readonly Annotation[]
}

export interface FrameOptions {
  /** The full frame length in bytes, if only a prefix was captured. */
  readonly length?: number
  readonly context?: Context
}

const HEADER = 'header'

/** Annotates a request frame without its size prefix. */
export function annotateRequest(frame: Buffer, options: FrameOptions = {}): AnnotatedFrame {
  const key = frame.length < 2 ? undefined : frame.readInt16BE(0)
  const version = frame.length < 4 ? undefined : frame.readInt16BE(2)
  const api = key === undefined ? undefined : apis.get(key)
  const parts = new FrameAnnotator(frame, options)
  if (api === undefined || version === undefined) {
    parts.rest(
      describeForeignProtocol(frame) ??
        (key === undefined ? 'too short for a request' : unknownApi(key)),
    )
    return { api, version, headerVersion: undefined, annotations: parts.all }
  }
  const headerVersion = requestHeaderVersion(api.key, version)
  parts.add(RequestHeader, headerVersion, HEADER)
  parts.explain(1, requestHeaderNote(api, version))
  parts.body(api.request, version)
  return { api, version, headerVersion, annotations: parts.all }
}

/**
 * Annotates a response frame without its size prefix.
 *
 * @param version the version of the request
 */
export function annotateResponse(
  frame: Buffer,
  api: Api,
  version: number,
  options: FrameOptions = {},
): AnnotatedFrame {
  const headerVersion = responseHeaderVersion(api.key, version)
  const parts = new FrameAnnotator(frame, options)
  parts.add(ResponseHeader, headerVersion, HEADER)
  parts.explain(0, responseHeaderNote(api, version))
  const actualVersion = responseVersion(api.response, version, frame)
  parts.body(api.response, actualVersion)
  if (actualVersion === version) return { api, version, headerVersion, annotations: parts.all }
  const first = parts.all.findIndex(({ path }) => path === 'errorCode')
  parts.explain(
    first,
    `The broker does not support ApiVersions v${version}. It responds in version 0, which every client ` +
      'can parse, and lists the versions that it supports (KIP-511).',
  )
  return { api, version: actualVersion, headerVersion, annotations: parts.all }
}

/** Collects the annotations of the consecutive messages in a frame. */
class FrameAnnotator {
  readonly all: Annotation[] = []
  end = 0
  readonly #context: Context
  readonly #missing: number
  private readonly frame: Buffer

  constructor(frame: Buffer, options: FrameOptions) {
    this.frame = frame
    this.#context = options.context ?? contextOf()
    this.#missing = Math.max(0, (options.length ?? 0) - frame.length)
  }

  add(message: AnyMessage, version: number, path = ''): void {
    if (!isComplete(this.all)) return
    const found = annotate(message, version, this.frame, {
      offset: this.end,
      path,
      context: this.#context,
      missing: this.#missing,
    })
    for (const each of found) this.all.push(each)
    const last = found.at(-1)
    if (last !== undefined) this.end = last.offset + last.length
  }

  /** Annotates the message after the header, and any trailing bytes. */
  body(message: AnyMessage, version: number): void {
    if (!hasVersion(message, version)) {
      const { min, max } = message.versions
      this.rest(`${message.name} has versions ${min} to ${max}, not ${version}`)
      return
    }
    this.add(message, version)
    if (!isComplete(this.all) || this.end === this.frame.length) return
    this.all.push(leftOver(this.frame, this.end))
  }

  /** Marks the remaining bytes as malformed. */
  rest(reason: string): void {
    if (!isComplete(this.all)) return
    const length = this.frame.length - this.end
    this.all.push({ path: '', offset: this.end, length, type: 'malformed', value: reason })
  }

  /** Adds a note to an annotation, if it exists. */
  explain(index: number, note: string): void {
    const found = this.all[index]
    if (found !== undefined && found.type !== 'malformed') this.all[index] = { ...found, note }
  }
}

/** Recognizes other protocols that clients send to Kafka ports by mistake. */
function describeForeignProtocol(frame: Buffer): string | undefined {
  const isTls = frame[0] === 0x16 && frame[1] === 3
  if (isTls) return 'this is a TLS handshake: the following data is encrypted'
  const isHttp = /^(GET|POST|PUT|HEAD|OPTIONS|DELETE) \//.test(frame.toString('latin1', 0, 10))
  return isHttp ? 'this is HTTP, not the Kafka protocol' : undefined
}

function unknownApi(key: number): string {
  const name = apiName(key)
  if (name !== undefined) return `${name} (${key}) is a ZooKeeper API that Kafka 4 has removed`
  return (
    `unknown API key ${key}. This may be a raw SASL token after SaslHandshake v0, ` +
    'or data that does not start at a request boundary'
  )
}

function requestHeaderNote(api: Api, version: number): string {
  const isFlexible = includes(api.request.flexible, version)
  if (isFlexible) {
    return (
      `Request header v2, with tagged fields: ${api.name} is flexible ` +
      `${since(api.request.flexible)} (KIP-482).`
    )
  }
  return `Request header v1, without tagged fields: ${notFlexibleNote(api, api.request.flexible, version)}.`
}

function responseHeaderNote(api: Api, version: number): string {
  if (api.key === ApiKey.ApiVersions) {
    return (
      'Response header v0, as in every version of ApiVersions: the client must be able to parse ' +
      'the response before it knows which versions the broker supports (KIP-511).'
    )
  }
  if (includes(api.response.flexible, version)) {
    return (
      `Response header v1, with tagged fields: ${api.name} is flexible ` +
      `${since(api.response.flexible)} (KIP-482).`
    )
  }
  return `Response header v0, without tagged fields: ${notFlexibleNote(api, api.response.flexible, version)}.`
}

function since({ min }: Versions): string {
  return min === 0 ? 'in all versions' : `since version ${min}`
}

function notFlexibleNote({ name }: Api, flexible: Versions, version: number): string {
  if (flexible.max < flexible.min) return `no version of ${name} is flexible`
  return `${name} v${version} predates the first flexible version, v${flexible.min} (KIP-482)`
}
