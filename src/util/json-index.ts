import { type Json, JsonNumber, parseJson, printJson } from './json.ts'

const SPACE = 0x20
const QUOTE = 0x22
const COMMA = 0x2c
const MINUS = 0x2d
const DOT = 0x2e
const ZERO = 0x30
const NINE = 0x39
const COLON = 0x3a
const OPEN_ARRAY = 0x5b
const BACKSLASH = 0x5c
const CLOSE_ARRAY = 0x5d
const LOWER_N = 0x6e
const LOWER_T = 0x74
const OPEN_OBJECT = 0x7b
const CLOSE_OBJECT = 0x7d

// The numbers of a node. A key is a node too, and its value is the next one.
const START = 0
const END = 1
/** The node after the last descendant. While a container is open, this is its parent. */
const NEXT = 2
/** The number of a container's children, or of a string's escapes. */
const COUNT = 3
const NODE_SIZE = 4

export const ROOT = 0
export const NO_NODE = -1
/** Up to this number of members, comparing all keys is faster than a map. */
const MAX_SEARCHED_MEMBERS = 32
/** An integer of so few digits is an exact double, and so its quotient by a power of ten is rounded correctly. */
const MAX_SHORT_DIGITS = 15
/** A number of this length without an exponent is in the range of a float. */
const MAX_ESTIMATED_DIGITS = 30
/** Exceeds the sum of an estimate's relative rounding errors, which is at most three times 2^-53 per digit. */
const ESTIMATE_ERROR = 1e-13

export type JsonKind = 'null' | 'boolean' | 'number' | 'string' | 'array' | 'object'

/**
 * The positions of the values in JSON bytes, for random access without a tree. A value is identified by a number, its
 * node. The JSON must be valid, and have the escapes of `JSON.stringify` and no duplicate keys.
 */
export class JsonIndex {
  bytes: Buffer = Buffer.alloc(0)
  /** The number of values, without keys. */
  valueCount = 0
  /** The length of the longest number or keyword. */
  longestToken = 0
  /** The largest number of nested containers. */
  depth = 0
  #nodes = new Int32Array(NODE_SIZE)
  #members: Map<number, Map<string, number>> | undefined
  #outlines: Map<number, Json> | undefined

  /** Replaces the content with a value. */
  loadValue(value: Json): this {
    const bytes = Buffer.from(printJson(value))
    return this.load(bytes, 0, bytes.length)
  }

