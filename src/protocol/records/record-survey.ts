/** What the records of a batch come to together. */
export interface RecordSurvey {
  /** To the batch's base timestamp, ms. */
  readonly minTimestampDelta: number
  readonly maxTimestampDelta: number
  readonly allHaveKeys: boolean
}

/**
 * A varint of up to four bytes as one small integer: its bits, and in the lowest two how many bytes follow its first.
 * Unlike a `VarintReader`, that leaves the position of who reads it in a register.
 */
type Packed = number

/** In place of a varint that is longer, or cut off. No other is negative. */
const UNREAD: Packed = -1
/** The lowest bit of a zigzag varint. */
const SIGN = 1 << 2

const sizeOf = (packed: Packed): number => (packed & 3) + 1
const numberOf = (packed: Packed): number => (packed >> 3) ^ -((packed >> 2) & 1)
/** Of a key or value with the length before it, which is negative for null. */
const spanOf = (length: Packed): number => (length & 3) + 1 + (length & SIGN ? 0 : length >> 3)

// Short enough for V8 to put it in the place of each call. Past the end there is `undefined`, which is less than nothing.
function packedAt(bytes: Buffer, at: number): Packed {
  const first = bytes[at]!
  if (first < 0x80) return first << 2
  const second = bytes[at + 1]!
  return second < 0x80 ? (((first & 0x7f) | (second << 7)) << 2) | 1 : longerAt(bytes, at)
}

function longerAt(bytes: Buffer, at: number): Packed {
  let bits = 0
  for (let more = 0; more < 4; more++) {
    const byte = bytes[at + more]!
    bits |= (byte & 0x7f) << (7 * more)
    if (byte < 0x80) return (bits << 2) | more
  }
  return UNREAD
}

/** @returns where the headers end whose count is at `at`; -1 where they aren't well-formed */
function afterHeaders(bytes: Buffer, at: number): number {
  const count = packedAt(bytes, at)
  if (count & SIGN) return -1
  let position = at + sizeOf(count)
  for (let left = numberOf(count); left > 0; left--) {
    const key = packedAt(bytes, position)
    position += spanOf(key)
    const value = packedAt(bytes, position)
    position += spanOf(value)
    if (key & SIGN || value === UNREAD) return -1
  }
  return position
}

/**
 * Goes through records as producers write them, more than twice as fast as `readOutline`.
 *
 * @param bytes `count` records, not compressed
 * @returns undefined unless they are well-formed, fill the bytes, have the offsets from 0 on, and no varint of
 *   more than four bytes. Whether something is wrong with them then, and what, is for `readOutline` to say
 */
export function surveyRecords(bytes: Buffer, count: number): RecordSurvey | undefined {
  let minTimestampDelta = 2 ** 28
  let maxTimestampDelta = -(2 ** 28)
  let keySigns = 0
  let at = 0
  for (let index = 0; index < count; index++) {
    const size = packedAt(bytes, at)
    at += sizeOf(size)
    const end = at + numberOf(size)
    // After the attributes.
    const time = packedAt(bytes, ++at)
    at += sizeOf(time)
    const offset = packedAt(bytes, at)
    at += sizeOf(offset)
    const key = packedAt(bytes, at)
    at += spanOf(key)
    const value = packedAt(bytes, at)
    at += spanOf(value)
    at = bytes[at] === 0 ? at + 1 : afterHeaders(bytes, at)
    if ((size | time | offset | key | value | at) < 0) return undefined
    if (at !== end || numberOf(offset) !== index) return undefined
    keySigns |= key & SIGN
    const delta = numberOf(time)
    if (delta < minTimestampDelta) minTimestampDelta = delta
    if (delta > maxTimestampDelta) maxTimestampDelta = delta
  }
  if (count <= 0 || at !== bytes.length) return undefined
  return { minTimestampDelta, maxTimestampDelta, allHaveKeys: keySigns === 0 }
}
