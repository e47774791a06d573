import { fstatSync } from 'node:fs'

/** Returns the bytes of stdin. @throws Error for a directory, which Node would read as an empty input */
export function stdinChunks(): AsyncIterable<Buffer> {
  if (isDirectory()) throw new Error('stdin is a directory')
  return process.stdin
}

function isDirectory(): boolean {
  try {
    return fstatSync(0).isDirectory()
  } catch {
    // On Windows, a process may have no stdin.
    return false
  }
}
