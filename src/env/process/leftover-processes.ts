import fs from 'node:fs'
import { type Clock, pause } from '../time/clock.js'
import type { Interruption } from './signal-relay.js'

const POLL_MS = 50
/** Maximum time in ms for the processes to clean up. Slower ones keep running. */
export const CLEANUP_MS = 10_000
/** The bits in a signal mask of the signals that a script's shell makes its background jobs ignore. */
const KEYBOARD_SIGNALS: Partial<Record<NodeJS.Signals, bigint>> = {
  SIGINT: 0b010n,
  SIGQUIT: 0b100n,
}

interface Leftover {
  readonly pid: number
  /** A signal mask. */
  readonly ignoredSignals: bigint
}

/**
 * Waits for the processes that an interrupted command has left, and sends SIGTERM to those that the signal has not
 * reached. It spares daemons, which have their own process group. It needs Linux.
 *
 * @param variable `NAME=VALUE`, which only the command's descendants have inherited
 * @param isRepeated tests whether a further signal has arrived, which ends the wait
 */
export async function endLeftovers(
  commandPid: number,
  variable: string,
  { signal, reachedGroup }: Interruption,
  clock: Clock,
  isRepeated: () => boolean,
): Promise<void> {
  if (!fs.existsSync('/proc/self/stat')) return
  const groups = [groupOf('self'), commandPid]
  const signalBit = KEYBOARD_SIGNALS[signal] ?? 0n
  const wasReached = ({ ignoredSignals }: Leftover): boolean =>
    reachedGroup && (ignoredSignals & signalBit) === 0n
  const find = (): Leftover[] => findLeftovers(groups, variable)
  const deadlineMs = clock.monotonicMs() + CLEANUP_MS
  const waitWhile = async (condition: () => boolean): Promise<void> => {
    while (condition() && clock.monotonicMs() < deadlineMs && !isRepeated())
      await pause(clock, POLL_MS)
  }
  // A cleanup may still need the others, such as a server in the background.
  await waitWhile(() => find().some(wasReached))
  for (const leftover of find()) {
    if (!wasReached(leftover)) terminateIfPermitted(leftover.pid)
  }
  await waitWhile(() => find().length > 0)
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
