// @weight 2
// @timeout 600

// The behaviour that makes a search usable as a gate for pull requests.
import { join } from 'node:path'
import { t } from '#tap'
import { explore } from '../../../src/index.ts'
import { reportLines } from '../../../src/tools/explore/verdict/report.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { caseNamed, optionsOf } from '../../support/explore-cases.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const node = (code: string) => [process.execPath, '--input-type=module', '-e', code]
const correct = optionsOf(caseNamed('tombstone'), 'correct')

t.jobs = 4

t.test('a flaky undisturbed test is not taken for one that needs long polls', async (t) => {
  const test = node(`await import('./check.mjs')
    const fs = await import('node:fs')
    fs.appendFileSync(process.env.COUNTER, 'x')
    process.exit(fs.statSync(process.env.COUNTER).size === 1 ? 1 : 0)`)
  const env = { COUNTER: join(temporaryDirectory(t), 'runs') }
  assertMatch(t, await explore({ ...correct, test, env, quick: true }), {
    outcome: 'broken',
    notes: [],
  })
})

t.test('an outage that outlasts the test is not judged, and its remedy covers it', async (t) => {
  const id = 'outage:Produce:results:4:3000ms'
  const test =
    node(`const wait = (count, timeoutMs) => fetch(process.env.SAMSA_CONTROL_URL + '/wait/messages', {
      method: 'POST', headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ topic: 'results', count, timeoutMs }) })
    await wait(3, 30000)
    const { WAIT_MS, SAMSA_EXPLORE_TIMEOUT_MS } = process.env
    process.exit((await wait(6, Number(WAIT_MS ?? SAMSA_EXPLORE_TIMEOUT_MS))).ok ? 0 : 1)`)
  const only = [id, 'error-after:Produce:results:1']
  const result = await explore({ ...correct, test, only, env: { WAIT_MS: '2000' } })
  assertMatch(t, result, {
    inconclusive: [],
    unconfirmed: [{ id, reason: 'slow', isSuspicious: false }],
    notJudged: [{ id, reason: 'timeout', wasTried: true }],
  })
  t.match(
    reportLines(result, []).join('\n'),
    /^No failure found .*1 not judged.*let the test wait \d+ s/s,
  )

  const timeout = /--timeout (\d+)s/.exec(result.notJudged[0]!.remedy)![1]
  const { trials } = await explore({
    ...correct,
    test,
    replay: id,
    timeout: Number(timeout) * 1000,
  })
  assertMatch(t, trials, [{ result: 'passed' }])
})

t.test('a finished short set is conclusive, and is named in the report', async (t) => {
  const result = await explore({
    ...correct,
    quick: true,
    only: ['lose-response', 'outage', 'kill-during'],
  })
  assertMatch(t, result, {
    quick: true,
    inconclusive: [],
    untried: [],
    trials: [{ id: '' }, { id: 'lose-response:Produce:results:1' }, { id: /kill-during/ }],
  })
  t.match(reportLines(result, []).join('\n'), /^No failure found \(short set.*--poison-records/s)
})

t.test('a poison record fails only a service that does not continue', async (t) => {
  const options = (variant: string) => ({
    ...correct,
    run: [process.execPath, 'kafkajs.mjs', 'poison', variant],
  })
  const replay = 'poison-truncated:orders'
  const [skips, forwards, stops] = await Promise.all([
    explore({ ...options('correct'), poisonRecords: true, only: ['poison'] }),
    explore({ ...options('forwards'), replay }),
    explore({ ...options('buggy'), replay }),
  ])
  assertMatch(t, skips, {
    inconclusive: [],
    trials: ['', replay, 'poison-utf8:orders'].map((id) => ({ id, result: 'passed' })),
  })
  assertMatch(t, forwards, { failure: null, unconfirmed: [{ reason: 'poison' }] })
  t.match(stops.failure, { symptom: 'crashed', likelyCause: /cannot decode/ })
})

t.test('the timeline shows the write of a process that has exited', async (t) => {
  const test = node(`await fetch(process.env.SAMSA_CONTROL_URL + '/wait/messages', {
      method: 'POST', headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ topic: 'results', count: 1, timeoutMs: 30000 }) })
    process.exit(1)`)
  const run = node(`import { Kafka } from 'kafkajs'
    import fs from 'node:fs'
    fs.mkdirSync(process.env.SAMSA_RUN_DIR + '/only-once')
    const producer = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS] }).producer()
    await producer.connect()
    await producer.send({ topic: 'results', messages: [{ value: 'a' }], acks: 0 })
    process.exit()`)
  const { failure } = await explore({ ...correct, run, test, replay: 'slow:Produce::1:2000ms' })
  t.match(
    failure!.timeline.map(({ event }) => event).join('\n'),
    /service exited.*applied after its client had exited or disconnected: Produce/s,
  )
})

t.test('a test that depends on a long poll can be explored with the profile test', async (t) => {
  const test = node(`import { Kafka } from 'kafkajs'
    const kafka = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS] })
    const producer = kafka.producer()
    const consumer = kafka.consumer({ groupId: 'replies', maxWaitTimeInMs: 20000 })
    const reply = () => producer.send({ topic: 'results', messages: [{ value: 'a' }] })
    consumer.on(consumer.events.FETCH_START, () => setTimeout(reply, 1500))
    let fetches = 0
    consumer.on(consumer.events.FETCH, () => ++fetches > 1 && process.exit(1))
    await producer.connect()
    await consumer.subscribe({ topic: 'results', fromBeginning: true })
    await consumer.run({ eachMessage: () => process.exit(0) })`)
  const id = 'error-after:Produce:results:1'
  for (const selection of [{ only: [id] }, { replay: id }]) {
    const result = await explore({ test, seed: correct.seed, profile: 'test', ...selection })
    assertMatch(t, result, { outcome: 'passed', inconclusive: [] })
    t.match(result.trials.at(-1), { id, result: 'passed' })
  }
})
