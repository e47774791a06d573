import type { Faker, Randomizer } from '@faker-js/faker'
import { faker as english } from '@faker-js/faker/locale/en'
import type { Json } from '../../../../util/json.ts'

/** Returns the next value of one field. */
export type ValueGenerator = (sequence: Sequence) => Json

/** Maximum size of a generated record, in characters. */
export const MAX_RECORD_SIZE = 2 ** 20
/** The characters that a value counts for, in addition to its text. */
export const VALUE_SIZE = 8
/** Beyond this size, a record gets only the parts that its schema requires. */
export const FULL_SIZE = 32 * 1024
/** Beyond this size, lists have one item and recursion ends, so that the later fields still fit. */
const LARGE_SIZE = 8 * 1024
const MAX_RECURSION = 3
const POOL_SIZE = 4096

/** The state of one run of a generator. A random seed determines all its values. */
export class Sequence {
  readonly faker: Faker
  /** Returns a number with 0 ≤ x < 1. */
  readonly fraction: () => number
  /** The position of the current record, from 0. */
  index = -1
  /** The time of the current record, in epoch milliseconds. */
  nowMs = 0
  /** The estimated size of the current record so far, in characters. */
  size = 0
  /** The number of objects and arrays that enclose the current value. */
  depth = 0
  /** The number of times that a type has repeated on the path to the current value. */
  recursion = 0
  /** The number of Faker calls for the current record. */
  calls = 0
  /** The number of values of the current record that violated a constraint. */
  rejections = 0
  /** Whether a value violated a constraint, so that the next should be varied instead of realistic. */
  isRetry = false
  readonly #pools = new Map<object, string[]>()
  readonly #counts = new Map<object, number>()
  private readonly omittedShare

  /** @param omittedShare the share of optional fields that are null or absent */
  constructor(seed: number, omittedShare = 0.1) {
    this.omittedShare = omittedShare
    const randomizer = createRandomizer(seed)
    // The package's main module, which exports the class, would load every locale.
    const EnglishFaker = english.constructor as typeof Faker
    this.faker = new EnglishFaker({ locale: english.rawDefinitions, randomizer })
    this.faker.setDefaultRefDate(() => new Date(this.nowMs))
    this.fraction = randomizer.next
  }

  startRecord(nowMs: number): void {
    this.index++
    this.nowMs = nowMs
    this.size = 0
    this.depth = 0
    this.recursion = 0
    this.calls = 0
    this.rejections = 0
    this.isRetry = false
  }

  /** Whether optional parts must be left out. */
  get isFull(): boolean {
    return this.size > FULL_SIZE
  }

  get isLarge(): boolean {
    return this.size > LARGE_SIZE
  }

  /** Tests whether an optional part can be added. @param isRecursive whether it can contain a recursive type */
  allows(isRecursive: boolean): boolean {
    const endsRecursion = this.recursion >= (this.isLarge ? 1 : MAX_RECURSION)
    return !this.isFull && !(isRecursive && endsRecursion)
  }

  /** Counts an item of an array or map, because nested ones multiply the size. @throws TypeError */
  addItem(): void {
    this.size += VALUE_SIZE
    if (this.size <= 2 * MAX_RECORD_SIZE) return
    throw new TypeError(
      `record ${this.index + 1} exceeds the limit of 1 MiB for a generated record`,
    )
  }

  /** Decides whether an optional field is null or absent. */
  omits(): boolean {
    return this.fraction() < (this.isRetry ? 0.5 : this.omittedShare)
  }

  /** Returns an integer with `min` ≤ n ≤ `max`. */
  int(min: number, max: number): number {
    return min + Math.floor(this.fraction() * (max - min + 1))
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.fraction() * items.length)]!
  }

  /** Returns one of a limited number of results of a slow function. A retry gets a new one. */
  pooled(generate: (faker: Faker) => string): string {
    if (this.isRetry) return generate(this.faker)
    if (!this.#pools.has(generate)) this.#pools.set(generate, new Array(POOL_SIZE))
    const pool = this.#pools.get(generate)!
    const index = this.int(0, POOL_SIZE - 1)
    pool[index] ??= generate(this.faker)
    return pool[index]
  }

  /** Returns the number of earlier calls with the same owner. */
  count(owner: object): number {
    const count = this.#counts.get(owner) ?? 0
    this.#counts.set(owner, count + 1)
    return count
  }
}

/** Implements sfc32. The 32 bits of state in `seededRandom` would repeat UUIDs between long runs. */
function createRandomizer(seed: number): Randomizer {
  let [a, b, c, counter] = [0, seed | 0, 0, 1]
  const next32 = (): number => {
    const result = (a + b + counter) | 0
    counter = (counter + 1) | 0
    a = b ^ (b >>> 9)
    b = (c + (c << 3)) | 0
    c = (((c << 21) | (c >>> 11)) + result) | 0
    return result >>> 0
  }
  // The first outputs of similar seeds are similar.
  for (let i = 0; i < 20; i++) next32()
  return {
    next: () => ((next32() >>> 5) * 2 ** 26 + (next32() >>> 6)) / 2 ** 53,
    seed: () => {},
  }
}
