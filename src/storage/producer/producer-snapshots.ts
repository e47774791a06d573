import type { Disk } from '../../env/disk/disk.ts'
import { DELETED_SUFFIX, fileName, offsetOfFile, SNAPSHOT_SUFFIX } from '../file-names.ts'
import { decodeProducerSnapshot } from './producer-snapshot.ts'
import type { ProducerState } from './producer-state.ts'

/** The `.snapshot` files in a log directory. */
export class ProducerSnapshots {
  /** In ascending order. */
  readonly #offsets: number[]
  private readonly disk: Disk
  directory: string

  constructor(disk: Disk, directory: string, fileNames: readonly string[]) {
    this.disk = disk
    this.directory = directory
    this.#offsets = fileNames
      .filter((name) => name.endsWith(SNAPSHOT_SUFFIX))
      .map((name) => offsetOfFile(name))
      .filter((offset) => offset !== undefined)
      .sort((a, b) => a - b)
  }

  get latest(): number | undefined {
    return this.#offsets.at(-1)
  }

  has(offset: number): boolean {
    return this.#offsets.includes(offset)
  }

  path(offset: number): string {
    return `${this.directory}/${fileName(offset, SNAPSHOT_SUFFIX)}`
  }

  /** Registers a snapshot whose file exists or is about to be written. */
  add(offset: number): void {
    if (this.latest === offset) return
    this.#offsets.push(offset)
  }

  remove(offset: number): void {
    if (this.#unregister(offset)) this.disk.remove(this.path(offset))
  }

  /** Renames the file and deletes it asynchronously, because a deletion can block on the disk. */
  discard(offset: number): void {
    const path = this.path(offset)
    if (!this.#unregister(offset) || this.disk.stat(path) === undefined) return
    this.disk.rename(path, path + DELETED_SUFFIX)
    // If the deletion fails, the next startup removes the file.
    this.disk.discard(path + DELETED_SUFFIX, () => {})
  }

  /** Discards the snapshots at matching offsets that list an open transaction. */
  discardWithOpenTransactions(matches: (offset: number) => boolean): void {
    for (const offset of this.#offsets.filter(matches)) {
      const bytes = this.disk.readFile(this.path(offset))
      const entries = bytes && decodeProducerSnapshot(bytes)
      if (entries?.some((entry) => entry.currentTxnFirstOffset >= 0)) this.discard(offset)
    }
  }

  removeAfter(offset: number): void {
    for (const other of this.#offsets.filter((other) => other > offset)) this.remove(other)
  }

  removeAll(): void {
    for (const offset of [...this.#offsets]) this.remove(offset)
  }

  /** Removes snapshots that match no segment, except the newest, which a clean shutdown wrote. */
  removeStray(segmentBaseOffsets: ReadonlySet<number>): void {
    const lastBase = Math.max(...segmentBaseOffsets)
    for (const offset of [...this.#offsets]) {
      if (segmentBaseOffsets.has(offset)) continue
      if (offset === this.latest && offset >= lastBase) continue
      this.remove(offset)
    }
  }

  /**
   * Loads the newest valid snapshot in `(logStart, endOffset]` into the state. Without one, resets the state
   * to `logStart`.
   */
  loadInto(state: ProducerState, logStart: number, endOffset: number, nowMs: number): void {
    for (const offset of [...this.#offsets].reverse()) {
      if (offset > endOffset || offset <= logStart) continue
      const bytes = this.disk.readFile(this.path(offset))
      if (bytes !== undefined && state.load(offset, bytes, nowMs)) return
      this.remove(offset)
    }
    state.clear(logStart)
  }

  /** Returns whether the snapshot was registered. */
  #unregister(offset: number): boolean {
    const index = this.#offsets.indexOf(offset)
    if (index !== -1) this.#offsets.splice(index, 1)
    return index !== -1
  }
}
