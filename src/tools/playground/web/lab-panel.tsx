import { useState } from 'preact/hooks'
import { Form, Select } from '../../console/web/components/form.tsx'
import { GlossaryText } from '../../console/web/components/glossary-text.tsx'
import { navigate } from '../../console/web/location.ts'
import type { Override } from '../../labs/overrides.ts'
import type { LabOutline } from '../messages.ts'
import { linkOf } from './course.tsx'
import { type Engine, useEngine } from './engine.ts'
import { LabStep } from './lab-step.tsx'

interface LabProps {
  readonly engine: Engine
  readonly lab: LabOutline
  /** The whole course. */
  readonly labs: readonly LabOutline[]
  readonly restart: () => void
}

export function LabPanel(props: LabProps) {
  const { engine, lab, labs, restart } = props
  const state = useEngine(engine, (state) => state.lab)
  const hasFailed = useEngine(engine, ({ failure }) => failure !== undefined)
  const number = labs.indexOf(lab) + 1
  const next = labs.slice(number).find(({ terminalOnly }) => !terminalOnly)
  const isOver = hasFailed || state?.status === 'passed' || state?.status === 'failed'
  const shown = (state?.results.length ?? 0) + (isOver && !state?.error ? 0 : 1)
  return (
    <article class="lesson" data-status={state?.status}>
      <header class="kicker">
        <a href="#/course">
          Lab {number} of {labs.length}
        </a>
        <button type="button" class="bare" onClick={restart}>
          Start over
        </button>
      </header>
      <h1>{lab.title}</h1>
      {lab.introduction?.map((text) => (
        <p key={text}>
          <GlossaryText text={text} />
        </p>
      ))}
      {state && lab.settings && (
        <details>
          <summary>
            Settings:{' '}
            <code>
              {Object.entries(state.settings)
                .map((each) => each.join('='))
                .join(', ')}
            </code>
          </summary>
          <SettingsForm {...props} action="Apply and restart" />
        </details>
      )}
      {state && <OverrideList overrides={state.overrides} />}
      {state?.steps.slice(0, shown).map((_, at) => (
        <LabStep key={at} engine={engine} state={state} at={at} />
      ))}
      {state?.status === 'failed' && (
        <p class="problem" role="alert">
          The step did not go as described{state.error && ` (${state.error})`}. This can happen if
          the cluster was changed during the lab.
        </p>
      )}
      {state?.status === 'passed' && (
        <section class="takeaway">
          <h2>Summary</h2>
          <p>{lab.summary}</p>
          {lab.links?.map(({ title, url }) => (
            <a key={url} href={url} target="_blank" rel="noreferrer">
              Further reading: {title}
            </a>
          ))}
        </section>
      )}
      {isOver && (
        <section>
          {lab.settings && <h2>Change a setting</h2>}
          <SettingsForm {...props} action="Run again" />
          <a class="onward" href={linkOf(next ? { lab: next.name } : {})}>
            Next: {next?.title ?? 'Experiment in the sandbox'}
          </a>
        </section>
      )}
    </article>
  )
}

/** Shows the lab's own overrides, followed by the collapsed base settings. */
function OverrideList({ overrides }: { overrides: readonly Override[] }) {
  const group = (title: string, isBase: boolean) => {
    const shown = overrides.filter((each) => each.isBase === isBase)
    return (
      <details open={!isBase} hidden={shown.length === 0}>
        <summary>
          {title} ({shown.length})
        </summary>
        <ul class="overrides">
          {shown.map(({ scope, name, value, kafkaDefault }) => (
            <li key={scope + name}>
              <code>{`${name}=${value}`}</code>
              <small>{`On ${scope}. Kafka's default: ${kafkaDefault ?? 'none'}`}</small>
            </li>
          ))}
        </ul>
      </details>
    )
  }
  return (
    <>
      {group('Non-default settings of this lab', false)}
      {group('Non-default base settings', true)}
    </>
  )
}

function SettingsForm({ engine, lab, restart, action }: LabProps & { action: string }) {
  const [settings, setSettings] = useState(engine.state.lab ? engine.activity.settings! : {})
  const run = () => {
    const link = linkOf({ lab: lab.name, settings })
    if (link === linkOf(engine.activity)) restart()
    navigate(link)
  }
  return (
    <Form action={action} onSubmit={run}>
      {lab.settings?.map(({ name, description, values }) => (
        <Select
          key={name}
          label={name}
          help={description}
          options={values}
          value={settings[name] ?? values[0]!}
          onValue={(value) => setSettings({ ...settings, [name]: value })}
        />
      ))}
    </Form>
  )
}
