// The processes that remain after an interrupted command. Daemons have their own group, and are spared.

import fs from 'node:fs'
import { type Clock, pause } from '../time/clock.ts'

const POLL_MS = 50
/** The time in ms that the processes get after each signal. */
export const CLEANUP_MS = 5000

export interface LeftoverOptions {
  readonly commandPid: number
  /** `NAME=VALUE`, which only the command's descendants have inherited. */
  readonly variable: string
  readonly clock: Clock
  /** Whether the processes have received the stop signal themselves. */
  readonly reachedGroup: boolean
  /** Tests whether a further signal has arrived, which ends the wait. */
  readonly isRepeated: () => boolean
}

/** Waits for the processes to clean up, and then ends them. It needs Linux. */
export async function endLeftovers(options: LeftoverOptions): Promise<void> {
  if (!fs.existsSync('/proc/self/stat')) return
  const { commandPid, variable, clock, reachedGroup, isRepeated } = options
  const find = (): number[] => findLeftovers([groupOf('self'), commandPid], variable)
  const waitForCleanup = async (): Promise<void> => {
    const deadlineMs = clock.monotonicMs() + CLEANUP_MS
    while (find().length > 0 && clock.monotonicMs() < deadlineMs && !isRepeated())
      await pause(clock, POLL_MS)
  }
  if (reachedGroup) await waitForCleanup()
  // A script's shell makes its background jobs ignore SIGINT.
  signalAll(find(), 'SIGTERM')
  await waitForCleanup()
  // A process can start another one just before it is killed.
  const killed = new Set<number>()
  for (let pids = find(); pids.length > 0; pids = find().filter((pid) => !killed.has(pid))) {
    signalAll(pids, 'SIGKILL')
    for (const pid of pids) killed.add(pid)
  }
}

function findLeftovers(groups: readonly number[], variable: string): number[] {
  const found: number[] = []
  for (const pid of fs.readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      if (!groups.includes(groupOf(pid))) continue
      if (!fs.readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0').includes(variable)) continue
      found.push(Number(pid))
    } catch {
      // The process has exited, or belongs to another user.
    }
  }
  return found
}

function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal)
    } catch {
      // The process has exited, or has changed its user.
    }
  }
}

function groupOf(pid: string): number {
  const stat = fs.readFileSync(`/proc/${pid}/stat`, 'utf8')
  // The program's name can contain any character. The state and the parent follow it.
  return Number(stat.slice(stat.lastIndexOf(') ') + 2).split(' ')[2])
}
