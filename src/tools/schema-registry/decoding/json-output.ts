import { GrowingBuffer } from '../../../util/growing-buffer.ts'
import { shortestFloat } from './numbers.ts'
import type { JsonText, TypeNote, ValueType } from './typed-json.ts'

const SPACE = 0x20
export const QUOTE = 0x22
export const MINUS = 0x2d
export const POINT = 0x2e
export const ZERO = 0x30
const BACKSLASH = 0x5c
const FIRST_NON_ASCII = 0x80
const BASE64 = Buffer.from('ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/')
const PADDING = 0x3d
const BILLION = 1e9
/** A double below a billion with at most six decimal places is written without creating a string. */
const SHORT_PLACES = 6
const SHORT_SCALE = 1e6
const POWERS_OF_TEN = Array.from({ length: 16 }, (_, exponent) => Number(`1e${exponent}`))
export const MAX_DECIMAL_PLACES = POWERS_OF_TEN.length - 1

/** Constant JSON text, as 32-bit words for quick copying. */
export class Literal {
  readonly words: number[] = []
  /** In bytes. */
  readonly length: number

  constructor(text: string) {
    this.length = Buffer.byteLength(text)
    const padded = Buffer.from(`${text}   `)
    for (let at = 0; at < this.length; at += 4) this.words.push(padded.readInt32LE(at))
  }
}

export const NULL = new Literal('null')
const TRUE = new Literal('true')
const FALSE = new Literal('false')
/** The JSON of each byte as a character of Latin-1, without quotes. */
const CHARACTERS = Array.from(
  { length: 256 },
  (_, code) => new Literal(JSON.stringify(String.fromCharCode(code)).slice(1, -1)),
)

const viewOf = ({ buffer, byteOffset, length }: Buffer): DataView =>
  new DataView(buffer, byteOffset, length)

/** Tests whether each of four bytes is ASCII and needs no escape. A subtraction sets the top bit of a match. */
function isPlainWord(word: number): boolean {
  const controls = word - 0x20202020
  const quotes = (word ^ 0x22222222) - 0x01010101
  const backslashes = (word ^ 0x5c5c5c5c) - 0x01010101
  return ((word | controls | quotes | backslashes) & 0x80808080) === 0
}

export type ByteRange = readonly [start: number, end: number]

/** The JSON of one decoded value as UTF-8, with the schema types of its parts. It is reused for many values. */
export class JsonOutput extends GrowingBuffer {
  #viewed = this.bytes
  #view = viewOf(this.bytes)
  #source = this.bytes
  #sourceView = this.#view
  /** The byte offsets of the notes, ascending. Only the first `#noteCount` are valid. */
  readonly #offsets: number[] = []
  readonly #notes: TypeNote[] = []
  #noteCount = 0
  private readonly withTypes: boolean

  constructor(withTypes = false) {
    super()
    this.withTypes = withTypes
  }

  /** The type of the whole value. */
  get rootType(): TypeNote | undefined {
    return this.#noteCount > 0 && this.#offsets[0] === 0 ? this.#notes[0] : undefined
  }

  /** Notes the type of the value that is written next. */
  note(type: TypeNote | undefined, offset = this.length): void {
    if (!this.withTypes || type === undefined) return
    this.#offsets[this.#noteCount] = offset
    this.#notes[this.#noteCount++] = type
  }

  truncate(length: number): void {
    this.length = length
    this.#noteCount = length === 0 ? 0 : this.#firstNoteFrom(length)
  }

  byte(byte: number): void {
    this.reserve(1)[this.length++] = byte
  }

  literal({ words, length }: Literal): void {
    const view = this.#reserveView(length + 3)
    const at = this.length
    for (let i = 0; i < words.length; i++) view.setInt32(at + 4 * i, words[i]!, true)
    this.length = at + length
  }

  boolean(value: boolean): void {
    this.literal(value ? TRUE : FALSE)
  }

  /** Appends text that is known to be ASCII. For a short one, this is faster than `appendText`. */
  ascii(text: string): void {
    const bytes = this.reserve(text.length)
    const at = this.length
    for (let i = 0; i < text.length; i++) bytes[at + i] = text.charCodeAt(i)
    this.length = at + text.length
  }

