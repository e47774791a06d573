// @timeout 600

import { t } from '#tap'
import { json } from '../../../../../src/tools/schema-registry/json/index.ts'
import { tryPairs } from '../../../../support/schema-registry/json/pairs.ts'
import { ciOrSoak } from '../../../../support/soak.ts'

const PAIRS = ciOrSoak(500, 2_000)

t.test('a new schema that is reported as compatible accepts the data of the old one', async (t) => {
  const { compatible, samples, counterexamples } = tryPairs({ seed: 1_000_000, compatible: PAIRS })
  t.equal(compatible, PAIRS)
  t.ok(samples > 10 * PAIRS, `${samples} samples`)
  t.strictSame(counterexamples, [])
})

t.test('a long schema is handled', async (t) => {
  const schemaOf = (type: string) => {
    const properties = Array.from({ length: 5_000 }, (_, index) => [`name${index}`, { type }])
    const allOf = Array.from({ length: 150_000 }, () => ({}))
    const schema = JSON.stringify({ properties: Object.fromEntries(properties), allOf })
    return { schema, references: [] }
  }
  t.strictSame(json.compare(schemaOf('number'), schemaOf('integer')), [])
})
