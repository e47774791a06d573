import type { Logger } from '../env/logger.ts'
import type { CommittedBatch, LeaderAndEpoch, RaftListener, Snapshot } from '../raft/client.ts'
import { isError } from '../util/realms.ts'
import type { MetadataDelta } from './delta.ts'
import type { MetadataImage } from './image.ts'
import { imageDifference } from './image-difference.ts'
import { MetadataState } from './metadata-state.ts'
import { decodeRecord, type MetadataRecord } from './record.ts'
import { TransactionReplay } from './transaction-replay.ts'

/**
 * Receives metadata updates (Kafka's `MetadataPublisher`). Publishers are called in log order, one at a time,
 * in order of installation, and must not throw.
 */
export interface MetadataPublisher {
  /**
   * Called after `delta` has been applied to `image`. The first call delivers the complete state. Also called
   * for a batch that changes nothing (a NoOpRecord), because the provenance advances.
   */
  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void
  /** Called before a committed batch is replayed, including batches inside a metadata transaction. */
  onBatchCommitted?(batch: CommittedBatch): void
  /** Called when the quorum's leader (the active controller) or epoch changes. */
  onControllerChange?(leader: LeaderAndEpoch): void
  /** Called when everything before `endOffset` is published and nothing later is known to be committed. */
  onReached?(endOffset: number): void
}

export interface MetadataLoaderOptions {
  readonly clusterId: string
  /** Whether to apply the topic configs that Apache Kafka 4 ignores (default: false). */
  readonly keepsRemovedConfigs?: boolean
  readonly logger: Logger
  /**
   * Called when the log is corrupt or unsupported and cannot be replayed. This is fatal for the node; the
   * loader ignores all further input.
   */
  readonly onFault: (error: Error) => void
}

/** Replays the metadata log and notifies the publishers (Kafka's `MetadataLoader`). */
export class MetadataLoader implements RaftListener {
  #state: MetadataState
  #replay: TransactionReplay
  #failed = false
  #leader: LeaderAndEpoch | undefined
  #reached = -1
  readonly #publishers: MetadataPublisher[] = []
  readonly #expected = new WeakMap<readonly Buffer[], readonly MetadataRecord[]>()
  private readonly options: MetadataLoaderOptions

  constructor(options: MetadataLoaderOptions) {
    this.options = options
    this.#state = new MetadataState(options.clusterId, options.keepsRemovedConfigs)
    this.#replay = new TransactionReplay(this.#state)
  }

  /** The committed state, excluding any unfinished metadata transaction. */
  get image(): MetadataImage {
    return this.#state
  }

  /** Whether the committed log ends inside a metadata transaction. */
  get inTransaction(): boolean {
    return this.#replay.inTransaction
  }

  /** Returns a mutable copy of the committed state. */
  copyState(): MetadataState {
    return this.#state.copy()
  }

  /** Caches the records of a batch that this node appends, so that they need no decoding on commit. */
  expect(batch: readonly Buffer[], records: readonly MetadataRecord[]): void {
    this.#expected.set(batch, records)
  }

  install(publisher: MetadataPublisher): void {
    this.#publishers.push(publisher)
    if (this.#state.provenance.offset >= 0) {
      const empty = new MetadataState(this.options.clusterId, this.options.keepsRemovedConfigs)
      publisher.onMetadataUpdate(imageDifference(empty, this.#state), this.#state)
    }
    if (this.#leader) publisher.onControllerChange?.(this.#leader)
    if (this.#reached >= 0) publisher.onReached?.(this.#reached)
  }

  remove(publisher: MetadataPublisher): void {
    const index = this.#publishers.indexOf(publisher)
    if (index >= 0) this.#publishers.splice(index, 1)
  }

  handleLoadSnapshot(snapshot: Snapshot): void {
    if (this.#failed) return
    const before = this.#state
    const state = new MetadataState(this.options.clusterId, this.options.keepsRemovedConfigs)
    this.#guard(`the snapshot at offset ${snapshot.id.offset}`, () => {
      // The records in the initial snapshot are only proposed: the first leader appends its own.
      for (const batch of snapshot.id.offset === 0 ? [] : snapshot.batches()) {
        for (const record of batch) state.replay(decodeRecord(record))
      }
      state.provenance = {
        offset: snapshot.id.offset - 1,
        epoch: snapshot.id.epoch,
        timestampMs: snapshot.lastContainedLogTimestamp,
      }
      state.takeDelta()
      this.#state = state
      this.#replay = new TransactionReplay(state)
      this.#publish(imageDifference(before, state))
    })
  }

  handleCommit(batch: CommittedBatch): void {
    if (this.#failed) return
    for (const publisher of this.#publishers) publisher.onBatchCommitted?.(batch)
    this.#guard(`the batch at offset ${batch.baseOffset}`, () => {
      const records = this.#expected.get(batch.records) ?? batch.records.map(decodeRecord)
      for (const record of records) this.#replay.replay(record)
      // A partial transaction must not be published or included in a snapshot.
      if (this.#replay.inTransaction) return
      this.#state.provenance = {
        offset: batch.baseOffset + batch.records.length - 1,
        epoch: batch.epoch,
        timestampMs: batch.appendTimestamp,
      }
      this.#publish(this.#state.takeDelta())
    })
  }

  handleLeaderChange(leader: LeaderAndEpoch): void {
    if (this.#failed) return
    this.#leader = leader
    for (const publisher of this.#publishers) publisher.onControllerChange?.(leader)
  }

  handleReached(endOffset: number): void {
    if (this.#failed) return
    this.#reached = endOffset
    for (const publisher of [...this.#publishers]) publisher.onReached?.(endOffset)
  }

  #publish(delta: MetadataDelta): void {
    for (const publisher of [...this.#publishers]) publisher.onMetadataUpdate(delta, this.#state)
  }

  #guard(what: string, replay: () => void): void {
    try {
      replay()
    } catch (error) {
      this.#failed = true
      const fault = isError(error) ? error : new Error(String(error))
      this.options.logger.error({ err: fault }, `Cannot replay ${what} of the metadata log`)
      this.options.onFault(fault)
    }
  }
}
