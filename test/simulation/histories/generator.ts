import { type Random, seededRandom } from '../../../src/env/random.ts'
import { GROUPS, PARTITIONS, type PlainSeed, type SeedRecord } from './contents.ts'

export const DAY_MS = 86_400_000
export const TOPICS = Object.keys(PARTITIONS)

/** The choices of one step. They do not depend on those of earlier steps, so a step can be omitted. */
export class Generator {
  readonly #random: Random
  #values = 0
  readonly step: number

  constructor(seed: number, step: number) {
    this.step = step
    this.#random = seededRandom(seededRandom(seed).int(2 ** 32) + Math.imul(step, 0x9e3779b1))
  }

  /** Includes both ends. */
  between(min: number, max: number): number {
    return min + this.#random.int(max - min + 1)
  }

  chance(probability: number): boolean {
    return this.#random.fraction() < probability
  }

  /** Returns undefined for an empty list. */
  pick<T>(items: Iterable<T>): T | undefined {
    const list = [...items]
    return list[this.#random.int(list.length)]
  }

  /** Returns at least one of the items, if there are any. */
  some<T>(items: Iterable<T>): T[] {
    const list = [...items]
    const first = this.pick(list)
    return list.filter((item) => item === first || this.chance(0.4))
  }

  /** Returns record values, each of which names its step. */
  values(max: number): string[] {
    return Array.from({ length: this.between(1, max) }, () => `v${this.step}.${++this.#values}`)
  }

  seed(): PlainSeed {
    const seed: PlainSeed = { topics: {}, groups: {} }
    for (const name of this.some(TOPICS)) {
      const records = this.chance(0.15) ? [] : this.#records(name)
      seed.topics[name] = { partitions: PARTITIONS[name]!, records }
      if (this.chance(0.3))
        seed.groups[this.pick(GROUPS)!] = { offsets: { [name]: this.between(0, 1) } }
    }
    return seed
  }

  #records(topic: string): SeedRecord[] {
    const states = this.chance(0.5) ? [undefined] : ([undefined, 'committed', 'aborted'] as const)
    const isOld = this.chance(0.3)
    const values = this.values(4)
    const openValue = this.chance(0.15) ? values.at(-1) : undefined
    return values.map((value) => {
      const transaction = value === openValue ? 'open' : this.pick(states)
      return {
        value,
        partition: this.between(0, PARTITIONS[topic]! - 1),
        ...(isOld && { timestamp: Date.now() - 30 * DAY_MS }),
        ...(transaction && { transaction }),
      }
    })
  }
}

/** Describes a seed in one line. */
export function describeSeed({ topics, groups }: PlainSeed): string {
  const describe = ({ value, partition, timestamp, transaction }: SeedRecord): string =>
    [`${value}@${partition}`, timestamp && 'old', transaction].filter(Boolean).join(' ')
  const parts = [
    ...Object.entries(topics).map(([name, { records }]) => `${name} [${records.map(describe)}]`),
    ...Object.entries(groups).map(([id, { offsets }]) => `${id} ${JSON.stringify(offsets)}`),
  ]
  return `{ ${parts.join(', ')} }`
}
