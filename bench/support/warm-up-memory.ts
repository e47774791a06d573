import { closeSync, openSync, unlinkSync, writeSync } from 'node:fs'
import { join } from 'node:path'

/** More than any broker writes in these benchmarks. */
const MAX_MEGABYTES_PER_SECOND = 1000

/**
 * Writes and deletes as much data as a load of this duration could. A virtual machine may return idle memory
 * to its host, and the next writer then pays up to 1 ms of CPU time per MB to get it back.
 */
export function warmUpMemory(directory: string, seconds: number): void {
  const megabytes = MAX_MEGABYTES_PER_SECOND * seconds
  const path = join(directory, 'warm-up')
  const file = openSync(path, 'w')
  const bytes = Buffer.alloc(1024 * 1024)
  for (let written = 0; written < megabytes; written++) writeSync(file, bytes)
  closeSync(file)
  unlinkSync(path)
}
