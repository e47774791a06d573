// @tools jdk maven avro
// @timeout 600

import { t } from '#tap'
import { runApacheAvro, verdictOf } from '../../support/avro/apache-avro.ts'
import { readRecorded } from '../../support/avro/recorded.ts'
import { generatePairs } from '../../support/avro/schemas.ts'
import { ciOrSoak } from '../../support/soak.ts'

const SEED = 16
const PAIRS = ciOrSoak(2_000, 10_000)

t.test('schemas are printed and compared as in Apache Avro', async (t) => {
  const pairs = generatePairs(SEED, PAIRS)
  const expected = await runApacheAvro(pairs)
  t.equal(expected.length, PAIRS)
  const mismatches = pairs.flatMap((pair, index) => {
    const verdict = verdictOf(pair)
    const matches = JSON.stringify(verdict) === JSON.stringify(expected[index])
    return matches ? [] : [{ pair, verdict, expected: expected[index] }]
  })
  t.strictSame(mismatches, [])
  // Check that the sample covers compatible pairs and every incompatibility type.
  const found = expected.flatMap((verdict) => verdict.found ?? [])
  t.ok(expected.filter(({ found }) => found?.length === 0).length > PAIRS / 20)
  t.equal(new Set(found.map(([type]) => type)).size, 7)
})

t.test('the recordings match Apache Avro', async (t) => {
  const recorded = readRecorded()
  const verdicts = await runApacheAvro(recorded.map(({ pair }) => pair))
  t.strictSame(
    verdicts,
    recorded.map(({ verdict }) => verdict),
  )
})
