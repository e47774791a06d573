import { Queue } from './queue.ts'

/** Runs asynchronous operations one at a time, in FIFO order. */
export class Mutex {
  #isLocked = false
  readonly #waiters = new Queue<() => void>()

  /** Starts `operation` synchronously if the mutex is free, otherwise after all earlier ones have settled. */
  async run<T>(operation: () => Promise<T>): Promise<T> {
    if (this.#isLocked) await new Promise<void>((resolve) => this.#waiters.push(resolve))
    this.#isLocked = true
    try {
      return await operation()
    } finally {
      const next = this.#waiters.shift()
      if (next === undefined) this.#isLocked = false
      else next()
    }
  }
}
