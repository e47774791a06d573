import { useState } from 'preact/hooks'
import { parseInteger, parsePartitions } from '../../../../util/input-values.ts'
import type { GroupDetail } from '../../../diagnostics/diagnosis/evidence/group-detail.ts'
import { parseTime } from '../../../record-io/values/position-text.ts'
import type { ResetPlan, ResetStep } from '../../groups/reset.ts'
import { type ApiError, get, post, postQuery, useQuery, useQuestion } from '../api.ts'
import { Dialog } from '../components/dialog.tsx'
import { Form, Select, TextField } from '../components/form.tsx'
import { formatTimestamp, formatZone } from '../components/format.ts'

import { Warnings } from '../topics/warnings.tsx'

const POLL_MS = 1000
const TARGETS = [
  ['earliest', 'Earliest offset'],
  ['latest', 'Latest offset'],
  ['offset', 'Specific offset'],
  ['time', 'Timestamp'],
] as const
type Target = (typeof TARGETS)[number][0]

interface ResetDialogProps {
  readonly group: GroupDetail
  readonly onClose: () => void
  readonly onDone: () => void
}

/** Resets a group's offsets in two steps: preview, then apply. */
export function ResetDialog({ group, onClose, onDone }: ResetDialogProps) {
  const { groupId } = group
  const path = `api/groups/${encodeURIComponent(groupId)}`
  const topics = [...new Set(group.partitions.map(({ topic }) => topic))]
  const [topic, setTopic] = useState(topics[0] ?? '')
  const [partitions, setPartitions] = useState('')
  const [to, setTo] = useState<Target>('earliest')
  const [offset, setOffset] = useState('0')
  const [time, setTime] = useState('')
  const [preview, setPreview] = useState<{ question: object; plan: ResetPlan }>()
  const question = useQuestion([topic, partitions, to, offset, time])
  const plan = preview?.question === question ? preview.plan : undefined
  const steps = plan?.steps
  const submit = async (signal: AbortSignal) => {
    if (plan === undefined) {
      const body = planRequest({ topic, partitions, to, offset, time })
      setPreview({ question, plan: await postQuery<ResetPlan>(`${path}/plan`, body, { signal }) })
      return
    }
    const changes = plan.steps.map(({ partition, from, to }) => ({ partition, from, to }))
    await post(`${path}/reset`, { ...plan, steps: changes }).catch((error: ApiError) => {
      if (error.code === 'TARGET_CHANGED') setPreview(undefined)
      throw error
    })
    onDone()
    onClose()
  }
  return (
    <Dialog title={`Reset offsets of ${groupId}`} onClose={onClose}>
      <Form
        action={steps === undefined ? 'Preview changes' : 'Reset offsets'}
        dangerous={steps !== undefined}
        onSubmit={submit}
      >
        <ActiveMembers path={path} group={group} />
        <TextField label="Topic" value={topic} onValue={setTopic} suggestions={topics} required />
        <TextField
          label="Partitions"
          placeholder="all, or a list such as 0, 2 or 0-2"
          value={partitions}
          onValue={setPartitions}
        />
        <Select label="Reset to" value={to} onValue={setTo} options={TARGETS} />
        {to === 'offset' && <Offset value={offset} onValue={setOffset} />}
        {to === 'time' && <Time value={time} onValue={setTime} />}
        {steps && <Steps steps={steps} />}
        <Warnings warnings={steps?.flatMap(({ warning }) => warning ?? []) ?? []} />
      </Form>
    </Dialog>
  )
}

/** Follows the group, because the user stops its members while the dialog is open. */
function ActiveMembers({ path, group }: { path: string; group: GroupDetail }) {
  const { value = group } = useQuery((signal) => get<GroupDetail>(path, { signal }), [], POLL_MS)
  if (value.members.length === 0) return null
  return (
    <p>
      Offsets can be reset only while the group has no members. Stop these clients first:{' '}
      {value.members.map(({ clientId }) => clientId).join(', ')}.
    </p>
  )
}

/** @throws TypeError */
const planRequest = (form: Record<'topic' | 'partitions' | 'to' | 'offset' | 'time', string>) => ({
  topic: form.topic.trim(),
  to: form.to,
  ...(form.partitions.trim() !== '' && {
    partitions: parsePartitions('Partitions', form.partitions),
  }),
  ...(form.to === 'offset' && { offset: parseInteger('Offset', form.offset) }),
  ...(form.to === 'time' && { timestampMs: parseTime('Time', form.time, Date.now()) }),
})

interface TargetFieldProps {
  readonly value: string
  readonly onValue: (value: string) => void
}

const Offset = (props: TargetFieldProps) => (
  <TextField
    {...props}
    label="Offset"
    help="An offset that is out of range is adjusted to the earliest or latest offset."
    required
  />
)

function localZone(): string {
  const zone = formatZone(Date.now())
  return zone === 'Z' ? 'UTC' : `UTC${zone}`
}

const Time = (props: TargetFieldProps) => (
  <TextField
    {...props}
    label="Time"
    placeholder="1h ago, 15:14:30 or 2026-01-31 14:30"
    help={`Resets to the first record at or after this time. A time without a zone is local, currently ${localZone()}.`}
    required
  />
)

const Steps = ({ steps }: { steps: readonly ResetStep[] }) => (
  <table class="steps">
    <thead>
      <tr>
        <th>Partition</th>
        <th>Current offset</th>
        <th>New offset</th>
        <th>Next record</th>
      </tr>
    </thead>
    <tbody>
      {steps.map(({ topic, partition, from, to, timestampMs }) => (
        <tr key={partition}>
          <td>{`${topic}-${partition}`}</td>
          <td>{from === null ? 'none' : from}</td>
          <td>{to}</td>
          <td>{timestampMs === null ? 'none' : formatTimestamp(timestampMs)}</td>
        </tr>
      ))}
    </tbody>
  </table>
)
