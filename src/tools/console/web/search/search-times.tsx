import { useState } from 'preact/hooks'
import type { TimeRange } from '../../../cluster-client/consumer/time-range.ts'
import { Form, TextField } from '../components/form.tsx'
import { parseLimit, timeRange } from '../topics/parse-position.ts'
import { limitText } from '../topics/time-range.tsx'

interface SearchTimesProps {
  readonly times: TimeRange
  readonly onChange: (times: TimeRange) => void
}

/** Edits the time range of a search in several topics. */
export function SearchTimes({ times, onChange }: SearchTimesProps) {
  const [from, setFrom] = useState(limitText(times.fromMs))
  const [until, setUntil] = useState(limitText(times.untilMs))
  const submit = () => {
    const nowMs = Date.now()
    onChange(timeRange(parseLimit('start', from, nowMs), parseLimit('end', until, nowMs)))
  }
  return (
    <div class="go">
      <Form action="Apply" inline onSubmit={submit}>
        <TextField
          label="Start time"
          hideLabel
          placeholder="Start: 10m ago, 14:30"
          value={from}
          onValue={setFrom}
        />
        <TextField
          label="End time"
          hideLabel
          placeholder="End time"
          value={until}
          onValue={setUntil}
        />
      </Form>
    </div>
  )
}
