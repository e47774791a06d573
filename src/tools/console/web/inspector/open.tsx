import { useState } from 'preact/hooks'
import type { OpenedFile } from '../../../capture/opened-files.ts'
import type { PastedSection } from '../../decode/routes.ts'
import { get, postQuery, useQuery } from '../api.ts'
import { EmptyState, Tag } from '../components/display.tsx'
import { Form, TextField } from '../components/form.tsx'
import { Split } from '../components/split.tsx'
import { Tabs } from '../components/tabs.tsx'
import { linkTo, navigate } from '../location.ts'
import { base64Of } from '../topics/files.ts'
import { FrameView } from './frame.tsx'

/** The initial contents of the decoder's fields. */
interface BytesInput {
  readonly hex: string | undefined
  readonly answers: string | undefined
}

/** Opens capture files and decodes pasted bytes. */
export function OpenPage(initial: BytesInput) {
  const [sections, setSections] = useState<readonly PastedSection[]>([])
  return (
    <Split label="Input and decoded messages" first={34}>
      {[
        <div class="composer">
          <CaptureForm />
          <hr />
          <BytesForm {...initial} onSections={setSections} />
          <p>
            <a href={linkTo(['inspector'])}>Back to requests</a>
          </p>
        </div>,
        <Sections key={sections} sections={sections} />,
      ]}
    </Split>
  )
}

/** Its Base64 fits in one request. */
const CHUNK_BYTES = 4 * 2 ** 20

/** @throws ApiError */
async function upload(content: File, signal: AbortSignal): Promise<OpenedFile> {
  let opened: OpenedFile | undefined
  for (let at = 0; opened === undefined || at < content.size; at += CHUNK_BYTES) {
    opened = await postQuery<OpenedFile>(
      'api/exchanges/open',
      {
        base64: await base64Of(content.slice(at, at + CHUNK_BYTES)),
        name: content.name,
        file: opened?.file,
        hasMore: at + CHUNK_BYTES < content.size,
      },
      { signal },
    )
  }
  return opened
}

/** Names an opened file, and the parts of it that could not be read. */
export function FileNote({ file }: { file: string }) {
  const { value } = useQuery(
    (signal) => get<OpenedFile>(`api/capture-files/${file}`, { signal }),
    [file],
  )
  if (value === undefined) return null
  return (
    <p class="tools" role="note">
      <span>
        Capture file <code>{value.name}</code>
      </span>
      {value.notes.map((note) => (
        <Tag key={note} tone="warn">
          {note}
        </Tag>
      ))}
      <a href={linkTo(['inspector'])}>Back to the live requests</a>
    </p>
  )
}

function CaptureForm() {
  const [file, setFile] = useState<File>()
  const [notes, setNotes] = useState<readonly string[]>([])
  const open = async (signal: AbortSignal) => {
    setNotes([])
    const opened = await upload(file!, signal)
    setNotes(opened.exchanges === 0 ? ['The file contains no Kafka traffic.', ...opened.notes] : [])
    if (opened.exchanges > 0) navigate(linkTo(['inspector'], { file: opened.file }))
  }
  return (
    <Form action="Open capture" onSubmit={open} disabled={file === undefined}>
      <div class="field">
        <label for="capture">A pcap or pcapng file from tcpdump or Wireshark</label>
        <input
          id="capture"
          type="file"
          accept=".pcap,.pcapng,.cap"
          onChange={(event) => setFile(event.currentTarget.files?.[0])}
        />
      </div>
      {notes.map((note) => (
        <small key={note}>{note}</small>
      ))}
    </Form>
  )
}

function BytesForm({
  onSections,
  ...initial
}: BytesInput & { onSections: (found: readonly PastedSection[]) => void }) {
  const [text, setText] = useState(initial.hex ?? '')
  const [answers, setAnswers] = useState(initial.answers ?? '')
  const explain = async (signal: AbortSignal) => {
    const body = { text, ...(answers.trim() !== '' && { answers: answers.trim() }) }
    onSections([])
    onSections(await postQuery<readonly PastedSection[]>('api/bytes', body, { signal }))
  }
  return (
    <Form action="Decode bytes" onSubmit={explain} disabled={text.trim() === ''}>
      <TextField
        label="Bytes"
        help="Requests, responses or record batches as hex, base64, or an xxd, hexdump or Wireshark dump."
        lines={10}
        value={text}
        onValue={setText}
      />
      <TextField
        label="API and version (for responses)"
        help="A response does not contain its API key. If this is empty, samsa guesses."
        placeholder="Fetch:17"
        value={answers}
        onValue={setAnswers}
      />
    </Form>
  )
}

function Sections({ sections }: { sections: readonly PastedSection[] }) {
  const [selected, setSelected] = useState('0')
  const section = sections[Number(selected)]
  if (section === undefined) {
    return (
      <EmptyState title="Nothing decoded yet">
        <p>
          For an example, paste{' '}
          <code>00 12 00 03 00 00 00 01 00 03 61 70 70 00 02 78 02 31 00</code>.
        </p>
      </EmptyState>
    )
  }
  const { frame, kind, notes } = section
  const { api, version } = frame.explanation!
  return (
    <Tabs
      label="Messages"
      selected={selected}
      onSelect={setSelected}
      tabs={sections.map(({ title }, index) => [String(index), title] as const)}
    >
      {notes.map((note) => (
        <p key={note} class="hint">
          {note}
        </p>
      ))}
      <FrameView key={selected} frame={frame} kind={kind} api={api} version={version} />
    </Tabs>
  )
}
