import { useState } from 'preact/hooks'
import type { GroupDetail } from '../../../observe/diagnosis/evidence/group-detail.js'
import type { ResetStep } from '../../groups/reset.js'
import { post } from '../api.js'
import { Dialog } from '../components/dialog.js'
import { Form, Select, TextField } from '../components/form.js'
import { formatTimestamp, formatZone } from '../components/format.js'

import { Warnings } from '../topics/warnings.js'

const TARGETS = [
  ['earliest', 'Earliest offset'],
  ['latest', 'Latest offset'],
  ['offset', 'Specific offset'],
  ['time', 'Timestamp'],
] as const
type Target = (typeof TARGETS)[number][0]

interface ResetDialogProps {
  readonly group: GroupDetail
  readonly topics: readonly string[]
  readonly onClose: () => void
  readonly onDone: () => void
}

/** Resets a group's offsets in two steps: preview, then apply. */
export function ResetDialog({ group, topics, onClose, onDone }: ResetDialogProps) {
  const { groupId, members } = group
  const [topic, setTopic] = useState(topics[0] ?? '')
  const [partitions, setPartitions] = useState('')
  const [to, setTo] = useState<Target>('earliest')
  const [offset, setOffset] = useState('0')
  const [time, setTime] = useState('')
  const [steps, setSteps] = useState<readonly ResetStep[]>()
  const changed =
    <T,>(set: (value: T) => void) =>
    (value: T) => {
      setSteps(undefined)
      set(value)
    }
  const send = (what: 'plan' | 'reset') =>
    post<{ steps: readonly ResetStep[] }>(`api/groups/${encodeURIComponent(groupId)}/${what}`, {
      topic,
      to,
      ...(partitions.trim() !== '' && { partitions: partitions.split(/[\s,]+/).map(Number) }),
      ...(to === 'offset' && { offset: Number(offset) }),
      ...(to === 'time' && { timestampMs: new Date(time).getTime() }),
    })
  const submit = async () => {
    if (steps === undefined) {
      setSteps((await send('plan')).steps)
      return
    }
    await send('reset')
    onDone()
  }
  return (
    <Dialog title={`Reset offsets of ${groupId}`} onClose={onClose}>
      <Form
        action={steps === undefined ? 'Preview changes' : 'Reset offsets'}
        dangerous={steps !== undefined}
        onSubmit={submit}
      >
        {members.length > 0 && (
          <p>
            Offsets can be reset only while the group has no members. Stop these clients first:{' '}
            {members.map(({ clientId }) => clientId).join(', ')}.
          </p>
        )}
        <TextField
          label="Topic"
          value={topic}
          onValue={changed(setTopic)}
          suggestions={topics}
          required
        />
        <TextField
          label="Partitions"
          placeholder="all, or a list such as 0, 2"
          value={partitions}
          onValue={changed(setPartitions)}
        />
        <Select label="Reset to" value={to} onValue={changed(setTo)} options={TARGETS} />
        {to === 'offset' && <Offset value={offset} onValue={changed(setOffset)} />}
        {to === 'time' && <Time value={time} onValue={changed(setTime)} />}
        {steps && <Steps steps={steps} />}
        <Warnings warnings={steps?.flatMap(({ warning }) => warning ?? []) ?? []} />
      </Form>
    </Dialog>
  )
}

interface TargetFieldProps {
  readonly value: string
  readonly onValue: (value: string) => void
}

const Offset = (props: TargetFieldProps) => (
  <TextField
    {...props}
    label="Offset"
    type="number"
    help="An offset that is out of range is adjusted to the earliest or latest offset."
    required
  />
)

function zoneOf(time: string): string {
  const zone = formatZone(time === '' ? Date.now() : new Date(time).getTime())
  return zone === 'Z' ? 'UTC' : `UTC${zone}`
}

const Time = (props: TargetFieldProps) => (
  <TextField
    {...props}
    label="Time"
    type="datetime-local"
    help={`Resets to the first record at or after this time. The time zone is ${zoneOf(props.value)}.`}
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
