import { bytesOfDump, bytesOfTable } from './hex-dump.ts'
import { bytesOfOd } from './od-dump.ts'
import { TextBytesError } from './text-bytes-error.ts'

const HEX_DIGITS = /^[0-9a-f]*$/i
const BASE64 = /^[\w+/-]+={0,2}$/
/** Prefixes, separators and brackets that surround hexadecimal digits. */
const AROUND_HEX = /0x|\\x|<Buffer|bytearray|[\s,;:<>[\](){}'"\\|-]/gi
/** The type before an array literal in Go, Java and Rust. */
const ARRAY_TYPE = /^(\[\](byte|uint8)|new byte\s*\[\]|vec!)\s*(?=[[{])/
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', 0: '\0' }
const LEFT_OUT = /\.\.\.\s*(\d+ more (?:bytes|items))?/

/**
 * Parses bytes from pasted text: hexadecimal with any separators, base64, dumps from xxd, hexdump, od and
 * Wireshark, and byte arrays as printed by Python, Java, Go and JavaScript.
 * @throws TextBytesError
 */
export function bytesOfText(text: string): Buffer {
  const trimmed = text
    .replace(/^\ufeff/, '')
    .trim()
    .replace(ARRAY_TYPE, '')
  if (trimmed === '') throw new TextBytesError('the input is empty')
  return (
    ofPython(trimmed) ??
    ofNumbers(trimmed) ??
    bytesOfTable(trimmed) ??
    bytesOfOd(trimmed) ??
    bytesOfDump(trimmed) ??
    ofHex(trimmed) ??
    ofBase64(trimmed) ??
    fail(trimmed)
  )
}

function fail(text: string): never {
  const left = /<Buffer|"data"/.test(text) ? LEFT_OUT.exec(text) : null
  if (left !== null) {
    throw new TextBytesError(`${left[1] ?? 'some bytes'} were omitted when this buffer was printed`)
  }
  const start = text.length > 40 ? `${text.slice(0, 40)}…` : text
  throw new TextBytesError(`"${start}" is not hexadecimal, base64 or a hex dump`)
}

function ofHex(text: string): Buffer | undefined {
  const digits = text.replace(AROUND_HEX, '')
  if (!HEX_DIGITS.test(digits)) return undefined
  // `0x0, 0x12`
  const byBytes = text.split(AROUND_HEX).filter(Boolean)
  if (byBytes.every((each) => each.length <= 2))
    return Buffer.from(byBytes.map((each) => Number.parseInt(each, 16)))
  if (digits.length % 2 === 1) {
    throw new TextBytesError(`odd number of hexadecimal digits (${digits.length}): is one missing?`)
  }
  return Buffer.from(digits, 'hex')
}

function ofBase64(text: string): Buffer | undefined {
  const joined = text.replace(/^data:[^,]*;base64,/, '').replace(/[\s"']/g, '')
  return BASE64.test(joined) && joined.replace(/=+$/, '').length % 4 !== 1
    ? Buffer.from(joined, 'base64')
    : undefined
}

/** Parses `b'\x00\x12me'` and string literals with the same escapes. */
function ofPython(text: string): Buffer | undefined {
  const [, start, , inner = ''] = /^(b?)(['"])([\s\S]*)\2[;,]?$/.exec(text) ?? []
  if (start === undefined || (start === '' && !/\\x[0-9a-f]{2}/i.test(inner))) return undefined
  // Join literals that continue on the next line.
  const joined = inner.replace(/["']\s*\\?\s*\n\s*b?["']/g, '')
  const plain = joined.replace(/\\x([0-9a-f]{2})|\\(.)/gis, (_, hex?: string, other = '') =>
    hex === undefined ? (ESCAPES[other] ?? other) : String.fromCharCode(Number.parseInt(hex, 16)),
  )
  return Buffer.from(plain, 'latin1')
}

/** Parses Java's `[0, 18, -1]`, Go's `[0 18 255]`, array literals and the JSON form of a Buffer. */
function ofNumbers(text: string): Buffer | undefined {
  const [, printed] =
    /^(?:\{"type":\s*"Buffer",\s*"data":\s*)?\[([-\d\s,]+)\]\}?;?$/.exec(text) ?? []
  // Leading zeros indicate hexadecimal. Without braces, only a negative or three-digit number indicates decimal.
  const isDecimal = text.includes(',') && !/\b0\d/.test(text) && /^\{|-\d|\b\d{3}\b/.test(text)
  const list = printed ?? (isDecimal ? /^\{?([-\d\s,]+)\}?;?$/.exec(text)?.[1] : undefined)
  if (list === undefined) return undefined
  const numbers = list
    .split(/[\s,]+/)
    .filter((each) => each !== '')
    .map(Number)
  if (numbers.some((each) => !(each >= -128 && each <= 255))) return undefined
  return Buffer.from(numbers)
}
