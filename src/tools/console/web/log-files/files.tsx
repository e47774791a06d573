import { useState } from 'preact/hooks'
import type { FileSection } from '../../log-files/file-sections.ts'
import type { FileView } from '../../log-files/log-files.ts'
import { get, useQuery } from '../api.ts'
import { Pending } from '../components/display.tsx'
import { Select } from '../components/form.tsx'
import { formatBytes } from '../components/format.ts'
import { Split } from '../components/split.tsx'
import { type Column, Table } from '../components/table.tsx'
import { FrameView } from '../inspector/frame.tsx'

const columns: readonly Column<FileView>[] = [
  {
    title: 'File',
    sortBy: (row) => row.name,
    width: 'minmax(24ch, 2fr)',
    cell: ({ name }) => name,
  },
  {
    title: 'Size',
    sortBy: (row) => row.bytes,
    width: '10ch',
    align: 'right',
    cell: ({ bytes }) => formatBytes(bytes),
  },
  {
    title: 'Description',
    width: 'minmax(0, 3fr)',
    from: 520,
    cell: ({ what }) => what,
  },
]

export function Files({ path, files }: { path: string; files: readonly FileView[] }) {
  const [chosen, setChosen] = useState<string>()
  const index = files.findIndex(({ name }) => name === chosen)
  const table = (
    <Table
      label="Files"
      columns={columns}
      count={files.length}
      rowAt={(at) => files[at]}
      keyOf={({ name }) => name}
      selected={index}
      onSelect={(at) => setChosen(files[at]!.name)}
    />
  )
  if (index < 0) return table
  return (
    <Split rows label="Files and contents" first={35}>
      {table}
      <File key={chosen} path={path} name={chosen!} />
    </Split>
  )
}

function File({ path, name }: { path: string; name: string }) {
  const [at, setAt] = useState('0')
  const { value, error } = useQuery(
    (signal) =>
      get<{ sections: readonly FileSection[] }>(`${path}/file`, { query: { name }, signal }),
    [path, name],
  )
  if (!value) return <Pending error={error} />
  const { sections } = value
  const section = sections[Number(at)]
  if (section === undefined) return <p>The file is empty.</p>
  const { title, notes, bytes, length, parts } = section
  return (
    <>
      {sections.length > 1 && (
        <Select
          label="File section"
          hideLabel
          value={at}
          onValue={setAt}
          options={sections.map((each, i) => [String(i), each.title] as const)}
        />
      )}
      <small>{[title, ...notes].join('. ')}</small>
      <FrameView
        key={at}
        frame={{ bytes, length, explanation: { parts } }}
        kind="request"
        name="file"
        api={null}
        version={null}
      />
    </>
  )
}
