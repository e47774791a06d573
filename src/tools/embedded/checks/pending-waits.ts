const SHORTENED = 'The wait ended before its own timeout, because the test is about to time out.'

/** A wait that has not settled. */
export interface PendingWait {
  /** Returns the message that a timeout would have now. */
  readonly explain: () => string | Promise<string>
  /** Called when the broker closes. */
  readonly abort: () => void
}

/** The time that a wait may take. */
export interface WaitLimit {
  /** The wait's own timeout, or the rest of the test's time if that is shorter. */
  readonly timeoutMs: number
  /** The rest of the test's time in ms; infinite if it is unknown. */
  readonly testMs: number
  /** Additional lines for the message of the timeout. */
  readonly notes: readonly string[]
}

/** Tracks the waits in progress for the report, and limits them to the time that remains for the test. */
export class PendingWaits {
  /** Returns the time in ms that remains for the current test, if it is known. */
  deadline: (() => number | undefined) | undefined
  readonly #waits = new Set<PendingWait>()
  /** The waits that earlier tests have left behind. */
  #abandoned: ReadonlySet<PendingWait> = new Set()

  limit(timeoutMs: number): WaitLimit {
    const testMs = Math.max(0, Math.floor(this.deadline?.() ?? Number.POSITIVE_INFINITY))
    if (testMs < timeoutMs) return { timeoutMs: testMs, testMs, notes: [SHORTENED] }
    return { timeoutMs, testMs, notes: [] }
  }

  /** @returns a function that removes the wait */
  add(wait: PendingWait): () => void {
    this.#waits.add(wait)
    return () => this.#waits.delete(wait)
  }

  /** Excludes the current waits from later reports. */
  beginTest(): void {
    this.#abandoned = new Set(this.#waits)
  }

  /** Returns the lines for the report. */
  async describe(): Promise<readonly string[]> {
    const waits = [...this.#waits.difference(this.#abandoned)]
    const messages = await Promise.all(waits.map((each) => each.explain()))
    return messages.flatMap((each) => each.split('\n'))
  }

  /** Rejects all waits. */
  close(): void {
    for (const wait of [...this.#waits]) wait.abort()
  }
}
