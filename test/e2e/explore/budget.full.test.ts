// @weight 2
// @timeout 600

// These tests advance the clock between trials, so that the speed of the machine does not decide when the budget ends.
import { type Test, t } from '#tap'
import { systemClock } from '../../../src/env/time/clock.ts'
import { type ExploreOptions, type ExploreTrial, explore } from '../../../src/index.ts'
import { reportLines } from '../../../src/tools/explore/verdict/report.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { caseNamed, optionsOf } from '../../support/explore-cases.ts'

const BUDGET_MS = 600_000
const correct = optionsOf(caseNamed('tombstone'), 'correct')

/** After the trial with the given number, leaves slightly less of the budget than the undisturbed run took. */
function exploreUntilTrial(t: Test, lastNumber: number, options: ExploreOptions) {
  const { monotonicMs } = systemClock
  let skippedMs = 0
  let startMs: number | undefined
  let baselineMs: number | undefined
  systemClock.monotonicMs = () => {
    startMs ??= monotonicMs()
    return monotonicMs() + skippedMs
  }
  t.teardown(() => {
    systemClock.monotonicMs = monotonicMs
  })
  function onTrial({ number, durationMs }: ExploreTrial) {
    baselineMs ??= durationMs
    if (number !== lastNumber) return
    const remainingMs = startMs! + BUDGET_MS - monotonicMs()
    skippedMs = remainingMs - Math.floor(0.9 * baselineMs)
  }
  return explore({ ...options, budget: BUDGET_MS, onTrial })
}

t.test('the wait for a commit that never comes does not use the budget', async (t) => {
  const code = `import { Kafka } from 'kafkajs'
    const kafka = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS] })
    const producer = kafka.producer()
    const consumer = kafka.consumer({ groupId: 'service' })
    await producer.connect()
    await consumer.subscribe({ topic: 'orders', fromBeginning: true })
    const eachMessage = ({ message }) => producer.send({ topic: 'results', messages: [{ value: message.key }] })
    await consumer.run({ autoCommit: false, eachMessage })`
  const run = [process.execPath, '--input-type=module', '-e', code]
  const only = ['kill-at-commit', 'error-after:Produce:results:1']
  assertMatch(t, await exploreUntilTrial(t, 1, { ...correct, run, only }), {
    outcome: 'passed',
    failure: null,
  })
})

t.test('a budget that ends in the first round is a note', async (t) => {
  const result = await exploreUntilTrial(t, 2, { ...correct, only: ['slow'] })
  assertMatch(t, result, {
    outcome: 'passed',
    inconclusive: [],
    trials: [{ purpose: 'baseline' }, { purpose: 'search' }],
  })
  t.match(
    reportLines(result, []).join('\n'),
    /^No failure found.*Notes.*The budget ended before each kind.*The budget left/s,
  )
})
