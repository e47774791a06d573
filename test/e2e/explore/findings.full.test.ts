// @weight 2
// @timeout 600

import { join } from 'node:path'
import { type Test, t } from '#tap'
import { type ExploreOptions, type ExploreTrial, explore } from '../../../src/index.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { caseNamed, optionsOf } from '../../support/explore-cases.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const options = (name: string, variant: 'buggy' | 'correct') => optionsOf(caseNamed(name), variant)

const node = (code: string) => [process.execPath, '--input-type=module', '-e', code]

/** Explores until the first trial that matches, so that no test depends on the budget. */
function exploreUntil(given: ExploreOptions, isLast: (trial: ExploreTrial) => boolean) {
  const stop = new AbortController()
  return explore({ ...given, signal: stop.signal, onTrial: (each) => isLast(each) && stop.abort() })
}

t.jobs = 3

t.test('finds, confirms and explains a side effect that repeats', async (t) => {
  const { outcome, failure, trials, untried } = await explore(
    options('repeated-side-effect', 'buggy'),
  )
  t.equal(outcome, 'failed')
  assertMatch(t, failure, {
    id: /^split:Fetch::3:\d+ms\+kill-before:OffsetCommit::1$|^kill-before:OffsetCommit:orders:1$/,
    likelyCause: /not idempotent/,
    symptom: 'undecided',
    evidence: [/^Input orders-0: committed offset 6/, /^Fetched again from orders/],
    testOutput: /o1 o1 o2 o2/,
  })
  t.ok(failure!.timeline.some(({ event }) => event === 'service killed; restarting it'))
  t.match(
    trials.map(({ purpose, result }) => `${purpose} ${result}`).join(),
    /^baseline passed,(search passed,)+search failed,control passed(,repeat failed)+$/,
  )
  t.ok(untried.length > 0)

  const twin = await explore({ ...options('repeated-side-effect', 'correct'), replay: failure!.id })
  assertMatch(t, twin, { outcome: 'passed', trials: [{ purpose: 'replay', result: 'passed' }] })
})

t.test('an at-least-once service passes each kind of disturbance', async (t) => {
  for (const replay of [
    'kill-after:Produce:results:2+kill-before:Produce::1:100ms',
    'lose-response:Produce:results:1+evict:OffsetCommit:orders:1+error:OffsetCommit:orders:1',
    'error-after:Produce:results:1+outage:Produce:results:2:200ms',
    'partitions+hold:orders:0',
    'error:Metadata::1:200ms+error:Fetch::1+sigterm:Produce::2',
    'move-coordinator:Produce::1+stop-leader:Produce::1',
    'tombstone:orders',
    'aborted:orders',
  ]) {
    // This service commits after each record, so that work remains at every commit.
    const name = replay.includes('OffsetCommit') ? 'commit-before-processing' : 'tombstone'
    const { trials, failure } = await explore({
      ...options(name, 'correct'),
      replay,
      env: { PATIENCE_MS: '90000' },
    })
    t.match(trials.at(-1), { id: replay, result: 'passed' }, replay, { ...failure })
  }
})

t.test('a commit that a client need not repeat is never lost', async (t) => {
  const given = options('tombstone', 'correct')
  const test = node("await import('./check.mjs'); process.exit(1)")
  const { failure } = await explore({ ...given, test, replay: 'error:OffsetCommit:orders:1' })
  t.match(
    failure!.timeline.map(({ event }) => event).join('\n'),
    /OffsetCommit orders-0 at 6 \(applied, NOT_COORDINATOR\)/,
  )

  const { untried } = await explore({ ...given, budget: '1ms' })
  const outages = untried.flatMap(({ id }) => /^outage:(\w+)/.exec(id)?.[1] ?? [])
  t.strictSame([...new Set(outages)].sort(), ['Fetch', 'Produce'])

  const kindOf = ({ id }: { id: string }) => id.split('+').at(-1)!.split(':')[0]
  const firstRepeat = untried.findIndex(({ id }) => /^kill-after:Produce:results:[2-6]/.test(id))
  t.strictSame(
    new Set(untried.slice(0, firstRepeat).map(kindOf)),
    new Set(untried.map(kindOf)),
    'each kind precedes the repeats',
  )
})

