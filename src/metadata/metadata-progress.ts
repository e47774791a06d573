import type { Clock } from '../env/time/clock.ts'
import type { MetadataPublisher } from './loader.ts'

interface Waiting {
  readonly endOffset: number
  readonly resolve: () => void
}

/** Lets callers wait until the publishers in this process have caught up to a metadata offset. */
export class MetadataProgress implements MetadataPublisher {
  #endOffset = -1
  readonly #waiting = new Set<Waiting>()
  private readonly clock: Clock

  /** @param clock the pacing clock */
  constructor(clock: Clock) {
    this.clock = clock
  }

  onMetadataUpdate(): void {}

  onReached(endOffset: number): void {
    this.#endOffset = endOffset
    for (const each of this.#waiting) if (each.endOffset <= endOffset) each.resolve()
  }

  /** Resolves when everything before `endOffset` has been published, or after the timeout. */
  reached(endOffset: number, timeoutMs: number): Promise<void> {
    if (endOffset <= this.#endOffset) return Promise.resolve()
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel()
        this.#waiting.delete(waiting)
        resolve()
      }
      const waiting = { endOffset, resolve: end }
      const timer = this.clock.after(timeoutMs, end)
      this.#waiting.add(waiting)
    })
  }
}
