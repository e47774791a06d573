import { useState } from 'preact/hooks'
import type { LineChunk } from '../../../../util/text.ts'
import {
  flagOf,
  OPTION_VALUES,
  ROW_OPTIONS,
  type RowOptions,
  withoutTabs,
} from '../../../record-io/read/row-options.ts'
import type { Shown } from '../../../record-io/write/import-preview.ts'
import type {
  CheckedFile,
  FileResult,
  ImportResult,
  UnclearFile,
} from '../../topics/import-route.ts'
import { ApiError, post, postQuery, toApiError, useQuestion } from '../api.ts'
import { Dialog } from '../components/dialog.tsx'
import { Checkbox, Form, Select, TextField } from '../components/form.tsx'
import { formatCount, formatNumber } from '../components/format.ts'
import { base64Of, linesOf } from './files.ts'
import { ResumeField } from './resume-field.tsx'
import { mayBeWritten, pathOf } from './use-messages.ts'
import { Warnings } from './warnings.tsx'

/** The largest file whose Base64 fits in one request. */
const MAX_FILE_MIB = 10
const MAX_SHOWN_LENGTH = 120
/** The input for an empty null marker, because an empty field is an unset option. */
const EMPTY_TEXT = '""'
const DEFAULT_CHOICES = { partitionByKey: false, subject: '', skipSchemas: false }

const isLarge = (file: File): boolean => file.size > MAX_FILE_MIB * 2 ** 20
const capitalized = (text: string): string => text[0]!.toUpperCase() + text.slice(1)

type Stage =
  | { readonly name: 'unchecked' }
  | { readonly name: 'unclear'; readonly result: UnclearFile }
  | { readonly name: 'ready'; readonly result: CheckedFile }
  | { readonly name: 'done'; readonly warnings: readonly string[] }

/** Imports a data file. It shows the first records before it writes any. */
export function Import({ topic, onClose }: { topic: string; onClose: () => void }) {
  const [file, setFile] = useState<File>()
  const [options, setOptions] = useState<RowOptions>({})
  const [choices, setChoices] = useState(DEFAULT_CHOICES)
  const { partitionByKey, subject, skipSchemas } = choices
  const valueSubject = subject.trim() || undefined
  const settings = { options, partitionByKey, valueSubject, skipSchemas }
  const question = useQuestion([file, options, choices])
  const [reached, setReached] = useState<{ question: object; stage: Stage }>()
  const stage: Stage =
    reached && (reached.question === question || reached.stage.name !== 'ready')
      ? reached.stage
      : { name: 'unchecked' }
  const setStage = (next: Stage) => setReached({ question, stage: next })
  const [status, setStatus] = useState('')
  const [resume, setResume] = useState('')
  const chooseFile = (chosen: File | undefined) => {
    setFile(chosen)
    setResume('')
    setOptions({})
    setReached(undefined)
  }
  const check = async () => {
    const result = await checkFile(topic, file!, settings)
    setStage('readings' in result ? { name: 'unclear', result } : { name: 'ready', result })
  }
  const produce = async () => {
    const body = { ...settings, resume: resume || undefined }
    const { count, warnings } = isLarge(file!)
      ? await importChunks(topic, file!, partitionByKey, resume, setStatus)
      : await sendFile<CheckedFile>(topic, file!, body)
    setStatus(
      `${resume ? 'Produced the rest of' : 'Produced'} ${formatCount(count, 'record')} to ${topic}.`,
    )
    setStage({ name: 'done', warnings })
  }
  const submits = {
    unchecked: { action: 'Preview', onSubmit: check },
    unclear: { action: 'Preview', onSubmit: check },
    ready: { action: resume ? 'Produce the rest' : 'Produce all', onSubmit: produce },
    done: { action: 'Done', onSubmit: onClose },
  }
  const isDone = stage.name === 'done'
  return (
    <Dialog title={`Import to ${topic}`} onClose={onClose}>
      <Form
        {...submits[stage.name]}
        disabled={!file || (stage.name === 'ready' && stage.result.count === 0)}
      >
        <FileField disabled={isDone} onFile={chooseFile} />
        {stage.name === 'ready' && <Preview {...stage.result} isPartial={isLarge(file!)} />}
        {stage.name === 'unclear' && (
          <Readings key={stage.result.problem} {...stage.result} onChoice={setOptions} />
        )}
        {!isDone && <ChoiceFields topic={topic} choices={choices} onChange={setChoices} />}
        {!isDone && <Options options={options} onChange={setOptions} />}
        {!isDone && <ResumeField value={resume} onValue={setResume} />}
        {status && <div role="status">{status}</div>}
        {stage.name === 'ready' && <Warnings warnings={stage.result.warnings} />}
        {stage.name === 'done' && <Warnings warnings={stage.warnings} />}
      </Form>
    </Dialog>
  )
}

