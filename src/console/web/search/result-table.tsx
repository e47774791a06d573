import { Tag } from '../components/display.js'
import { formatTimestamp } from '../components/format.js'
import { type Column, Table } from '../components/table.js'
import { linkTo, navigate } from '../location.js'
import { Matches } from '../topics/matches.js'
import { Preview } from '../topics/preview.js'
import { type RecordLocation, recordId, type SearchRow } from './search-results.js'
import type { GroupsOfRecords } from './use-record-groups.js'

export const GROUPS_TITLE = 'Not committed by'

interface ResultTableProps {
  readonly rows: readonly SearchRow[]
  readonly groups: GroupsOfRecords
  readonly selected: RecordLocation | undefined
  readonly onSelect: (row: SearchRow | undefined) => void
  readonly onVisibleRange: (from: number, to: number) => void
}

export function ResultTable({
  rows,
  groups,
  selected,
  onSelect,
  onVisibleRange,
}: ResultTableProps) {
  const groupsColumn: Column<SearchRow> = {
    title: GROUPS_TITLE,
    width: 'minmax(18ch, 2fr)',
    cell: (row) => <UncommittedGroups record={row} groups={groups} />,
  }
  return (
    <Table
      label="Search results"
      columns={[...RECORD_COLUMNS, groupsColumn]}
      count={rows.length}
      rowAt={(index) => rows[index]}
      keyOf={recordId}
      selected={selected && rows.findIndex((row) => recordId(row) === recordId(selected))}
      onSelect={(index) => onSelect(rows[index])}
      onOpen={(index) => navigate(recordLink(rows[index]!))}
      rowClass={({ transaction }) => (transaction === 'aborted' ? 'void' : undefined)}
      onVisibleRange={onVisibleRange}
    />
  )
}

/** Returns the link to a record among its neighbours in the partition. */
export const recordLink = ({ topic, partition, offset }: RecordLocation): string =>
  linkTo(['topics', topic], { partition, record: `${partition}-${offset}` })

const RECORD_COLUMNS: readonly Column<SearchRow>[] = [
  {
    title: 'Topic',
    width: 'minmax(12ch, 2fr)',
    cell: ({ topic, transaction }) => (
      <span title={topic}>
        {transaction === 'open' && <Tag tone="warn">open</Tag>}
        {transaction === 'aborted' && <Tag tone="bad">aborted</Tag>} {topic}
      </span>
    ),
  },
  { title: 'Partition', width: '10ch', align: 'right', from: 1000, cell: (row) => row.partition },
  { title: 'Offset', width: '9ch', align: 'right', from: 640, cell: (row) => row.offset },
  {
    title: 'Timestamp',
    width: '29ch',
    from: 900,
    cell: ({ timestampMs }) => formatTimestamp(timestampMs),
  },
  { title: 'Key', width: 'minmax(6ch, 1fr)', from: 480, cell: ({ key }) => <Preview of={key} /> },
  {
    title: 'Match',
    width: 'minmax(12ch, 3fr)',
    cell: ({ matches }) => <Matches of={matches} />,
  },
  {
    title: 'Value',
    width: 'minmax(12ch, 3fr)',
    from: 780,
    cell: ({ value }) => <Preview of={value} />,
  },
]

/** Names the groups that read a record's topic and have not committed past the record. */
export function UncommittedGroups(props: { record: RecordLocation; groups: GroupsOfRecords }) {
  const { record, groups } = props
  const found = groups.of(record)
  if (found === undefined) return <span class="aside">{groups.error ? 'unknown' : '…'}</span>
  const { count, notCommittedBy } = found
  if (notCommittedBy.length === 0) {
    if (groups.warnings.length > 0) return <span class="aside">unknown</span>
    return <span class="aside">{count === 0 ? 'topic has no group' : 'none'}</span>
  }
  return (
    <span title={notCommittedBy.join(', ')}>
      {notCommittedBy.map((groupId, i) => (
        <span key={groupId}>
          {i > 0 && ', '}
          <a href={linkTo(['groups', groupId])}>{groupId}</a>
        </span>
      ))}
    </span>
  )
}
