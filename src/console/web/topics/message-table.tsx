import type { MessageRow } from '../../../records/message-row.js'
import { Tag } from '../components/display.js'
import { formatTimestamp } from '../components/format.js'
import { type Column, Table } from '../components/table.js'
import type { MessageWindow } from './message-window.js'
import { Preview } from './preview.js'

export interface MessageTableProps {
  readonly topic: string
  /** Whether all messages are from one partition. */
  readonly isSinglePartition: boolean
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
  const { topic, isSinglePartition, run, begin, selected, onSelect, isLive, onLeave } = props
  const index = selected ? run.indexOf(selected.partition, selected.offset) : -1
  return (
    <Table
      label={`Messages of ${topic}`}
      columns={columnsOf(isSinglePartition)}
      count={run.count}
      rowAt={(at) => run.rowAt(at)}
      keyOf={(row) => `${row.partition}/${row.offset}`}
      selected={index >= 0 ? index : undefined}
      onSelect={(at) => onSelect(run.rowAt(at))}
      rowClass={({ control, transaction }) =>
        control || transaction === 'aborted' ? 'void' : undefined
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

const partitionColumn: Column<MessageRow> = {
  title: 'Partition',
  width: '10ch',
  align: 'right',
  cell: ({ partition }) => partition,
}

const columnsOf = (isSinglePartition: boolean): readonly Column<MessageRow>[] => [
  ...(isSinglePartition ? [] : [partitionColumn]),
  { title: 'Offset', width: '10ch', align: 'right', cell: ({ offset }) => offset },
  {
    title: 'Timestamp',
    width: '23ch',
    from: 620,
    cell: ({ timestampMs }) => formatTimestamp(timestampMs),
  },
  {
    title: 'Key',
    width: 'minmax(min(14ch, 18vw), 1fr)',
    cell: ({ key, control }) => !control && <Preview of={key} />,
  },
  {
    title: 'Value',
    width: 'minmax(12ch, 4fr)',
    cell: ({ value, control, transaction }) => (
      <>
        {transaction === 'open' && <Tag tone="warn">open</Tag>}
        {transaction === 'aborted' && <Tag tone="bad">aborted</Tag>}{' '}
        {control ? <Tag>{control}</Tag> : <Preview of={value} />}
      </>
    ),
  },
]
