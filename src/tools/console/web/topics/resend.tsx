import { useState } from 'preact/hooks'
import type { TimeRange } from '../../../cluster-client/consumer/time-range.ts'
import { PARTITION_RULE, type TopicCount } from '../../../record-io/write/resend-rules.ts'
import type { ResendPreview, ResendResult } from '../../topics/resend.ts'
import { postQuery, postWrite, useQuery } from '../api.ts'
import { Dialog } from '../components/dialog.tsx'
import { ErrorAlert } from '../components/display.tsx'
import { Form, TextField } from '../components/form.tsx'
import { formatCount, formatNumber } from '../components/format.ts'
import { linkTo } from '../location.ts'
import { ResumeField, trackResume } from './resume-field.tsx'
import { lateWarnings, TimeRangeNote } from './time-range.tsx'
import { mayBeWritten, pathOf } from './use-messages.ts'
import { Warnings } from './warnings.tsx'

type Preview = ResendPreview & { readonly topicId: string }

interface ResendProps {
  readonly topic: string
  /** The fields of the request that select the records. */
  readonly selection: { readonly times?: TimeRange; readonly [field: string]: unknown }
  /** The reasons why the selection itself is incomplete. */
  readonly gaps?: readonly string[]
  readonly onClose: () => void
}

/** Counts the selected records, and produces them again after a confirmation. */
export function Resend(props: ResendProps) {
  const { topic, selection, onClose } = props
  const { value: preview, error } = useQuery(
    (signal) => postQuery<Preview>(`${pathOf(topic)}/resend`, selection, { signal }),
    [],
  )
  return (
    <Dialog title={`Resend from ${topic}`} onClose={onClose}>
      {error && <ErrorAlert error={error} />}
      {!preview && !error && <p role="status">Counting records…</p>}
      {preview && <Confirmation {...props} preview={preview} />}
    </Dialog>
  )
}

function Confirmation(props: ResendProps & { readonly preview: Preview }) {
  const { topic, selection, gaps = [], preview, onClose } = props
  const { count, uncommitted, origins, until, topicId } = preview
  const allHaveOrigins = origins.reduce((sum, each) => sum + each.count, 0) === count
  const [to, setTo] = useState(allHaveOrigins && origins.length === 1 ? origins[0]!.topic : '')
  const [{ resent, warnings }, setResult] = useState<ResendResult>({ warnings: [] })
  const [resume, setResume] = useState('')
  const [written, setWritten] = useState(0)
  const ignoreWarnings = warnings.length > 0
  const send = async (signal: AbortSignal) => {
    const confirm = {
      count,
      to: to.trim() || undefined,
      resume: resume || undefined,
      ignoreWarnings,
    }
    const body = { ...selection, until, topicId, confirm }
    const ifLost = mayBeWritten(confirm.to ?? 'their original topics')
    const path = `${pathOf(topic)}/resend`
    const write = postWrite<ResendResult>(path, body, { ifLost, signal }, setWritten)
    const result = await trackResume(write, { value: resume, onValue: setResume }).finally(() =>
      setWritten(0),
    )
    setResult(result)
    return describeResult(result)
  }
  if (resent) {
    return (
      <Form action="Done" onSubmit={onClose}>
        <Resent resent={resent} />
      </Form>
    )
  }
  const action = `Resend ${resume ? 'the rest' : formatCount(count, 'record')}${ignoreWarnings ? ' anyway' : ''}`
  return (
    <Form action={action} disabled={count === 0} onSubmit={send}>
      <TextField
        label="Target topic"
        value={to}
        required={!allHaveOrigins}
        placeholder={allHaveOrigins ? "Each record's original topic" : ''}
        suggestions={origins.map((each) => each.topic)}
        help={describeOrigins(preview)}
        onValue={(value) => {
          setTo(value)
          setResult({ warnings: [] })
        }}
      />
      <div>
        Keys, values and headers are unchanged, and timestamps are new. The records also remain in{' '}
        {topic}. In the target, {PARTITION_RULE}.
      </div>
      <TimeRangeNote times={selection.times} />
      {uncommitted > 0 && (
        <div>This omits {formatCount(uncommitted, 'record')} of open or aborted transactions.</div>
      )}
      <Warnings warnings={[...gaps, ...lateWarnings(preview.late), ...preview.warnings]} />
      <ResumeField value={resume} onValue={setResume} />
      <Warnings warnings={warnings} />
      {written > 0 && (
        <div role="status">
          {formatNumber(written)} of {formatCount(count, 'record')} resent
        </div>
      )}
    </Form>
  )
}

const Resent = ({ resent }: { resent: readonly TopicCount[] }) => (
  <>
    {resent.map((each) => (
      <div role="status" key={each.topic}>
        Resent {formatCount(each.count, 'record')} to{' '}
        <a href={linkTo(['topics', each.topic])}>{each.topic}</a>.
      </div>
    ))}
  </>
)

const describeResult = ({ resent }: ResendResult): string =>
  resent
    ?.map(({ topic, count }) => `Resent ${formatCount(count, 'record')} to ${topic}.`)
    .join(' ') ?? 'Nothing was resent.'

function describeOrigins({ origins, count }: ResendPreview): string {
  if (origins.length === 0) return 'No header names an original topic.'
  const list = origins.map((each) => `${each.topic} (${formatCount(each.count, 'record')})`)
  const missing = count - origins.reduce((sum, each) => sum + each.count, 0)
  const advice =
    missing > 0
      ? ` It is missing in ${formatCount(missing, 'record')}: enter a target, or narrow the filter.`
      : ''
  return `Original topic in the headers: ${list.join(', ')}.${advice}`
}
