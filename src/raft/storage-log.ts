import { AppendOrigin, type Log } from '../storage/log/log.ts'
import { isPromise } from '../util/is-promise.ts'
import type { EpochStart } from './core/epoch-history.ts'
import type { Done, RaftLog } from './storage.ts'

/**
 * Adapts a partition log to {@link RaftLog}. An append completes once it is synced. Only one sync
 * runs at a time, and the appends written meanwhile share the next one.
 */
export class StorageLog implements RaftLog {
  /** Written and waiting for the next sync. */
  #written: Done[] = []
  #syncing = false
  private readonly log: Log
  private readonly rollBytes

  constructor(log: Log, rollBytes = Number.POSITIVE_INFINITY) {
    this.log = log
    this.rollBytes = rollBytes
  }

  get startOffset(): number {
    return this.log.logStartOffset
  }

  get endOffset(): number {
    return this.log.logEndOffset
  }

  get size(): number {
    return this.log.size
  }

  epochs(): EpochStart[] {
    const starts: EpochStart[] = []
    let startOffset = this.log.logStartOffset
    while (startOffset < this.log.logEndOffset) {
      const epoch = this.log.epochForOffset(startOffset)
      if (epoch === undefined) break
      starts.push({ epoch, startOffset })
      startOffset = this.log.endOffsetForEpoch(epoch).endOffset
    }
    return starts
  }

  assignEpoch({ epoch, startOffset }: EpochStart): void {
    this.log.assignEpochStartOffset(epoch, startOffset)
  }

  append(batch: Buffer, epoch: number, done: Done): void {
    this.#rollIfFull()
    this.log.append(batch, epoch, AppendOrigin.RAFT_LEADER, (error) => this.#onWritten(error, done))
  }

  appendFetched(batches: Buffer, done: Done): void {
    this.#rollIfFull()
    this.log.appendAsFollower(batches, (error) => this.#onWritten(error, done))
  }

  #rollIfFull(): void {
    if (this.log.activeSegmentSize >= this.rollBytes) this.log.roll()
  }

  #onWritten(error: Error | null, done: Done): void {
    if (error) {
      done(error)
      return
    }
    this.#written.push(done)
    this.#sync()
  }

  #sync(): void {
    if (this.#syncing || this.#written.length === 0) return
    this.#syncing = true
    const waiting = this.#written
    this.#written = []
    this.log.flush((error) => {
      for (const done of waiting) done(error)
      this.#syncing = false
      this.#sync()
    })
  }

  read(offset: number, maxBytes: number, upToOffset: number): Buffer | Promise<Buffer> {
    const slice = this.log.read(offset, maxBytes, upToOffset, true)
    return isPromise(slice) ? slice.then(copyOf) : copyOf(slice)
  }

  sync(done: Done): void {
    this.log.flush(done)
  }

  truncateTo(offset: number, done: Done): void {
    this.log.truncateTo(offset, (error) => {
      if (error) done(error)
      else this.log.flush(done)
    })
  }

  truncateFullyAndStartAt(offset: number, done: Done): void {
    this.log.truncateFullyAndStartAt(offset, (error) => {
      if (error) done(error)
      else this.log.flush(done)
    })
  }

  updateHighWatermark(offset: number): void {
    this.log.updateHighWatermark(offset)
  }

  advanceStart(offset: number): void {
    this.log.advanceLogStartOffset(offset)
    this.log.deleteOldSegments()
  }

  close(done: Done): void {
    this.log.close(done)
  }
}

function copyOf(slice: { readonly records: Buffer; release(): void }): Buffer {
  const bytes = Buffer.from(slice.records)
  slice.release()
  return bytes
}
