import { useState } from 'preact/hooks'
import type { MetadataEntry } from '../../cluster/metadata-log.ts'
import { Pending, PropertyList } from '../components/display.tsx'
import { Checkbox, SearchField } from '../components/form.tsx'
import { formatTime } from '../components/format.ts'
import { Split } from '../components/split.tsx'
import { type Column, Table } from '../components/table.tsx'
import { linkTo } from '../location.ts'
import { useMetadataLog } from './use-metadata-log.ts'

const columns: readonly Column<MetadataEntry>[] = [
  { title: 'Offset', width: '9ch', align: 'right', cell: ({ offset }) => offset },
  { title: 'Time', width: '18ch', from: 560, cell: ({ atMs }) => formatTime(atMs) },
  {
    title: 'Change',
    width: 'minmax(24ch, 4fr)',
    cell: ({ text }) => <span title={text}>{text}</span>,
  },
  { title: 'Record type', width: 'minmax(14ch, 1fr)', from: 700, cell: ({ type }) => type },
]

/** Shows the records of the KRaft metadata log. */
export function MetadataLogView() {
  const [filter, setFilter] = useState('')
  const [idle, setIdle] = useState(false)
  const [selected, setSelected] = useState<number>()
  const { records, isLoaded, hasOlder, showOlder, error } = useMetadataLog(filter, idle)
  // Newest first.
  const rowAt = (index: number) => records[records.length - 1 - index]
  const index = records.findIndex(({ offset }) => offset === selected)
  return (
    <>
      <div class="tools">
        <SearchField
          label="Filter"
          placeholder="Filter by topic name, record type or text"
          value={filter}
          onValue={setFilter}
        />
        <Checkbox label="Show NoOpRecord" checked={idle} onChecked={setIdle} />
        <button type="button" disabled={!hasOlder} onClick={showOlder}>
          Load older
        </button>
      </div>
      {(error || !isLoaded) && <Pending error={error} />}
      <Split label="Metadata records and details" first={62}>
        <Table
          label="Metadata records"
          columns={columns}
          count={records.length}
          rowAt={rowAt}
          keyOf={({ offset }) => offset}
          selected={index < 0 ? -1 : records.length - 1 - index}
          onSelect={(at) => setSelected(rowAt(at)?.offset)}
        />
        {index < 0 ? (
          <p class="explained">
            Every change to the cluster metadata is a record in this log, which all nodes replicate.
            Select a record to see its fields.
          </p>
        ) : (
          <Detail entry={records[index]!} />
        )}
      </Split>
    </>
  )
}

const Detail = ({ entry }: { entry: MetadataEntry }) => {
  const { text, type, offset, batch, epoch, atMs, bytes, fields } = entry
  return (
    <article class="panel decision">
      <h2>{text}</h2>
      <PropertyList
        of={[
          ['Record type', type],
          ['Offset', offset],
          ['Batch base offset', batch],
          ['Leader epoch', epoch],
          ['Timestamp', formatTime(atMs)],
          [
            'Bytes',
            <a key="bytes" href={linkTo(['log-files', '__cluster_metadata-0'], { offset })}>
              {bytes}
            </a>,
          ],
        ]}
      />
      <pre>{JSON.stringify(fields, null, 2)}</pre>
    </article>
  )
}
