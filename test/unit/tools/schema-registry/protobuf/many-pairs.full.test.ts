// @timeout 600

import { t } from '#tap'
import { EXCEPTIONS } from '../../../../support/schema-registry/protobuf/data-loss-checker.ts'
import { tryForms, tryPairs } from '../../../../support/schema-registry/protobuf/pairs.ts'
import { ciOrSoak } from '../../../../support/soak.ts'

t.test("compatible schemas read each other's data, except for documented cases", async (t) => {
  const { wrong, exceptions } = tryPairs(2_000)
  t.strictSame(wrong.slice(0, 5), [])
  t.strictSame([...exceptions].sort(), [...EXCEPTIONS].sort(), 'each exception has been seen')
})

t.test('the text, descriptor and printed forms of a schema are equivalent', async (t) => {
  for (let seed = 0; seed < ciOrSoak(150, 500); seed++)
    t.strictSame(tryForms(seed), [], `seed ${seed}`)
})
