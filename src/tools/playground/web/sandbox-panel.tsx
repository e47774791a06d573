import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { Checkbox, Select, TextField } from '../../console/web/components/form.tsx'
import {
  type ClientState,
  type LabOutline,
  LIMITS,
  type SandboxCommand,
  type SandboxState,
  TOPIC,
  type TopicState,
} from '../messages.ts'
import { linkOf } from './course.tsx'
import { type Engine, useEngine } from './engine.ts'

const IDEAS = [
  [
    'A rebalance',
    'Add a consumer to a group, and watch the partitions move. Then add more consumers than there are partitions.',
  ],
  [
    'The high watermark',
    'Pause, send a record, and press Step repeatedly. Consumers receive the record only when all in-sync replicas have it.',
  ],
  [
    'An election',
    "In the diagram, select a partition's leader or the active controller, and kill it.",
  ],
  [
    'A lost record',
    'Send continuously with acks=1, and isolate a leader in the diagram. After the election, heal the network. Repeat with acks=all.',
  ],
]

type Run = (command: SandboxCommand) => void

interface SandboxProps {
  readonly engine: Engine
  readonly firstLab: LabOutline | undefined
  readonly restart: () => void
}

export function SandboxPanel({ engine, firstLab, restart }: SandboxProps) {
  const state = useEngine(engine, ({ sandbox }) => sandbox)
  const isPaused = useEngine(engine, ({ time }) => time?.isPaused)
  const run: Run = (command) => engine.send({ type: 'sandbox', command })
  return (
    <div class="sandbox">
      <header class="kicker">
        <h1>Watch Kafka work</h1>
        <button type="button" class="bare" onClick={restart}>
          Start over
        </button>
      </header>
      <p>
        A real cluster is running in this tab. Change it, break it, and watch it recover. New to
        Kafka? <a href={firstLab ? linkOf({ lab: firstLab.name }) : '#/course'}>Start the course</a>
        .
      </p>
      {state && (
        <>
          <Section
            title="Producers"
            noun="producer"
            isFull={state.producers.length >= LIMITS.producers}
            onAdd={() => run({ type: 'addProducer' })}
          >
            {state.producers.map((each) => (
              <Producer key={each.name} {...each} run={run} />
            ))}
          </Section>
          <Section
            title={`Topic ${TOPIC} on ${state.brokers} brokers`}
            noun="broker"
            isFull={state.brokers >= LIMITS.brokers}
            onAdd={() => run({ type: 'addBroker' })}
          >
            <Topic {...state} run={run} />
          </Section>
          <Section
            title="Consumer groups"
            noun="group"
            isFull={state.groups.length >= LIMITS.groups}
            onAdd={() => run({ type: 'addGroup' })}
          >
            {state.groups.map((each) => (
              <Group key={each.name} {...each} run={run} />
            ))}
          </Section>
          <section>
            <h2>Things to try</h2>
            {IDEAS.map(([title, text]) => (
              <p key={title}>
                <b>{title}.</b> {text}
              </p>
            ))}
          </section>
          <div class="notices" role="status">
            {state.error && <p class="problem">{state.error}</p>}
            {state.pending > 0 && (
              <p class="progress">
                {isPaused ? 'Paused. Press Step or Play to continue.' : 'Waiting for the cluster…'}
              </p>
            )}
          </div>
        </>
      )}
    </div>
  )
}

interface AddProps {
  readonly noun: string
  readonly isFull: boolean
  readonly onAdd: () => void
}

const Add = ({ noun, isFull, onAdd }: AddProps) => (
  // A disabled button would lose the focus.
  <button type="button" aria-disabled={isFull} onClick={() => isFull || onAdd()}>
    Add {noun}
  </button>
)

const Remove = ({ name, onClick }: { name: string; onClick: () => void }) => (
  <button
    type="button"
    class="bare"
    aria-label={`Remove ${name}`}
    title={`Remove ${name}`}
    onClick={({ currentTarget }) => {
      // The button is about to disappear, and would take the focus with it.
      currentTarget.closest('section')!.querySelector('h2')!.focus({ preventScroll: true })
      onClick()
    }}
  >
    ×
  </button>
)

const Section = ({
  title,
  children,
  ...add
}: AddProps & { title: string; children: ComponentChildren }) => (
  <section>
    <header class="kicker">
      <h2 tabIndex={-1}>{title}</h2>
      <Add {...add} />
    </header>
    {children}
  </section>
)

const Client = ({ name, outcome, onRemove }: ClientState & { onRemove: () => void }) => (
  <div class="client-line">
    <b>{name}</b>
    <small class={outcome.isError ? 'failed' : undefined}>{outcome.text}</small>
    <Remove name={name} onClick={onRemove} />
  </div>
)

function Producer({
  run,
  acks,
  isContinuous,
  ...client
}: SandboxState['producers'][number] & { run: Run }) {
  const { name } = client
  const [key, setKey] = useState('')
  const [value, setValue] = useState('')
  const send = (event: Event) => {
    event.preventDefault()
    run({ type: 'send', name, key, value })
  }
  return (
    <form class="control-card" aria-label={name} onSubmit={send}>
      <Client {...client} onRemove={() => run({ type: 'removeProducer', name })} />
      <div class="control-row">
        <TextField label="Key" placeholder="sample" value={key} onValue={setKey} />
        <TextField label="Value" placeholder="sample" value={value} onValue={setValue} />
        <Select
          label="acks"
          value={acks}
          options={['0', '1', 'all']}
          onValue={(acks) => run({ type: 'configure', name, config: { acks } })}
        />
        <button type="submit" class="main">
          Send
        </button>
      </div>
      <Checkbox
        label="Send sample records continuously"
        checked={isContinuous}
        onChecked={(isContinuous) => run({ type: 'configure', name, config: { isContinuous } })}
      />
    </form>
  )
}

function Topic({ topic, brokers, run }: SandboxState & { run: Run }) {
  if (!topic) return <p>The topic was deleted, or no broker is running.</p>
  const count = (type: keyof TopicState, label: string, max: number) => (
    <Select
      label={label}
      value={`${topic[type]}`}
      options={[...new Set([...Array.from({ length: max }, (_, at) => at + 1), topic[type]])].map(
        String,
      )}
      onValue={(value) => run({ type, value: Number(value) })}
    />
  )
  return (
    <div class="control-card">
      <div class="control-row">
        {count('partitions', 'Partitions', LIMITS.partitions)}
        {count('replicationFactor', 'Replication factor', brokers)}
        {count('minInsyncReplicas', 'min.insync.replicas', brokers)}
      </div>
      {brokers > topic.replicationFactor && (
        <div class="client-line">
          <small>Replicas move only when you reassign them.</small>
          <button type="button" onClick={() => run({ type: 'spreadReplicas' })}>
            Spread replicas
          </button>
        </div>
      )}
    </div>
  )
}

const Group = ({ name, consumers, run }: SandboxState['groups'][number] & { run: Run }) => (
  <fieldset class="control-card" aria-label={name}>
    <div class="client-line">
      <h3>Group {name}</h3>
      <Add
        noun="consumer"
        isFull={consumers.length >= LIMITS.consumers}
        onAdd={() => run({ type: 'addConsumer', group: name })}
      />
      <Remove name={`group ${name}`} onClick={() => run({ type: 'removeGroup', name })} />
    </div>
    {consumers.map((each) => (
      <Client
        key={each.name}
        {...each}
        onRemove={() => run({ type: 'removeConsumer', name: each.name })}
      />
    ))}
  </fieldset>
)
