import type { OffsetAndEpoch, Snapshot, SnapshotWriter } from './client.ts'
import {
  buildDataBatch,
  type ControlState,
  committedBatch,
  encodeSnapshotFooter,
  encodeSnapshotHeader,
  entryBatches,
  HEADER_BYTES_MAX,
  readControlState,
} from './records.ts'
import type { Done, SnapshotFile, SnapshotStore } from './storage.ts'
import type { VoterSet } from './voter-set.ts'

/** The retention of data that a newer snapshot covers. A negative value means no limit. */
export interface SnapshotRetention {
  /** The combined size of the log and snapshots (`metadata.max.retention.bytes`). */
  readonly bytes: number
  /** The age of a snapshot's newest record (`metadata.max.retention.ms`). */
  readonly ms: number
}

/** Kafka's defaults: 100 MiB, a week. */
export const defaultSnapshotRetention: SnapshotRetention = {
  bytes: 100 * 1024 * 1024,
  ms: 7 * 24 * 3600 * 1000,
}

/** Manages the local snapshots and the one being fetched from the leader. */
export class Snapshots {
  #ids: OffsetAndEpoch[]
  #fetching: SnapshotFile | undefined
  private readonly store: SnapshotStore
  private readonly retention: SnapshotRetention

  constructor(store: SnapshotStore, retention: SnapshotRetention) {
    this.store = store
    this.retention = retention
    this.#ids = store.list()
  }

  get latestId(): OffsetAndEpoch | undefined {
    return this.#ids.at(-1)
  }

  has(id: OffsetAndEpoch): boolean {
    return this.#ids.some((other) => other.offset === id.offset && other.epoch === id.epoch)
  }

  /** Reads the quorum state from a snapshot's header. */
  controlState(id: OffsetAndEpoch): ControlState {
    return readControlState(entryBatches(this.store.read(id, 0, HEADER_BYTES_MAX)))
  }

  /** Reads the whole snapshot into memory. */
  open(id: OffsetAndEpoch): Snapshot {
    const bytes = this.store.read(id, 0, Number.MAX_SAFE_INTEGER)
    const batches = entryBatches(bytes)
    const { lastContainedLogTimestamp } = readControlState(batches)
    return {
      id,
      lastContainedLogTimestamp,
      *batches() {
        for (const batch of batches) {
          const data = committedBatch(batch)
          if (data) yield data.records
        }
      },
    }
  }

  /**
   * @param voters written into the snapshot in a dynamic quorum
   * @param frozen called when the snapshot is complete
   */
  create(
    id: OffsetAndEpoch,
    lastContainedLogTimestamp: number,
    voters: VoterSet | undefined,
    now: () => number,
    frozen: (id: OffsetAndEpoch) => void,
  ): SnapshotWriter {
    const file = this.store.create(id)
    let nextOffset = voters ? 3 : 1
    let ended = false
    file.append(encodeSnapshotHeader(id.epoch, now(), lastContainedLogTimestamp, voters))
    return {
      id,
      append: (records) => {
        if (ended) throw new Error('the snapshot is already frozen or closed')
        file.append(
          buildDataBatch(records, { baseOffset: nextOffset, epoch: id.epoch, timestampMs: now() }),
        )
        nextOffset += records.length
      },
      freeze: () =>
        new Promise((resolve, reject) => {
          if (ended) throw new Error('the snapshot is already frozen or closed')
          ended = true
          file.append(encodeSnapshotFooter(id.epoch, now(), nextOffset))
          file.freeze((error) => {
            if (error) {
              reject(error)
              return
            }
            this.#add(id)
            frozen(id)
            resolve()
          })
        }),
      close: () => {
        if (!ended) file.discard()
        ended = true
      },
    }
  }

  #add(id: OffsetAndEpoch): void {
    if (!this.has(id)) this.#ids.push(id)
    this.#ids.sort((a, b) => a.offset - b.offset)
  }

  /**
   * Stores a chunk of the leader's snapshot.
   *
   * @throws Error if it does not follow the previous chunk
   */
  storeChunk(id: OffsetAndEpoch, position: number, bytes: Buffer): void {
    if (position === 0) {
      this.#fetching?.discard()
      this.#fetching = this.store.create(id)
    }
    if (this.#fetching?.size !== position) {
      throw new Error(
        `a chunk of snapshot ${id.offset}-${id.epoch} does not start at the end of the previous chunk`,
      )
    }
    this.#fetching.append(bytes)
  }

  /** Completes the fetched snapshot from its stored chunks. */
  install(id: OffsetAndEpoch, done: Done): void {
    const file = this.#fetching
    this.#fetching = undefined
    if (!file) {
      done(new Error(`no chunk of snapshot ${id.offset}-${id.epoch} has been stored`))
      return
    }
    file.freeze((error) => {
      if (!error) this.#add(id)
      done(error)
    })
  }

  size(id: OffsetAndEpoch): number | undefined {
    return this.has(id) ? this.store.size(id) : undefined
  }

  read(id: OffsetAndEpoch, position: number, maxBytes: number): Buffer {
    return this.store.read(id, position, maxBytes)
  }

  /** Deletes the snapshots before the offset. A snapshot fetch in progress is unaffected. */
  removeBefore(offset: number): void {
    for (const id of this.#ids) if (id.offset < offset) this.store.remove(id)
    this.#ids = this.#ids.filter((id) => id.offset >= offset)
  }

  /**
   * Returns the next log start once the oldest snapshot exceeds the retention time or size
   * (`KafkaRaftLog.maybeClean`). The latest snapshot is always retained.
   */
  nextLogStart(logSize: number, nowMs: number): OffsetAndEpoch | undefined {
    const [oldest, next] = this.#ids
    if (!oldest || !next) return undefined
    let total = logSize
    for (const id of this.#ids) total += this.store.size(id) ?? 0
    const { bytes, ms } = this.retention
    if (bytes >= 0 && total > bytes) return next
    if (ms < 0) return undefined
    const { lastContainedLogTimestamp } = this.controlState(oldest)
    return nowMs - lastContainedLogTimestamp > ms ? next : undefined
  }
}
