import { tryLockWithoutFile } from '../../../env/disk/disk-lock.ts'
import { pause, systemClock } from '../../../env/time/clock.ts'
import { printError } from '../terminal/terminal.ts'
import type { LocalProject } from './project-discovery.ts'

const POLL_MS = 20
/** Time in ms after which a command reports that it is waiting. */
const SLOW_WAIT_MS = 10_000

/** Runs a task while no other command starts, stops or looks up the project's broker. */
export async function withProjectLock<T>(
  { directory }: LocalProject,
  task: () => Promise<T>,
): Promise<T> {
  let reportAtMs = systemClock.monotonicMs() + SLOW_WAIT_MS
  let lock = await tryLockWithoutFile(directory)
  while (lock === undefined) {
    if (systemClock.monotonicMs() > reportAtMs) {
      printError(`waiting for another samsa command, such as samsa up, in ${directory}`)
      reportAtMs = Number.POSITIVE_INFINITY
    }
    await pause(systemClock, POLL_MS)
    lock = await tryLockWithoutFile(directory)
  }
  try {
    return await task()
  } finally {
    lock.release()
  }
}
