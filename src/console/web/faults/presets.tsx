import { useState } from 'preact/hooks'
import { post, useAction } from '../api.js'
import { ConfirmButton } from '../components/confirm-button.js'
import { ErrorAlert } from '../components/display.js'
import type { Fault } from './kinds.js'

const PRESETS: readonly (readonly [text: string, fault: Readonly<Record<string, unknown>>])[] = [
  [
    'The next Produce fails with NOT_LEADER_OR_FOLLOWER',
    { kind: 'error', api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 1 },
  ],
  [
    'The next Produce response is lost',
    { kind: 'disconnect', api: 'Produce', when: 'after', times: 1 },
  ],
  ['Fetch responses are delayed by 1 s', { kind: 'delay', api: 'Fetch', ms: 1000 }],
  ['Heartbeats get no response', { kind: 'drop', api: ['Heartbeat', 'ConsumerGroupHeartbeat'] }],
  [
    'The next offset commit fails',
    { kind: 'error', api: 'OffsetCommit', error: 'REBALANCE_IN_PROGRESS', times: 1 },
  ],
  ['The broker refuses connections', { kind: 'down' }],
]

/** One-click presets for common faults. */
export function FaultPresets({
  clients,
  onAdded,
}: {
  clients: readonly string[]
  onAdded: (fault: Fault) => void
}) {
  const { run, error } = useAction()
  const [chosen, setClient] = useState<string>()
  // Other clients come and go, so only the user changes the selection.
  if (chosen === undefined && clients.length > 0) setClient(clients[0])
  const inject = async (fault: object) => onAdded(await post<Fault>('/faults', fault))
  const add = (fault: object) => run(() => inject(fault))
  return (
    <section class="ready-made" aria-label="Fault presets">
      {PRESETS.map(([text, fault]) => (
        <button type="button" key={text} onClick={() => add(fault)}>
          {text}
        </button>
      ))}
      {chosen !== undefined && (
        <div class="tools">
          <select
            aria-label="Client"
            value={chosen}
            onChange={(event) => setClient(event.currentTarget.value)}
          >
            {[...new Set([...clients, chosen])].sort().map((each) => (
              <option key={each} value={each}>
                {each}
              </option>
            ))}
          </select>
          <button
            type="button"
            onClick={() =>
              add({ kind: 'disconnect', api: '*', when: 'before', clientId: chosen, times: 1 })
            }
          >
            Disconnect this client
          </button>
          <button type="button" onClick={() => add({ kind: 'blackhole', clientId: chosen })}>
            Ignore this client
          </button>
        </div>
      )}
      <ConfirmButton
        action="Disk full"
        target="disk"
        onConfirm={() => inject({ kind: 'diskFull' })}
      >
        The next write fails and the broker takes its log directory offline, as Apache Kafka does.
        To recover, stop the fault and restart the broker.
      </ConfirmButton>
      {error && <ErrorAlert error={error} />}
    </section>
  )
}
