import t, { type Test } from 'tap'
import { ciOrSoak } from '../../support/soak.js'
import { groupsOf } from '../../support/streams-tasks/groups.js'
import { assigned, configured } from '../../support/streams-tasks/samsa.js'
import { topologiesOf } from '../../support/streams-tasks/topologies.js'
import { askApacheKafka } from './apache-kafka.js'

const SEED = 17
const COUNT = ciOrSoak(1_000, 5_000)

t.test('topologies resolve as on Apache Kafka', async (t) => {
  const responses = await compare(t, topologiesOf(SEED, COUNT), configured)
  const isReady = (answer: unknown) => !/"(statusCode|errorCode)"/.test(JSON.stringify(answer))
  t.ok(responses.filter(isReady).length > COUNT / 10, 'some of them can run')
})

t.test('task assignments match Apache Kafka', async (t) => {
  await compare(t, groupsOf(SEED, COUNT, assigned), assigned)
})

/** @returns what Apache Kafka says */
async function compare<Question>(
  t: Test,
  questions: readonly Question[],
  answer: (question: Question) => unknown,
): Promise<unknown[]> {
  const expected = await askApacheKafka(questions)
  t.equal(expected.length, COUNT)
  const wrong = questions.flatMap((question, index) => {
    const said = answer(question)
    const isRight = JSON.stringify(said) === JSON.stringify(expected[index])
    return isRight ? [] : [{ question, said, expected: expected[index] }]
  })
  t.strictSame(wrong.slice(0, 3), [])
  return expected
}
