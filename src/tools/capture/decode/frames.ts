import { ApiKey } from '../../../protocol/api-keys.ts'
import { apiNamed, apis } from '../../../protocol/apis.ts'
import { SIZE_BYTES } from '../../../protocol/big-endian.ts'
import { includes } from '../../../protocol/codec/versions.ts'
import { looksLikeToken } from '../../../protocol/mistakes/credentials.ts'
import { diagnoseFrame } from '../../../protocol/mistakes/diagnose.ts'
import { type FrameDiagnosis, MAX_ANALYZED_BYTES } from '../../../protocol/mistakes/mistake.ts'
import {
  type ExplainOptions,
  type Explanation,
  explainRequest,
  explainResponse,
} from '../explain/explain.ts'
import { guessRequests, isComplete, type RequestVersion } from './guess.ts'
import { type Section, withDiagnosis } from './section.ts'

const MAX_OTHER_GUESSES = 3
const GUESSED_REQUEST =
  'guessed: this is not a valid request, and may be other data. Select the structure with --as, or a response with --response-to API:VERSION'

interface FrameOptions extends ExplainOptions {
  /** Whether the user has specified that the frames are requests. */
  readonly isRequest?: boolean
}

/**
 * Explains consecutive frames, with or without size prefixes.
 * @param requestVersion the API version of the responses; undefined for requests or unknown input
 */
export function* frameSections(
  bytes: Buffer,
  requestVersion: RequestVersion | undefined,
  options: FrameOptions,
): Generator<Section> {
  const wrongSize = diagnoseSize(bytes, requestVersion)
  if (wrongSize !== undefined) {
    yield withDiagnosis(
      frameSection(bytes.subarray(SIZE_BYTES), SIZE_BYTES, requestVersion, options, []),
      wrongSize,
    )
    return
  }
  let start = 0
  let previous: Section | undefined
  for (const end of hasSizes(bytes) ? endsOf(bytes) : []) {
    const offset = start + SIZE_BYTES
    const frame = bytes.subarray(offset, end)
    const responseTo = options.isRequest
      ? undefined
      : (requestVersion ?? requestAnsweredBy(frame, previous))
    const isTruncated = end > bytes.length
    const notes = isTruncated ? [`truncated: ${end - bytes.length} bytes are missing`] : []
    const size = isTruncated ? diagnoseSize(bytes.subarray(start), responseTo, start) : undefined
    const length = end - offset
    previous = frameSection(frame, offset, responseTo, { ...options, length }, size ? [] : notes)
    yield withDiagnosis(previous, size ?? diagnoseSection(previous, responseTo, length))
    start = end
  }
  if (start === 0) {
    const section = frameSection(bytes, 0, requestVersion, options, [])
    yield withDiagnosis(section, diagnoseSection(section, requestVersion, bytes.length))
  } else if (start < bytes.length) {
    const rest = bytes.subarray(start)
    yield { title: 'trailing bytes', notes: [], offset: start, bytes: rest, parts: [] }
  }
}

/** Recognizes one whole frame after a wrong size prefix. Input without a prefix is not a mistake here. */
function diagnoseSize(
  bytes: Buffer,
  responseTo: RequestVersion | undefined,
  offset = 0,
): FrameDiagnosis | undefined {
  if (bytes.length <= SIZE_BYTES || endsOf(bytes).at(-1) === bytes.length) return undefined
  const isValid = (frame: Buffer): boolean =>
    (responseTo !== undefined || looksLikeRequest(frame)) &&
    diagnoseFrame(frame, { responseTo }) === undefined
  if (bytes.length > MAX_ANALYZED_BYTES || isValid(bytes)) return undefined
  const found = diagnoseFrame(bytes, { hasSize: true, responseTo, offset })
  if (found?.mistake?.kind === 'size-missing') return undefined
  const frame = bytes.subarray(SIZE_BYTES)
  return found?.mistake !== undefined || isValid(frame) || looksLikeToken(frame) ? found : undefined
}

/** A guessed response is not diagnosed, because the guess may be the error. */
const diagnoseSection = (
  { frame, bytes, offset }: Section,
  responseTo: RequestVersion | undefined,
  length: number,
): FrameDiagnosis | undefined =>
  responseTo === undefined && frame?.kind === 'response'
    ? undefined
    : diagnoseFrame(bytes, { responseTo, offset, length })

