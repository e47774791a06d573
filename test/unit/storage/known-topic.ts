import { batchesOf, lastOffset } from '../../../src/protocol/records/batch.js'
import type { Log } from '../../../src/storage/log.js'
import type { LogConfig } from '../../../src/storage/log-config.js'
import type { LogManager } from '../../../src/storage/log-manager.js'
import { copiedRecords } from './cleaner/cleaner-fixture.js'
import { MEGABYTE } from './storage-fixture.js'

/** An acknowledged record. */
export interface Known {
  readonly isFirstOfBatch: boolean
  readonly key: string
  readonly value: string
  readonly timestamp: number
  /** A younger record of the key was appended: compaction may take this one. */
  isStale: boolean
}

export interface Found {
  readonly value: string
  readonly timestamp: number
}

/** A topic of one partition, and what is known of its records. */
export class KnownTopic {
  log!: Log
  #generation = 0
  /** By offset. Those that were acknowledged, and whatever became of them since. */
  records = new Map<number, Known>()
  /** What the log's start was moved to by request. */
  deletedTo = 0
  /** Everything before it survives a crash. */
  safeTo = 0
  /** Where it ended whenever a process began. */
  readonly openedAt = new Set<number>()
  /** Truncations under way, and all there ever were. */
  cuts = 0
  cutsBegun = 0
  constructor(
    readonly name: string,
    readonly config: LogConfig,
  ) {}

  /** As {@link safeTo}, but a cut may have made what compaction has taken the end of the log. */
  get lowestSafeEnd(): number {
    let end = this.safeTo
    while (this.config.compact && this.records.get(end - 1)?.isStale) end--
    return end
  }

  open(manager: LogManager): void {
    const topicId = `${this.name}-${this.#generation}`.padEnd(22, 'A')
    const id = { topic: this.name, partition: 0 }
    // A crash may have brought back the log of a topic that was deleted.
    const found = manager.log(this.name, 0)
    if (found?.topicId !== undefined && found.topicId !== topicId) manager.deleteLog(this.name, 0)
    this.log = manager.getOrCreateLog(id, { topicId, config: this.config })
    this.log.updateHighWatermark(this.log.logEndOffset)
    this.cuts = 0
  }

  recreate(manager: LogManager): void {
    manager.deleteLog(this.name, 0)
    this.#generation++
    this.forgetFrom(0)
    this.open(manager)
  }

  /** From now on it may come about. */
  beginCut(offset: number): void {
    this.cuts++
    this.cutsBegun++
    this.safeTo = Math.min(this.safeTo, offset)
  }

  forgetFrom(offset: number): void {
    for (const at of [...this.records.keys()]) if (at >= offset) this.records.delete(at)
    this.safeTo = Math.min(this.safeTo, offset)
    this.deletedTo = Math.min(this.deletedTo, offset)
  }
}

/** A log's records by offset. */
export async function recordsOf(log: Log): Promise<Map<number, Found>> {
  const found = new Map<number, Found>()
  for (let offset = log.logStartOffset; offset < log.highWatermark; ) {
    const slice = await log.read(offset, MEGABYTE, log.highWatermark, true)
    for (const at of batchesOf(slice.records)) {
      for (const record of copiedRecords(slice.records, at)) {
        const { offset, timestamp, value } = record
        if (offset >= log.logStartOffset) found.set(offset, { timestamp, value: String(value) })
      }
      offset = lastOffset(slice.records, at) + 1
    }
    const isEnd = slice.records.length === 0
    slice.release()
    if (isEnd) break
  }
  return found
}