  /** Writes a string for an integer beyond 2^53, which many JSON parsers would round. */
  integer(value: number | bigint, type: ValueType = 'number'): void {
    this.note(type)
    if (typeof value === 'number') this.decimal(value, 0)
    else this.ascii(Number.isSafeInteger(Number(value)) ? String(value) : `"${value}"`)
  }

  /** Writes a safe integer, with its last digits as decimal places. */
  decimal(unscaled: number, places: number): void {
    if (unscaled < 0) this.byte(MINUS)
    const size = Math.abs(unscaled)
    if (places === 0) {
      this.digits(size, 1)
      return
    }
    const scale = POWERS_OF_TEN[places]!
    const whole = Math.floor(size / scale)
    this.digits(whole, 1)
    this.byte(POINT)
    this.digits(size - whole * scale, places)
  }

  /** Writes a safe integer that is not negative, with leading zeros up to a width. */
  digits(value: number, minWidth: number): void {
    if (value < BILLION) {
      this.#smallDigits(value | 0, minWidth)
      return
    }
    const billions = Math.floor(value / BILLION)
    this.#smallDigits(billions | 0, minWidth - 9)
    this.#smallDigits((value - billions * BILLION) | 0, 9)
  }

  #smallDigits(value: number, minWidth: number): void {
    let width = Math.max(1, minWidth)
    while (value >= POWERS_OF_TEN[width]!) width++
    const bytes = this.reserve(width)
    const start = this.length
    let rest = value
    for (let at = start + width - 1; at >= start; at--) {
      const tens = (rest / 10) | 0
      bytes[at] = ZERO + rest - 10 * tens
      rest = tens
    }
    this.length = start + width
  }

  /** Writes the shortest decimal that identifies the value, or a string for NaN and the infinities. */
  float(value: number, type: 'float' | 'double'): void {
    if (!Number.isFinite(value)) {
      this.note('number')
      this.ascii(`"${value}"`)
    } else if (Object.is(value, -0)) this.ascii('-0.0')
    else this.#finite(type === 'float' ? shortestFloat(value) : value)
  }

  #finite(value: number): void {
    const unscaled = Math.round(value * SHORT_SCALE)
    // No two decimals of up to 15 digits have the same double, so one that restores the value is the shortest.
    if (Math.abs(value) >= BILLION || unscaled / SHORT_SCALE !== value) {
      this.ascii(String(value))
      return
    }
    this.decimal(unscaled, SHORT_PLACES)
    while (this.bytes[this.length - 1] === ZERO) this.length--
    if (this.bytes[this.length - 1] === POINT) this.length--
  }

  /**
   * Writes bytes as a string.
   *
   * @returns whether they are ASCII. Otherwise, the caller must check that UTF-8 is valid
   */
  string(source: Buffer, start: number, end: number, isLatin1 = false): boolean {
    let at = this.#startString(source, start, end)
    let { bytes, length } = this
    let bits = 0
    for (; at < end; at++) {
      const byte = source[at]!
      bits |= byte
      const isSpecial = byte < SPACE || byte === QUOTE || byte === BACKSLASH
      if (isSpecial || (isLatin1 && byte >= FIRST_NON_ASCII)) {
        this.length = length
        this.literal(CHARACTERS[byte]!)
        bytes = this.reserve(end - at)
        length = this.length
      } else bytes[length++] = byte
    }
    bytes[length] = QUOTE
    this.length = length + 1
    return bits < FIRST_NON_ASCII
  }

  /** Reserves space for a string, and copies its plain start. @returns the position of the rest */
  #startString(source: Buffer, start: number, end: number): number {
    if (source !== this.#source) {
      this.#source = source
      this.#sourceView = viewOf(source)
    }
    const sourceView = this.#sourceView
    const view = this.#reserveView(end - start + 2)
    let to = this.length
    view.setUint8(to++, QUOTE)
    let at = start
    for (; at + 4 <= end; at += 4, to += 4) {
      const word = sourceView.getInt32(at, true)
      if (!isPlainWord(word)) break
      view.setInt32(to, word, true)
    }
    this.length = to
    return at
  }

  /** Writes bytes as a string in Base64. */
  base64(source: Buffer, start: number, end: number): void {
    const bytes = this.reserve(4 * Math.ceil((end - start) / 3) + 2)
    let to = this.length
    bytes[to++] = QUOTE
    for (let at = start; at < end; at += 3) {
      const hasSecond = at + 1 < end
      const hasThird = at + 2 < end
      const second = hasSecond ? source[at + 1]! : 0
      const bits = (source[at]! << 16) | (second << 8) | (hasThird ? source[at + 2]! : 0)
      bytes[to++] = BASE64[bits >> 18]!
      bytes[to++] = BASE64[(bits >> 12) & 63]!
      bytes[to++] = hasSecond ? BASE64[(bits >> 6) & 63]! : PADDING
      bytes[to++] = hasThird ? BASE64[bits & 63]! : PADDING
    }
    bytes[to] = QUOTE
    this.length = to + 1
  }

  /** Replaces the output after a position with ranges of it and with other text. The types move with their values. */
  rewrite(start: number, parts: readonly (ByteRange | Literal)[], type?: TypeNote): void {
    const old = Buffer.from(this.bytes.subarray(start, this.length))
    const firstNote = this.#firstNoteFrom(start)
    const offsets = this.#offsets.slice(firstNote, this.#noteCount)
    const notes = this.#notes.slice(firstNote, this.#noteCount)
    this.truncate(start)
    this.note(type)
    for (const part of parts) {
      if (part instanceof Literal) {
        this.literal(part)
        continue
      }
      const [from, to] = part
      for (let i = firstIndexFrom(offsets, offsets.length, from); offsets[i]! < to; i++)
        this.note(notes[i], this.length + offsets[i]! - from)
      this.appendRange(old, from - start, to - start)
    }
  }

  /** Returns the value if it is an unquoted number with at most 15 digits and no exponent, or else NaN. */
  shortNumber(): number {
    const { bytes, length } = this
    const start = bytes[0] === MINUS ? 1 : 0
    if (length - start > MAX_DECIMAL_PLACES) return Number.NaN
    let unscaled = 0
    let places = 0
    for (let at = start; at < length; at++) {
      const digit = bytes[at]! - ZERO
      if (digit >= 0 && digit <= 9) unscaled = 10 * unscaled + digit
      else if (bytes[at] === POINT) places = length - at - 1
      else return Number.NaN
    }
    return (start === 0 ? unscaled : -unscaled) / POWERS_OF_TEN[places]!
  }

  equals(json: Buffer): boolean {
    if (json.length !== this.length) return false
    for (let at = 0; at < json.length; at++) if (json[at] !== this.bytes[at]) return false
    return true
  }

  text(start = 0, end = this.length): string {
    return this.bytes.toString(undefined, start, end)
  }

  /** Returns the text, with the offsets of its types in UTF-16 units. */
  result(): JsonText {
    const json = this.text()
    if (!this.withTypes) return { json }
    const types = new Map<number, TypeNote>()
    const isAscii = json.length === this.length
    let at = 0
    let units = 0
    for (let i = 0; i < this.#noteCount; i++) {
      const offset = this.#offsets[i]!
      if (isAscii) units = offset
      else for (; at < offset; at++) units += utf16Units(this.bytes[at]!)
      types.set(units, this.#notes[i]!)
    }
    return { json, types }
  }

  #firstNoteFrom(offset: number): number {
    return firstIndexFrom(this.#offsets, this.#noteCount, offset)
  }

  #reserveView(count: number): DataView {
    const bytes = this.reserve(count)
    if (bytes !== this.#viewed) {
      this.#viewed = bytes
      this.#view = viewOf(bytes)
    }
    return this.#view
  }
}

/** Returns the length of the character that a byte of UTF-8 starts, and 0 for a continuation byte. */
function utf16Units(byte: number): number {
  if (byte >= 0xf0) return 2
  return byte >= 0x80 && byte < 0xc0 ? 0 : 1
}

/** Returns the index of the first of `count` ascending offsets that is at least `min`. */
function firstIndexFrom(offsets: readonly number[], count: number, min: number): number {
  let low = 0
  let high = count
  while (low < high) {
    const middle = (low + high) >>> 1
    if (offsets[middle]! < min) low = middle + 1
    else high = middle
  }
  return low
}
