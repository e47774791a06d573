import type { RecordSource, SourceRecord, SourceStage } from '../read/record-source.ts'
import { FieldShifter, type ShiftOptions } from './field-shifter.ts'
import { type Timing, whenDue, withoutWaiting } from './pacer.ts'
import { limited, looped } from './repetition.ts'
import {
  eventTimeOf,
  rateSchedule,
  type Schedule,
  type ScheduledRecord,
  speedSchedule,
} from './schedule.ts'
import type { ValueEditor } from './value-editor.ts'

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
  /** The number of records of a lap that are older than an earlier one. It is known after the check. */
  lateCount = 0
  readonly #shifter: FieldShifter
  private readonly options: ReplayOptions
  private readonly editor: ValueEditor
  private readonly nowMs: () => number
  /** Converts the records when they are due, in every lap. It must not read ahead. */
  private readonly convert: SourceStage

  /** @throws TypeError for an invalid path */
  constructor(
    options: ReplayOptions,
    editor: ValueEditor,
    nowMs: () => number,
    convert: SourceStage = (source) => source,
  ) {
    this.options = options
    this.editor = editor
    this.nowMs = nowMs
    this.convert = convert
    this.#shifter = new FieldShifter(options)
  }

  /** Returns one lap without waiting, each record as if it were due now. */
  checked(source: RecordSource): RecordSource {
    const lap = this.#retimed(() => this.#check(limited(source, this.options.count)))
    return () => this.#requireFields(lap)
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
    return this.#retimed(() => this.#release(rows, timing, lapLength, skipped))
  }

  async *#check(source: RecordSource): AsyncGenerator<readonly SourceRecord[]> {
    const schedule = this.#schedule(Number.POSITIVE_INFINITY)
    const immediately = withoutWaiting(this.nowMs)
    let last: ScheduledRecord | undefined
    let hasTimes = false
    let lateCount = 0
    for await (const chunk of source()) {
      const scheduled = chunk.map(schedule)
      last = scheduled.at(-1) ?? last
      hasTimes ||= scheduled.some(({ lateMs }) => lateMs !== undefined)
      lateCount += scheduled.filter(({ lateMs = 0 }) => lateMs > 0).length
      yield this.#withTimes(scheduled, immediately)
    }
    if (last === undefined) return
    if (this.options.speed !== undefined && !hasTimes) {
      throw new TypeError(
        '--speed needs timestamps, but the records have none: add --timestamp-field FIELD, or use --rate',
      )
    }
    this.durationMs = last.dueMs
    this.lateCount = lateCount
  }

  async *#requireFields(source: RecordSource): AsyncGenerator<readonly SourceRecord[]> {
    let isEmpty = true
    for await (const chunk of source()) {
      isEmpty &&= chunk.length === 0
      yield chunk
    }
    const [unseen] = this.#shifter.unseen
    if (unseen === undefined || isEmpty) return
    throw new TypeError(`no value has the field ${unseen} to shift`)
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
      if (written.length > 0) yield this.#withTimes(written, withoutWaiting(this.nowMs))
      for await (const due of whenDue(scheduled, timing)) yield this.#withTimes(due, timing)
    }
  }

  #schedule(lapLength: number): Schedule {
    const { rate = Number.POSITIVE_INFINITY, speed } = this.options
    return speed === undefined ? rateSchedule(rate) : speedSchedule(speed, lapLength)
  }

  /** Adds the new timestamps, if the records get any. @throws TypeError */
  #withTimes(scheduled: readonly ScheduledRecord[], timing: Timing): readonly SourceRecord[] {
    if (!this.#changesTimes) return scheduled.map(({ row }) => row)
    const nowMs = this.nowMs()
    return scheduled.map(({ row, dueMs, lateMs }) => {
      const replayedMs = lateMs === undefined ? nowMs : Math.round(timing.wallTime(dueMs) - lateMs)
      if (replayedMs >= 0) return { ...row, replayedMs }
      throw new TypeError(`${row.at} is so late that its time would precede 1970: raise --speed`)
    })
  }

  get #changesTimes(): boolean {
    return this.options.speed !== undefined || this.options.shiftFields.length > 0
  }

  #retimed(due: RecordSource): RecordSource {
    const source = this.convert(due)
    return this.#changesTimes ? () => this.#retime(source) : source
  }

  /** Applies the new timestamps, and shifts the fields. @throws TypeError */
  async *#retime(source: RecordSource): AsyncGenerator<readonly SourceRecord[]> {
    for await (const rows of source()) {
      const values =
        this.options.shiftFields.length === 0
          ? rows.map(({ record }) => record.value)
          : await this.editor.edit(rows, (value, i) =>
              this.#shifter.shift(rows[i]!.at, value, eventTimeOf(rows[i]!), rows[i]!.replayedMs!),
            )
      yield rows.map((row, i) => ({
        ...row,
        record: { ...row.record, value: values[i]!, timestamp: row.replayedMs },
      }))
    }
  }
}
