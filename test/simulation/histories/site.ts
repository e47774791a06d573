import { setTimeout } from 'node:timers/promises'
import { Client } from './client.ts'
import { findDifference, hasSamePast, learnOffsets } from './compare.ts'
import type { Model, State, Verdict } from './model.ts'
import type { Producer } from './producer.ts'

const SETTLE_TIMEOUT_MS = 3000

/** A broker or cluster as its clients see it, with its model. */
export class Site {
  readonly client = new Client()
  readonly producers = new Map<string, Producer>()
  readonly model: Model
  readonly log: (line: string) => void

  constructor(model: Model, log: (line: string) => void) {
    this.model = model
    this.log = log
  }

  /**
   * Compares the broker with the model, which continues with the matching state.
   * @param states the allowed states (default: the model's)
   * @param settles whether markers and high watermarks may still be on their way
   */
  async check(states: readonly State[] = [this.model.state], settles = false): Promise<void> {
    const deadline = Date.now() + (settles ? SETTLE_TIMEOUT_MS : 0)
    for (;;) {
      const actual = await this.client.observe()
      const differences = states.map(({ contents }) => findDifference(contents, actual))
      const matches = states.filter((_, index) => differences[index] === undefined)
      if (matches.length > 0) {
        const { contents } =
          matches.find((each) => hasSamePast(each.contents, actual)) ?? matches[0]!
        learnOffsets(contents, actual)
        this.model.state = { contents, undo: matches.flatMap(({ undo }) => undo) }
        return
      }
      if (Date.now() >= deadline) throw new Error(differences.join('\n  or '))
      await setTimeout(20)
    }
  }

  /** Notes that the broker may have aborted transactions, and discarded the state of producers. */
  disturbProducers(): void {
    for (const producer of this.producers.values()) {
      producer.retry = undefined
      producer.mayBeFenced = producer.transactionalId !== undefined
    }
  }

  /** Runs an operation that may fail, and returns whether it has succeeded. */
  async attempt(verdict: Verdict, operation: () => Promise<unknown>): Promise<boolean> {
    try {
      await operation()
    } catch (error) {
      if (verdict === 'accepted') throw error
      this.log(`refused: ${(error as Error).message}`)
      return false
    }
    if (verdict === 'refused') throw new Error('not refused: the operation has succeeded')
    return true
  }
}
