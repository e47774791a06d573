import { HIDDEN } from '../../../metadata/config/parse.ts'
import { ApiKey, type ApiName } from '../../../protocol/api-keys.ts'
import { apis } from '../../../protocol/apis.ts'
import { credentialsOffset } from '../../../protocol/mistakes/credentials.ts'
import { AnnotatingReader, toSafeNumber } from '../annotate/annotating-reader.ts'
import type { Annotation, AnnotationType, NestedAnnotations } from '../annotate/annotation.ts'
import { type Context, type ContextOptions, contextOf } from '../annotate/context.ts'
import { expandAnnotations } from '../annotate/expand.ts'
import { type AnnotatedFrame, annotateRequest, annotateResponse } from '../annotate/frame.ts'
import { type MessageIdentity, meaningOf } from './meaning.ts'
import { secretsOf, withoutSecrets } from './secrets.ts'

/** A JSON-serializable, byte-by-byte explanation of a frame. */
export interface Explanation {
  /** Null for an unknown API key. */
  readonly api: ApiName | null
  /** The version of the body. An ApiVersions response with UNSUPPORTED_VERSION always uses version 0. */
  readonly version: number | null
  readonly headerVersion: number | null
  /** Contiguous parts that cover the whole frame. */
  readonly parts: readonly Part[]
}

/** A contiguous range of bytes. */
export interface Part {
  /** `header.correlationId`, `topics[0].partitions[2].index`; empty for the whole message. */
  readonly path: string
  /** The offset in the frame, or in the enclosing {@link InsidePart}. */
  readonly offset: number
  readonly length: number
  readonly type: AnnotationType
  /**
   * Like {@link Annotation.value}. Numbers that JSON cannot represent are strings. Bytes are hexadecimal, and
   * truncated if long.
   */
  readonly value: string | number | boolean | null
  /** The meaning of the value or the purpose of the bytes. */
  readonly note?: string
  /** How the bytes encode the value or its length, such as `compact: length 1 + 1`. */
  readonly encoding?: string
  readonly inside?: InsidePart
}

/** A structure embedded in a part, such as record batches or a member's subscription. */
export interface InsidePart {
  /** The structure's name, such as `ConsumerProtocolSubscription v3`. */
  readonly name: string
  readonly length: number
  /** The offset in the buffer that holds the enclosing part; omitted for compressed data. */
  readonly offset?: number
  /** The decompressed bytes in base64, up to the first omitted part. */
  readonly bytes?: string
  readonly parts: readonly Part[]
}

/** Resource limits, and a resolver for the topic ids that newer versions use. */
export interface ExplainOptions extends ContextOptions {
  /** The original frame length, if the frame was truncated. */
  readonly length?: number
}

/** Maximum bytes shown as a part's value. Parts with an embedded structure show fewer. */
const MAX_VALUE_BYTES = 256
const MAX_OUTER_BYTES = 16

/** Explains a request without its size prefix. Never throws on malformed input. */
export function explainRequest(frame: Buffer, options: ExplainOptions = {}): Explanation {
  const context = contextOf(options)
  const found = explained('request', annotateRequest(frame, { ...options, context }), context)
  return hideIfMalformed(found, credentialsOffset(frame))
}

/**
 * Explains a response without its size prefix. Never throws on malformed input.
 * @param api the request's API; `version` is also the request's
 * @throws RangeError for an API that Kafka 4.4 does not have
 */
export function explainResponse(
  frame: Buffer,
  api: ApiName,
  version: number,
  options: ExplainOptions = {},
): Explanation {
  const known = apis.get(ApiKey[api])
  if (known === undefined) throw new RangeError(`Kafka 4.4 has no API ${api}`)
  const context = contextOf(options)
  const found = explained(
    'response',
    annotateResponse(frame, known, version, { ...options, context }),
    context,
  )
  return hideIfMalformed(found, credentialsOffset(frame, known.response))
}

/** Hides a malformed frame from `secretAt` on, because a credential may have been read as any field. */
function hideIfMalformed(found: Explanation, secretAt: number | undefined): Explanation {
  const last = found.parts.at(-1)
  if (secretAt === undefined || (last?.type !== 'malformed' && last?.type !== 'left over'))
    return found
  const offset = Math.min(secretAt, last.offset)
  const length = last.offset + last.length - offset
  const note =
    secretAt === 0
      ? 'a token without a request header is valid only after SaslHandshake v0 (KIP-152)'
      : 'these bytes may contain credentials'
  const hidden: Part = { path: '', offset, length, type: 'malformed', value: HIDDEN, note }
  return { ...found, parts: [...found.parts.filter((part) => part.offset < offset), hidden] }
}

/** Explains arbitrary bytes, which `read` consumes field by field. */
export function explainBytes(
  bytes: Buffer,
  read: (run: AnnotatingReader) => void,
  options?: ContextOptions,
): readonly Part[] {
  const context = contextOf(options)
  const run = new AnnotatingReader(bytes, context)
  run.within(bytes.length, () => read(run))
  return partsOf(expandAnnotations(run.annotations, context), { name: '' })
}

function explained(
  direction: MessageIdentity['direction'],
  { api, version, headerVersion, annotations }: AnnotatedFrame,
  context: Context,
): Explanation {
  return {
    api: api?.name ?? null,
    version: version ?? null,
    headerVersion: headerVersion ?? null,
    parts: partsOf(expandAnnotations(annotations, context), { name: api?.name ?? '', direction }),
  }
}

function partsOf(annotations: readonly Annotation[], message: MessageIdentity): readonly Part[] {
  const isSecret = secretsOf(message.name)
  return annotations.map((annotation) => partOf(annotation, message, isSecret(annotation)))
}

/** Avoids object spreads, which took a quarter of the time to decode a log. */
function partOf(annotation: Annotation, message: MessageIdentity, isSecret: boolean): Part {
  const { path, offset, length, type, value: read, note, encoding, inside } = annotation
  const value = typeof read === 'bigint' ? toSafeNumber(read) : read
  if (isSecret && value !== null) return { path, offset, length, type, value: HIDDEN }
  const shown = jsonOf(value, inside ? MAX_OUTER_BYTES : MAX_VALUE_BYTES)
  const part: { -readonly [K in keyof Part]: Part[K] } = {
    path,
    offset,
    length,
    type,
    value: shown,
  }
  const meaning = meaningOf(message, path.slice(path.lastIndexOf('.') + 1), value)
  if (meaning !== undefined) part.note = note === undefined ? meaning : `${meaning}. ${note}`
  else if (note !== undefined) part.note = note
  if (encoding) part.encoding = encoding
  if (inside) part.inside = insideOf(inside)
  return part
}

function insideOf({ name, bytes, offset, annotations }: NestedAnnotations): InsidePart {
  const last = annotations.at(-1)
  const end = last?.type === 'omitted' ? last.offset : bytes.length
  const parts = partsOf(annotations, { name })
  const common = { name, length: bytes.length, parts }
  if (offset !== undefined) return { ...common, offset }
  return { ...common, bytes: withoutSecrets(bytes, parts).toString('base64', 0, end) }
}

function jsonOf(value: unknown, maxBytes: number): Part['value'] {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value)
  if (!Buffer.isBuffer(value)) return String(value)
  const shown = value.toString('hex', 0, maxBytes)
  return value.length > maxBytes ? `${shown}…` : shown
}
