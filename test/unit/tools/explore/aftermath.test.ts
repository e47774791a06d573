import { t } from '#tap'
import type { EndState } from '../../../../src/tools/explore/evidence/end-state.ts'
import { STUCK_MS, watchAftermath } from '../../../../src/tools/explore/trial/aftermath.ts'
import type { Observation, Probe } from '../../../../src/tools/explore/trial/probe.ts'
import type { TrialClock } from '../../../../src/tools/explore/trial/trial-clock.ts'

const records = [...'abcd'].map((hash, offset) => ({
  hash,
  offset,
  key: 'k',
  fields: { value: hash },
}))

const stateAfter = (committed: number): EndState => ({
  partitions: [
    { topic: 'in', partition: 0, records, committed, position: 4, received: 4 },
    { topic: 'out', partition: 0, records: records.slice(0, committed) },
  ],
  inputs: ['in'],
  outputs: ['out'],
  hasGroups: true,
  openTransactions: [],
})

/** Watches a service that repeats a request every 10 s. Returns the result and its time in seconds. */
async function watch({ retriesUntilMs = 0, recoversAtMs = Infinity }) {
  let nowMs = 0
  const steps = [{ atMs: 0 }]
  const clock = {
    faultsEndedMs: 0,
    nowMs: () => nowMs,
    async wait(ms: number) {
      nowMs += ms
      if (nowMs % 10_000 === 0 && nowMs <= retriesUntilMs) steps.push({ atMs: nowMs })
    },
  } as TrialClock
  const probe = {
    readState: async () => stateAfter(nowMs < recoversAtMs ? 1 : 4),
    progressMs: 0,
    traffic: { steps, unretried: new Set() },
    knownHangs: { isDetected: false },
    disturber: { joining: 0 },
  } as unknown as Probe
  const baseline = { states: [stateAfter(4)] } as unknown as Observation
  const { end } = await watchAftermath(probe, clock, [], [baseline], STUCK_MS)
  return [end, Math.floor(nowMs / 1000)]
}

t.test('a service has stalled after 35 s without a request', async (t) => {
  t.strictSame(await watch({}), ['stalled', 35])
  t.strictSame(await watch({ retriesUntilMs: 20_000 }), ['stalled', 55])
})

t.test('a service that recovers after its retries has not stalled', async (t) => {
  t.strictSame(await watch({ retriesUntilMs: 60_000, recoversAtMs: 75_000 }), ['idle', 76])
})

t.test('a service that retries forever has stalled', async (t) => {
  t.strictSame(await watch({ retriesUntilMs: Infinity }), ['stalled', 105])
})
