import { readableJson } from '../../../../util/json-escapes.ts'
import type { DisplayBytes } from '../../../record-io/display/display-bytes.ts'
import { binaryText } from '../../../record-io/display/record-texts.ts'
import type { DeserializedBytes } from '../../topics/deserializers.ts'
import { Tag } from '../components/display.tsx'

const PREVIEW_BYTES = 32

/** Renders bytes as one line of a table. */
export function Preview({ of: bytes }: { of: DeserializedBytes }) {
  const { deserialized } = bytes
  if (deserialized?.json !== undefined) return <>{deserialized.json}</>
  if (deserialized === undefined) return <Detected of={bytes} />
  return (
    <>
      <Tag tone="warn">invalid {deserialized.format}</Tag> <Detected of={bytes} />
    </>
  )
}

/** Like {@link Preview}, but shows a binary id as its text. */
export function KeyPreview({ of: key }: { of: DeserializedBytes }) {
  const isBinary = key.kind === 'bytes' && !key.deserialized && !key.decoded
  const id = isBinary ? binaryText(bytesOf(key.text)) : undefined
  if (id === undefined) return <Preview of={key} />
  return (
    <>
      {id.text} <span class="aside">({id.form})</span>
    </>
  )
}

function Detected({ of: { kind, text, length, decoded } }: { of: DisplayBytes }) {
  if (decoded && 'json' in decoded)
    return <>{inOneLine(readableJson(decoded.readable ?? decoded.json))}</>
  if (kind === 'none') return <span class="aside">null</span>
  if (length === 0) return <span class="aside">empty</span>
  if (kind === 'bytes') return <span class="aside">{hexOf(text, PREVIEW_BYTES)}</span>
  return <>{inOneLine(readableJson(text))}</>
}

export const inOneLine = (text: string): string => text.replaceAll('\n', '↵')

function hexOf(base64: string, max: number): string {
  const bytes = bytesOf(base64)
  const shown = bytes.subarray(0, max)
  const hex = Array.from(shown, (byte) => byte.toString(16).padStart(2, '0')).join(' ')
  return bytes.length > max ? `${hex} …` : hex
}

export const bytesOf = (base64: string): Uint8Array<ArrayBuffer> =>
  Uint8Array.from(atob(base64), (character) => character.charCodeAt(0))

/** Returns the raw bytes of a value shown as text or Base64. */
export const rawBytes = ({ kind, text }: DisplayBytes): Uint8Array<ArrayBuffer> =>
  kind === 'bytes' ? bytesOf(text) : new TextEncoder().encode(text)
