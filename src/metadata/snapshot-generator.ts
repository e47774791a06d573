import type { Logger } from '../env/logger.ts'
import { type Clock, pause, type Timer } from '../env/time/clock.ts'
import { HEADER_SIZE } from '../protocol/records/batch.ts'
import type { CommittedBatch, RaftClient } from '../raft/client.ts'
import type { MetadataDelta } from './delta.ts'
import type { MetadataImage } from './image.ts'
import type { MetadataPublisher } from './loader.ts'
import { encodeRecord } from './record.ts'
import { snapshotRecords } from './snapshot-records.ts'

/** Kafka's `RecordsBatchWriter.MAX_RECORDS_PER_BATCH`. */
const RECORDS_PER_BATCH = 1024
/** Number of records to encode before yielding to the event loop: about 1 ms of work. */
const RECORDS_PER_YIELD = 256
/** The minimum size in bytes of a record without its value. */
const RECORD_OVERHEAD = 7

export interface SnapshotGeneratorOptions {
  readonly raft: Pick<RaftClient, 'createSnapshot' | 'latestSnapshotId' | 'logEndOffset'>
  readonly clock: Clock
  readonly logger: Logger
  /** `metadata.log.max.record.bytes.between.snapshots` */
  readonly maxRecordBytes: number
  /** `metadata.log.max.snapshot.interval.ms`; 0 disables time-based snapshots. */
  readonly maxIntervalMs: number
  /** `metadata.max.idle.interval.ms` */
  readonly idleIntervalMs?: number
}

/** Writes a metadata snapshot when a size or time threshold is reached (Kafka's `SnapshotGenerator`). */
export class SnapshotGenerator implements MetadataPublisher {
  #bytes = 0
  #image: MetadataImage | undefined
  #timer: Timer | undefined
  #writing: Promise<void> | undefined
  #closed = false
  /** The log end offset at startup, until a later record has been replayed. */
  #startupEndOffset: number | undefined
  private readonly options: SnapshotGeneratorOptions

  constructor(options: SnapshotGeneratorOptions) {
    this.options = options
    this.#startupEndOffset = options.raft.logEndOffset
  }

  onBatchCommitted(batch: CommittedBatch): void {
    this.#bytes += HEADER_SIZE
    for (const record of batch.records) this.#bytes += RECORD_OVERHEAD + record.length
  }

  onMetadataUpdate(_delta: MetadataDelta, image: MetadataImage): void {
    if (this.#closed) return
    const first = this.#image === undefined
    this.#image = image
    if (first) this.#startTimer()
    if (this.#startupEndOffset !== undefined) {
      // One snapshot covers the whole existing log, so that the next start replays none of it.
      if (image.provenance.offset < this.#startupEndOffset) return
      // The interval continues across restarts. The no-op records measure the earlier uptime.
      const { raft, idleIntervalMs = 0 } = this.options
      const replayed = Math.max(0, this.#startupEndOffset - (raft.latestSnapshotId?.offset ?? 0))
      this.#startupEndOffset = undefined
      this.#startTimer(replayed * idleIntervalMs)
    }
    if (this.#bytes >= this.options.maxRecordBytes) this.#generate('size threshold reached')
  }

  /** Stops the generator and waits for any snapshot in progress. */
  async close(): Promise<void> {
    this.#closed = true
    this.#timer?.cancel()
    await this.#writing
  }

  #startTimer(elapsedMs = 0): void {
    const { clock, maxIntervalMs } = this.options
    if (maxIntervalMs <= 0 || this.#closed) return
    this.#timer?.cancel()
    this.#timer = clock.after(Math.max(0, maxIntervalMs - elapsedMs), () =>
      this.#generate('time threshold reached'),
    )
  }

  #generate(reason: string): void {
    this.#startTimer()
    if (this.#writing || this.#closed || !this.#image) return
    this.#bytes = 0
    this.#writing = this.#write(this.#image, reason)
      .catch((error: unknown) => {
        this.options.logger.error({ err: error }, 'Failed to write a metadata snapshot')
      })
      .finally(() => {
        this.#writing = undefined
      })
  }

  async #write(image: MetadataImage, reason: string): Promise<void> {
    const { offset, epoch, timestampMs } = image.provenance
    const id = { offset: offset + 1, epoch }
    const { raft, clock, logger } = this.options
    if (raft.latestSnapshotId?.offset === id.offset) return
    const writer = raft.createSnapshot(id, timestampMs)
    if (!writer) return
    try {
      let batch: Buffer[] = []
      for (const record of snapshotRecords(image.copy())) {
        batch.push(encodeRecord(record))
        if (batch.length === RECORDS_PER_BATCH) {
          writer.append(batch)
          batch = []
        }
        if (batch.length % RECORDS_PER_YIELD === 0) await pause(clock, 0)
      }
      if (batch.length > 0) writer.append(batch)
      await writer.freeze()
      logger.info({ ...id, reason }, 'Wrote a metadata snapshot')
    } finally {
      writer.close()
    }
  }
}
