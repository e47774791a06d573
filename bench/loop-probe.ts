// Preloaded into a broker's process, this says on request for how long its event loop was held up.
import { readFileSync } from 'node:fs'
import { type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks'
import type { LongestTurn } from './longest-turn.js'

/** How often the event loop has its turn when nothing holds it up. */
const INTERVAL_MS = 1

/** Of this thread, milliseconds (Linux). */
function times() {
  const [ran = 0, waited = 0] = readFileSync('/proc/thread-self/schedstat', 'utf8')
    .split(' ')
    .map((nanoseconds) => Number(nanoseconds) / 1e6)
  return { now: performance.now(), ran, waited }
}

let last = times()
/** Of each turn. */
const heldMs: number[] = []
const ranMs: number[] = []
const endedMs: number[] = []
const collections: PerformanceEntry[] = []

new PerformanceObserver((list) => collections.push(...list.getEntries())).observe({ type: 'gc' })

const timer = setInterval(() => {
  const next = times()
  // Other programs that keep the cores busy are no fault of the broker's.
  const waited = next.waited - last.waited
  heldMs.push(next.now - last.now - waited - INTERVAL_MS)
  endedMs.push(next.now)
  ranMs.push(next.ran - last.ran)
  last = next
}, INTERVAL_MS)
timer.unref()

const longest = (all: readonly number[]): number => all.reduce((a, b) => Math.max(a, b), 0)

process.on('message', () => {
  const ownMs = heldMs.map((ms, turn) => Math.min(ms, ranMs[turn]!))
  for (const { startTime, duration } of collections) {
    const turn = endedMs.findIndex((end) => end > startTime)
    if (turn !== -1) ownMs[turn]! -= duration
  }
  const found: LongestTurn = {
    heldMs: longest(heldMs),
    ownMs: longest(ownMs),
    cpuMs: longest(ranMs),
  }
  process.send!(found)
  for (const list of [heldMs, ranMs, endedMs, collections]) list.length = 0
  last = times()
})
process.channel?.unref()
