import type { MessageRow } from '../../../record-io/display/message-row.ts'
import type { RecordColumn } from '../../topics/columns.ts'
import type { MatchedRow } from '../../topics/message-page.ts'
import type { TopicDetail } from '../../topics/topic-views.ts'
import { Tag } from '../components/display.tsx'
import { formatTimestamp } from '../components/format.ts'
import { type Column, Table } from '../components/table.tsx'
import { Matches } from './matches.tsx'
import type { MessageWindow } from './message-window.ts'
import { KeyPreview, Preview } from './preview.tsx'
import { addedColumns } from './record-columns.tsx'
import { type StateOf, useRecordStates } from './use-record-states.ts'

export interface MessageTableProps {
  readonly detail: TopicDetail
  /** Whether all messages are from one partition. */
  readonly isSinglePartition: boolean
  readonly hasFilter: boolean
  readonly columns: readonly RecordColumn[]
  readonly run: MessageWindow
  /** Index of the first visible row on mount. */
  readonly begin: number
  readonly selected: Pick<MessageRow, 'partition' | 'offset'> | undefined
  readonly onSelect: (row: MessageRow | undefined) => void
  readonly isLive: boolean
  /** Called when the user scrolls away from the newest message. */
  readonly onLeave: () => void
}

export function MessageTable(props: MessageTableProps) {
  const { detail, run, begin, selected, onSelect, isLive, onLeave } = props
  const stateOf = useRecordStates(run, detail)
  const index = selected ? run.indexOf(selected.partition, selected.offset) : -1
  return (
    <Table
      label={`Records of ${detail.name}`}
      columns={columnsOf(props, run.hasSchemas, stateOf)}
      count={run.count}
      rowAt={(at) => run.rowAt(at)}
      keyOf={(row) => `${row.partition}/${row.offset}`}
      selected={index >= 0 ? index : undefined}
      onSelect={(at) => onSelect(run.rowAt(at))}
      rowClass={(row) =>
        row.control || ['aborted', 'removed'].includes(stateOf(row)) ? 'void' : undefined
      }
      begin={begin}
      shift={run.shift}
      // Do not scroll while the user reads a message.
      follow={isLive && selected === undefined}
      onFollow={(follows) => !follows && onLeave()}
      onVisibleRange={(from, to) => run.onVisibleRange(from, to)}
    />
  )
}

/** Binary data that starts with a zero byte (`AA` in Base64) may reference an unknown schema. */
const isPlain = ({ control, value: { kind, text, decoded } }: MessageRow): boolean =>
  !control && !decoded && kind !== 'none' && !(kind === 'bytes' && text.startsWith('AA'))

const partitionColumn: Column<MessageRow> = {
  title: 'Partition',
  width: '10ch',
  align: 'right',
  cell: ({ partition }) => partition,
}

const matchColumn: Column<MatchedRow> = {
  title: 'Match',
  width: 'minmax(12ch, 3fr)',
  from: 860,
  cell: ({ matches }) => <Matches of={matches} />,
}

const columnsOf = (
  { isSinglePartition, hasFilter, columns, detail }: MessageTableProps,
  hasSchemas: boolean,
  stateOf: StateOf,
): readonly Column<MatchedRow>[] => [
  ...(isSinglePartition ? [] : [partitionColumn]),
  { title: 'Offset', width: '10ch', align: 'right', cell: ({ offset }) => offset },
  {
    title: 'Timestamp',
    width: '29ch',
    from: 660,
    cell: ({ timestampMs }) => formatTimestamp(timestampMs),
  },
  {
    title: 'Key',
    width: `minmax(min(14ch, 18vw), ${detail.isInternal ? 4 : 1}fr)`,
    cell: ({ key, control }) => !control && <KeyPreview of={key} />,
  },
  ...(hasFilter ? [matchColumn] : []),
  ...addedColumns(columns),
  {
    title: 'Value',
    width: 'minmax(12ch, 4fr)',
    cell: (row) => (
      <>
        {hasSchemas && isPlain(row) && <Tag tone="warn">no schema</Tag>}
        {stateOf(row) === 'removed' && <Tag tone="bad">removed</Tag>}
        {stateOf(row) === 'open' && <Tag tone="warn">open</Tag>}
        {stateOf(row) === 'aborted' && <Tag tone="bad">aborted</Tag>}{' '}
        {row.control ? <Tag>{row.control}</Tag> : <Preview of={row.value} />}
      </>
    ),
  },
]
