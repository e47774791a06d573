import fs from 'node:fs'

const STDOUT = 1

/** Whether stdout is redirected to a regular file. */
export function isStdoutFile(): boolean {
  try {
    return fs.fstatSync(STDOUT).isFile()
  } catch {
    // A process on Windows may have no stdout.
    return false
  }
}

/**
 * Writes all of the data to that file. Node's own stream ignores a short write, as on a disk that fills.
 *
 * @throws NodeJS.ErrnoException
 */
export function writeStdoutFile(data: string | Uint8Array): void {
  fs.writeFileSync(STDOUT, typeof data === 'string' ? Buffer.from(data) : data)
}
