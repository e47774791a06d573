import { recordsOf } from '../../../src/protocol/records/index.ts'
import { assertInvariant } from '../broken-invariant.ts'

/** A batch that was acknowledged to a producer. */
interface Acknowledged {
  readonly partition: string
  readonly offset: number
  readonly values: readonly string[]
}

/** The name prefix of producers that retry until acknowledged. The others send each record once. */
export const RETRYING_PREFIX = 'sure'

/** The committed records of the producers. Each value has the form `name number`. */
export class ProducedRecords {
  /** The values, by partition and offset. */
  readonly #values = new Map<string, string>()
  /** The record numbers, by partition and producer. */
  readonly #numbers = new Map<string, Set<number>>()
  /** The end offset of each partition. */
  readonly ends = new Map<string, number>()
  #unchecked: Acknowledged[] = []

  acknowledged(partition: string, offset: number, values: readonly string[]): void {
    this.#unchecked.push({ partition, offset, values })
  }

  /**
   * Adds a committed batch. The records of a retrying producer must appear once and in order. Those of other
   * producers may be lost, or reordered across connections.
   */
  add(partition: string, batch: Buffer): void {
    for (const { offset, value } of recordsOf(batch, 0)) {
      const text = `${value}`
      this.#values.set(`${partition} ${offset}`, text)
      const [producer = '', digits] = text.split(' ')
      const key = `${partition} ${producer}`
      const numbers = this.#numbers.get(key) ?? new Set()
      const number = Number(digits)
      assertInvariant(
        'each record appears once, in producer order',
        producer.startsWith(RETRYING_PREFIX) ? number === numbers.size : !numbers.has(number),
        () => `${text} follows ${[...numbers].at(-1)} at ${offset} of ${partition}`,
      )
      this.#numbers.set(key, numbers.add(number))
      this.ends.set(partition, offset + 1)
    }
  }

  /** Checks that acknowledged records are committed. Runs after every event. */
  check(): void {
    for (const { partition, offset, values } of this.#unchecked.splice(0)) {
      values.forEach((value, index) => {
        const found = this.#values.get(`${partition} ${offset + index}`)
        assertInvariant(
          'acknowledged records are committed',
          found === value,
          () =>
            `${value} was acknowledged at ${offset + index} of ${partition}, but the log has ${found}`,
        )
      })
    }
  }
}
