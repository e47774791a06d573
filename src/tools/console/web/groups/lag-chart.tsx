import { plural } from '../../../../util/format.ts'
import type { LagPoint } from '../../../diagnostics/diagnosis/evidence/lag-history.ts'
import { formatDuration, formatNumber } from '../components/format.ts'

const WIDTH = 300
const HEIGHT = 40

/** Plots the group's sampled lag, followed by its current lag. */
export function LagChart({ history, lag, atMs }: LagPoint & { history: readonly LagPoint[] }) {
  const all = [...history.filter((each) => each.atMs < atMs), { atMs, lag }]
  const first = all[0]!
  const highest = Math.max(1, ...all.map((each) => each.lag))
  const span = Math.max(1, atMs - first.atMs)
  const x = (at: number) => ((at - first.atMs) / span) * WIDTH
  const y = (value: number) => HEIGHT - 1 - (value / highest) * (HEIGHT - 4)
  const line = all.map((each) => `${x(each.atMs).toFixed(1)},${y(each.lag).toFixed(1)}`).join(' ')
  const past = all.length > 1 ? ` · ${formatDuration(span)} ago: ${formatNumber(first.lag)}` : ''
  return (
    <figure class="lag-chart">
      <svg
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`Lag ${formatNumber(lag)}${past}`}
      >
        <polygon points={`0,${HEIGHT} ${line} ${WIDTH},${HEIGHT}`} />
        <polyline points={line} />
      </svg>
      <figcaption>
        <strong>{formatNumber(lag)}</strong> {plural(lag, 'offset')} of lag
        <small>
          {past}
          {highest > Math.max(1, lag, first.lag) && ` · peak: ${formatNumber(highest)}`}
        </small>
      </figcaption>
    </figure>
  )
}
