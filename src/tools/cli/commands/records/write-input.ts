// The last step of `samsa import` and `samsa generate`: writing, with pacing and progress.

import type { Clock, Timer } from '../../../../env/time/clock.ts'
import { addToMessage } from '../../../../util/error-message.ts'
import { formatDuration } from '../../../../util/format.ts'
import type { RecordSource } from '../../../record-io/read/record-source.ts'
import { Pacer, type Timing } from '../../../record-io/replay/pacer.ts'
import { resumeCommand } from '../../../record-io/write/import-command.ts'
import type { ImportTopic, RecordImport } from '../../../record-io/write/record-import.ts'
import type { WriteProgress } from '../../../record-io/write/write-progress.ts'
import type { Progress } from '../../terminal/progress.ts'
import { errorLine } from '../../terminal/terminal.ts'
import { guardedWrite, InterruptedError, interruptible } from './guarded-write.ts'
import type { WriteCall } from './options.ts'

/** A longer wait is divided, so that the progress can count down. */
const MAX_WAIT_MS = 1000
/** The share of the time that may be lost to stalls without a warning. */
const TOLERANCE = 0.02
/** The rate of a shorter time is not shown. */
const MIN_MEASURED_MS = 500
/** Enough to outweigh the cost of a request, and few enough for a prompt response to Ctrl-C. */
const UNPACED_RECORDS_PER_PARTITION = 20

export interface CheckedInput {
  readonly input: RecordImport
  readonly topic: string
  readonly target: ImportTopic
  readonly written: WriteProgress
  readonly verb: 'imported' | 'generated'
  /** The number of records to write. If it is infinite, Ctrl-C is the normal end. */
  readonly count: number
  /** Whether an error offers a resume token. */
  readonly isResumable: boolean
  /** Whether the records of `timed` can wait for later ones, to fill their batches. */
  readonly isUnpaced?: boolean
  /** Returns the records to write instead of the checked ones. */
  readonly timed: ((timing: Timing) => RecordSource) | undefined
}

/**
 * @returns the warnings that it has printed
 * @throws an error that reports the written records
 */
export async function writeInput(
  call: WriteCall,
  progress: Progress,
  checked: CheckedInput,
): Promise<readonly string[]> {
  const { input, topic, target, written, count, isResumable, timed } = checked
  const { brokers } = await call.kafka()
  const status = new WriteStatus(call.clock, checked)
  const warnings: string[] = []
  await guardedWrite(call, (sending) => {
    const wait = interruptibleWait(call)
    const pacer = new Pacer(call.clock, (ms) => {
      const isLong = ms > MAX_WAIT_MS
      if (isLong) progress.update(`${status.text}, next in ${formatDuration(ms)}`)
      return wait(Math.min(ms, MAX_WAIT_MS))
    })
    const onWritten: typeof sending.onWritten = (...batch) => {
      sending.onWritten(...batch)
      status.measure()
      progress.update(status.text)
      if (warnings.length > 0 || pacer.delayMs <= TOLERANCE * pacer.elapsedMs) return
      warnings.push(delayWarning(call, pacer.delayMs))
      progress.clear()
      call.printStderr(errorLine(`warning: ${warnings[0]}`))
    }
    const write = () =>
      input.write({
        brokers,
        topics: new Map([[topic, target]]),
        progress: written,
        source: timed?.(pacer),
        dueCount: checked.isUnpaced ? UNPACED_RECORDS_PER_PARTITION * target.partitions : 0,
        nowMs: () => call.recordTimeMs(),
        ...sending,
        onWritten,
      })
    const eventOf = (error: Error) =>
      timed && error instanceof InterruptedError ? 'interruption' : 'failure'
    if (isResumable) return input.reportingProgress(write, resumeCommand, eventOf)
    return write().catch((error: Error) => reportEnd(error, written, count))
  })
  progress.finish(status.text)
  return warnings
}

function delayWarning(call: WriteCall, delayMs: number): string {
  const option = call.isGiven('speed') ? 'speed' : 'rate'
  return `The write is more than ${formatDuration(delayMs)} behind --${option} ${call.value(option)}, because the cluster or this machine is too slow or has stalled. It continues without catching up`
}

/** Returns a wait that Ctrl-C ends with an InterruptedError. */
function interruptibleWait(call: WriteCall): (ms: number) => Promise<void> {
  const unlessInterrupted = interruptible(call, 0)
  return async (ms) => {
    let timer: Timer | undefined
    const start = () =>
      new Promise<void>((resolve) => {
        timer = call.clock.after(ms, resolve)
      })
    await unlessInterrupted(start).finally(() => timer?.cancel())
  }
}

/** Adds the number of written records to an error, and throws it unless it is the normal end. */
function reportEnd(error: Error, written: WriteProgress, count: number): void {
  const unknown = written.unconfirmedCount
  const isEndless = !Number.isFinite(count)
  if (error instanceof InterruptedError && isEndless && unknown === 0) return
  const amount = isEndless ? written.written : `${written.written} of ${count}`
  const doubt = unknown === 0 ? '' : `, and possibly up to ${unknown} more`
  addToMessage(error, ` (${amount} records were written${doubt})`)
  throw error
}

/** The progress of a write as text. */
class WriteStatus {
  /** The state after the first batch. */
  #first: { readonly timeMs: number; readonly count: number } | undefined
  /** The average number of records per second since then. */
  #rate: number | undefined
  private readonly clock: Clock
  private readonly checked: CheckedInput

  constructor(clock: Clock, checked: CheckedInput) {
    this.clock = clock
    this.checked = checked
  }

  get text(): string {
    const { verb, written, count, timed } = this.checked
    const amount = Number.isFinite(count) ? `${written.total} of ${count}` : written.total
    const rate = timed && this.#rate ? `, ${Number(this.#rate.toPrecision(3))}/s` : ''
    return `${verb} ${amount} records${rate}`
  }

  measure(): void {
    const [timeMs, count] = [this.clock.monotonicMs(), this.checked.written.written]
    this.#first ??= { timeMs, count }
    const elapsedMs = timeMs - this.#first.timeMs
    if (elapsedMs >= MIN_MEASURED_MS) this.#rate = (1000 * (count - this.#first.count)) / elapsedMs
  }
}
