import type { Fields, WireType } from '../../protocol/codec/field.ts'
import { EncodeError } from '../../protocol/codec/index.ts'
import { buildBatch, type RecordInput } from '../../protocol/records/builder.ts'

/**
 * Converts JSON to message values for encoding. Bytes are a string or `{"base64": …}`, large integers may be
 * strings, and records may be an array of `{"key": …, "value": …}`. `toJsonValue` is the inverse.
 * @throws EncodeError for an unknown field
 */
export function messageFromJson(fields: Fields, json: unknown, at = 'the message'): unknown {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) {
    throw new EncodeError(`${at} must be an object`)
  }
  const values = Object.entries(json).map(([name, value]) => {
    if (name === 'unknownTags') return [name, tagsOf(value)]
    const field = Object.hasOwn(fields, name) ? fields[name] : undefined
    if (field === undefined) {
      throw new EncodeError(
        `${at} has no field ${name}; valid fields: ${Object.keys(fields).join(', ')}`,
      )
    }
    return [name, value === null ? null : typed(field.type, value, name)]
  })
  return Object.fromEntries(values)
}

function typed(type: WireType, value: unknown, at: string): unknown {
  switch (type.kind) {
    case 'struct':
      return messageFromJson(type.fields, value, at)
    case 'array':
      if (!Array.isArray(value)) throw new EncodeError(`${at} must be an array`)
      return value.map((each, index) => typed(type.element, each, `${at}[${index}]`))
    case 'records':
      return Array.isArray(value)
        ? buildBatch({ records: value.map(recordOf) })
        : bytesOf(value, at)
    case 'bytes':
      return bytesOf(value, at)
    case 'bigint':
      return /^-?\d+$/.test(String(value)) ? BigInt(String(value)) : value
    case 'int64':
      return /^-?\d+$/.test(String(value)) ? Number(value) : value
    default:
      return value
  }
}

function bytesOf(value: unknown, at: string): Buffer {
  if (typeof value === 'string') return Buffer.from(value)
  const { base64 } = value as { readonly base64?: unknown }
  if (typeof base64 === 'string') return Buffer.from(base64, 'base64')
  throw new EncodeError(`${at} must be a string or {"base64": …}`)
}

/** Converts `{"key": "a", "value": "b"}`. Either field may be null. */
function recordOf(json: unknown): RecordInput {
  const { key = null, value = null } = (json ?? {}) as { key?: unknown; value?: unknown }
  return {
    key: key === null ? null : bytesOf(key, 'key'),
    value: value === null ? null : bytesOf(value, 'value'),
  }
}

function tagsOf(value: unknown): unknown {
  if (!Array.isArray(value)) throw new EncodeError('unknownTags must be an array')
  return value.map(({ tag, data }) => ({ tag, data: bytesOf(data, `tag ${tag}`) }))
}
