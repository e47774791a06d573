import { useState } from 'preact/hooks'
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
import {
  ApiError,
  OUTCOME_UNKNOWN,
  post,
  postQuery,
  postWrite,
  toApiError,
  useQuestion,
} from '../api.ts'
import { Dialog } from '../components/dialog.tsx'
import { Checkbox, Form, Select, TextField } from '../components/form.tsx'
import { formatCount, formatNumber } from '../components/format.ts'
import { base64Of, linesOf } from './files.ts'
import { ResumeField, trackResume } from './resume-field.tsx'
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

interface ImportProps {
  readonly topic: string
  readonly onImported: () => void
  readonly onClose: () => void
}

/** A file with its target. The signal stops the requests for it. */
interface Upload {
  readonly topic: string
  readonly file: File
  readonly signal: AbortSignal
}

/** Imports a data file. It shows the first records before it writes any. */
export function Import({ topic, onImported, onClose }: ImportProps) {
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
  const check = async (signal: AbortSignal) => {
    const result = await checkFile({ topic, file: file!, signal }, settings)
    setStage('readings' in result ? { name: 'unclear', result } : { name: 'ready', result })
  }
  const produce = async (signal: AbortSignal) => {
    const upload = { topic, file: file!, signal }
    const write = isLarge(file!)
      ? importChunks(upload, partitionByKey, resume, setStatus)
      : importFile(upload, { ...settings, resume: resume || undefined }, setStatus)
    const { count, warnings } = await trackResume(write, {
      value: resume,
      onValue: setResume,
    }).finally(() => setStatus(''))
    const outcome = `${resume ? 'Produced the rest of' : 'Produced'} ${formatCount(count, 'record')} to ${topic}.`
    setStatus(outcome)
    setStage({ name: 'done', warnings })
    if (!signal.aborted) onImported()
    return outcome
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

function ShownData({ of: shown }: { of: Shown }) {
  if (shown === null) return <span class="aside">none (null)</span>
  const text = typeof shown === 'string' ? shown : JSON.stringify(shown)
  return (
    <code>{text.length > MAX_SHOWN_LENGTH ? `${text.slice(0, MAX_SHOWN_LENGTH)}…` : text}</code>
  )
}

/** The options can have scrolled the dialog past the preview. */
const reveal = (element: Element | null): void => element?.scrollIntoView({ block: 'nearest' })

/** @param isPartial whether only the start of the file was read */
const Preview = ({ layout, preview, count, isPartial }: CheckedFile & { isPartial: boolean }) =>
  count === 0 ? (
    <div role="status">The file has no records.</div>
  ) : (
    <div role="status" ref={reveal}>
      The file is read as {layout}, and has {isPartial && 'more than '}
      {formatCount(count, 'record')}. Its first records:
      <ol style={{ overflowWrap: 'anywhere' }}>
        {preview.map(({ key, value }, i) => (
          <li key={i}>
            key <ShownData of={key} />, value <ShownData of={value} />
          </li>
        ))}
      </ol>
    </div>
  )

const contentOf = async (file: File) => ({ name: file.name, base64: await base64Of(file) })

/** Adds the file's name to an error, unless the user has stopped the request. */
function fileError({ file, signal }: Upload, error: unknown): unknown {
  if (error === signal.reason) return error
  const failure = toApiError(error)
  failure.message = `${file.name}: ${failure.message}`
  return failure
}

/** @throws ApiError */
async function importFile(
  upload: Upload,
  settings: object,
  onStatus: (status: string) => void,
): Promise<ImportResult> {
  const { topic, file, signal } = upload
  const onProgress = (written: number) => onStatus(`${formatCount(written, 'record')} produced`)
  try {
    const body = { ...settings, ...(await contentOf(file)) }
    const options = { ifLost: mayBeWritten(topic), signal }
    return await postWrite(`${pathOf(topic)}/import-file`, body, options, onProgress)
  } catch (error) {
    throw fileError(upload, error)
  }
}

/** Checks a file, or the first lines of a large one. @throws ApiError */
async function checkFile(upload: Upload, settings: object): Promise<FileResult> {
  const { topic, file, signal } = upload
  const check = async (content: File): Promise<FileResult> => {
    try {
      const body = { ...settings, ...(await contentOf(content)), dryRun: true }
      return await postQuery(`${pathOf(topic)}/import-file`, body, { signal })
    } catch (error) {
      throw fileError(upload, error)
    }
  }
  if (!isLarge(file)) return check(file)
  const start = await firstJsonLines(file)
  if (start !== undefined) {
    const result = await check(start)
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
  upload: Upload,
  partitionByKey: boolean,
  resume: string,
  onStatus: (status: string) => void,
): Promise<Pick<ImportResult, 'count' | 'warnings'>> {
  const { topic, file, signal } = upload
  const path = `${pathOf(topic)}/import`
  const warnings = new Set<string>()
  let schemas: ImportResult['schemas'] = []
  const [start, token] = (resume || '1@').split('@')
  const startLine = Number(start)
  const chunkStarts = new Set<number>()
  let [total, produced] = [0, 0]
  let writingLine = 0
  try {
    for await (const chunk of linesOf(file)) {
      if (signal.aborted) throw stopped(`Nothing was written to ${topic}.`)
      const { lines, firstLine } = chunk
      const body = { lines, firstLine, schemas, partitionByKey, dryRun: true }
      const result: ImportResult = await postQuery<ImportResult>(path, body)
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
      if (signal.aborted)
        throw stopped(
          `${formatNumber(produced)} of ${formatCount(total, 'record')} were written to ${topic}.`,
        )
      const isResumed = writingLine === startLine && token !== ''
      const { lines, firstLine } = chunk
      const body = {
        lines,
        firstLine,
        schemas,
        partitionByKey,
        resume: isResumed ? token : undefined,
      }
      const result = await post<ImportResult>(path, body, { ifLost: mayBeWritten(topic) })
      for (const warning of result.warnings) warnings.add(warning)
      produced += result.count
      onStatus(`${formatNumber(produced)} of ${formatCount(total, 'record')} produced`)
    }
  } catch (error) {
    const failure = toApiError(error)
    const next = writingLine === startLine ? resume : `${writingLine}@`
    if (writingLine > 1) addEarlierChunks(failure, writingLine, next)
    throw fileError(upload, failure)
  }
  return { count: total, warnings: [...warnings] }
}

const stopped = (outcome: string): ApiError =>
  new ApiError('STOPPED', `The import was stopped. ${outcome}`)

/** @param line the first line of the chunk that failed */
function addEarlierChunks(failure: ApiError, line: number, token: string): void {
  failure.message += `\nEarlier requests wrote all records before line ${line}.`
  // The dry run has accepted the lines, so a bad request has a wrong token.
  if (failure.advice.length > 0 || failure.code === 'BAD_REQUEST') return
  failure.message += ` To continue there, enter the resume token ${token}`
  // A request without a response may have written its records.
  if (failure.code !== OUTCOME_UNKNOWN) failure.resumeToken = token
}
