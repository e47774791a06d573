// @tools jdk kafka
// @weight 2
// @timeout 600

import { t } from '#tap'
import { bootstrapFor } from '../../support/bootstrap.ts'
import { compileJava, kill, Scenarios, startJava } from '../../support/clients/java.ts'
import { unique } from '../../support/clients/kafkajs.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { EXPECTED } from './expected.ts'
import { SHORT_TIMEOUTS } from './short-timeouts.ts'

const DELIBERATE_PROBLEMS = [
  /^producer-fenced/,
  /^record-too-large/,
  /^(blocking-transaction|transaction-timed-out|disconnected-member)/,
  // The commit after a timeout is its own problem from the next producer's start until its first commit.
  /^failed-request:transaction:\S+ EndTxn .* INVALID_TXN_STATE/,
  /^(duplicate-instance-id|invalid-transaction-timeout|poll-interval-exceeded)/,
  /^missing-topic:\S+-later:/,
  /INVALID_REGULAR_EXPRESSION|UNSUPPORTED_ASSIGNOR/,
  /adminclient-\d+ .*(INVALID_CONFIG|NON_EMPTY_GROUP|GROUP_SUBSCRIBED|UNKNOWN_(MEMBER|SERVER))/,
]
const bootstrap = await bootstrapFor(t, SHORT_TIMEOUTS, DELIBERATE_PROBLEMS)
const classes = await compileJava(t)
const java = new Scenarios(t, classes, bootstrap)

const IN_THE_MIDDLE = 'copying in the middle of a transaction'

// Start all scenarios concurrently, because they mostly wait.
const names = Object.keys(EXPECTED)
const seen = names.map((name) => java.run(name, unique('java')))
for (const each of seen) each.catch(() => {})

t.test('another instance resumes a transactional copy that was killed', async (t) => {
  const name = unique('java')
  await java.run('copy_input', name)
  const killed = new Scenarios(t, classes, bootstrap)
  killed.run('copy', name).catch(() => {})
  await until(() => killed.otherLines.includes(IN_THE_MIDDLE), 'an open transaction', 90_000)
  await killed.kill()
  t.strictSame(await java.run('copy_the_rest', name), {
    copied: 300,
    distinct: 300,
    offsets: true,
  })
})

t.test('Kafka Streams counts words exactly once although it is killed', async (t) => {
  const name = unique('words')
  const state = temporaryDirectory(t)
  const start = () => startJava(t, classes, 'WordCount', [bootstrap, name, state])
  await java.run('words_topics', name)
  for (let round = 0; round < 3; round++) {
    const counting = start()
    await java.run(`words_in_progress_${round}`, name)
    await kill(counting)
  }
  const last = start()
  t.strictSame(await java.run('words_counted', name), {
    counts: { be: 225, is: 225, not: 225, or: 225, question: 225, that: 225, the: 225, to: 225 },
    out_of_order: 0,
    same: true,
    written: 1800,
  })
  await kill(last)
})

for (const [at, name] of names.entries()) {
  t.test(name, async (t) => t.strictSame(await seen[at], EXPECTED[name]))
}
