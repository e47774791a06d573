/** A duration: milliseconds, or a number with a unit, such as `'200ms'`, `'45s'`, `'1.5h'` or `'7d'`. */
export type Duration = number | `${number}${'ms' | 's' | 'm' | 'h' | 'd'}`

/** The clock that drives sessions, transactions, retention and segment rolling. */
export interface BrokerClock {
  /** Whether the broker was started with `clock: 'virtual'`. */
  readonly isVirtual: boolean
  /** Returns the time in ms since the Unix epoch. */
  now(): number
  /**
   * Advances a virtual clock and runs the timers that become due, in order. Resolves when they have finished.
   * Long polls, sockets and clients keep using system time.
   * @throws TypeError if the clock is not virtual or the duration is invalid
   */
  advance(duration: Duration): Promise<void>
}