const FileField = ({ disabled, onFile }: { disabled: boolean; onFile: (file?: File) => void }) => (
  <label class="field">
    <span>An export, or a JSON, CSV, TSV, text or Avro file</span>
    <input
      type="file"
      disabled={disabled}
      onChange={(event) => onFile(event.currentTarget.files?.[0])}
    />
  </label>
)

interface ChoiceFieldsProps {
  readonly topic: string
  readonly choices: typeof DEFAULT_CHOICES
  readonly onChange: (choices: typeof DEFAULT_CHOICES) => void
}

const ChoiceFields = ({ topic, choices, onChange }: ChoiceFieldsProps) => (
  <>
    <Checkbox
      label="Partition by key"
      checked={choices.partitionByKey}
      onChecked={(partitionByKey) => onChange({ ...choices, partitionByKey })}
    />
    <TextField
      label="Value subject"
      value={choices.subject}
      suggestions={[`${topic}-value`]}
      help="Serializes the values with its latest schema (default: the topic's schema)."
      onValue={(subject) => onChange({ ...choices, subject })}
    />
    <Checkbox
      label="Skip schemas"
      checked={choices.skipSchemas}
      onChecked={(skipSchemas) => onChange({ ...choices, skipSchemas })}
    />
  </>
)

const Options = ({
  options,
  onChange,
}: {
  options: RowOptions
  onChange: (options: RowOptions) => void
}) => (
  <details>
    <summary>Options</summary>
    <p>
      <small>
        The layout is detected. Set an option only if the preview is wrong;{' '}
        <code>samsa import --help</code> describes each.
      </small>
    </p>
    {ROW_OPTIONS.map((name) => {
      const field = {
        label: capitalized(flagOf(name).replace('-', ' ')),
        value: options[name] === '' ? EMPTY_TEXT : withoutTabs(String(options[name] ?? '')),
        onValue: (value: string) =>
          onChange({ ...options, [name]: value === EMPTY_TEXT ? '' : value || undefined }),
      }
      const values = OPTION_VALUES[name]
      if (values === undefined) return <TextField key={name} {...field} />
      return <Select key={name} {...field} options={[['', 'automatic'], ...values]} />
    })}
  </details>
)

const Readings = ({
  problem,
  readings,
  onChoice,
}: UnclearFile & { onChoice: (options: RowOptions) => void }) => (
  <div class="field" role="radiogroup" aria-label="How to read the file">
    <div role="alert">{capitalized(problem)}.</div>
    {readings.map(({ action, options }) => (
      <label key={action} class="check">
        <input type="radio" name="reading" onChange={() => onChoice(options)} />
        {capitalized(action)}
      </label>
    ))}
  </div>
)

function shortened(shown: Shown): string {
  const text = typeof shown === 'string' ? shown : JSON.stringify(shown)
  return text.length > MAX_SHOWN_LENGTH ? `${text.slice(0, MAX_SHOWN_LENGTH)}…` : text
}

/** @param isPartial whether only the start of the file was read */
const Preview = ({ layout, preview, count, isPartial }: CheckedFile & { isPartial: boolean }) =>
  count === 0 ? (
    <div role="status">The file has no records.</div>
  ) : (
    <div role="status">
      The file is read as {layout}, and has {isPartial && 'more than '}
      {formatCount(count, 'record')}. Its first records:
      <ol style={{ overflowWrap: 'anywhere' }}>
        {preview.map(({ key, value }, i) => (
          <li key={i}>
            key <code>{shortened(key)}</code>, value <code>{shortened(value)}</code>
          </li>
        ))}
      </ol>
    </div>
  )

