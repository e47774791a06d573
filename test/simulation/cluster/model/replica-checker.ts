import type { Clock } from '../../../../src/env/time/clock.ts'
import {
  lastOffset,
  nextOffset,
  partitionLeaderEpoch,
} from '../../../../src/protocol/records/index.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import type { Counters } from '../counters.ts'
import type { BatchListener } from '../observer.ts'
import { describeBatch, readBatches, recordsIn } from './batch.ts'
import { checkLastStableOffset } from './check-last-stable-offset.ts'
import { checkRecords } from './check-records.ts'
import { checkRetention } from './check-retention.ts'
import type { PartitionHistory } from './partition-history.ts'

export interface ReplicaContext {
  /** The broker's clock. */
  readonly clock: Clock
  readonly counters: Counters
  readonly trace: ((line: string) => void) | undefined
  readonly onAppended: BatchListener
  readonly onTruncation: () => void
}

/** Compares one open log with the history of its partition, and extends that history. */
export class ReplicaChecker {
  /** The replica has held the committed records below this offset, and must not lose them. */
  committedEnd: number
  /** The part of {@link committedEnd} that must survive a power failure. */
  flushedEnd = 0
  #checkedEnd = 0
  /** The log end offset at the last load or truncation. */
  #rebuiltAt = 0
  #previous: LogState | undefined
  readonly log: PartitionLog
  readonly history: PartitionHistory
  private readonly name: string
  private readonly context: ReplicaContext

  /** @param survivingEnd the committed offset that the previous process left on this disk */
  constructor(
    log: PartitionLog,
    history: PartitionHistory,
    name: string,
    context: ReplicaContext,
    survivingEnd: number,
  ) {
    this.log = log
    this.history = history
    this.name = name
    this.context = context
    this.committedEnd = survivingEnd
  }

  /** Checks the changes since the last event. */
  check(): void {
    const { log, history } = this
    // A truncation spans several events. Consumers check the reads that overlap with it.
    if (!log.availability.isWritable) return
    const previous = this.#previous
    if (previous !== undefined && isUnchanged(log, previous)) return
    this.#previous = stateOf(log)
    const isRebuilt = log.truncations !== previous?.truncations
    if (isRebuilt) this.#rebuiltAt = log.logEndOffset
    if (isRebuilt || log.size < previous.size || log.cleanedTo !== previous.cleanedTo) {
      this.#checkedEnd = 0
    }
    this.context.trace?.(`${this.name}: ${describeLog(log)}`)
    if (previous !== undefined) this.#count(previous)
    if (!isRebuilt) this.#reportAppends(previous.logEndOffset)
    this.extendHistory()
    this.#checkStart()
    this.#checkEnd()
    this.#checkRecords()
    checkLastStableOffset(history, log, Math.max(this.#rebuiltAt, this.committedEnd), this.name)
    if (log.config.compact) {
      history.compactableEnd = Math.max(history.compactableEnd, log.lastStableOffset)
    }
  }

  /**
   * Describes the first committed batch from `offset` on that every leader must have. A leader that has copied a
   * compacted log lacks the epochs of the removed batches, so its followers may set those aside.
   */
  findCommittedFrom(offset: number): string | undefined {
    const found = readBatches(this.log, offset, this.log.logEndOffset).find((batch) => {
      if (lastOffset(batch, 0) >= this.history.endOffset) return false
      if ([...recordsIn(batch)].every((record) => this.history.isCompactable(record.offset)))
        return false
      const committed = this.history.entries[lastOffset(batch, 0)]!.batch
      return partitionLeaderEpoch(committed, 0) === partitionLeaderEpoch(batch, 0)
    })
    return found && `${this.name} has the committed ${describeBatch(found)}`
  }

  #reportAppends(from: number): void {
    const { log, history } = this
    const endOf = (epoch = -1): number => history.appendedEnds.get(epoch) ?? 0
    if (log.logEndOffset <= Math.max(from, endOf(log.latestEpoch))) return
    for (const batch of readBatches(log, Math.max(from, history.endOffset), log.logEndOffset)) {
      const epoch = partitionLeaderEpoch(batch, 0)
      if (nextOffset(batch, 0) <= endOf(epoch)) continue
      history.appendedEnds.set(epoch, nextOffset(batch, 0))
      this.context.onAppended(batch, history)
    }
  }

  /** Adds the records below the high watermark to the history. */
  extendHistory(): void {
    const { log, history } = this
    if (log.highWatermark <= history.endOffset) return
    for (const batch of readBatches(log, history.endOffset, log.highWatermark)) {
      history.append(Buffer.from(batch))
    }
  }

  #checkStart(): void {
    const { log, history } = this
    if (log.logStartOffset <= history.deletableEnd) return
    const isRequested =
      history.requestedStarts.has(log.logStartOffset) && log.logStartOffset <= history.endOffset
    if (!isRequested) checkRetention(history, log, this.context.clock.now(), this.name)
    history.deletableEnd = log.logStartOffset
    this.context.counters[isRequested ? 'record deletions' : 'retention deletions']++
  }

