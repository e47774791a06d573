// Stores a position, a search and the selected record in the URL.

import { useLayoutEffect, useRef } from 'preact/hooks'
import type { TimeRange } from '../../../cluster-client/consumer/time-range.ts'
import type { MessageRow } from '../../../record-io/display/message-row.ts'
import type { Condition } from '../../../record-io/display/record-filter.ts'
import type { RecordColumn } from '../../topics/columns.ts'
import type { Position } from '../../topics/positions.ts'
import type { Deserializers } from '../../topics/standard-deserializers.ts'
import { type ConsoleLocation, linkTo, parseLocation } from '../location.ts'
import type { Selection, Start } from './use-messages.ts'

export type RecordPosition = Pick<MessageRow, 'partition' | 'offset'>

export interface LinkedView {
  readonly conditions: readonly Condition[]
  readonly deserializers: Deserializers
  readonly columns: readonly RecordColumn[]
  readonly selected: RecordPosition | undefined
  readonly times: TimeRange
  /** The start of the table; undefined for the newest records. */
  readonly at: Position | undefined
}

/** Parses milliseconds or a date. The server rejects NaN. */
function timeOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (/^-?\d+$/.test(text)) return Number(text)
  // Without a time, JavaScript would read a date in UTC.
  return Date.parse(text.replace(/^\d{4}-\d\d-\d\d$/, '$&T00:00'))
}

/** Reads the view from a URL. The server rejects unknown places, operators and deserializers. */
export function linkedView({ query }: ConsoleLocation): LinkedView {
  const conditions: Condition[] = []
  for (let i = 0; `in${i}` in query; i++) {
    conditions.push({
      place: query[`in${i}`] as Condition['place'],
      operator: (query[`op${i}`] ?? 'contains') as Condition['operator'],
      text: query[`text${i}`] ?? '',
      ...(query[`name${i}`] ? { name: query[`name${i}`]! } : {}),
    })
  }
  const columns: RecordColumn[] = []
  for (let i = 0; `column${i}` in query; i++) {
    const place = (query[`columnIn${i}`] ?? 'json') as RecordColumn['place']
    columns.push({ place, name: query[`column${i}`]! })
  }
  const { keyFormat: key, valueFormat: value } = query
  const deserializers = { ...(key && { key }), ...(value && { value }) } as Deserializers
  const match = /^(\d+)-(\d+)$/.exec(query.record ?? '')
  const selected = match ? { partition: Number(match[1]), offset: Number(match[2]) } : undefined
  const times = { fromMs: timeOf(query.from), untilMs: timeOf(query.until) }
  const view = { conditions, deserializers, columns, selected, times }
  const timeMs = timeOf(query.time ?? query.from)
  if (query.offset !== undefined) return { ...view, at: { offset: Number(query.offset) } }
  if (timeMs !== undefined) return { ...view, at: { timeMs } }
  if (query.until !== undefined) return { ...view, at: { edge: 'oldest' } }
  // A search that started at the selected record would omit the earlier matches.
  return {
    ...view,
    at: conditions.length === 0 ? selected && { offset: selected.offset } : undefined,
  }
}

/** Returns the query parameters from which {@link linkedView} reads a filter and columns. */
export function filterQuery(
  conditions: readonly Condition[],
  deserializers: Deserializers = {},
  columns: readonly RecordColumn[] = [],
): Record<string, string | undefined> {
  const filter = conditions.flatMap(({ place, name, operator, text }, i) => [
    [`in${i}`, place],
    [`name${i}`, name],
    [`op${i}`, operator],
    [`text${i}`, text],
  ])
  const added = columns.flatMap(({ place, name }, i) => [
    [`column${i}`, name],
    [`columnIn${i}`, place === 'json' ? undefined : place],
  ])
  return {
    ...Object.fromEntries([...filter, ...added]),
    keyFormat: deserializers.key,
    valueFormat: deserializers.value,
  }
}

/** Replaces the URL when the view changes, without a navigation. */
export function useViewLink(
  { topic, partition, conditions, deserializers, withControl, times, only, columns }: Selection,
  { start, selected }: { readonly start: Start; readonly selected: RecordPosition | undefined },
  last: string,
): void {
  const link = linkTo(['topics', topic], {
    partition,
    offset: 'offset' in start.at ? start.at.offset : undefined,
    time: 'timeMs' in start.at && times.fromMs === undefined ? start.at.timeMs : undefined,
    from: times.fromMs,
    until: times.untilMs,
    last,
    latest: only && 'true',
    ...filterQuery(conditions, deserializers, columns),
    markers: withControl ? 'true' : undefined,
    record: selected && `${selected.partition}-${selected.offset}`,
  })
  useReplacedLink(link)
}

/** Replaces the URL whenever a link to the topic list or to a topic changes. */
export function useReplacedLink(link: string): void {
  const written = useRef(link)
  useLayoutEffect(() => {
    // The URL changes before the page that the user has left is unmounted.
    const [current, next] = [parseLocation(location.hash), parseLocation(link)]
    const hasLeft = current.page !== next.page || current.path[0] !== next.path[0]
    if (link === written.current || hasLeft) return
    written.current = link
    history.replaceState(null, '', link)
  }, [link])
}
