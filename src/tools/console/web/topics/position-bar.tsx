import { useEffect, useState } from 'preact/hooks'
import type { TimeRange } from '../../../cluster-client/consumer/time-range.ts'
import { Form, TextField } from '../components/form.tsx'
import { parseLimit, parsePosition, timeRange } from './parse-position.ts'
import { limitText } from './time-range.tsx'
import type { Start } from './use-messages.ts'

export const NEWEST: Start = { at: { edge: 'newest' }, direction: 'before' }
const OLDEST: Start = { at: { edge: 'oldest' }, direction: 'after' }

interface PositionBarProps {
  readonly times: TimeRange
  readonly isLive: boolean
  /** Whether new records can be appended to the view. */
  readonly canFollow: boolean
  readonly follow: (isLive: boolean) => void
  readonly goTo: (to: Start) => void
  readonly select: (to: Start, times: TimeRange) => void
}

/** Controls for moving through a topic, and for selecting a time range. */
export const PositionBar = ({
  times,
  isLive,
  canFollow,
  follow,
  goTo,
  select,
}: PositionBarProps) => (
  <>
    <button type="button" onClick={() => goTo(OLDEST)}>
      Oldest
    </button>
    <div class="go">
      <GoTo times={times} select={select} />
    </div>
    <button type="button" onClick={() => goTo(NEWEST)}>
      Newest
    </button>
    <button
      type="button"
      aria-pressed={isLive}
      disabled={!canFollow}
      onClick={() => follow(!isLive)}
    >
      Live
    </button>
  </>
)

function GoTo({ times, select }: Pick<PositionBarProps, 'times' | 'select'>) {
  const [text, setText] = useState(limitText(times.fromMs))
  const [until, setUntil] = useState(limitText(times.untilMs))
  useEffect(() => {
    if (times.untilMs === undefined) setUntil('')
  }, [times.untilMs])
  const submit = () => {
    const nowMs = Date.now()
    const at = text.trim() === '' ? OLDEST.at : parsePosition(text, nowMs)
    const fromMs = 'timeMs' in at ? at.timeMs : undefined
    const direction = 'edge' in at && at.edge === 'newest' ? 'before' : 'after'
    select({ at, direction }, timeRange(fromMs, parseLimit('end', until, nowMs)))
  }
  return (
    <Form action="Go" inline disabled={text === '' && until === ''} onSubmit={submit}>
      <TextField
        label="Offset or time"
        hideLabel
        placeholder="1200, 10m ago, 14:30"
        value={text}
        onValue={setText}
      />
      <TextField
        label="End time"
        hideLabel
        placeholder="End time"
        value={until}
        onValue={setUntil}
      />
    </Form>
  )
}