/** Recognizes the response to the preceding request by its correlation id. */
function requestAnsweredBy(
  frame: Buffer,
  previous: Section | undefined,
): RequestVersion | undefined {
  const { kind, api, version } = previous?.frame ?? {}
  if (kind !== 'request' || !api || !frame.subarray(0, 4).equals(previous!.bytes.subarray(4, 8)))
    return undefined
  return looksLikeRequest(frame) && isComplete(explainRequest(frame))
    ? undefined
    : { api, version: version! }
}

/** Returns the end offsets of size-prefixed frames. The last frame may be truncated. */
function endsOf(bytes: Buffer): number[] {
  const ends: number[] = []
  for (let at = 0; bytes.length - at >= SIZE_BYTES;) {
    const size = bytes.readInt32BE(at)
    if (size < SIZE_BYTES) break
    at += SIZE_BYTES + size
    ends.push(at)
  }
  return ends
}

/** Detects size prefixes: either they chain exactly to the end, or a request follows the first one. */
function hasSizes(bytes: Buffer): boolean {
  if (endsOf(bytes).at(-1) === bytes.length) return true
  return looksLikeRequest(bytes.subarray(SIZE_BYTES)) && !looksLikeRequest(bytes)
}

function looksLikeRequest(frame: Buffer): boolean {
  if (frame.length < 2 * SIZE_BYTES) return false
  const versions = apis.get(frame.readInt16BE(0))?.request.versions
  return versions !== undefined && includes(versions, frame.readInt16BE(2))
}

function frameSection(
  bytes: Buffer,
  offset: number,
  requestVersion: RequestVersion | undefined,
  options: FrameOptions,
  notes: readonly string[],
): Section {
  const section = (
    kind: 'request' | 'response',
    found: Explanation,
    ...more: string[]
  ): Section => {
    const { parts, ...frame } = found
    const { api, version } = frame
    const title = api === null ? `unknown ${kind}` : `${api} ${kind} v${version}`
    return { title, frame: { kind, ...frame }, notes: [...notes, ...more], offset, bytes, parts }
  }
  if (requestVersion !== undefined) {
    return section(
      'response',
      explainResponse(bytes, requestVersion.api, requestVersion.version, options),
    )
  }
  const request = explainRequest(bytes, options)
  if (options.isRequest) return section('request', request)
  if (looksLikeToken(bytes)) {
    return {
      title: 'raw SASL token',
      notes: [...notes, 'guessed: this has no request header, and resembles a SASL token'],
      offset,
      bytes,
      parts: request.parts.map((part) => ({ ...part, type: 'bytes' })),
    }
  }
  // A response with a small correlation id starts like a Produce request.
  const hasMistake = (): boolean =>
    request.api !== 'Produce' && diagnoseFrame(bytes)?.mistake !== undefined
  if (request.api !== null && (isComplete(request) || hasClientId(request))) {
    return section('request', request)
  }
  if (request.api !== null && hasMistake()) return section('request', request, GUESSED_REQUEST)
  const [likeliest, ...others] = guessRequests(bytes)
  if (likeliest === undefined) return section('request', request, GUESSED_REQUEST)
  const names = others.slice(0, MAX_OTHER_GUESSES).map(({ api, version }) => `${api}:${version}`)
  const also = names.length === 0 ? '' : `; it also decodes as a response to ${names.join(', ')}`
  return section(
    'response',
    explainResponse(bytes, likeliest.api, likeliest.version, options),
    `guessed: this is not a valid request${also}. Specify the API with --response-to API:VERSION, or another structure with --as`,
  )
}

/** A truncated or malformed frame still counts as a request if it has a plausible client id. */
function hasClientId({ parts }: Explanation): boolean {
  // The value of a malformed part is its error message.
  const name = parts.find(
    ({ path, type }) => path === 'header.clientId' && type === 'string',
  )?.value
  return typeof name === 'string' && /^[\x20-\x7e]+$/.test(name)
}

/** Parses `Fetch:17`, ignoring case. @returns undefined for an unknown API or version */
export function parseResponseTo(text: string): RequestVersion | undefined {
  const [, name = '', digits] = /^(\w+)(?::v?(\d+))?$/.exec(text) ?? []
  const api = apiNamed(name)
  if (api === undefined) return undefined
  const version = digits === undefined ? api.response.versions.max : Number(digits)
  const isSupported = api.key === ApiKey.ApiVersions || includes(api.response.versions, version)
  return isSupported || includes(api.response.legacy, version)
    ? { api: api.name, version }
    : undefined
}
