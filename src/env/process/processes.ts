import fs from 'node:fs'
import type { Clock } from '../time/clock.ts'

const PARENT_POLL_MS = 250
/** Holds the parent's process ID, because the parent may exit before the child reads `process.ppid`. */
export const PARENT_VARIABLE = 'SAMSA_PARENT'

/** If set to 1, the broker shuts down when its stdin is closed. */
export const STOP_ON_EOF_VARIABLE = 'SAMSA_STOP_ON_EOF'
/** Whether a process can handle a signal from another one. On Windows, every signal kills it. */
export const HAS_SIGNALS: boolean = process.platform !== 'win32'

/** Resolves when stdin is closed. Discards the input. */
export function stdinClosed(): Promise<void> {
  return new Promise((resolve) => {
    process.stdin
      .once('end', resolve)
      .on('error', () => resolve())
      .resume()
  })
}

/** Sends SIGTERM, ignoring a process that has already exited. */
export function terminate(pid: number): void {
  try {
    process.kill(pid, 'SIGTERM')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}

/** Resolves when the parent process has exited. */
export function parentEnded(clock: Clock): Promise<void> {
  const parent = Number(process.env[PARENT_VARIABLE] ?? process.ppid)
  return new Promise((resolve) => {
    const poll = (): void => {
      if (process.ppid !== parent || !isAlive(parent)) resolve()
      else clock.after(PARENT_POLL_MS, poll)
    }
    poll()
  })
}

/** Returns whether a process with this ID is running. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
  return !isDefunct(pid)
}

/** Detects a zombie process. Many containers have no init process that reaps them. */
function isDefunct(pid: number): boolean {
  try {
    return /\) Z [^)]*$/.test(fs.readFileSync(`/proc/${pid}/stat`, 'latin1'))
  } catch {
    return false
  }
}
