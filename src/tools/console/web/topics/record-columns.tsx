// The fields and headers that the user adds to a table of records.

import { useState } from 'preact/hooks'
import type { RecordColumn } from '../../topics/columns.ts'
import type { MatchedRow } from '../../topics/message-page.ts'
import { Select, TextField } from '../components/form.tsx'
import type { Column } from '../components/table.tsx'
import { inOneLine } from './preview.tsx'

const PLACES = [
  ['json', 'JSON field'],
  ['key json', 'Key field'],
  ['header', 'Header'],
] as const

export function addedColumns(columns: readonly RecordColumn[]): Column<MatchedRow>[] {
  return columns.map(({ place, name }, i) => ({
    title: place === 'json' ? name : `${name} (${place === 'header' ? 'header' : 'key'})`,
    width: 'minmax(10ch, 2fr)',
    cell: ({ cells }) => {
      const text = cells?.[i] ?? null
      return text !== null && <span title={text}>{inOneLine(text)}</span>
    },
  }))
}

interface ColumnFormProps {
  readonly columns: readonly RecordColumn[]
  readonly onChange: (columns: readonly RecordColumn[]) => void
}

export function ColumnForm({ columns, onChange }: ColumnFormProps) {
  const [place, setPlace] = useState<RecordColumn['place']>('json')
  const [name, setName] = useState('')
  const add = (event: Event) => {
    event.preventDefault()
    const others = columns.filter((each) => each.place !== place || each.name !== name)
    onChange([...others, { place, name }])
    setName('')
  }
  return (
    <form aria-label="Columns" onSubmit={add}>
      <div class="tools">
        <Select label="Column from" hideLabel value={place} onValue={setPlace} options={PLACES} />
        <TextField
          label="Column"
          hideLabel
          required
          placeholder={place === 'header' ? 'name' : 'items[0].sku'}
          value={name}
          onValue={setName}
        />
        <button type="submit">Add column</button>
        {columns.map((column, i) => (
          <button
            key={i}
            type="button"
            aria-label={`Remove column ${column.name}`}
            onClick={() => onChange(columns.filter((each) => each !== column))}
          >
            {column.name} ×
          </button>
        ))}
      </div>
    </form>
  )
}