  /** Replaces the content with a range of bytes, which `JsonScanner` has accepted. */
  load(bytes: Buffer, start: number, end: number): this {
    this.bytes = bytes
    this.longestToken = 0
    this.depth = 0
    this.#members = undefined
    this.#outlines = undefined
    let node = ROOT
    let parent = NO_NODE
    let keyCount = 0
    let depth = 0
    for (let at = start; at < end;) {
      const byte = bytes[at]!
      if (byte <= SPACE || byte === COMMA || byte === COLON) {
        if (byte === COLON) keyCount++
        at++
      } else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) {
        const closed = parent
        parent = this.#nodes[closed + NEXT]!
        this.#nodes[closed + NEXT] = node
        this.#nodes[closed + END] = ++at
        this.depth = Math.max(this.depth, depth--)
      } else {
        at = this.#add(node, parent, at, end)
        if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
          parent = node
          depth++
        }
        node += NODE_SIZE
      }
    }
    this.valueCount = node / NODE_SIZE - keyCount
    return this
  }

  kindOf(node: number): JsonKind {
    const first = this.bytes[this.startOf(node)]!
    if (first === QUOTE) return 'string'
    if (first <= NINE) return 'number'
    if (first === OPEN_OBJECT) return 'object'
    if (first === OPEN_ARRAY) return 'array'
    return first === LOWER_N ? 'null' : 'boolean'
  }

  startOf(node: number): number {
    return this.#nodes[node + START]!
  }

  endOf(node: number): number {
    return this.#nodes[node + END]!
  }

  /** Returns the number of an array's items, or of an object's members. */
  sizeOf(node: number): number {
    const count = this.#nodes[node + COUNT]!
    return this.kindOf(node) === 'object' ? count / 2 : count
  }

  /** Returns the first item or key of a container that is not empty. */
  firstChildOf(node: number): number {
    return node + NODE_SIZE
  }

  /** Returns the following item, the value of a key, or the key after a value. */
  nextOf(node: number): number {
    return this.#nodes[node + NEXT]!
  }

  hasEscapes(string: number): boolean {
    return this.#nodes[string + COUNT]! > 0
  }

  isTrue(node: number): boolean {
    return this.bytes[this.startOf(node)] === LOWER_T
  }

  /** Tests whether a node has the given JSON text. */
  equals(node: number, json: Buffer): boolean {
    const start = this.startOf(node)
    if (this.endOf(node) - start !== json.length) return false
    for (let i = 0; i < json.length; i++) if (this.bytes[start + i] !== json[i]) return false
    return true
  }

  /**
   * Returns the value of an object's member, or `NO_NODE`.
   *
   * @param key the JSON of the name
   * @param likely the key to test first, or the node after the object
   */
  find(object: number, name: string, key: Buffer, likely: number): number {
    const end = this.nextOf(object)
    if (likely < end && this.equals(likely, key)) return this.nextOf(likely)
    if (this.sizeOf(object) > MAX_SEARCHED_MEMBERS)
      return this.membersOf(object).get(name) ?? NO_NODE
    for (let at = this.firstChildOf(object); at < end; at = this.nextOf(this.nextOf(at)))
      if (this.equals(at, key)) return this.nextOf(at)
    return NO_NODE
  }

  itemsOf(array: number): number[] {
    const items: number[] = []
    const end = this.nextOf(array)
    for (let item = this.firstChildOf(array); item < end; item = this.nextOf(item)) items.push(item)
    return items
  }

  /** Returns the names and indexes that lead to a value, as in `/items/0`. It searches, and so is meant for errors. */
  pathOf(node: number): string {
    const steps: (string | number)[] = []
    for (let parent = ROOT; parent !== node;) {
      const children: Iterable<[string | number, number]> =
        this.kindOf(parent) === 'array' ? this.itemsOf(parent).entries() : this.membersOf(parent)
      const [step, child] = [...children].find(([, each]) => node < this.nextOf(each))!
      steps.push(step)
      parent = child
    }
    return `/${steps.join('/')}`
  }

  /** Returns the values of an object by name. */
  membersOf(object: number): ReadonlyMap<string, number> {
    this.#members ??= new Map()
    return this.#members.getOrInsertComputed(object, () => {
      const members = new Map<string, number>()
      const end = this.nextOf(object)
      for (let key = this.firstChildOf(object); key < end; key = this.nextOf(this.nextOf(key)))
        members.set(this.stringOf(key), this.nextOf(key))
      return members
    })
  }

  /** Returns the nearest double of a number with few digits and no exponent, and NaN for any other value. */
  shortNumberOf(node: number): number {
    return this.#estimate(node, MAX_SHORT_DIGITS)
  }

  /** Returns the nearest double of a number, and NaN for any other value. */
  doubleOf(node: number): number {
    const short = this.shortNumberOf(node)
    if (!Number.isNaN(short) || this.kindOf(node) !== 'number') return short
    return Number(this.#textOf(node))
  }

  /** Returns {@link doubleOf} rounded to a 32-bit float. An estimate suffices unless it is near the middle of two floats. */
  floatOf(node: number): number {
    const estimate = this.#estimate(node, MAX_ESTIMATED_DIGITS)
    const float = Math.fround(estimate * (1 - ESTIMATE_ERROR))
    const isCertain = float === Math.fround(estimate * (1 + ESTIMATE_ERROR))
    return isCertain ? float : Math.fround(this.doubleOf(node))
  }

  /** Returns NaN for a longer number, one with an exponent, and any other value. */
  #estimate(node: number, maxDigits: number): number {
    const { bytes } = this
    const end = this.endOf(node)
    const isNegative = bytes[this.startOf(node)] === MINUS
    const start = this.startOf(node) + (isNegative ? 1 : 0)
    if (end - start > maxDigits) return Number.NaN
    let digits = 0
    let scale = 1
    let isFraction = false
    for (let at = start; at < end; at++) {
      const byte = bytes[at]!
      if (byte === DOT) {
        isFraction = true
        continue
      }
      if (byte < ZERO || byte > NINE) return Number.NaN
      digits = 10 * digits + (byte - ZERO)
      if (isFraction) scale *= 10
    }
    return isNegative ? -digits / scale : digits / scale
  }

  stringOf(node: number): string {
    if (this.hasEscapes(node)) return JSON.parse(this.#textOf(node))
    return this.bytes.toString(undefined, this.startOf(node) + 1, this.endOf(node) - 1)
  }

  /** Returns a scalar, or an object's members with all containers among them emptied, or an empty array. */
  outlineOf(node: number): Json {
    if (this.kindOf(node) !== 'object') return this.#scalarOf(node)
    this.#outlines ??= new Map()
    return this.#outlines.getOrInsertComputed(node, () => {
      const outline = new Map<string, Json>()
      for (const [name, value] of this.membersOf(node)) outline.set(name, this.#scalarOf(value))
      return outline
    })
  }

  /** Returns the JSON of a value, without spaces. */
  print(node: number): string {
    return printJson(parseJson(this.#textOf(node), { maxDepth: Number.POSITIVE_INFINITY }))
  }

  #scalarOf(node: number): Json {
    switch (this.kindOf(node)) {
      case 'null':
        return null
      case 'boolean':
        return this.isTrue(node)
      case 'number':
        return new JsonNumber(this.#textOf(node))
      case 'string':
        return this.stringOf(node)
      case 'array':
        return []
      case 'object':
        return new Map()
    }
  }

  #textOf(node: number): string {
    return this.bytes.toString(undefined, this.startOf(node), this.endOf(node))
  }

  /** Adds a scalar, or opens a container. @returns the position after its token */
  #add(node: number, parent: number, start: number, limit: number): number {
    if (node === this.#nodes.length) {
      const larger = new Int32Array(4 * node)
      larger.set(this.#nodes)
      this.#nodes = larger
    }
    const { bytes } = this
    const nodes = this.#nodes
    const first = bytes[start]
    const isContainer = first === OPEN_OBJECT || first === OPEN_ARRAY
    let end = start + 1
    let escapes = 0
    if (first === QUOTE) {
      for (let byte = bytes[end++]; byte !== QUOTE; byte = bytes[end++]) {
        if (byte !== BACKSLASH) continue
        escapes++
        end++
      }
    } else if (!isContainer) {
      while (end < limit && !endsToken(bytes[end]!)) end++
      this.longestToken = Math.max(this.longestToken, end - start)
    }
    if (parent !== NO_NODE) nodes[parent + COUNT]!++
    nodes[node + START] = start
    nodes[node + END] = end
    nodes[node + NEXT] = isContainer ? parent : node + NODE_SIZE
    nodes[node + COUNT] = escapes
    return end
  }
}

const endsToken = (byte: number): boolean =>
  byte === COMMA || byte === CLOSE_OBJECT || byte === CLOSE_ARRAY || byte <= SPACE
