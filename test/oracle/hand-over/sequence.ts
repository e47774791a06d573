import { until } from '../../support/until.ts'

/** The time that clients may need to resume on a busy machine. */
export const TIMEOUT_MS = 200_000

/** The numbers that one consumer has received, starting at 0. A rebalance can repeat uncommitted ones. */
export class Sequence {
  readonly #numbers: number[] = []
  readonly #distinct = new Set<number>()
  /** Numbers up to `upTo` are committed, and must not recur from index `after` on. */
  #settled = { upTo: -1, after: 0 }
  readonly name: string

  constructor(name: string) {
    this.name = name
  }

  receive(number: number): void {
    this.#numbers.push(number)
    this.#distinct.add(number)
  }

  /** Waits until all numbers up to `last` have been received. */
  async awaitNumber(last: number): Promise<void> {
    await until(() => this.#distinct.size > last, `${this.name} to read ${last}`, TIMEOUT_MS).catch(
      (error: Error) => {
        throw new Error(`${error.message}; received ${this.#distinct.size} distinct numbers`, {
          cause: error,
        })
      },
    )
  }

  /**
   * Returns the previously committed numbers that were received again, and marks those up to `upTo` as
   * committed.
   */
  settle(upTo: number): readonly number[] {
    const { upTo: before, after } = this.#settled
    const repeated = this.#numbers.slice(after).filter((number) => number <= before)
    this.#settled = { upTo, after: this.#numbers.length }
    return repeated
  }
}