t.test("only a short transaction timeout is skipped after the service's death", async (t) => {
  const test =
    node(`const response = await fetch(process.env.SAMSA_CONTROL_URL + '/wait/messages', {
      method: 'POST', headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ topic: 'customers', count: 3, timeoutMs: 30000 }) })
    const listed = await (await fetch(process.env.SAMSA_CONTROL_URL + '/transactions')).text()
    process.exit(response.ok && String(listed.includes('Ongoing')) === process.env.IS_OPEN ? 0 : 1)`)
  for (const [transactionTimeout, isOpen] of [
    [10_000, false],
    [60_000, true],
  ]) {
    // Each instance has its own transactional id, and writes one record to customers.
    const run = node(`import { Kafka } from 'kafkajs'
      import fs from 'node:fs'
      const kafka = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS] })
      const [plain, messages] = [kafka.producer(), [{ value: 'a' }]]
      await plain.connect()
      const producer = kafka.producer({ transactionalId: 't' + process.pid, transactionTimeout: ${transactionTimeout} })
      await producer.connect()
      await plain.send({ topic: 'customers', messages })
      if (fs.existsSync(process.env.SAMSA_RUN_DIR + '/started')) await new Promise(() => {})
      fs.writeFileSync(process.env.SAMSA_RUN_DIR + '/started', '')
      const transaction = await producer.transaction()
      await transaction.send({ topic: 'results', messages })
      await transaction.commit()`)
    const replay = 'kill-before:EndTxn::1'
    const { outcome } = await explore({
      ...options('tombstone', 'correct'),
      run,
      test,
      replay,
      env: { IS_OPEN: `${isOpen}` },
    })
    t.equal(outcome, 'passed')
  }
})

t.test('a tombstone precedes the seeded records', async (t) => {
  const given = { ...options('tombstone', 'buggy'), replay: 'tombstone:orders' }
  const { failure } = await explore(given)
  t.match(failure, { symptom: 'crashed', likelyCause: /null value/, serviceOutput: /null/ })
})

t.test('a failure that does not repeat is not reported', async (t) => {
  const given = options('tombstone', 'correct')
  const counter = join(temporaryDirectory(t), 'runs')
  const failSecondRun = `await import('./check.mjs')
    const fs = await import('node:fs')
    fs.appendFileSync(process.env.COUNTER, 'x')
    process.exit(fs.statSync(process.env.COUNTER).size === 2 ? 1 : 0)`
  const test = node(failSecondRun)
  const result = await exploreUntil(
    { ...given, test, only: ['slow:JoinGroup'], env: { COUNTER: counter } },
    ({ purpose }) => purpose === 'repeat',
  )
  assertMatch(t, result, {
    outcome: 'interrupted',
    failure: null,
    unconfirmed: [{ reason: 'flaky' }],
  })
})

/** @param firstStartMs delay of the service's start in the undisturbed run */
async function exploreWithImpatientTest(t: Test, firstStartMs: number) {
  // The test allows 4 s from the first result to the last, and the disturbance takes longer.
  const impatient = `const url = process.env.SAMSA_CONTROL_URL + '/wait/messages'
    const wait = (count, timeoutMs) => fetch(url, { method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ topic: 'results', count, timeoutMs }) })
    await wait(1, 30000)
    process.exit((await wait(6, 4000)).ok ? 0 : 1)`
  const slowStart = `import fs from 'node:fs'
    fs.appendFileSync(process.env.RUNS, 'x')
    if (fs.statSync(process.env.RUNS).size === 2) await new Promise((resolve) => setTimeout(resolve, ${firstStartMs}))
    process.argv = ['', '', 'commit-before-processing', 'correct']
    await import('./kafkajs.mjs')`
  const result = await explore({
    ...options('commit-before-processing', 'correct'),
    // The retry after the outage writes a duplicate, which is not why the test fails.
    replay: 'lose-response:Produce:results:2+outage:Produce::1:4500ms',
    test: node(impatient),
    run: node(slowStart),
    env: { RUNS: join(temporaryDirectory(t), 'runs') },
  })
  t.match(result.trials.at(-1), { id: /^pause:Produce/, result: 'failed' })
  assertMatch(t, result, { failure: null, unconfirmed: [{ reason: 'slow' }] })
}

t.test('a test that is too impatient for an outage does not accuse the service', (t) =>
  exploreWithImpatientTest(t, 0),
)

t.test('a slow undisturbed run does not hide that the service was late', (t) =>
  exploreWithImpatientTest(t, 5000),
)

t.test("the test's own clients are disturbed only if there is no service", async (t) => {
  const produce = `import { Kafka } from 'kafkajs'
    const producer = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS] }).producer()
    await producer.connect()
    const [{ baseOffset }] = await producer.send({ topic: 'results', messages: [{ value: 'a' }] })
    process.exit(Number(baseOffset))`
  const test = node(produce)
  const { failure, warnings } = await explore({ test, seed: { topics: { results: null } } })
  t.match(failure, { id: 'lose-response:Produce:results:1', likelyCause: /enable.idempotence/ })
  assertMatch(t, warnings, [{ kind: 'retry-without-idempotence' }])

  const run = node('setInterval(() => {}, 1000)')
  const { trials } = await explore({ test, run, replay: failure!.id })
  assertMatch(t, trials, [{ result: 'not-reached' }])
})
