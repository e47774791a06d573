import { type Clock, pause } from '../../env/time/clock.ts'
import { registryError } from './registry-error.ts'
import type { SchemasLog } from './schemas-log.ts'
import type { RegistryRecord } from './state/records.ts'
import type { SchemaState } from './state/schema-state.ts'

/** The records and the result of a write. */
export interface Decision<Result> {
  /** Empty if the state needs no change. */
  readonly records: readonly RegistryRecord[]
  /** Called after the records are replayed. */
  readonly result: (state: SchemaState) => Result
}

const MAX_WAITING = 10_000
/** Bounds the retries when other registries keep writing first. */
const MAX_ATTEMPTS = 100
/** Longer than a typical write. */
const CONTENTION_BACKOFF_MS = 5

/** Serializes writes: decides each one, appends its records, replays them, and returns the result. */
export class Writer {
  #last: Promise<unknown> = Promise.resolve()
  #waiting = 0
  /** Whether the last write lost a race with another registry. */
  #isContended = false
  private readonly log: SchemasLog
  private readonly clock: Clock

  constructor(log: SchemasLog, clock: Clock) {
    this.log = log
    this.clock = clock
  }

  /**
   * @param decide called again after a concurrent write by another registry
   * @throws RegistryError from `decide`, or OPERATION_TIMEOUT
   */
  async write<Result>(
    decide: (state: SchemaState) => Decision<Result> | Promise<Decision<Result>>,
  ): Promise<Result> {
    if (this.#waiting >= MAX_WAITING) {
      throw registryError('OPERATION_TIMEOUT', `${MAX_WAITING} writes are already queued`)
    }
    this.#waiting++
    const pending = this.#last.then(() => this.#write(decide))
    this.#last = pending.catch(() => {}).then(() => this.#backOff())
    try {
      return await pending
    } finally {
      this.#waiting--
    }
  }

  /** Pauses after contention. Otherwise, the same registry would win every race. */
  async #backOff(): Promise<void> {
    if (this.#isContended) await pause(this.clock, CONTENTION_BACKOFF_MS)
  }

  async #write<Result>(
    decide: (state: SchemaState) => Decision<Result> | Promise<Decision<Result>>,
  ): Promise<Result> {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      this.#isContended = attempt > 0
      const view = await this.log.prepare()
      const { records, result } = await decide(view.state)
      const written = view.state.withAllKeys(records)
      if (written.length === 0 || (await this.log.append(view, written))) {
        return result(this.log.state)
      }
    }
    throw registryError(
      'OPERATION_TIMEOUT',
      `the write conflicted with other registries ${MAX_ATTEMPTS} times`,
    )
  }
}
