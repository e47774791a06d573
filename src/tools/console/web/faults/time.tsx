import { useState } from 'preact/hooks'
import { parseMilliseconds } from '../../../../util/input-values.ts'
import { get, isPlayground, post, useQuery } from '../api.ts'
import { useAction } from '../components/action.tsx'
import { useConfirmation } from '../components/confirm-button.tsx'
import { ErrorAlert, Pending } from '../components/display.tsx'
import { Form, TextField } from '../components/form.tsx'

const POLL_MS = 1000
const STEPS = ['10s', '1m', '10m', '1h', '1d', '7d']

interface Clock {
  readonly isVirtual: boolean
  readonly now: string
}

/** Shows the broker's clock and advances it if it is virtual. */
export function TimeView() {
  const [length, setLength] = useState('45s')
  const {
    value: clock,
    error,
    reload,
  } = useQuery((signal) => get<Clock>('/clock', { signal }), [], POLL_MS)
  const { run, error: failure } = useAction('Advance the clock')
  const confirm = useConfirmation()
  const [isConfirmed, setConfirmed] = useState(false)
  if (clock === undefined) return <Pending error={error} />
  const advance = async (duration: string) => {
    const advanceMs = parseMilliseconds('Duration', duration)
    const onConfirm = async () => {
      await post('/clock', { advance: advanceMs })
      setConfirmed(true)
      reload()
    }
    if (isConfirmed) return onConfirm()
    const children = `After ${duration.trim()}, retention and compaction delete the records that have expired. Further steps on this page need no confirmation.`
    confirm({ action: 'Advance the clock', target: advanceMs, children, onConfirm })
  }
  return (
    <>
      {error && <ErrorAlert error={error} />}
      {failure && <ErrorAlert error={failure} />}
      <p class="clock">
        <time>{clock.now.replace('T', ' ').replace('Z', '')}</time> <small>UTC</small>
      </p>
      {clock.isVirtual ? (
        <>
          <p class="explained">
            The broker uses a virtual clock, which moves only when you advance it. Timers that
            become due then fire: group sessions and transactions time out, and retention deletes
            old records. Client clocks are not affected.
          </p>
          <div class="tools">
            {STEPS.map((each) => (
              <button type="button" key={each} onClick={() => run(() => advance(each))}>
                + {each}
              </button>
            ))}
          </div>
          <Form inline action="Advance" onSubmit={() => advance(length)}>
            <TextField
              label="Duration"
              value={length}
              onValue={setLength}
              placeholder="45s, 1.5h, 7d"
              required
            />
          </Form>
        </>
      ) : (
        <ClockHint />
      )}
    </>
  )
}

const ClockHint = () =>
  isPlayground() ? (
    <p class="explained">
      This is the playground's clock. Pause it or change its speed in the time bar.
    </p>
  ) : (
    <p class="explained">
      The broker uses the system clock. To advance time manually and trigger session timeouts,
      transaction timeouts and retention, start it with <code>samsa start --clock virtual</code>, or{' '}
      <code>{"startBroker({ clock: 'virtual' })"}</code> in a test.
    </p>
  )
