import { useLayoutEffect, useState } from 'preact/hooks'
import { Select } from '../../console/web/components/form.tsx'
import { linkTo } from '../../console/web/location.ts'
import type { Speed } from '../messages.ts'
import { type Engine, useEngine } from './engine.ts'

const SPEEDS = [
  ['slow', 'Slow motion'],
  ['narrated', 'Narrated'],
  ['real', 'Real time'],
  ['fast', 'Fast (20×)'],
] as const
const ICONS = {
  play: 'M2 1l9 5-9 5z',
  pause: 'M2 1h3v10H2zM7 1h3v10H7z',
  step: 'M1 1l7 5-7 5zM9 1h2v10H9z',
}

const Icon = ({ name }: { name: keyof typeof ICONS }) => (
  <svg width="12" height="12" aria-hidden="true">
    <path d={ICONS[name]} fill="currentColor" />
  </svg>
)

/** The time controls, and a sentence about the latest request. */
export function TimeBar({ engine }: { engine: Engine }) {
  const time = useEngine(engine, (state) => state.time)
  const [speed, setSpeed] = useState<Speed>('narrated')
  useLayoutEffect(() => engine.send({ type: 'speed', speed }), [engine, speed])
  const { isPaused = true, elapsedMs = 0, caption } = time ?? {}
  const toggle = isPaused ? 'play' : 'pause'
  return (
    <section class="time-bar" aria-label="Time">
      <div class="tools">
        <button type="button" disabled={!time} onClick={() => engine.send({ type: toggle })}>
          <Icon name={toggle} />
          {isPaused ? 'Play' : 'Pause'}
        </button>
        <button
          type="button"
          title="Run until the next request"
          disabled={!time}
          onClick={() => engine.send({ type: 'step' })}
        >
          <Icon name="step" />
          Step
        </button>
        <Select label="Speed" hideLabel value={speed} onValue={setSpeed} options={SPEEDS} />
        <span role="timer" title="Cluster time">
          {(elapsedMs / 1000).toFixed(3)} s
        </span>
      </div>
      <p class="caption" data-tone={caption?.tone} aria-live={isPaused ? 'polite' : 'off'}>
        {caption ? (
          <>
            <a href={linkTo(['inspector', caption.number])} title="Inspect this request">
              {caption.api} to {caption.receiver}
            </a>{' '}
            {caption.text}
          </>
        ) : (
          <small>Each request is described here. Press Step to follow them one at a time.</small>
        )}
      </p>
    </section>
  )
}
