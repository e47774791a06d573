import fs from 'node:fs'

/** The index of `starttime` among the fields that follow the name in `/proc/PID/stat`. */
const START_TIME_FIELD = 19

/**
 * Returns a value that distinguishes a process from others with the same ID, such as one in a container.
 * It is undefined if the process does not exist, and on systems other than Linux.
 */
export function processStartTime(pid: number): string | undefined {
  try {
    const stat = fs.readFileSync(`/proc/${pid}/stat`, 'latin1')
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[START_TIME_FIELD]
  } catch {
    return undefined
  }
}
