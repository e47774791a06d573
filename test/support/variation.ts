import { type Random, seededRandom } from '../../src/env/random.ts'

/**
 * A second source of choices, for generators that are newer than the recorded seeds of former failures. Without
 * a seed, it always makes the first choice, so that those seeds repeat their runs.
 */
export class Variation {
  readonly #random: Random | undefined

  constructor(seed: number | undefined) {
    this.#random = seed === undefined ? undefined : seededRandom(~seed)
  }

  int(bound: number): number {
    return this.#random?.int(bound) ?? 0
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.int(choices.length)]!
  }

  chance(probability: number): boolean {
    return (this.#random?.fraction() ?? 1) < probability
  }
}
