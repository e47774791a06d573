// Preloaded into a broker's process. Reports the longest event-loop pause on request.
import { readFileSync } from 'node:fs'
import { type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks'
import type { LongestPause } from './longest-pause.ts'

/** Sampling interval. */
const INTERVAL_MS = 1

/** Returns this thread's run time and run-queue wait time in ms (Linux). */
function times() {
  const [ran = 0, waited = 0] = readFileSync('/proc/thread-self/schedstat', 'utf8')
    .split(' ')
    .map((nanoseconds) => Number(nanoseconds) / 1e6)
  return { now: performance.now(), ran, waited }
}

let last = times()
/** One entry per sample. */
const pauseMs: number[] = []
const ranMs: number[] = []
const endedMs: number[] = []
const collections: PerformanceEntry[] = []

new PerformanceObserver((list) => collections.push(...list.getEntries())).observe({ type: 'gc' })

const timer = setInterval(() => {
  const next = times()
  // Exclude time during which other processes occupied the cores.
  const waited = next.waited - last.waited
  pauseMs.push(next.now - last.now - waited - INTERVAL_MS)
  endedMs.push(next.now)
  ranMs.push(next.ran - last.ran)
  last = next
}, INTERVAL_MS)
timer.unref()

const longest = (all: readonly number[]): number => all.reduce((a, b) => Math.max(a, b), 0)

process.on('message', () => {
  const ownMs = pauseMs.map((ms, sample) => Math.min(ms, ranMs[sample]!))
  for (const { startTime, duration } of collections) {
    const sample = endedMs.findIndex((end) => end > startTime)
    if (sample !== -1) ownMs[sample]! -= duration
  }
  const found: LongestPause = {
    pauseMs: longest(pauseMs),
    ownMs: longest(ownMs),
    cpuMs: longest(ranMs),
  }
  process.send!(found)
  for (const list of [pauseMs, ranMs, endedMs, collections]) list.length = 0
  last = times()
})
process.channel?.unref()
