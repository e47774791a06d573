import { fstatSync, ReadStream } from 'node:fs'

/** Returns the bytes of stdin. @throws Error for a directory, which Node would read as an empty input */
export function stdinChunks(): AsyncIterable<Buffer> {
  if (isDirectory()) throw new Error('stdin is a directory')
  const stdin: NodeJS.ReadableStream = process.stdin
  if (!(stdin instanceof ReadStream)) return process.stdin
  // Destroying the stream of a file closes descriptor 0, and Node aborts if a child process then reuses it.
  return { [Symbol.asyncIterator]: () => stdin.iterator({ destroyOnReturn: false }) }
}

function isDirectory(): boolean {
  try {
    return fstatSync(0).isDirectory()
  } catch {
    // On Windows, a process may have no stdin.
    return false
  }
}
