import type { Logger } from '../../env/logger.ts'
import type { WorkBudget } from '../../env/time/scheduler.ts'
import {
  batchesOf,
  ControlRecordType,
  controlRecordType,
  isControl,
  isTransactional,
  type LogRecord,
  NO_PRODUCER_ID,
  nextOffset,
  producerId,
  recordsOf,
} from '../../protocol/records/index.ts'
import { readIfRetained } from '../../storage/log/log.ts'
import { invariant } from '../../util/invariant.ts'
import { isPromise } from '../../util/is-promise.ts'
import type { Mutex } from '../../util/mutex.ts'
import type { CoordinatorLog } from './coordinator-log.ts'
import { type CoordinatorRecordTypes, decodeCoordinatorRecord } from './record.ts'
import type { StateMachine } from './state-machine.ts'

const MAX_READ_BYTES = 64 * 1024
/** Bytes replayed before yielding to the event loop. */
export const REPLAY_BYTES_PER_SLICE = 128 * 1024

/** Shared by the partitions of a coordinator. They load one at a time, so that each is ready as early as possible. */
export interface ReplayLimits {
  readonly lock: Mutex
  readonly budget: WorkBudget
}

export interface LogReplayOptions {
  readonly log: CoordinatorLog
  readonly machine: StateMachine
  readonly recordTypes: CoordinatorRecordTypes
  /** Maximum number of bytes per read (`offsets.load.buffer.size`). */
  readonly readBytes: number
  readonly limits: ReplayLimits
  readonly logger: Logger
}

/** Replays a partition's log into a state machine, slice by slice. */
export class LogReplay {
  #cancelled = false
  private readonly options: LogReplayOptions

  constructor(options: LogReplayOptions) {
    this.options = options
  }

  /** Stops the replay without calling `done`. */
  cancel(): void {
    this.#cancelled = true
  }

  /**
   * Replays the log. It does not yield if the log is short, cached and the only one loading.
   *
   * @param done called synchronously when the end of the log is reached
   * @returns rejects with a storage error or a record decoding error
   */
  async run(done: (endOffset: number) => void): Promise<void> {
    const { log, limits } = this.options
    if (log.logStartOffset >= log.logEndOffset) {
      done(log.logEndOffset)
      return
    }
    await limits.lock.run(() => this.#run(done))
  }

  async #run(done: (endOffset: number) => void): Promise<void> {
    const { log, limits } = this.options
    const readBytes = Math.min(this.options.readBytes, MAX_READ_BYTES)
    let offset = log.logStartOffset
    while (offset < log.logEndOffset && !this.#cancelled) {
      const read = readIfRetained(log, offset, () => log.read(offset, readBytes))
      const slice = isPromise(read) ? await read : read
      if (slice === undefined) {
        offset = log.logStartOffset
        continue
      }
      const from = offset
      const bytes = slice.records.length
      try {
        if (!this.#cancelled) offset = this.#replaySlice(slice.records, offset)
      } finally {
        slice.release()
      }
      invariant(offset >= from, 'coordinator replay offsets increase')
      if (offset === from) break
      const pause = limits.budget.spend(bytes)
      if (pause !== undefined) await pause
    }
    if (!this.#cancelled) done(Math.max(offset, log.logEndOffset))
  }

  /** @returns the offset after the last whole batch */
  #replaySlice(records: Buffer, from: number): number {
    let next = from
    for (const at of batchesOf(records)) {
      for (const record of recordsOf(records, at)) {
        // The log may start within a batch.
        if (record.offset < from) continue
        if (isControl(records, at)) this.#replayMarker(record, producerId(records, at))
        else {
          const owner = isTransactional(records, at) ? producerId(records, at) : NO_PRODUCER_ID
          this.#replayRecord(record, owner)
        }
      }
      next = nextOffset(records, at)
    }
    return next
  }

  #replayMarker(record: LogRecord, owner: number): void {
    const type = controlRecordType(record.key)
    if (type !== ControlRecordType.COMMIT && type !== ControlRecordType.ABORT) return
    this.options.machine.replayEndTransaction?.(owner, type === ControlRecordType.COMMIT)
  }

  #replayRecord({ key, value, offset }: LogRecord, owner: number): void {
    const { log, machine, recordTypes, logger } = this.options
    const decoded = key === null ? undefined : decodeCoordinatorRecord(recordTypes, { key, value })
    if (decoded !== undefined) machine.replay(decoded, { offset, producerId: owner })
    else logger.warn({ log: log.name, offset }, 'skipping a record of an unknown type')
  }
}
