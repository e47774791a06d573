interface Job {
  readonly weight: number
  readonly start: () => void
}

/**
 * Runs jobs with a total weight of at most its capacity. The heaviest waiting job starts next, because light ones
 * would keep taking the capacity that it needs. A job that exceeds the capacity runs alone.
 */
export class Scheduler {
  readonly #capacity: number
  readonly #waiting: Job[] = []
  #load = 0

  constructor(capacity: number) {
    this.#capacity = capacity
  }

  get waiting(): number {
    return this.#waiting.length
  }

  async run(weight: number, job: () => Promise<void>): Promise<void> {
    const { promise: started, resolve: start } = Promise.withResolvers<void>()
    this.#waiting.push({ weight, start })
    this.#waiting.sort((a, b) => b.weight - a.weight)
    this.#startJobs()
    await started
    try {
      await job()
    } finally {
      this.#load -= weight
      this.#startJobs()
    }
  }

  #startJobs(): void {
    while (this.#waiting.length > 0) {
      const { weight, start } = this.#waiting[0]!
      if (this.#load > 0 && this.#load + weight > this.#capacity) return
      this.#waiting.shift()
      this.#load += weight
      start()
    }
  }
}
