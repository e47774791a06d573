import { Queue } from '../../../util/queue.ts'

/**
 * Runs the checks of each topic in order, and those of a limited number of topics concurrently. A slow
 * check therefore delays only its own topic.
 */
export class TopicQueues {
  /** The last check of each topic that has one in flight. */
  readonly #last = new Map<string, Promise<unknown>>()
  readonly #waiting = new Queue<() => void>()
  #running = 0
  private readonly maxRunning: number

  constructor(maxRunning: number) {
    this.maxRunning = maxRunning
  }

  async run<T>(topic: string, check: () => Promise<T>): Promise<T> {
    const start = (): Promise<T> => this.#runWhenFree(check)
    const result = this.#last.get(topic)?.then(start, start) ?? start()
    this.#last.set(topic, result)
    try {
      return await result
    } finally {
      if (this.#last.get(topic) === result) this.#last.delete(topic)
    }
  }

  async #runWhenFree<T>(check: () => Promise<T>): Promise<T> {
    if (this.#running < this.maxRunning) this.#running++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    try {
      return await check()
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.#running--
      else next()
    }
  }
}
