import { useState } from 'preact/hooks'
import {
  mergeUntested,
  NO_UNTESTED,
  type UntestedRecords,
  untestedWarnings,
} from '../../../record-io/display/untested-records.ts'
import type { Offsets } from '../../topics/positions.ts'
import { postQuery } from '../api.ts'
import { Dialog, useDialog } from '../components/dialog.tsx'
import { Form } from '../components/form.tsx'
import { formatBytes, formatCount } from '../components/format.ts'
import { saveFile } from './files.ts'
import { Import } from './import.tsx'
import { Resend } from './resend.tsx'
import { lateWarnings, TimeRangeNote } from './time-range.tsx'
import { bodyOf, isSearch, pathOf, type Selection } from './use-messages.ts'
import { Warnings } from './warnings.tsx'

interface TransferProps {
  readonly selection: Selection
  /** False until the selection is known. */
  readonly canRead: boolean
  /** The reasons why the selection lacks records. */
  readonly gaps: readonly string[]
  readonly onImported: () => void
}

/** Exports records in the JSON Lines format of seed files, imports data files, and resends records. */
export function Transfer({ selection, canRead, gaps, onImported }: TransferProps) {
  const { topic } = selection
  const open = useDialog()
  const openExport = () =>
    open((close) => <Export selection={selection} gaps={gaps} onClose={close} />)
  const openImport = () =>
    open((close) => <Import topic={topic} onImported={onImported} onClose={close} />)
  const body = bodyOf({ ...selection, withControl: false })
  const openResend = () =>
    open((close) => <Resend topic={topic} selection={body} gaps={gaps} onClose={close} />)
  return (
    <>
      <button type="button" disabled={!canRead} onClick={openExport}>
        Export
      </button>
      <button type="button" onClick={openImport}>
        Import
      </button>
      <button type="button" disabled={!canRead} onClick={openResend}>
        {resendLabel(selection)}
      </button>
    </>
  )
}

function resendLabel(selection: Selection): string {
  if (isSearch(selection)) return 'Resend matches'
  return selection.times.fromMs === undefined ? 'Resend all' : 'Resend from here'
}

/** Export size limit, because the browser holds the file in memory until it is saved. */
const MAX_FILE_BYTES = 512 * 1024 * 1024

interface Exported {
  readonly lines: string
  readonly count: number
  readonly late: number
  readonly after: Offsets
  readonly starts: Offsets
  readonly ends: Offsets
  readonly warnings: readonly string[]
  readonly untested?: UntestedRecords
}

function Export({
  selection,
  gaps,
  onClose,
}: Pick<TransferProps, 'selection' | 'gaps'> & { onClose: () => void }) {
  const { topic, partition, conditions } = selection
  const wanted = bodyOf({ ...selection, withControl: false })
  const [status, setStatus] = useState('')
  const [warnings, setWarnings] = useState<readonly string[]>([])
  const save = async (signal: AbortSignal) => {
    const parts: Blob[] = []
    const found = new Set(gaps)
    let [count, late, bytes] = [0, 0, 0]
    let next: object = { at: { edge: 'oldest' } }
    let isAtEnd = false
    let untested = NO_UNTESTED
    while (!isAtEnd && bytes < MAX_FILE_BYTES) {
      const response = await postQuery<Exported>(
        `${pathOf(topic)}/export`,
        { ...wanted, ...next },
        { signal },
      )
      const part = new Blob([response.lines])
      parts.push(part)
      bytes += part.size
      count += response.count
      late += response.late
      untested = mergeUntested(untested, response.untested)
      for (const warning of response.warnings) found.add(warning)
      next = { at: { offsets: response.after }, starts: response.starts }
      isAtEnd = Object.entries(response.ends).every(([each, end]) => response.after[+each]! >= end)
      setStatus(`${formatCount(count, 'record')}, ${formatBytes(bytes)}`)
    }
    saveFile(`${topic}.jsonl`, parts)
    const limit = `The export stopped after ${formatCount(count, 'record')}, at the limit of ${formatBytes(MAX_FILE_BYTES)}. To get all records, use samsa export`
    const all = [
      ...(isAtEnd ? [] : [limit]),
      ...lateWarnings(late),
      ...untestedWarnings(untested, 'console'),
      ...found,
    ]
    setWarnings(all)
    if (all.length === 0) onClose()
  }
  const from = partition === undefined ? topic : `partition ${partition} of ${topic}`
  return (
    <Dialog title="Export" onClose={onClose}>
      <Form action="Save as JSONL" onSubmit={save}>
        <div>
          {conditions.length > 0
            ? `Exports the ${selection.floor ? 'last ' : ''}records in ${from} that match the filter.`
            : `Exports ${selection.floor ? 'only the listed' : 'the committed'} records in ${from}.`}{' '}
          {selection.only && 'Only the latest value of each key is included. '}
          The file includes the schemas that the records use. Import,{' '}
          <code>samsa start --seed</code> and tests can read it.
        </div>
        <TimeRangeNote times={selection.times} />
        {status && <div role="status">{status}</div>}
        <Warnings warnings={warnings} />
      </Form>
    </Dialog>
  )
}
