// @tools jdk latest-kafka

import { type Test, t } from '#tap'
import { ciOrSoak } from '../../support/soak.ts'
import { generateGroups } from '../../support/streams-tasks/groups.ts'
import { assignWithSamsa, configureWithSamsa } from '../../support/streams-tasks/samsa.ts'
import { generateTopologies } from '../../support/streams-tasks/topologies.ts'
import { runApacheKafka } from './apache-kafka.ts'

const SEED = 17
const COUNT = ciOrSoak(1_000, 5_000)

t.test('topologies resolve as on Apache Kafka', async (t) => {
  const responses = await compare(t, generateTopologies(SEED, COUNT), configureWithSamsa)
  const isReady = (response: unknown) => !/"(statusCode|errorCode)"/.test(JSON.stringify(response))
  t.ok(responses.filter(isReady).length > COUNT / 10, 'some of them can run')
})

t.test('task assignments match Apache Kafka', async (t) => {
  await compare(t, generateGroups(SEED, COUNT, assignWithSamsa), assignWithSamsa)
})

/** Evaluates the inputs and returns Apache Kafka's results. */
async function compare<Input>(
  t: Test,
  inputs: readonly Input[],
  runSamsa: (input: Input) => unknown,
): Promise<unknown[]> {
  const expected = await runApacheKafka(inputs)
  t.equal(expected.length, COUNT)
  const mismatches = inputs.flatMap((input, index) => {
    const result = runSamsa(input)
    const matches = JSON.stringify(result) === JSON.stringify(expected[index])
    return matches ? [] : [{ input, result, expected: expected[index] }]
  })
  t.strictSame(mismatches.slice(0, 3), [])
  return expected
}
