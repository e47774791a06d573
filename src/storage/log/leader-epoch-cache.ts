import type { Disk, DiskCallback, DiskError } from '../../env/disk/disk.ts'
import type { EpochEndOffset } from './log.ts'

/**
 * The first offset of an epoch. A replica that copies a compacted log cannot tell in which epoch the
 * offsets of a gap were written, and assigns them to the epoch of the next batch. An older epoch would
 * end too late, so this replica, as leader, would not tell a diverged follower to truncate.
 */
export interface EpochEntry {
  readonly epoch: number
  readonly startOffset: number
}

const FORMAT_VERSION = 0
const UNDEFINED_EPOCH = -1
const UNDEFINED: EpochEndOffset = { leaderEpoch: UNDEFINED_EPOCH, endOffset: -1 }

/**
 * The start offset of each leader epoch in a log (KIP-101; Kafka's `LeaderEpochFileCache`). It is stored in
 * `leader-epoch-checkpoint`: a version, a count, and one line per epoch.
 */
export class LeaderEpochCache {
  #entries: EpochEntry[] = []
  #dirty = false
  #isOffline = false
  #writing = false
  #error: DiskError | null = null
  readonly #waiting: DiskCallback[] = []
  private readonly disk: Disk
  path: string

  constructor(disk: Disk, path: string) {
    this.disk = disk
    this.path = path
  }

  /** Reads the file, if there is one. Returns false, and leaves the cache empty, if it is malformed. */
  load(): boolean {
    const text = this.disk.readFile(this.path)?.toString('utf8') ?? ''
    const entries = text === '' ? [] : parse(text)
    this.#entries = entries ?? []
    this.#dirty = entries === undefined
    return entries !== undefined
  }

  get latestEpoch(): number | undefined {
    return this.#entries.at(-1)?.epoch
  }

  get entries(): readonly EpochEntry[] {
    return this.#entries
  }

  /** Records that `epoch` starts at `startOffset`, and removes conflicting entries. */
  assign(epoch: number, startOffset: number): void {
    if (epoch < 0) return
    if (epoch !== this.latestEpoch) this.#removeLastWhile((entry) => entry.epoch > epoch)
    const last = this.#entries.at(-1)
    if (last !== undefined && last.epoch === epoch && startOffset >= last.startOffset) return
    this.#removeLastWhile((entry) => entry.epoch >= epoch || entry.startOffset >= startOffset)
    this.#entries.push({ epoch, startOffset })
    this.#dirty = true
  }

  /**
   * Adds or corrects the epoch of a batch that recovery found. All later batches must follow.
   *
   * @param startOffset the offset after the previous batch
   */
  recover(epoch: number, startOffset: number, lastOffset: number): void {
    // Batches before the first entry are before the log start offset.
    if (lastOffset < (this.#entries[0]?.startOffset ?? 0)) return
    if (this.epochForOffset(lastOffset) !== epoch) this.assign(epoch, startOffset)
  }

  /** Returns the end offset of this epoch, or of the latest earlier one. */
  endOffsetFor(epoch: number, logEndOffset: number): EpochEndOffset {
    if (epoch === UNDEFINED_EPOCH) return UNDEFINED
    if (epoch === this.latestEpoch) return { leaderEpoch: epoch, endOffset: logEndOffset }
    const higher = this.#entries.findIndex((entry) => entry.epoch > epoch)
    if (higher === -1) return UNDEFINED
    const floor = this.#entries[higher - 1]
    return { leaderEpoch: floor?.epoch ?? epoch, endOffset: this.#entries[higher]!.startOffset }
  }

  epochForOffset(offset: number): number | undefined {
    return this.#entries.findLast((entry) => entry.startOffset <= offset)?.epoch
  }

  /** Removes the epochs that start at or after `endOffset`. */
  truncateFromEnd(endOffset: number): void {
    this.#removeLastWhile((entry) => entry.startOffset >= endOffset)
  }

  /** Removes the epochs that ended before `startOffset`, and moves the start of the first remaining one there. */
  truncateFromStart(startOffset: number): void {
    const first = this.#entries.findLastIndex((entry) => entry.startOffset <= startOffset)
    if (first === -1 || (first === 0 && this.#entries[0]!.startOffset === startOffset)) return
    this.#entries.splice(0, first + 1, { epoch: this.#entries[first]!.epoch, startOffset })
    this.#dirty = true
  }

  clear(): void {
    if (this.#entries.length === 0) return
    this.#entries = []
    this.#dirty = true
  }

  /** Replaces the file atomically if the entries have changed. */
  flush(done: DiskCallback): void {
    if (!this.#dirty && !this.#writing) {
      done(null)
      return
    }
    this.#waiting.push(done)
    this.#write()
  }

  /** Makes the next flush replace the file, because its content may not be durable. */
  markUnsynced(): void {
    if (this.#entries.length > 0) this.#dirty = true
  }

  /** Returns the file if it is out of date, and leaves it to the caller to write. */
  takeFile(): readonly { readonly path: string; readonly content: Buffer }[] {
    if (!this.#dirty || this.#writing) return []
    this.#dirty = false
    return [{ path: this.path, content: Buffer.from(format(this.#entries)) }]
  }

  /** Stops writing the file: the path may soon belong to a recreated topic. */
  takeOffline(): void {
    this.#isOffline = true
  }

  // Runs one replacement at a time, and repeats until the file is current.
  #write(): void {
    if (this.#writing) return
    if (!this.#dirty || this.#isOffline) {
      for (const done of this.#waiting.splice(0)) done(this.#error)
      return
    }
    this.#writing = true
    this.#dirty = false
    this.disk.replaceFile(this.path, Buffer.from(format(this.#entries)), (error) => {
      this.#writing = false
      this.#error = error
      if (error !== null) this.#dirty = false
      this.#write()
    })
  }

  #removeLastWhile(matches: (entry: EpochEntry) => boolean): void {
    while (this.#entries.length > 0 && matches(this.#entries.at(-1)!)) {
      this.#entries.pop()
      this.#dirty = true
    }
  }
}

function format(entries: readonly EpochEntry[]): string {
  const lines = entries.map(({ epoch, startOffset }) => `${epoch} ${startOffset}\n`)
  return `${FORMAT_VERSION}\n${entries.length}\n${lines.join('')}`
}

function parse(text: string): EpochEntry[] | undefined {
  const [version, count, ...lines] = text.split('\n').filter((line) => line !== '')
  if (Number(version) !== FORMAT_VERSION || Number(count) !== lines.length) return undefined
  const entries = lines.map((line) => {
    const [epoch, startOffset] = line.trim().split(/\s+/).map(Number)
    return { epoch: epoch ?? Number.NaN, startOffset: startOffset ?? Number.NaN }
  })
  const isSane = entries.every((entry) => entry.epoch >= 0 && entry.startOffset >= 0)
  return isSane ? entries : undefined
}
