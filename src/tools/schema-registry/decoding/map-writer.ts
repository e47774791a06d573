import { type ByteRange, type JsonOutput, Literal, ZERO } from './json-output.ts'

export const COMMA = 0x2c
export const COLON = 0x3a
const NINE = 0x39
export const ARRAY_START = 0x5b
export const ARRAY_END = 0x5d
export const OBJECT_START = 0x7b
export const OBJECT_END = 0x7d
const SEPARATOR = new Literal(',')
/** Up to this number of entries, comparing all pairs of keys is faster than creating strings. */
const MAX_COMPARED_ENTRIES = 48

/** Writes the entries of maps, which can be nested. The last value of a repeated key replaces the first. */
export class MapWriter {
  /** The start and the end of each key of the open maps. */
  readonly #positions: number[] = []
  /** The number of valid positions. After an error, the caller restores it to discard the open maps. */
  top = 0
  /** The part of `#positions` for the map that was closed last. */
  #closedBase = 0
  #closedTop = 0
  private readonly sortsIndexes: boolean

  /** @param sortsIndexes whether keys that are array indexes come first and ascend, as in a JavaScript object */
  constructor(sortsIndexes: boolean) {
    this.sortsIndexes = sortsIndexes
  }

  /** @returns the argument for {@link startKey} and {@link close} */
  open(output: JsonOutput): number {
    output.byte(OBJECT_START)
    return this.top
  }

  startKey(output: JsonOutput, base: number): void {
    if (this.top > base) output.byte(COMMA)
    this.#positions[this.top++] = output.length
  }

  endKey(output: JsonOutput): void {
    this.#positions[this.top++] = output.length
    output.byte(COLON)
  }

  close(output: JsonOutput, base: number): void {
    if (this.top - base > 2 && !this.#isFinal(output.bytes, base)) this.#rewrite(output, base)
    output.byte(OBJECT_END)
    this.#closedBase = base
    this.#closedTop = this.top
    this.top = base
  }

  /** The number of keys of the map that was closed last. */
  get closedSize(): number {
    return (this.#closedTop - this.#closedBase) / 2
  }

  closedKeys(output: JsonOutput): string[] {
    return Array.from({ length: this.closedSize }, (_, i) =>
      this.#keyAt(output, this.#closedBase + 2 * i),
    )
  }

  #keyAt(output: JsonOutput, index: number): string {
    return JSON.parse(output.text(this.#positions[index], this.#positions[index + 1]))
  }

  /** Tests whether the entries certainly need no change. */
  #isFinal(bytes: Buffer, base: number): boolean {
    if (this.top - base > 2 * MAX_COMPARED_ENTRIES) return false
    for (let i = base; i < this.top; i += 2) {
      const first = bytes[this.#positions[i]! + 1]!
      if (this.sortsIndexes && first >= ZERO && first <= NINE) return false
      for (let other = base; other < i; other += 2) {
        if (this.#isSameKey(bytes, i, other)) return false
      }
    }
    return true
  }

  #isSameKey(bytes: Buffer, index: number, otherIndex: number): boolean {
    const positions = this.#positions
    const start = positions[index]!
    const otherStart = positions[otherIndex]!
    const length = positions[index + 1]! - start
    if (length !== positions[otherIndex + 1]! - otherStart) return false
    for (let i = length - 2; i > 0; i--) {
      if (bytes[start + i] !== bytes[otherStart + i]) return false
    }
    return true
  }

  /** Removes the replaced entries, and orders the others. */
  #rewrite(output: JsonOutput, base: number): void {
    const positions = this.#positions
    const byKey = new Map<string, number>()
    for (let i = base; i < this.top; i += 2) byKey.set(this.#keyAt(output, i), i)
    const kept = this.sortsIndexes ? Object.values(Object.fromEntries(byKey)) : [...byKey.values()]
    if (kept.every((index, n) => index === base + 2 * n)) return
    const parts: (ByteRange | Literal)[] = []
    const moved: number[] = []
    const start = positions[base]!
    let at = start
    for (const index of kept) {
      const from = positions[index]!
      const to = index + 2 < this.top ? positions[index + 2]! - 1 : output.length
      if (parts.length > 0) parts.push(SEPARATOR)
      parts.push([from, to])
      moved.push(at, at + positions[index + 1]! - from)
      at += to - from + SEPARATOR.length
    }
    output.rewrite(start, parts)
    this.top = base
    for (const position of moved) positions[this.top++] = position
  }
}
