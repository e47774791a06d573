import { useEffect } from 'preact/hooks'
import type { CaptureGap, Evictions } from '../../../capture/exchange.ts'
import { get } from '../api.ts'
import { formatTime } from '../components/format.ts'

const KEEP_ALIVE_MS = 10_000
const MAX_LISTED_GAPS = 3

/** Keeps the capture running while the tab is open. Unlike queries, it continues in a hidden tab. */
export function useCapture(): void {
  useEffect(() => {
    // The header reports an unreachable server.
    const keepAlive = () => void get('api/capture').catch(() => {})
    keepAlive()
    const timer = setInterval(keepAlive, KEEP_ALIVE_MS)
    return () => clearInterval(timer)
  }, [])
}

/** Lists the latest periods in which no requests were captured. */
export function CaptureGaps({ gaps }: { gaps: readonly CaptureGap[] }) {
  if (gaps.length === 0) return null
  const periods = gaps
    .slice(-MAX_LISTED_GAPS)
    .map(({ fromMs, toMs }) => `from ${formatTime(fromMs)} to ${formatTime(toMs)}`)
  const earlier = gaps.length > MAX_LISTED_GAPS ? ', and earlier' : ''
  return (
    <small role="note">
      Gap in the capture: requests are missing {periods.join(', ')}
      {earlier}, when the console was not open.
    </small>
  )
}

/** States up to which time requests were evicted. */
export function EvictionNote({ routineUntilMs, othersUntilMs }: Evictions) {
  if (routineUntilMs === undefined && othersUntilMs === undefined) return null
  return (
    <small role="note">
      {othersUntilMs !== undefined &&
        `The capture is full: requests up to ${formatTime(othersUntilMs)} were evicted, except for the latest failures. `}
      {routineUntilMs !== undefined &&
        `Routine requests up to ${formatTime(routineUntilMs)} were evicted.`}
    </small>
  )
}
