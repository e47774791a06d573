import type { Disk } from '../../env/disk/disk.ts'
import type { Logger } from '../../env/logger.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { memoryFullMessage } from '../../protocol/memory-full.ts'
import type { Log } from '../log/log.ts'

/** Rejects a batch without taking its log offline. Produce responses include the message. */
export class MemoryFullError extends KafkaError {
  constructor(totalBytes: number) {
    super(ErrorCode.KAFKA_STORAGE_ERROR, memoryFullMessage(totalBytes))
  }
}

/**
 * Limits what producers may add to a memory store. Other writes (offsets, transaction markers,
 * metadata, replication) are exempt, so that clients can still read and delete data.
 */
export class MemoryQuota {
  /** Retention could not free any space in this event-loop iteration. */
  #isExhausted = false
  #hasWarned = false
  private readonly disk: Disk
  private readonly logger: Logger
  private readonly logs: () => Iterable<Log>

  constructor(disk: Disk, logger: Logger, logs: () => Iterable<Log>) {
    this.disk = disk
    this.logger = logger
    this.logs = logs
  }

  /**
   * Applies retention if the store is full.
   *
   * @throws MemoryFullError if it is still full
   */
  requireSpace(): void {
    if (this.#isFull && !this.#isExhausted) {
      for (const log of this.logs()) {
        // After DeleteRecords has emptied a log, its active segment still holds the records.
        if (log.isQuiet && log.logStartOffset === log.logEndOffset) log.roll()
        log.deleteOldSegments()
      }
    }
    if (!this.#isFull) {
      this.#hasWarned = false
      return
    }
    if (!this.#isExhausted) {
      this.#isExhausted = true
      this.disk.atTurnEnd(() => {
        this.#isExhausted = false
      })
    }
    const error = new MemoryFullError(this.disk.space('/').totalBytes)
    // Some clients, such as kafkajs, show only the error code.
    if (!this.#hasWarned) this.logger.warn({ config: 'memoryBytes' }, error.message)
    this.#hasWarned = true
    throw error
  }

  get #isFull(): boolean {
    return this.disk.space('/').usableBytes === 0
  }
}
