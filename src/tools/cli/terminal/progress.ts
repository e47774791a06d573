import type { Clock } from '../../../env/time/clock.ts'
import { isStderrTerminal, writeStderr } from './terminal.ts'

/** A short task shows no progress. */
const DELAY_MS = 1000
const TERMINAL_INTERVAL_MS = 200
const LOG_INTERVAL_MS = 5000
const CLEAR_LINE = '\r\x1b[K'

/** Shows the progress of a long task on stderr: in place on a terminal, otherwise as occasional lines. */
export class Progress {
  #nextMs: number
  #isShown = false
  #lastLogged: string | undefined
  private readonly clock: Pick<Clock, 'monotonicMs'>
  private readonly isTerminal: boolean
  private readonly write: (text: string) => void

  constructor(
    clock: Pick<Clock, 'monotonicMs'>,
    isTerminal: boolean = isStderrTerminal(),
    write: (text: string) => void = writeStderr,
  ) {
    this.clock = clock
    this.isTerminal = isTerminal
    this.write = write
    this.#nextMs = clock.monotonicMs() + DELAY_MS
  }

  update(text: string): void {
    const now = this.clock.monotonicMs()
    if (now < this.#nextMs) return
    this.#nextMs = now + (this.isTerminal ? TERMINAL_INTERVAL_MS : LOG_INTERVAL_MS)
    this.#isShown = this.isTerminal
    if (!this.isTerminal) this.#lastLogged = text
    this.write(this.isTerminal ? CLEAR_LINE + text : `${text}\n`)
  }

  /** Ends the display. A log that has progress lines gets the final state as its last one. */
  finish(text: string): void {
    this.clear()
    if (this.#lastLogged !== undefined && this.#lastLogged !== text) this.write(`${text}\n`)
  }

  /** Erases the progress line, so that other output can follow. */
  clear(): void {
    if (this.#isShown) this.write(CLEAR_LINE)
    this.#isShown = false
  }
}
