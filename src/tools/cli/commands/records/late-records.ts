// Reports the records that arrive after newer ones, and that a selection by time includes or omits.

import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, listed } from '../../../../util/format.ts'
import { isInRange, type TimeRange } from '../../../cluster-client/consumer/time-range.ts'
import type { CommandContext } from '../../context/command.ts'
import type { RecordPrinter } from './record-printer.ts'
import type { OpenTopics } from './topic-set.ts'

/** Adds a notice about the records that follow the position of a start time, but are older than it. */
export function countingLateRecords(
  call: CommandContext,
  times: TimeRange,
  printer: RecordPrinter,
): RecordPrinter {
  const { fromMs, untilMs } = times
  if (fromMs === undefined || untilMs !== undefined) return printer
  let count = 0
  const { addSpan } = printer
  return {
    ...printer,
    addSpan:
      addSpan &&
      ((source, span, decoded) => {
        if (!isInRange(times, span.timestamp)) count++
        addSpan(source, span, decoded)
      }),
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

/** Warns about the records that have arrived within a time range, but are older than its start. */
export function warnAboutOmittedRecords({ opened, options: { times, warn } }: OpenTopics): void {
  const partitions: string[] = []
  let total = 0
  for (const { reader } of opened) {
    for (const [partition, { count }] of reader.omitted) {
      if (count > 0) partitions.push(partitionName({ topic: reader.options.topic, partition }))
      total += count
    }
  }
  if (total === 0) return
  const start = new Date(times!.fromMs!).toISOString()
  warn(
    `the time range omits ${counted(total, 'record')} of ${listed(partitions)} that arrived within it, with a timestamp before ${start}. To include such late records, add --by-position`,
  )
}
