import { useEffect, useId, useRef, useState } from 'preact/hooks'
import { linkTo, navigate, parseLocation } from '../../console/web/location.ts'
import { pages } from '../../console/web/pages.ts'
import type { Prediction } from '../../labs/lab.ts'
import type { LabState } from '../messages.ts'
import { linkOf } from './course.tsx'
import { type Engine, useEngine } from './engine.ts'
import { FindingView } from './findings.tsx'

/** One step of a lab: read, predict, run, and compare. */
export function LabStep({ engine, state, at }: { engine: Engine; state: LabState; at: number }) {
  const { narration, prediction, consolePage = '' } = state.steps[at]!
  const findings = state.results[at]
  const status = findings ? 'done' : state.status
  const isPaused = useEngine(engine, ({ time }) => time?.isPaused)
  const place = parseLocation(consolePage)
  const page = pages.find(({ name }) => name === place.page)
  const outcome = useRef<HTMLDivElement>(null)
  useEffect(() => {
    if (status !== 'done') return
    // A narrow window shows the lesson again in the same frame.
    requestAnimationFrame(() => {
      outcome.current?.scrollIntoView({ block: 'start' })
      if (document.activeElement === document.body) outcome.current?.focus({ preventScroll: true })
    })
  }, [status])
  const run = (byRequest: boolean) => () => {
    // Returns to the diagram from any other view.
    navigate(linkOf(engine.activity), { replace: true })
    engine.send({ type: 'runStep', byRequest })
  }
  return (
    <section class="lab-step">
      <h2>
        Step {at + 1} of {state.steps.length}
      </h2>
      <p>{narration}</p>
      <div ref={outcome} tabIndex={-1}>
        {prediction && (
          <Predict
            {...prediction}
            initial={engine.guesses.get(at)}
            onGuess={(choice) => engine.guesses.set(at, choice)}
            isOpen={status === 'ready'}
            answer={findings?.find((each) => 'answer' in each)?.answer}
          />
        )}
        {status === 'ready' && (
          <div class="tools">
            <button type="button" class="main" onClick={run(false)}>
              Run step {at + 1}
            </button>
            <button type="button" onClick={run(true)}>
              One request at a time
            </button>
          </div>
        )}
        {status === 'running' && (
          <p class="progress" role="status">
            {isPaused
              ? 'Paused. Press Step for the next request, or Play.'
              : 'Running. Watch the diagram.'}
          </p>
        )}
        {findings?.map((finding, index) => (
          <FindingView key={index} finding={finding} />
        ))}
        {findings && page && (
          <a href={linkTo([place.page, ...place.path], place.query)}>
            See it in the {page.title} view
          </a>
        )}
      </div>
    </section>
  )
}

interface PredictProps extends Prediction {
  readonly initial: string | undefined
  readonly onGuess: (choice: string) => void
  readonly isOpen: boolean
  /** The observed choice, after the step. */
  readonly answer: string | undefined
}

function Predict({ question, choices, initial, onGuess, isOpen, answer }: PredictProps) {
  const [guess, setGuess] = useState(initial)
  const name = useId()
  const verdict = (choice: string) => {
    if (choice === answer) return choice === guess ? '✓ You were right' : '✓ Result'
    return choice === guess && '✗ Your prediction'
  }
  return (
    <fieldset class="predict" disabled={!isOpen}>
      <legend>Predict: {question}</legend>
      {choices.map((choice) => (
        <label key={choice} class={choice === answer ? 'check observed' : 'check'}>
          <input
            type="radio"
            name={name}
            checked={choice === guess}
            onChange={() => {
              setGuess(choice)
              onGuess(choice)
            }}
          />
          {choice}
          {answer !== undefined && <b>{verdict(choice)}</b>}
        </label>
      ))}
    </fieldset>
  )
}
