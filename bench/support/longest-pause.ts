import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'

/** Node options for a process that {@link longestPauseOf} will query. */
export const WITH_PROBE = ['--import', new URL('./loop-probe.js', import.meta.url).href]

/** The longest event-loop pause, in ms. */
export interface LongestPause {
  /** Excludes time spent waiting for a core. */
  readonly pauseMs: number
  /** Also excludes time blocked in the kernel and garbage collection. */
  readonly ownMs: number
  /** CPU time of the main thread, without garbage collector helper threads. */
  readonly cpuMs: number
}

/** Returns the longest pause since the process started or was last queried. */
export async function longestPauseOf(child: ChildProcess): Promise<LongestPause> {
  child.send('read')
  const [pause] = await once(child, 'message')
  return pause
}
