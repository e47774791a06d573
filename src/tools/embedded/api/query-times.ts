import type { NumericQuery } from '../../admin/inspect/topic-records.ts'
import type { RecordQuery } from '../../admin/views.ts'
import { timestampMs } from '../../record-io/values/timestamp.ts'

/** Converts the times of a query to milliseconds. @throws TypeError if one is invalid */
export function withNumericTimes<Q extends RecordQuery>(query: Q): Q & NumericQuery {
  const fromTime = parse('fromTime', query.fromTime)
  const untilTime = parse('untilTime', query.untilTime)
  // A copy would lack inherited fields, such as the getters of a class.
  if (fromTime === undefined && untilTime === undefined) return query as Q & NumericQuery
  return { ...query, fromTime, untilTime }
}

function parse(name: string, time: RecordQuery['fromTime']): number | undefined {
  if (time === undefined) return undefined
  // A URL has no numbers.
  const timeMs = timestampMs(typeof time === 'string' && /^-?\d+$/.test(time) ? Number(time) : time)
  if (timeMs !== undefined) return timeMs
  throw new TypeError(
    `${name} must be an ISO 8601 date or an integer of milliseconds since the Unix epoch, got ${time}`,
  )
}