  #checkEnd(): void {
    const { log, history } = this
    const from = Math.max(log.logEndOffset, history.deletableEnd)
    const source = `${this.name}, which ends at ${log.logEndOffset},`
    checkRecords(history, [], { from, to: this.committedEnd }, source)
    this.committedEnd = Math.min(Math.max(this.committedEnd, log.highWatermark), log.logEndOffset)
    this.flushedEnd = Math.min(this.committedEnd, log.recoveryPoint)
  }

  #checkRecords(): void {
    const { log, history, committedEnd: to } = this
    const from = Math.max(this.#checkedEnd, log.logStartOffset)
    if (from >= to) return
    const batches = readBatches(log, from, to)
    checkRecords(history, batches, { from, to }, this.name)
    for (const batch of batches) {
      const epoch = log.epochForOffset(lastOffset(batch, 0))
      // As in Kafka, a crash can restore an older log start offset, but not the epochs before the newer one.
      if (epoch === undefined && lastOffset(batch, 0) < history.deletableEnd) continue
      assertInvariant(
        'the leader epoch cache matches the log',
        epoch === partitionLeaderEpoch(batch, 0),
        () => {
          return `${this.name} reports epoch ${epoch} for ${describeBatch(batch)}`
        },
      )
    }
    // An older epoch for a compacted offset would hide a divergence from this replica's followers.
    for (let offset = from; offset < to; offset++) {
      const epoch = log.epochForOffset(offset) ?? -1
      if (epoch === -1 && offset < history.deletableEnd) continue
      const { batch } = history.entries[offset]!
      assertInvariant(
        'no leader epoch ends too late',
        epoch >= partitionLeaderEpoch(batch, 0),
        () => {
          return `${this.name} reports epoch ${epoch} for offset ${offset} of ${describeBatch(batch)}`
        },
      )
    }
    this.#checkedEnd = to
  }

  #count(previous: LogState): void {
    const { log } = this
    const { counters } = this.context
    if (log.logEndOffset < previous.logEndOffset) {
      counters.truncations++
      this.context.onTruncation()
    }
    if (log.recoveryPoint > previous.recoveryPoint) counters.flushes++
    if ((log.cleanedTo ?? 0) > (previous.cleanedTo ?? 0)) counters.compactions++
  }
}

const describeLog = (log: PartitionLog): string =>
  `start ${log.logStartOffset}, LSO ${log.lastStableOffset}, HW ${log.highWatermark}, ` +
  `end ${log.logEndOffset}, flushed ${log.recoveryPoint}, epoch ${log.latestEpoch}, ` +
  `segments ${log.files.segments.all.map((segment) => segment.baseOffset)}`

type LogState = ReturnType<typeof stateOf>

const stateOf = (log: PartitionLog) => ({
  logStartOffset: log.logStartOffset,
  logEndOffset: log.logEndOffset,
  highWatermark: log.highWatermark,
  recoveryPoint: log.recoveryPoint,
  truncations: log.truncations,
  cleanedTo: log.cleanedTo,
  config: log.config,
  size: log.size,
})

const isUnchanged = (log: PartitionLog, state: LogState): boolean =>
  log.logStartOffset === state.logStartOffset &&
  log.logEndOffset === state.logEndOffset &&
  log.highWatermark === state.highWatermark &&
  log.recoveryPoint === state.recoveryPoint &&
  log.truncations === state.truncations &&
  log.cleanedTo === state.cleanedTo &&
  log.config === state.config &&
  log.size === state.size
