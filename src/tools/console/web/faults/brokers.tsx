import { useState } from 'preact/hooks'
import { parseFraction, parseMilliseconds } from '../../../../util/input-values.ts'
import type { ClusterFault } from '../../cluster/faults.ts'
import { get, post, useQuery } from '../api.ts'
import { useAction } from '../components/action.tsx'
import { ConfirmButton } from '../components/confirm-button.tsx'
import { ErrorAlert, Pending } from '../components/display.tsx'
import { Form, Select, TextField } from '../components/form.tsx'
import { linkTo } from '../location.ts'
import { NodeState } from './cluster-faults.tsx'

const POLL_MS = 1000

interface Broker {
  readonly nodeId: number
  readonly address: string
  readonly state: 'running' | 'paused' | 'stopped' | 'failed'
}

/** Starts, stops and isolates brokers. */
export function BrokersView({ faults }: { faults: readonly ClusterFault[] }) {
  const { value, error, reload } = useQuery(
    (signal) => get<{ brokers: readonly Broker[] }>('/brokers', { signal }),
    [],
    POLL_MS,
  )
  const { run, error: problem } = useAction('Change of the cluster')
  const change = (path: string, body?: object) => post(path, body).finally(reload)
  const perform = (path: string, body?: object) => () => run(() => change(path, body))
  if (error?.code === 'NO_CLUSTER') return <SingleBroker />
  if (value === undefined) return <Pending error={error} />
  return (
    <>
      {error && <ErrorAlert error={error} />}
      {problem && <ErrorAlert error={problem} />}
      <ul class="lines" aria-label="Brokers">
        {value.brokers.map((broker) => (
          <BrokerLine
            key={broker.nodeId}
            broker={broker}
            faults={faults}
            perform={perform}
            change={change}
          />
        ))}
      </ul>
      <p class="explained">
        To stop, kill, isolate or start a controller, select it in the{' '}
        <a href={linkTo(['diagram'])}>diagram</a>.
      </p>
      <h2>Inter-broker network</h2>
      <Network brokers={value.brokers} reload={reload} />
      <div class="tools">
        <button type="button" onClick={perform('/network/heal')}>
          Heal the network
        </button>
      </div>
    </>
  )
}

interface BrokerLineProps {
  readonly broker: Broker
  readonly faults: readonly ClusterFault[]
  readonly perform: (path: string, body?: object) => () => Promise<void>
  /** Throws its error, for a dialog. */
  readonly change: (path: string) => Promise<unknown>
}

function BrokerLine({
  broker: { nodeId, address, state },
  faults,
  perform,
  change,
}: BrokerLineProps) {
  const at = `/brokers/${nodeId}`
  const name = `broker ${nodeId}`
  return (
    <li>
      <span>
        <strong>Broker {nodeId}</strong> <code>{address}</code>{' '}
        <NodeState faults={faults} nodeId={nodeId} otherwise={state === 'running' && state} />
      </span>
      {state === 'stopped' && (
        <button type="button" aria-label={`Start ${name}`} onClick={perform(`${at}/start`)}>
          Start
        </button>
      )}
      {state === 'paused' && (
        <button type="button" aria-label={`Resume ${name}`} onClick={perform(`${at}/resume`)}>
          Resume
        </button>
      )}
      {state === 'failed' && (
        <ConfirmButton
          action="Restart"
          to={name}
          target={`${nodeId}`}
          onConfirm={() => change(`${at}/stop`).then(() => change(`${at}/start`))}
        >
          Broker {nodeId} stops, and starts again with its data. If an injected fault has caused the
          failure, stop that fault first.
        </ConfirmButton>
      )}
      {(state === 'running' || state === 'failed') && (
        <>
          <IsolationButton nodeId={nodeId} faults={faults} perform={perform} />
          <button
            type="button"
            aria-label={`Pause ${name}`}
            title="Suspend all network traffic of this broker"
            onClick={perform(`${at}/pause`)}
          >
            Pause
          </button>
          <ConfirmButton
            action="Stop"
            to={name}
            target={nodeId}
            onConfirm={() => change(`${at}/stop`)}
          >
            Broker {nodeId} performs a controlled shutdown, which moves partition leadership to
            other brokers first. Its data is retained.
          </ConfirmButton>
          <ConfirmButton
            action="Kill"
            to={name}
            target={nodeId}
            onConfirm={() => change(`${at}/kill`)}
          >
            Broker {nodeId} stops immediately, like a killed process. The other nodes detect the
            failure after a timeout. Its data is retained.
          </ConfirmButton>
        </>
      )}
    </li>
  )
}

function IsolationButton({
  nodeId,
  faults,
  perform,
}: Pick<BrokerLineProps, 'faults' | 'perform'> & { readonly nodeId: number }) {
  const isIsolated = faults.some((each) => each.nodeId === nodeId && each.kind === 'isolated')
  return (
    <button
      type="button"
      aria-label={isIsolated ? `Heal all, including broker ${nodeId}` : `Isolate broker ${nodeId}`}
      title={
        isIsolated
          ? 'Heal the network, which ends every isolation and delay'
          : 'Block traffic between this broker and the other nodes. Clients can still connect.'
      }
      onClick={isIsolated ? perform('/network/heal') : perform('/network/isolate', { nodeId })}
    >
      {isIsolated ? 'Heal all' : 'Isolate'}
    </button>
  )
}

function Network({ brokers, reload }: { brokers: readonly Broker[]; reload: () => void }) {
  const [to, setTo] = useState('')
  const [delayMs, setDelayMs] = useState('200')
  const [loss, setLoss] = useState('0')
  const degrade = async () => {
    const link = {
      delayMs: parseMilliseconds('Added latency', delayMs),
      loss: parseFraction('Packet loss', loss),
    }
    await post('/network/degrade', to === '' ? link : { to: Number(to), ...link })
    reload()
  }
  return (
    <Form inline action="Degrade the network" onSubmit={degrade}>
      <Select
        label="Destination"
        value={to}
        onValue={setTo}
        options={[
          ['', 'all nodes'],
          ...brokers.map(({ nodeId }) => [`${nodeId}`, `broker ${nodeId}`] as const),
        ]}
      />
      <TextField label="Added latency (ms)" value={delayMs} onValue={setDelayMs} />
      <TextField label="Packet loss (0 to 1)" value={loss} onValue={setLoss} />
    </Form>
  )
}

const SingleBroker = () => (
  <>
    <div class="tools">
      <ConfirmButton action="Restart broker" target="broker" onConfirm={() => post('/restart')}>
        The broker shuts down cleanly and restarts on the same port with the same data. Clients
        reconnect.
      </ConfirmButton>
    </div>
    <p class="explained">
      This is a single broker. To stop, kill or isolate individual brokers, start a cluster with{' '}
      <code>samsa start --brokers 3</code>.
    </p>
  </>
)
