import { decode } from '../../../../protocol/codec/codec.ts'
import { type Fields, structFields, type WireType } from '../../../../protocol/codec/field.ts'
import {
  RequestHeader,
  ResponseHeader,
  requestHeaderVersion,
  responseHeaderVersion,
  responseVersion,
} from '../../../../protocol/codec/headers.ts'
import { DecodeError, includes, type Message } from '../../../../protocol/codec/index.ts'
import { planStruct } from '../../../../protocol/codec/plan.ts'
import type { Annotation } from '../../annotate/annotation.ts'
import { contextOf } from '../../annotate/context.ts'
import { annotate } from '../../annotate/message.ts'
import type { Exchange, Frame } from '../../exchange.ts'

/** Maximum number of values read from an incomplete message; enough for a summary. */
const MAX_VALUES = 1000

type Values = Record<string, unknown>

/**
 * Decodes a message even if it is truncated or malformed. Unreadable fields get their default values.
 * @throws RangeError if the message does not have this version
 */
function readLeniently<V, I>(
  message: Message<V, I>,
  version: number,
  frame: Frame,
  offset: number,
): V {
  const { bytes } = frame
  try {
    return decode(message, version, bytes, offset).value
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
  }
  const values: Values = {}
  const found = annotate(message, version, bytes, {
    offset,
    context: contextOf({ maxAnnotations: MAX_VALUES }),
    missing: frame.length - bytes.length,
  })
  for (const each of found) put(values, each)
  const last = found.at(-1)
  if (last?.type === 'omitted' && last.path.endsWith('ecords')) {
    const size = sizeBytes(bytes, last.offset, includes(message.flexible, version))
    put(values, { ...last, type: 'records', value: bytes.subarray(last.offset + size) })
  }
  complete(values, message.fields, version, includes(message.flexible, version))
  return values as V
}

/** Stores a value at its path, such as `topics[0].partitions[2].index`. */
function put(values: Values, { path, type, value }: Annotation): void {
  const isValue =
    path !== '' && !/^(malformed|omitted|left over|unknown tag|tag|tag .*)$/.test(type)
  if (!isValue || type === 'struct') return
  const steps = path.split(/[.[\]]+/).filter((step) => step !== '')
  const last = steps.pop()!
  let at: Values = values
  for (const [i, step] of steps.entries()) {
    const isList = /^\d+$/.test(steps[i + 1] ?? last)
    at[step] ??= isList ? [] : {}
    at = at[step] as Values
  }
  if (type !== 'array') at[last] = value
  else if (value !== null) at[last] = []
}

function complete(values: Values, fields: Fields, version: number, flexible: boolean): void {
  for (const { name, type, fallback } of planStruct(fields, version, flexible).fields) {
    values[name] ??= fallback === undefined ? emptyOf(type) : fallback
    const value = values[name]
    const inner = structFields(type)
    if (inner === undefined) continue
    for (const each of Array.isArray(value) ? value : [value]) {
      if (each !== null && each !== undefined) complete(each as Values, inner, version, flexible)
    }
  }
}

const emptyOf = ({ kind }: WireType): unknown => (kind === 'array' ? [] : {})

/** Decodes as much as possible of an exchange's request and response. */
export function readExchange<Q, QI, A, AI>(
  request: Message<Q, QI>,
  response: Message<A, AI>,
  exchange: Pick<Exchange, 'version' | 'request' | 'response'>,
): { readonly request: Q; readonly response: A | undefined } {
  const { version = 0, request: requestFrame, response: responseFrame } = exchange
  return {
    request: readRequest(request, version, requestFrame),
    response: responseFrame && readResponse(response, version, responseFrame),
  }
}

/** Decodes a request with {@link readLeniently}. */
export function readRequest<V, I>(message: Message<V, I>, version: number, frame: Frame): V {
  const headerVersion = requestHeaderVersion(message.key, version)
  return readLeniently(message, version, frame, endOf(RequestHeader, headerVersion, frame))
}

/** Decodes a response with {@link readLeniently}. @param version the request's version */
export function readResponse<V, I>(message: Message<V, I>, version: number, frame: Frame): V {
  const headerVersion = responseHeaderVersion(message.key, version)
  const begin = endOf(ResponseHeader, headerVersion, frame)
  return readLeniently(message, responseVersion(message, version, frame.bytes), frame, begin)
}

/** Returns the end offset of the header, or the frame length if the header is incomplete. */
function endOf<V, I>(header: Message<V, I>, version: number, { bytes }: Frame): number {
  try {
    return decode(header, version, bytes).end
  } catch (error) {
    if (error instanceof DecodeError) return bytes.length
    throw error
  }
}

/** Returns the length of a records field's size prefix. */
function sizeBytes(bytes: Buffer, at: number, flexible: boolean): number {
  if (!flexible) return 4
  let size = 1
  while (size < 5 && bytes[at + size - 1]! >= 0x80) size++
  return size
}
