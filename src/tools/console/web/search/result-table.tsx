import type { ComponentChildren } from 'preact'
import type { Condition } from '../../../record-io/display/record-filter.ts'
import type { RecordColumn } from '../../topics/columns.ts'
import { Tag } from '../components/display.tsx'
import { formatTimestamp } from '../components/format.ts'
import { type Column, Table } from '../components/table.tsx'
import { linkTo } from '../location.ts'
import { hasMatches, Matches } from '../topics/matches.tsx'
import { KeyPreview, Preview } from '../topics/preview.tsx'
import { addedColumns } from '../topics/record-columns.tsx'
import { type RecordLocation, recordId, type SearchRow } from './search-results.ts'
import type { GroupsOfRecords } from './use-record-groups.ts'

export const GROUPS_TITLE = 'Not committed by'

interface ResultTableProps {
  readonly rows: readonly SearchRow[]
  readonly conditions: readonly Condition[]
  readonly columns: readonly RecordColumn[]
  readonly groups: GroupsOfRecords
  readonly selected: RecordLocation | undefined
  readonly onSelect: (row: SearchRow | undefined) => void
  readonly onVisibleRange: (from: number, to: number) => void
}

export function ResultTable(props: ResultTableProps) {
  const { rows, groups, selected, onSelect, onVisibleRange } = props
  const groupsColumn: Column<SearchRow> = {
    title: GROUPS_TITLE,
    width: 'minmax(min(30ch, 36vw), 2fr)',
    // The details of a selected record name its groups.
    from: selected ? 1100 : 0,
    cell: (row) => <UncommittedGroups record={row} groups={groups} />,
  }
  return (
    <Table
      label="Search results"
      columns={[...recordColumns(props), groupsColumn]}
      count={rows.length}
      rowAt={(index) => rows[index]}
      keyOf={recordId}
      selected={selected && rows.findIndex((row) => recordId(row) === recordId(selected))}
      onSelect={(index) => onSelect(rows[index])}
      rowClass={({ transaction }) => (transaction === 'aborted' ? 'void' : undefined)}
      onVisibleRange={onVisibleRange}
    />
  )
}

const MIN_TOPIC_CH = 10
const MAX_TOPIC_CH = 34

/** Fits the longest name, because related topics often differ only at the end. */
function topicWidth(rows: readonly SearchRow[]): string {
  const longest = rows.reduce((max, { topic }) => Math.max(max, topic.length + 3), MIN_TOPIC_CH)
  return `minmax(min(${Math.min(longest, MAX_TOPIC_CH)}ch, 30vw), 2fr)`
}

const topicColumn: Omit<Column<SearchRow>, 'width'> = {
  title: 'Topic',
  cell: ({ topic, transaction }) => (
    <span title={topic}>
      {transaction === 'open' && <Tag tone="warn">open</Tag>}
      {transaction === 'aborted' && <Tag tone="bad">aborted</Tag>} {topic}
    </span>
  ),
}

const timestampColumn: Column<SearchRow> = {
  title: 'Timestamp',
  width: '29ch',
  from: 900,
  cell: ({ timestampMs }) => formatTimestamp(timestampMs),
}

/** Omits the date and the zone, to fit beside a record's details. */
const timeColumn: Column<SearchRow> = {
  title: 'Time',
  width: '14ch',
  from: 600,
  cell: ({ timestampMs }) => {
    const text = formatTimestamp(timestampMs)
    return <span title={text}>{/ ([\d:.]+)/.exec(text)?.[1] ?? text}</span>
  },
}

/** Marks a record whose place after the previous row does not show that it was written later. */
const markingTies = (column: Column<SearchRow>, rows: readonly SearchRow[]): Column<SearchRow> => ({
  ...column,
  cell: (row, index) => {
    const previous = rows[index - 1]
    const isTie =
      previous?.timestampMs === row.timestampMs &&
      (previous.topic !== row.topic || previous.partition !== row.partition)
    if (!isTie) return column.cell(row, index)
    return (
      <span
        class="aside"
        title="The timestamp equals that of the row above, so their order is unknown"
      >
        same time
      </span>
    )
  },
})

const matchColumn: Column<SearchRow> = {
  title: 'Match',
  width: 'minmax(min(22ch, 20vw), 4fr)',
  cell: ({ matches }) => <Matches of={matches} />,
}

function recordColumns({
  rows,
  conditions,
  columns,
  selected,
}: ResultTableProps): readonly Column<SearchRow>[] {
  const isKeySearch = conditions
    .filter(hasMatches)
    .every(({ place, operator }) => place === 'key' && operator === 'is')
  // Otherwise the match would repeat the key.
  const showsMatch = !isKeySearch || rows.some(({ matches }) => matches?.some(({ form }) => form))
  return [
    { ...topicColumn, width: topicWidth(rows) },
    { title: 'Partition', width: '10ch', align: 'right', from: 1100, cell: (row) => row.partition },
    { title: 'Offset', width: '9ch', align: 'right', from: 1100, cell: (row) => row.offset },
    markingTies(selected ? timeColumn : timestampColumn, rows),
    {
      title: 'Key',
      width: 'minmax(min(13ch, 16vw), 2fr)',
      from: isKeySearch ? 0 : 900,
      cell: ({ key }) => <KeyPreview of={key} />,
    },
    ...(showsMatch ? [matchColumn] : []),
    ...addedColumns(columns),
    {
      title: 'Value',
      width: 'minmax(12ch, 4fr)',
      from: 560,
      cell: ({ value }) => <Preview of={value} />,
    },
  ]
}

interface GroupsProps {
  readonly record: RecordLocation
  readonly groups: GroupsOfRecords
}

/** Names the groups that read a record's topic and have not committed past the record, or never received it. */
export function UncommittedGroups({ record, groups }: GroupsProps) {
  const found = groups.of(record)
  if (found === undefined) return <span class="aside">{groups.error ? 'unknown' : '…'}</span>
  const { committedBy, notCommittedBy, startedAfter } = found
  const ids = [...new Set([...notCommittedBy, ...startedAfter])]
  if (ids.length > 0) {
    const labelOf = (id: string) => (startedAfter.includes(id) ? `${id} (started later)` : id)
    return (
      <span title={ids.map(labelOf).join(', ')}>
        {ids.map((id) => (
          <a key={id} class="tag warn" href={linkTo(['groups', id])}>
            {labelOf(id)}
          </a>
        ))}
      </span>
    )
  }
  if (groups.warnings.length > 0) return <span class="aside">unknown</span>
  if (committedBy.length === 0) return <Tag>topic has no group</Tag>
  return <span class="aside">all have committed</span>
}

/** Returns the properties of a record that name its groups, without the empty ones. */
export function groupProperties(props: GroupsProps): [string, ComponentChildren][] {
  const {
    committedBy = [],
    notCommittedBy = [],
    startedAfter = [],
  } = props.groups.of(props.record) ?? {}
  const links = committedBy.map((id, i) => (
    <span key={id}>
      {i > 0 && ', '}
      <a href={linkTo(['groups', id])}>{id}</a>
    </span>
  ))
  const properties: [string, ComponentChildren][] = []
  if (links.length === 0 || notCommittedBy.length + startedAfter.length > 0) {
    properties.push([GROUPS_TITLE, <UncommittedGroups {...props} />])
  }
  if (links.length > 0) properties.push(['Committed by', links])
  return properties
}
