import { t } from '#tap'
import { tryForms, tryPairs } from '../../../../support/schema-registry/protobuf/pairs.ts'

// many-pairs.test.ts runs the same checks with more seeds.

t.test('schemas that are reported as compatible can read the data', async (t) => {
  t.strictSame(tryPairs(20).wrong, [])
})

t.test('the text, descriptor and printed forms of a schema are equivalent', async (t) => {
  for (let seed = 0; seed < 15; seed++) t.strictSame(tryForms(seed), [], `seed ${seed}`)
})
