// Links from a record's key and headers to the search for them in all topics.

import type { DisplayBytes } from '../../../record-io/display/display-bytes.js'
import type { Condition } from '../../../record-io/display/record-filter.js'
import type { DeserializedBytes } from '../../topics/deserializers.js'
import { DESERIALIZERS, type Deserializer } from '../../topics/standard-deserializers.js'
import { linkTo } from '../location.js'
import { rawBytes } from '../topics/preview.js'
import { filterQuery } from '../topics/view-link.js'

/** Maximum characters of the text in a link. */
const MAX_TEXT_LENGTH = 1000
/** W3C Trace Context: version, trace id, parent id and flags. Each service sets a new parent id. */
const TRACEPARENT = /^[\da-f]{2}-([\da-f]{32})-[\da-f]{16}-[\da-f]{2}/i

/** Returns undefined for a key that no condition can express. */
export function keySearchLink(key: DeserializedBytes): string | undefined {
  const { text, format } = keyOperand(key)
  return searchLink({ place: 'key', operator: 'is', text: text ?? '' }, format)
}

/** Returns undefined for a value that no condition can express. */
export function headerSearchLink(name: string, value: DisplayBytes): string | undefined {
  const text = wholeText(value) ?? ''
  const traceId = name.toLowerCase() === 'traceparent' ? TRACEPARENT.exec(text)?.[1] : undefined
  if (traceId !== undefined)
    return searchLink({ place: 'any', operator: 'contains', text: traceId })
  return searchLink({ place: 'header', name, operator: 'is', text })
}

function searchLink(condition: Condition, keyFormat?: Deserializer): string | undefined {
  const { text = '' } = condition
  // The filter's input has one line.
  if (text === '' || text.length > MAX_TEXT_LENGTH || /[\r\n]/.test(text)) return undefined
  return linkTo(['topics'], filterQuery([condition], { key: keyFormat }))
}

/** Returns the key as a filter tests it, with the deserializer that this needs. */
function keyOperand(key: DeserializedBytes): Operand {
  const { deserialized, decoded } = key
  if (deserialized?.json !== undefined) {
    const format = DESERIALIZERS.find((each) => each === deserialized.format)
    // Without a format, the key is that of an internal topic.
    return format === undefined ? {} : { text: unquoted(deserialized.json), format }
  }
  if (decoded && 'json' in decoded) {
    return key.isDecodedTruncated ? {} : { text: unquoted(decoded.json) }
  }
  return key.kind === 'bytes' ? binaryOperand(rawBytes(key)) : { text: wholeText(key) }
}

interface Operand {
  readonly text?: string | undefined
  readonly format?: Deserializer
}

/** Selects a deserializer by the size. Equal bytes have equal results, even if it is the wrong one. */
function binaryOperand(bytes: Uint8Array): Operand {
  const view = new DataView(bytes.buffer)
  switch (bytes.length) {
    case 2:
      return { text: String(view.getInt16(0)), format: 'Short' }
    case 4:
      return { text: String(view.getInt32(0)), format: 'Integer' }
    case 8:
      return { text: String(view.getBigInt64(0)), format: 'Long' }
    case 16: {
      const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')
      return { text: hex.replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'), format: 'UUID' }
    }
    default:
      return {}
  }
}

const unquoted = (json: string): string => (json.startsWith('"') ? JSON.parse(json) : json)

function wholeText(bytes: DisplayBytes): string | undefined {
  const isWhole = bytes.kind !== 'bytes' && rawBytes(bytes).length === bytes.length
  return isWhole ? bytes.text : undefined
}
