import { invariant } from '../util/invariant.ts'
import { isPromise } from '../util/is-promise.ts'
import {
  type CommittedBatch,
  type LeaderAndEpoch,
  NO_LEADER,
  type OffsetAndEpoch,
  type RaftListener,
  type Snapshot,
} from './client.ts'

/** A leader change as reported to listeners. */
export interface LeaderChange {
  readonly leader: LeaderAndEpoch
  /** The start of this node's epoch, or undefined if it is not the leader. */
  readonly epochStartOffset: number | undefined
}

/** Notifies listeners of commits and leader changes. Each listener advances independently. */
export class Listeners {
  readonly #contexts: ListenerContext[] = []
  #committed: number
  private readonly source: CommittedSource

  /** @param committed the offset before which all records are known to be committed */
  constructor(source: CommittedSource, committed: number) {
    this.source = source
    this.#committed = committed
  }

  /**
   * The commit point reported so far. It trails the core's high watermark by the queued effects.
   */
  get committed(): number {
    return this.#committed
  }

  /** @param change undefined if a leader change is already queued for all listeners */
  add(listener: RaftListener, change: LeaderChange | undefined): void {
    const context = new ListenerContext(listener, this.source)
    this.#contexts.push(context)
    if (change !== undefined) context.leaderChanged(change.leader, change.epochStartOffset)
    context.committed(this.#committed)
  }

  remove(listener: RaftListener): void {
    const index = this.#contexts.findIndex((context) => context.listener === listener)
    if (index < 0) return
    this.#contexts[index]!.close()
    this.#contexts.splice(index, 1)
  }

  commit(highWatermark: number): void {
    this.#committed = Math.max(this.#committed, highWatermark)
    for (const context of [...this.#contexts]) context.committed(highWatermark)
  }

  leaderChanged({ leader, epochStartOffset }: LeaderChange): void {
    for (const context of [...this.#contexts]) context.leaderChanged(leader, epochStartOffset)
  }

  /** Stops all notifications. */
  close(): void {
    for (const context of this.#contexts) context.close()
  }
}

/** A contiguous range of committed records. */
export interface CommittedRun {
  /** The data batches in the range, in order. */
  readonly batches: readonly CommittedBatch[]
  /** The offset after the range. */
  readonly endOffset: number
}

/** The source of the snapshots and batches that a listener has not yet seen. */
export interface CommittedSource {
  logStart(): number
  latestSnapshotId(): OffsetAndEpoch | undefined
  openSnapshot(id: OffsetAndEpoch): Snapshot
  read(offset: number, highWatermark: number): CommittedRun | Promise<CommittedRun>
  /** Reports that a committed batch or a snapshot cannot be read. */
  fail(error: unknown): void
}

interface PendingLeaderChange {
  readonly leader: LeaderAndEpoch
  /** The listener must see all records before this offset first. */
  readonly seenOffset: number
}

/** Tracks one listener's position and delivers to it (Kafka's `ListenerContext`). */
class ListenerContext {
  #nextOffset = 0
  #started = false
  /** Whether a listener call or a read is in progress. */
  #busy = false
  #closed = false
  #highWatermark = -1
  #waiting = false
  #pendingChange: PendingLeaderChange | undefined
  #lastReported: LeaderAndEpoch = { leaderId: NO_LEADER, epoch: -1 }
  readonly listener: RaftListener
  private readonly source: CommittedSource

  constructor(listener: RaftListener, source: CommittedSource) {
    this.listener = listener
    this.source = source
  }

  close(): void {
    this.#closed = true
  }

  /**
   * @param epochStartOffset the start of this node's epoch, or undefined if it is not the leader
   */
  leaderChanged(leader: LeaderAndEpoch, epochStartOffset: number | undefined): void {
    // A leader does not know the commit point until a record of its own epoch commits.
    this.#pendingChange = {
      leader,
      seenOffset: epochStartOffset === undefined ? 0 : epochStartOffset + 1,
    }
    this.#deliver()
  }

  /** Delivers any new records up to the high watermark. */
  committed(highWatermark: number): void {
    this.#highWatermark = Math.max(this.#highWatermark, highWatermark)
    this.#deliver()
  }

  #deliver(): void {
    // A listener that appends from inside a callback would otherwise be called out of order.
    if (this.#busy) return
    this.#busy = true
    try {
      while (this.#step()) if (this.#closed) break
    } catch (error) {
      // The log is unreadable, or the listener failed to apply a record.
      this.#closed = true
      this.source.fail(error)
    }
    if (!this.#waiting) this.#busy = false
  }

  /** @returns whether more work may be ready */
  #step(): boolean {
    if (this.#closed) return false
    if (this.#reportLeader() || this.#loadSnapshot()) return true
    if (this.#nextOffset >= this.#highWatermark) {
      this.listener.handleReached?.(this.#nextOffset)
      return false
    }
    const run = this.source.read(this.#nextOffset, this.#highWatermark)
    if (isPromise(run)) {
      this.#await(run)
      return false
    }
    this.#deliverRun(run)
    return true
  }

  #await(promise: Promise<CommittedRun>): void {
    this.#waiting = true
    const resume = (action: () => void): void => {
      this.#waiting = false
      try {
        if (!this.#closed) action()
      } catch (error) {
        this.#closed = true
        this.source.fail(error)
      }
      this.#busy = false
      this.#deliver()
    }
    promise.then(
      (run) => resume(() => this.#isBehind() || this.#deliverRun(run)),
      // The records may have been deleted after a snapshot.
      (error) => resume(() => this.#isBehind() || this.source.fail(error)),
    )
  }

  #isBehind(): boolean {
    return this.#nextOffset < this.source.logStart()
  }

  #deliverRun(run: CommittedRun): void {
    invariant(run.endOffset > this.#nextOffset, 'metadata replay offsets increase')
    for (const batch of run.batches) {
      if (this.#closed) return
      this.#nextOffset = batch.baseOffset + batch.records.length
      this.listener.handleCommit(batch)
    }
    this.#nextOffset = Math.max(this.#nextOffset, run.endOffset)
  }

  #reportLeader(): boolean {
    const change = this.#pendingChange
    if (!change || this.#nextOffset < change.seenOffset) return false
    this.#pendingChange = undefined
    const { leaderId, epoch } = this.#lastReported
    if (leaderId === change.leader.leaderId && epoch === change.leader.epoch) return true
    this.#lastReported = change.leader
    this.listener.handleLeaderChange(change.leader)
    return true
  }

  #loadSnapshot(): boolean {
    const id = this.source.latestSnapshotId()
    const needed = this.#isBehind() || !this.#started
    this.#started = true
    if (!needed || !id) return false
    this.#nextOffset = id.offset
    this.listener.handleLoadSnapshot(this.source.openSnapshot(id))
    return true
  }
}
