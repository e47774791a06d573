import type { TimeRange } from '../../../cluster-client/consumer/time-range.ts'
import { formatCount, formatTimestamp } from '../components/format.ts'

/** Formats the start or the end of a range, without seconds and milliseconds that are zero. */
const formatLimit = (timeMs: number): string =>
  formatTimestamp(timeMs, true).replace(/(:00)?\.000/, '')

export const limitText = (timeMs: number | undefined): string =>
  timeMs === undefined ? '' : formatLimit(timeMs)

/** Describes the records that a range selects; undefined if it selects all. */
function describeTimes({ fromMs, untilMs }: TimeRange): string | undefined {
  const from = fromMs === undefined ? undefined : formatLimit(fromMs)
  if (untilMs === undefined) {
    return from && `each partition from its first record at or after ${from}`
  }
  const start = from === undefined ? '' : `at or after ${from} and `
  return `the records with a timestamp ${start}before ${formatLimit(untilMs)}`
}

/** Returns the warning about the records that follow the position of a start time, but are older. */
export function lateWarnings(count: number): string[] {
  if (count === 0) return []
  const records = formatCount(count, 'record')
  return [
    `This includes ${records} older than the start time. To test each record's timestamp, also enter an end time`,
  ]
}

/** Shows the selected range above the table. */
export function TimeRangeStatus({ times, onClear }: { times: TimeRange; onClear: () => void }) {
  const description = describeTimes(times)
  if (description === undefined) return null
  return (
    <p class="tools">
      The list, Export and Resend include {description}.
      <button type="button" onClick={onClear}>
        {times.untilMs === undefined ? 'Include earlier records' : 'Clear time range'}
      </button>
    </p>
  )
}

/** States the selected range in a dialog. */
export function TimeRangeNote({ times }: { times: TimeRange | undefined }) {
  const description = describeTimes(times ?? {})
  return description === undefined ? null : <div>This includes only {description}.</div>
}
