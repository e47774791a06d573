import os from 'node:os'

const CHUNK_BYTES = 1024 * 1024
/** A key combines a file number and a chunk index, which allows files of up to 16 TiB. */
const CHUNKS_PER_FILE = 2 ** 24
/** Assumed size of the page cache as a fraction of total memory. */
const SHARE_OF_MEMORY = 1 / 4
/** A read that takes longer was not served from the page cache. */
const SLOW_READ_MS = 5
/** Because of read-ahead, many fast reads occur between two slow ones. */
const SLOW_AGAIN_MS = 1000
/** Copying this much blocks the event loop for less than 1 ms. */
const MAX_SYNC_READ_BYTES = 2 * 1024 * 1024

type ContextSwitches = Pick<
  NodeJS.ResourceUsage,
  'voluntaryContextSwitches' | 'involuntaryContextSwitches'
>

/**
 * Estimates the content of the page cache from this process's recent reads and writes. Reading cached data
 * synchronously is cheaper than using the thread pool, but a wrong estimate blocks the event loop on the
 * disk. One slow read may only mean that the process was preempted; two within a second reset the estimate,
 * unless the second is known to have been preempted.
 */
export class PageCache {
  /** Chunk keys, least recently used first. */
  readonly #chunks = new Set<number>()
  readonly #maxChunks: number
  #lastFile = 0
  #lastSlowMs = Number.NEGATIVE_INFINITY
  /** The counts before the current read. They take a system call, so only a read after a slow one has them. */
  #switchesBefore: ContextSwitches | undefined
  private readonly contextSwitches: () => ContextSwitches

  constructor(
    maxBytes = os.totalmem() * SHARE_OF_MEMORY,
    contextSwitches: () => ContextSwitches = () => process.resourceUsage(),
  ) {
    this.contextSwitches = contextSwitches
    this.#maxChunks = Math.floor(maxBytes / CHUNK_BYTES)
  }

  /** Returns the number that identifies a newly opened file. */
  addFile(): number {
    return ++this.#lastFile
  }

  /** Records a write, or a read up to the end of the file. */
  used(file: number, position: number, length: number): void {
    const last = Math.floor((position + length - 1) / CHUNK_BYTES)
    for (let chunk = Math.floor(position / CHUNK_BYTES); chunk <= last; chunk++) {
      const key = file * CHUNKS_PER_FILE + chunk
      this.#chunks.delete(key)
      this.#chunks.add(key)
    }
    while (this.#chunks.size > this.#maxChunks) {
      const [oldest] = this.#chunks
      this.#chunks.delete(oldest!)
    }
  }

  /** Records a read that ended before the end of the file. The rest of its last chunk may be uncached. */
  usedPartly(file: number, position: number, length: number): void {
    const whole = length - ((position + length) % CHUNK_BYTES)
    if (whole > 0) this.used(file, position, whole)
  }

  /** Returns whether the range is probably cached and small enough for a synchronous read. */
  holds(file: number, position: number, length: number): boolean {
    return length <= MAX_SYNC_READ_BYTES && this.contains(file, position, length)
  }

  /** Returns whether the range is probably cached. */
  contains(file: number, position: number, length: number): boolean {
    const last = Math.floor((position + length - 1) / CHUNK_BYTES)
    for (let chunk = Math.floor(position / CHUNK_BYTES); chunk <= last; chunk++) {
      if (!this.#chunks.has(file * CHUNKS_PER_FILE + chunk)) return false
    }
    return true
  }

  /** Prepares {@link note} for a synchronous read that starts now. */
  beforeRead(nowMs: number): void {
    const isSuspect = nowMs - this.#lastSlowMs < SLOW_AGAIN_MS
    this.#switchesBefore = isSuspect ? this.contextSwitches() : undefined
  }

  /** Records the duration of a synchronous read. */
  note(startMs: number, endMs: number): void {
    if (endMs - startMs <= SLOW_READ_MS || this.#wasPreempted()) return
    if (startMs - this.#lastSlowMs < SLOW_AGAIN_MS) this.#chunks.clear()
    this.#lastSlowMs = endMs
  }

  /** Returns whether the process has lost its CPU during the read, and has not waited for anything. */
  #wasPreempted(): boolean {
    const before = this.#switchesBefore
    if (before === undefined) return false
    const after = this.contextSwitches()
    return (
      after.involuntaryContextSwitches > before.involuntaryContextSwitches &&
      after.voluntaryContextSwitches === before.voluntaryContextSwitches
    )
  }
}
