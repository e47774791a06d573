import { Reader } from '../codec/reader.ts'
import type { MistakeKind } from './mistake.ts'

/**
 * An assumed mistake and its extent: one place (by its number), one field of the schema (by its plan), a
 * group of fields (by its name), or everywhere.
 */
export interface Hypothesis {
  readonly kind: MistakeKind
  readonly scope: number | object | string
}

/** The bytes that a hypothesis would replace. */
export interface Correction {
  readonly path: string
  readonly offset: number
  readonly found: Buffer
  readonly expected: Buffer
}

export const EVERYWHERE = 'everywhere'
/** Maximum number of single places at which a mistake is tried. */
const MAX_PLACES = 2000

/**
 * One attempt to read a frame. Without a hypothesis, it accepts what Kafka accepts, and lists the hypotheses
 * that could explain a failure. With one, it also requires plausible values, so that few succeed by chance.
 */
export class Trial extends Reader {
  readonly corrections: Correction[] = []
  /** The work done, in about the time that one field takes. */
  steps = 0
  isPlausible = true
  /** Whether {@link alternatives} has every place. */
  isExhaustive = true
  #place = 0
  #places: Hypothesis[] = []
  readonly #scopes = new Map<MistakeKind, Set<Hypothesis['scope']>>()
  readonly hypothesis: Hypothesis | undefined

  constructor(bytes: Buffer, hypothesis?: Hypothesis, missing = 0) {
    super(bytes, 0, undefined, missing)
    this.hypothesis = hypothesis
  }

  /** The hypotheses that change how the bytes so far are read, widest first. */
  get alternatives(): Hypothesis[] {
    const wide = [...this.#scopes].flatMap(([kind, all]) =>
      [...all].map((scope) => ({ kind, scope })),
    )
    return [...wide, ...this.#places]
  }

  /** Marks a place where a mistake is possible, and returns whether this trial assumes it there. */
  assumes(kind: MistakeKind, ...scopes: Hypothesis['scope'][]): boolean {
    const place = this.#place++
    this.steps++
    if (this.hypothesis !== undefined) {
      const { kind: assumed, scope } = this.hypothesis
      return kind === assumed && (scope === place || scope === EVERYWHERE || scopes.includes(scope))
    }
    this.isExhaustive = this.#places.length < MAX_PLACES
    if (!this.isExhaustive) return false
    this.#places.push({ kind, scope: place })
    const known = this.#scopes.getOrInsertComputed(kind, () => new Set([EVERYWHERE]))
    for (const scope of scopes) known.add(scope)
    return false
  }

  /** Excludes the single places so far, after a length or checksum has confirmed them. */
  confirm(): void {
    this.#places = []
    this.isExhaustive = true
  }

  /** Records the correct form of the bytes from `offset` to the current position. */
  correct(path: string, offset: number, expected: Buffer): void {
    const found = this.buffer.subarray(offset, this.position)
    this.steps += 10
    if (!found.equals(expected)) this.corrections.push({ path, offset, found, expected })
  }

  /** Rejects the hypothesis if it leads to a value that a correct sender is unlikely to write. */
  expect(isPlausible: boolean): void {
    if (isPlausible) return
    this.isPlausible = false
    if (this.hypothesis !== undefined) this.fail('implausible value')
  }

  /** Reads a signed integer on which the rest of the frame depends. */
  integer(path: string, size: 2 | 4, ...groups: string[]): number {
    const isReversed = this.assumes('little-endian', ...groups)
    const at = this.take(size, path)
    if (!isReversed) return this.buffer.readIntBE(at, size)
    const value = this.buffer.readIntLE(at, size)
    this.correct(path, at, integerBytes(value, size))
    return value
  }

  /** Skips bytes and returns their offset. */
  skip(length: number, path: string): number {
    this.steps++
    if (length < 0) this.fail(`${path} has a negative length`)
    return this.take(length, path)
  }
}

export function integerBytes(value: number, size: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value | 0)
  return bytes.subarray(4 - size)
}

export function uvarintBytes(value: number): Buffer {
  const bytes: number[] = []
  let rest = value
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) | 0x80)
  return Buffer.from([...bytes, rest])
}
