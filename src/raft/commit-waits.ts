import type { Clock, Timer } from '../env/time/clock.ts'
import { ErrorCode, errorText, KafkaError } from '../protocol/errors.ts'

interface Wait {
  readonly offset: number
  readonly resolve: () => void
  readonly reject: (error: KafkaError) => void
  readonly timer: Timer
}

/** Tracks callers that wait for this leader's records to be committed. */
export class CommitWaits {
  #waits: Wait[] = []
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
  }

  /** @returns rejects with a KafkaError on timeout or loss of leadership */
  until(offset: number, timeoutMs: number): Promise<void> {
    const committed = new Promise<void>((resolve, reject) => {
      const timer = this.clock.after(timeoutMs, () => {
        this.#end(ErrorCode.REQUEST_TIMED_OUT, (wait) => wait.timer === timer)
      })
      this.#waits.push({ offset, resolve, reject, timer })
    })
    // Some callers ignore the promise, which must not cause an unhandled rejection.
    committed.catch(() => {})
    return committed
  }

  commit(highWatermark: number): void {
    this.#end(ErrorCode.NONE, ({ offset }) => offset < highWatermark)
  }

  /** Fails all waits after loss of leadership, since uncommitted records may be truncated. */
  failAll(): void {
    this.#end(ErrorCode.NOT_LEADER_OR_FOLLOWER, () => true)
  }

  #end(code: ErrorCode, isDone: (wait: Wait) => boolean): void {
    const done = this.#waits.filter(isDone)
    if (done.length === 0) return
    this.#waits = this.#waits.filter((wait) => !done.includes(wait))
    for (const { timer, resolve, reject } of done) {
      timer.cancel()
      if (code === ErrorCode.NONE) resolve()
      else reject(new KafkaError(code, errorText(code)))
    }
  }
}
