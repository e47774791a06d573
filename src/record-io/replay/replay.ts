import type { RecordSource, SourceRecord } from '../read/record-source.js'
import { FieldShifter, type ShiftOptions } from './field-shifter.js'
import { type Timing, whenDue, withoutWaiting } from './pacer.js'
import { limited, looped } from './repetition.js'
import {
  eventTimeOf,
  rateSchedule,
  type Schedule,
  type ScheduledRecord,
  speedSchedule,
} from './schedule.js'
import type { ValueEditor } from './value-editor.js'

export interface ReplayOptions extends ShiftOptions {
  /** Records per second. It excludes `speed`. */
  readonly rate: number | undefined
  readonly isLoop: boolean
  /** Maximum number of records, which can be infinite. */
  readonly count: number
}

/** Paces, repeats and retimes the records of a source. */
export class Replay {
  /** The time in ms from the first to the last record of a lap. It is known after the check. */
  durationMs = 0
  /** Whether the first record is the newest, and the last one is older. It is known after the check. */
  isReversed = false
  readonly #shifter: FieldShifter

  /** @throws TypeError for an invalid path */
  constructor(
    private readonly options: ReplayOptions,
    private readonly editor: ValueEditor,
    private readonly nowMs: () => number,
  ) {
    this.#shifter = new FieldShifter(options)
  }

  /** Returns one lap without waiting, each record as if it were due now. */
  checked(source: RecordSource): RecordSource {
    return () => this.#check(limited(source, this.options.count))
  }

  /**
   * Returns the records to write, which the source yields when they are due.
   *
   * @param lapLength the number of records that {@link checked} has yielded
   * @param skipped the number of records that are due immediately, because an earlier attempt has written them
   */
  timed(source: RecordSource, timing: Timing, lapLength: number, skipped = 0): RecordSource {
    const { isLoop, count } = this.options
    const rows = limited(isLoop ? looped(source) : source, count)
    return () => this.#release(rows, timing, lapLength, skipped)
  }

  async *#check(source: RecordSource): AsyncGenerator<readonly SourceRecord[]> {
    const schedule = this.#schedule(Number.POSITIVE_INFINITY)
    const immediately = withoutWaiting(this.nowMs)
    let last: ScheduledRecord | undefined
    let hasTimes = false
    for await (const chunk of source()) {
      const scheduled = chunk.map(schedule)
      last = scheduled.at(-1) ?? last
      hasTimes ||= scheduled.some(({ lateMs }) => lateMs !== undefined)
      yield await this.#retime(scheduled, immediately)
    }
    if (last === undefined) return
    if (this.options.speed !== undefined && !hasTimes) {
      throw new TypeError(
        '--speed needs timestamps, but the records have none: add --timestamp-field FIELD, or use --rate',
      )
    }
    const [unseen] = this.#shifter.unseen
    if (unseen !== undefined) throw new TypeError(`no value has the field ${unseen} to shift`)
    this.durationMs = last.dueMs
    this.isReversed = last.dueMs === 0 && (last.lateMs ?? 0) > 0
  }

  async *#release(
    source: RecordSource,
    timing: Timing,
    lapLength: number,
    skipped: number,
  ): AsyncGenerator<readonly SourceRecord[]> {
    const { rate, speed } = this.options
    if (rate === undefined && speed === undefined) return yield* source()
    const schedule = this.#schedule(lapLength)
    let remaining = skipped
    for await (const chunk of source()) {
      const scheduled = chunk.map(schedule)
      const written = scheduled.splice(0, remaining)
      remaining -= written.length
      if (written.length > 0) yield await this.#retime(written, withoutWaiting(this.nowMs))
      for await (const due of whenDue(scheduled, timing)) yield await this.#retime(due, timing)
    }
  }

  #schedule(lapLength: number): Schedule {
    const { rate = Number.POSITIVE_INFINITY, speed } = this.options
    return speed === undefined ? rateSchedule(rate) : speedSchedule(speed, lapLength)
  }

  /** Gives records their new timestamps, and shifts their fields. @throws TypeError */
  async #retime(
    scheduled: readonly ScheduledRecord[],
    timing: Timing,
  ): Promise<readonly SourceRecord[]> {
    const { speed, shiftFields } = this.options
    const rows = scheduled.map(({ row }) => row)
    if (speed === undefined && shiftFields.length === 0) return rows
    const nowMs = this.nowMs()
    const times = scheduled.map(({ row, dueMs, lateMs }) => {
      const ms = lateMs === undefined ? nowMs : Math.round(timing.wallTime(dueMs) - lateMs)
      if (ms >= 0) return ms
      throw new TypeError(`${row.at} is so late that its time would precede 1970: raise --speed`)
    })
    const values =
      shiftFields.length === 0
        ? rows.map(({ record }) => record.value)
        : await this.editor.edit(rows, (value, i) =>
            this.#shifter.shift(rows[i]!.at, value, eventTimeOf(rows[i]!), times[i]!),
          )
    return rows.map((row, i) => ({
      ...row,
      record: { ...row.record, value: values[i]!, timestamp: times[i] },
    }))
  }
}
