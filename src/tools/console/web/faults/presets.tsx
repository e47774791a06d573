import { useState } from 'preact/hooks'
import { post } from '../api.ts'
import { useAction } from '../components/action.tsx'
import { ConfirmButton } from '../components/confirm-button.tsx'
import { ErrorAlert } from '../components/display.tsx'
import { Select } from '../components/form.tsx'
import type { Fault } from './kinds.ts'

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
]

/** One-click presets for common faults. */
export function FaultPresets({
  brokerIds,
  clients,
  onAdded,
}: {
  brokerIds: readonly number[]
  clients: readonly string[]
  onAdded: (fault: Fault) => void
}) {
  const { run, error } = useAction('Add fault')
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
      <BrokerPresets brokerIds={brokerIds} inject={inject} add={add} />
      {error && <ErrorAlert error={error} />}
    </section>
  )
}

interface BrokerPresetsProps {
  readonly brokerIds: readonly number[]
  /** Throws its error, for a dialog. */
  readonly inject: (fault: object) => Promise<void>
  readonly add: (fault: object) => void
}

/** Presets that take one broker out of service. */
function BrokerPresets({ brokerIds, inject, add }: BrokerPresetsProps) {
  const [chosen, setChosen] = useState(`${brokerIds[0]}`)
  const broker = Number(chosen)
  const isCluster = brokerIds.length > 1
  return (
    <div class="tools">
      {isCluster && (
        <Select
          label="Affected broker"
          hideLabel
          value={chosen}
          onValue={setChosen}
          options={brokerIds.map((id) => [`${id}`, `Broker ${id}`] as const)}
        />
      )}
      <button type="button" onClick={() => add({ kind: 'down', broker })}>
        {isCluster ? `Broker ${broker}` : 'The broker'} refuses connections
      </button>
      <ConfirmButton
        action="Disk full"
        target={broker}
        onConfirm={() => inject({ kind: 'diskFull', broker })}
      >
        The next write of broker {broker} fails, and that broker takes its log directory offline, as
        Apache Kafka does. To recover, stop the fault and restart the broker.
      </ConfirmButton>
    </div>
  )
}
