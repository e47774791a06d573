import fs from 'node:fs'
import { Queue } from '../../util/queue.ts'
import type { DiskCallback } from './disk.ts'
import type { OpenFiles } from './open-files.ts'

/** Leaves two of the four threads in Node's pool free for reads and writes. */
export const MAX_DELETIONS_IN_FLIGHT = 2

/** Options for `fs.rm`. It retries because `DurableChanges` may still create a file in the directory. */
export const RM_OPTIONS = { recursive: true, force: true, maxRetries: 20, retryDelay: 1 }

const ignore = (): void => {}

/**
 * Deletes files and directories in Node's thread pool, a few files at a time. `fs.rm` submits all files of a
 * directory at once, which blocks the event loop and delays every read.
 */
export class AsyncFileDeleter {
  readonly #waiting = new Queue<{ readonly path: string; readonly done: DiskCallback }>()
  #inFlight = 0
  private readonly openFiles: OpenFiles

  constructor(openFiles: OpenFiles) {
    this.openFiles = openFiles
  }

  /** See `Disk.discard`. */
  add(path: string, done: DiskCallback): void {
    this.#waiting.push({ path, done })
    if (this.#inFlight < MAX_DELETIONS_IN_FLIGHT) this.#next()
  }

  #next(): void {
    const next = this.#waiting.shift()
    if (next === undefined) return
    this.#inFlight++
    const ended: DiskCallback = (error) => {
      this.#inFlight--
      this.#next()
      next.done(error)
    }
    const removeNext = (): Promise<void> => {
      this.openFiles.guards.require(next.path)
      return remove(next.path)
    }
    this.openFiles.attemptAsync(removeNext).then(() => ended(null), ended)
  }
}

async function remove(path: string): Promise<void> {
  try {
    await fs.promises.unlink(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return
    // `rm` deletes the remaining entries or reports the error.
    await removeFilesIn(path).catch(ignore)
    await fs.promises.rm(path, RM_OPTIONS)
  }
}

async function removeFilesIn(directory: string): Promise<void> {
  // Do not follow symbolic links.
  if (!(await fs.promises.lstat(directory)).isDirectory()) return
  for await (const { name } of await fs.promises.opendir(directory)) {
    await fs.promises.unlink(`${directory}/${name}`).catch(ignore)
  }
}
