// Compares samsa's error codes and waits in degraded clusters with those that record.ts has recorded.
import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { apis } from '../../../src/protocol/apis.ts'
import { documentedIds } from '../support/deviations.ts'
import { expectedDifferences } from './expected-differences.ts'
import { withSamsa } from './samsa-cluster.ts'
import { type Results, recordingOf, resultsIn, type State, states } from './states.ts'

const recorded = (state: State): Results => JSON.parse(readFileSync(recordingOf(state), 'utf8'))

for (const state of states) {
  t.test(state.name, async (t) => {
    const kafka = recorded(state)
    const expected: Partial<Results> = { ...kafka }
    for (const { deviation, states, results } of expectedDifferences) {
      if (!states.includes(state.name)) continue
      t.ok(documentedIds.has(deviation), `docs/deviations.md has the entry ${deviation}`)
      for (const [label, result] of Object.entries(results)) {
        t.not(result, kafka[label], `${label} differs from Kafka`)
        expected[label] = result
      }
    }
    const samsa = await withSamsa(state.settings, (cluster) => resultsIn(state, cluster))
    const differences = Object.keys({ ...expected, ...samsa })
      .filter((label) => samsa[label] !== expected[label])
      .map((label) => `${label}: expected "${expected[label]}", but got "${samsa[label]}"`)
    t.strictSame(differences, [])
  })
}

t.test('the recordings have every API', async (t) => {
  const labels = states.flatMap((state) => Object.keys(recorded(state)))
  const sent = new Set(labels.map((label) => /: (\w+)/.exec(label)![1]))
  // Kafka advertises these only if it has a telemetry receiver.
  t.strictSame(
    [...apis.values()].map(({ name }) => name).filter((name) => !sent.has(name)),
    ['GetTelemetrySubscriptions', 'PushTelemetry'],
  )
})