function sendImport<Result>(topic: string, route: string, body: object): Promise<Result> {
  const send = 'dryRun' in body ? postQuery : post
  return send<Result>(`${pathOf(topic)}/${route}`, body, { ifLost: mayBeWritten(topic) })
}

/** @throws ApiError */
async function sendFile<Result>(topic: string, file: File, body: object): Promise<Result> {
  try {
    const content = { name: file.name, base64: await base64Of(file) }
    return await sendImport<Result>(topic, 'import-file', { ...body, ...content })
  } catch (error) {
    const { code, message, status } = toApiError(error)
    throw new ApiError(code, `${file.name}: ${message}`, status)
  }
}

/** Checks a file, or the first lines of a large one. @throws ApiError */
async function checkFile(topic: string, file: File, settings: object): Promise<FileResult> {
  const body = { ...settings, dryRun: true }
  if (!isLarge(file)) return sendFile(topic, file, body)
  const start = await firstJsonLines(file)
  if (start !== undefined) {
    const result = await sendFile<FileResult>(topic, start, body)
    if ('readings' in result || result.hasRecordLines) return result
  }
  const message = `${file.name}: above ${MAX_FILE_MIB} MiB, the console imports only exports. Use samsa import`
  throw new ApiError('BODY_TOO_LARGE', message, 413)
}

/** Returns the first chunk of whole lines, or undefined if the file does not start with a JSON object. */
async function firstJsonLines(file: File): Promise<File | undefined> {
  const start = await file.slice(0, MAX_SHOWN_LENGTH).text()
  if (!/^[\s\0\ufffd]*\{/.test(start)) return undefined
  for await (const { lines } of linesOf(file)) return new File([lines], file.name)
  return undefined
}

/**
 * Checks all lines of an export, and then produces its records.
 *
 * @param resume empty, or the first line of the chunk that failed, `@`, and that chunk's token, if any
 * @throws ApiError
 */
async function importChunks(
  topic: string,
  file: File,
  partitionByKey: boolean,
  resume: string,
  onStatus: (status: string) => void,
): Promise<Pick<ImportResult, 'count' | 'warnings'>> {
  const send = ({ lines, firstLine }: LineChunk, body: object) =>
    sendImport<ImportResult>(topic, 'import', { lines, firstLine, ...body, partitionByKey })
  const warnings = new Set<string>()
  let schemas: ImportResult['schemas'] = []
  const [start, token] = (resume || '1@').split('@')
  const startLine = Number(start)
  const chunkStarts = new Set<number>()
  let [total, produced] = [0, 0]
  let writingLine = 0
  try {
    for await (const chunk of linesOf(file)) {
      const result = await send(chunk, { schemas, dryRun: true })
      schemas = result.schemas
      total += result.count
      chunkStarts.add(chunk.firstLine)
      if (chunk.firstLine < startLine) produced = total
      onStatus(`${formatCount(total, 'record')} checked`)
    }
    if (!chunkStarts.has(startLine)) {
      throw new ApiError('BAD_REQUEST', 'the resume token belongs to another file', 400)
    }
    for await (const chunk of linesOf(file)) {
      if (chunk.firstLine < startLine) continue
      writingLine = chunk.firstLine
      const isResumed = writingLine === startLine && token !== ''
      const result = await send(chunk, { schemas, resume: isResumed ? token : undefined })
      for (const warning of result.warnings) warnings.add(warning)
      produced += result.count
      onStatus(`${formatNumber(produced)} of ${formatCount(total, 'record')} produced`)
    }
  } catch (error) {
    const failure = toApiError(error)
    const next = writingLine === startLine ? resume : `${writingLine}@`
    const before = writingLine > 1 ? describeEarlierChunks(failure, writingLine, next) : ''
    onStatus('')
    throw new ApiError(failure.code, `${file.name}: ${failure.message}${before}`, failure.status)
  }
  return { count: total, warnings: [...warnings] }
}

/** @param line the first line of the chunk that failed */
function describeEarlierChunks({ code, advice }: ApiError, line: number, token: string): string {
  const written = `\nEarlier requests wrote all records before line ${line}.`
  // The dry run has accepted the lines, so a bad request has a wrong token.
  if (advice.length > 0 || code === 'BAD_REQUEST') return written
  return `${written} To continue there, enter the resume token ${token}`
}
