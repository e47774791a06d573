import type { DiskCallback, DiskError } from '../../env/disk/disk.ts'
import { queueMicrotask } from '../../env/time/machine-time.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import type { LogSegment } from '../segment/segment.ts'
import type { AppendCallback, LogAppendInfo } from './log.ts'
import type { LogContext } from './log-context.ts'

/** An append that has not been written yet. */
export interface PendingAppend {
  /** Undefined for a duplicate, which only waits for the appends before it. */
  readonly bytes: Buffer | undefined
  readonly segment: LogSegment
  /** The log end offset after this append. */
  readonly endOffset: number
  readonly info: LogAppendInfo
  readonly done: AppendCallback
}

/**
 * Number of queued appends that triggers a write before the end of the event-loop iteration. Otherwise many
 * synchronous clients and the broker would alternate instead of working in parallel.
 */
export const FULL_GROUP = 8
/**
 * Number of queued bytes that triggers an early write. Below it, validating the batches of all sockets first
 * and writing them together is faster.
 */
export const FULL_GROUP_BYTES = 256 * 1024
/**
 * The same threshold for a log that is being read. Fetch responses lengthen each iteration, and an earlier
 * acknowledgement lets the producer send more in the meantime.
 */
export const FULL_FOLLOWED_GROUP_BYTES = 64 * 1024
/** Number of writes after a read for which a log counts as being read. */
export const FOLLOWED_WRITES = 16

/** The log's callbacks for an {@link AppendQueue}. */
export interface AppendQueueOwner {
  /** Called when the appends up to this offset have been written. */
  written(endOffset: number): void
  /** Returns whether the data must be synced before it is acknowledged (`flush.messages`). */
  mustSync(endOffset: number): boolean
  /** Syncs the segment, which is written up to `endOffset`, and all earlier segments. */
  syncWritten(segment: LogSegment, endOffset: number, done: DiskCallback): void
  /** Handles a failed write, and returns the error for all pending appends. */
  failed(error: Error): KafkaError
}

/**
 * Group commit: writes the appends of one event-loop iteration together. Only one write is in flight, so
 * appends complete in submission order.
 */
export class AppendQueue {
  #pending: PendingAppend[] = []
  /** Bytes that wait for the end of the event-loop iteration. */
  #pendingBytes = 0
  #followedWrites = 0
  #inFlight: PendingAppend[] = []
  #isWriting = false
  #pauses = 0
  #isScheduled = false
  #isLooping = false
  #failure: KafkaError | undefined
  readonly #whenIdle: (() => void)[] = []
  private readonly context: Pick<LogContext, 'atTurnEnd'>
  private readonly owner: AppendQueueOwner

  constructor(context: Pick<LogContext, 'atTurnEnd'>, owner: AppendQueueOwner) {
    this.context = context
    this.owner = owner
  }

  get isIdle(): boolean {
    return this.#canWrite && this.#pending.length === 0
  }

  get #canWrite(): boolean {
    return !this.#isWriting && this.#pauses === 0
  }

  submit(append: PendingAppend): void {
    this.#pending.push(append)
    if (!this.#canWrite) return
    const fullBytes = this.#followedWrites > 0 ? FULL_FOLLOWED_GROUP_BYTES : FULL_GROUP_BYTES
    const hadFewBytes = this.#pendingBytes < fullBytes
    this.#pendingBytes += append.bytes?.length ?? 0
    const hasManyBytes = hadFewBytes && this.#pendingBytes >= fullBytes
    // A microtask lets the caller add further appends to the group.
    if (this.#pending.length === FULL_GROUP || hasManyBytes) queueMicrotask(this.#onGroupFull)
    if (this.#isScheduled) return
    this.#isScheduled = true
    this.context.atTurnEnd(this.#onTurnEnd)
  }

  /** Holds back writes until the returned function is called. */
  pause(): () => void {
    this.#pauses++
    return () => {
      this.#pauses--
      // The caller may be in the middle of an append.
      this.context.atTurnEnd(() => this.#writeAll())
    }
  }

  /** Records that the log is being read. */
  noteRead(): void {
    this.#followedWrites = FOLLOWED_WRITES
  }

  /** Fails all pending and future appends. */
  fail(failure: KafkaError): void {
    this.#failure ??= failure
  }

  /** Writes the queued appends now, and calls `task` when none is pending. */
  whenIdle(task: () => void): void {
    this.#whenIdle.push(task)
    this.#writeAll()
  }

  readonly #onTurnEnd = (): void => {
    this.#isScheduled = false
    this.#writeAll()
  }

  readonly #onGroupFull = (): void => this.#writeAll()

  #writeAll(): void {
    if (this.#isLooping) return
    this.#isLooping = true
    while (this.#canWrite && this.#pending.length > 0) this.#writeGroup()
    this.#isLooping = false
    while (this.isIdle && this.#whenIdle.length > 0) this.#whenIdle.shift()!()
  }

  // Writes the queued appends of one segment.
  #writeGroup(): void {
    const { segment } = this.#pending[0]!
    const end = this.#pending.findIndex((append) => append.segment !== segment)
    const group = end === -1 ? this.#pending : this.#pending.splice(0, end)
    if (end === -1) this.#pending = []
    this.#pendingBytes = 0
    if (this.#followedWrites > 0) this.#followedWrites--
    this.#inFlight = group
    this.#isWriting = true
    const buffers: Buffer[] = []
    for (const { bytes } of group) if (bytes !== undefined) buffers.push(bytes)
    if (this.#failure !== undefined || buffers.length === 0) this.#complete(null)
    else segment.write(buffers, this.#onWritten)
  }

  readonly #onWritten = (error: DiskError | null): void => {
    const last = this.#inFlight[this.#inFlight.length - 1]!
    // The log may have been deleted during the write.
    if (error === null && this.#failure === undefined && this.owner.mustSync(last.endOffset)) {
      this.owner.syncWritten(last.segment, last.endOffset, this.#complete)
    } else this.#complete(error)
  }

  readonly #complete = (error: DiskError | null): void => {
    const group = this.#inFlight
    this.#inFlight = []
    this.#isWriting = false
    if (error !== null) this.#failure ??= this.owner.failed(error)
    if (this.#failure === undefined) this.#advance(group)
    const failure = this.#failure ?? null
    for (const { done, info } of group) done(failure, info)
    this.#writeAll()
  }

  #advance(group: readonly PendingAppend[]): void {
    for (const { segment, bytes } of group) {
      if (bytes !== undefined) segment.written(bytes)
    }
    try {
      this.owner.written(group[group.length - 1]!.endOffset)
    } catch (error) {
      this.#failure ??= this.owner.failed(error as Error)
    }
  }
}
