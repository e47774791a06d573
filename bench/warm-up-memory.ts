import { closeSync, openSync, unlinkSync, writeSync } from 'node:fs'
import { join } from 'node:path'

/** More than anybody writes here. */
const WRITTEN_MEGABYTES_A_SECOND = 1000

/**
 * Writes what a load of so many seconds may, and deletes it. A virtual machine may have given memory back that was free
 * for some seconds, and whoever writes first then pays for it: up to a millisecond of processor time a megabyte.
 */
export function warmUpMemory(directory: string, seconds: number): void {
  const megabytes = WRITTEN_MEGABYTES_A_SECOND * seconds
  const path = join(directory, 'warm-up')
  const file = openSync(path, 'w')
  const bytes = Buffer.alloc(1024 * 1024)
  for (let written = 0; written < megabytes; written++) writeSync(file, bytes)
  closeSync(file)
  unlinkSync(path)
}
