import { isInRange, type TimeRange } from '../../../client/consumer/time-range.js'
import { counted } from '../../../util/format.js'
import type { CommandContext } from '../../context/command.js'
import type { RecordPrinter } from './record-printer.js'

/** Adds a notice about the records that follow the position of a start time, but are older than it. */
export function countingLateRecords(
  call: CommandContext,
  times: TimeRange,
  printer: RecordPrinter,
): RecordPrinter {
  const { fromMs, untilMs } = times
  if (fromMs === undefined || untilMs !== undefined) return printer
  let count = 0
  return {
    ...printer,
    add: (records) => {
      for (const { model } of records) if (!isInRange(times, model.timestampMs)) count++
      return printer.add(records)
    },
    finish: (isTruncated) => {
      if (count > 0) {
        call.notify(
          `the result includes ${counted(count, 'record')} older than ${new Date(fromMs).toISOString()}, because a start time alone selects the first record at or after it and all that follow. To test each record's timestamp, add an end time, such as --until 9999-01-01`,
        )
      }
      return printer.finish(isTruncated)
    },
  }
}
