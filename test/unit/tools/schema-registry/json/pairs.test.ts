import { t } from '#tap'
import { tryPairs } from '../../../../support/schema-registry/json/pairs.ts'

t.test('a new schema that is reported as compatible accepts the data of the old one', async (t) => {
  const { samples, counterexamples } = tryPairs({ seed: 1, compatible: 40 })
  t.ok(samples > 250, `${samples} samples`)
  t.strictSame(counterexamples, [])
})
