import fs from 'node:fs'
import { type Clock, pause, type Timer } from '../time/clock.js'
import type { Interruption } from './signal-relay.js'

const POLL_MS = 50
/** Interval in ms at which the processes of a running command are inspected. */
const SAMPLE_MS = 500
/** Maximum time in ms for the processes to clean up. Slower ones keep running. */
export const CLEANUP_MS = 10_000
const [SIGINT_BIT, SIGQUIT_BIT] = [0b010n, 0b100n]
/**
 * A process that ignores one of these has not been stopped by the signal. A script's shell makes its background jobs
 * ignore SIGINT and SIGQUIT, but the JVM handles SIGQUIT anyway, and continues.
 */
const IGNORED_BITS: Partial<Record<NodeJS.Signals, bigint>> = {
  SIGINT: SIGINT_BIT,
  SIGQUIT: SIGINT_BIT | SIGQUIT_BIT,
}

interface Leftover {
  readonly pid: number
  /** A signal mask. */
  readonly ignoredSignals: bigint
}

/** The processes that remain after an interrupted command. Daemons have their own group, and are spared. It needs Linux. */
export class LeftoverProcesses {
  /**
   * By pid, the signals that a process has ignored in every sample. Many programs ignore SIGINT once they have received
   * it, so a mask from after the signal cannot tell a cleanup from a background job.
   */
  #alwaysIgnored = new Map<number, bigint>()
  #timer: Timer | undefined
  readonly #hasProc = fs.existsSync('/proc/self/stat')

  /** @param variable `NAME=VALUE`, which only the command's descendants have inherited */
  constructor(
    private readonly commandPid: number,
    private readonly variable: string,
    private readonly clock: Clock,
  ) {
    if (this.#hasProc) this.#scheduleSample()
  }

  stopSampling(): void {
    this.#timer?.cancel()
  }

  /**
   * Waits for the processes, and sends SIGTERM to those that the signal has not reached.
   *
   * @param isRepeated tests whether a further signal has arrived, which ends the wait
   */
  async end({ signal, reachedGroup }: Interruption, isRepeated: () => boolean): Promise<void> {
    if (!this.#hasProc) return
    const { clock } = this
    const bits = IGNORED_BITS[signal] ?? 0n
    const wasReached = ({ ignoredSignals }: Leftover): boolean =>
      reachedGroup && (ignoredSignals & bits) === 0n
    const deadlineMs = clock.monotonicMs() + CLEANUP_MS
    const waitWhile = async (condition: () => boolean): Promise<void> => {
      while (condition() && clock.monotonicMs() < deadlineMs && !isRepeated())
        await pause(clock, POLL_MS)
    }
    // A cleanup may still need the others, such as a server in the background.
    await waitWhile(() => this.#sample().some(wasReached))
    for (const leftover of this.#sample()) {
      if (!wasReached(leftover)) terminateIfPermitted(leftover.pid)
    }
    await waitWhile(() => this.#sample().length > 0)
  }

  #scheduleSample(): void {
    this.#timer = this.clock.after(SAMPLE_MS, () => {
      try {
        this.#sample()
      } catch {
        // This process may be out of file descriptors, which must not end its broker.
      }
      this.#scheduleSample()
    })
  }

  #sample(): Leftover[] {
    const found = findLeftovers([groupOf('self'), this.commandPid], this.variable).map(
      ({ pid, ignoredSignals }) => {
        return {
          pid,
          ignoredSignals: ignoredSignals & (this.#alwaysIgnored.get(pid) ?? ignoredSignals),
        }
      },
    )
    this.#alwaysIgnored = new Map(found.map(({ pid, ignoredSignals }) => [pid, ignoredSignals]))
    return found
  }
}

function findLeftovers(groups: readonly number[], variable: string): Leftover[] {
  const found: Leftover[] = []
  for (const pid of fs.readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      if (!groups.includes(groupOf(pid))) continue
      if (!fs.readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0').includes(variable)) continue
      found.push({ pid: Number(pid), ignoredSignals: ignoredSignalsOf(pid) })
    } catch {
      // The process has exited, or belongs to another user.
    }
  }
  return found
}

function terminateIfPermitted(pid: number): void {
  try {
    process.kill(pid, 'SIGTERM')
  } catch {
    // The process has exited, or has changed its user.
  }
}

function groupOf(pid: string): number {
  const stat = fs.readFileSync(`/proc/${pid}/stat`, 'utf8')
  // The program's name can contain any character. The state and the parent follow it.
  return Number(stat.slice(stat.lastIndexOf(') ') + 2).split(' ')[2])
}

function ignoredSignalsOf(pid: string): bigint {
  const mask = /^SigIgn:\s*(\w+)$/m.exec(fs.readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]
  return BigInt(`0x${mask ?? 0}`)
}
