import type { OffsetAndEpoch } from './client.ts'
import type { QuorumState } from './core/effects.ts'
import type { EpochStart } from './core/epoch-history.ts'

/** A completion callback. It is called once, possibly synchronously. */
export type Done = (error: Error | null) => void

/** The driver's view of the replicated log. Appends complete in order, after they are synced. */
export interface RaftLog {
  readonly startOffset: number
  readonly endOffset: number
  /** In bytes. */
  readonly size: number
  /**
   * Returns the epochs in the log from `startOffset` on. Empty if the first is unknown, because the
   * log start was advanced within a segment that still exists, or the first batch starts later.
   */
  epochs(): EpochStart[]
  /** Records the start of an epoch, discarding the entries for later offsets. */
  assignEpoch(start: EpochStart): void
  /** Appends one batch at the end, as the leader of `epoch`. */
  append(batch: Buffer, epoch: number, done: Done): void
  /** Appends fetched batches, preserving their offsets and epochs. */
  appendFetched(batches: Buffer, done: Done): void
  /**
   * Reads whole batches from the one containing `offset` up to `upToOffset`: at least one, then as
   * many as fit in `maxBytes`. The caller owns the returned bytes.
   */
  read(offset: number, maxBytes: number, upToOffset: number): Buffer | Promise<Buffer>
  /** Syncs all written data, including that of a previous process. */
  sync(done: Done): void
  /** Completes once the truncation is durable. */
  truncateTo(offset: number, done: Done): void
  /** Empties the log and restarts it at `offset`. Completes once that is durable. */
  truncateFullyAndStartAt(offset: number, done: Done): void
  updateHighWatermark(offset: number): void
  /** Deletes the records before `offset`, which must not exceed the high watermark. */
  advanceStart(offset: number): void
  close(done: Done): void
}

/** The file `quorum-state`. */
export interface QuorumStateStore {
  /** @throws Error if the file exists but cannot be read */
  read(): QuorumState | undefined
  /** Completes once the state is durable. */
  write(state: QuorumState, done: Done): void
}

/** A snapshot file being written. It is invisible until `freeze`. */
export interface SnapshotFile {
  readonly id: OffsetAndEpoch
  readonly size: number
  append(bytes: Buffer): void
  /** Publishes the snapshot durably. */
  freeze(done: Done): void
  discard(): void
}

/** The files `<offset>-<epoch>.checkpoint`. */
export interface SnapshotStore {
  /** Lists the complete snapshots, oldest first. */
  list(): OffsetAndEpoch[]
  /** Returns the size in bytes, or undefined if the snapshot does not exist. */
  size(id: OffsetAndEpoch): number | undefined
  read(id: OffsetAndEpoch, position: number, maxBytes: number): Buffer
  create(id: OffsetAndEpoch): SnapshotFile
  remove(id: OffsetAndEpoch): void
}

/** A replica's persistent storage. */
export interface RaftStorage {
  readonly log: RaftLog
  readonly quorumState: QuorumStateStore
  readonly snapshots: SnapshotStore
}
