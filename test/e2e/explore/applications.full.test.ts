// @weight 2
// @timeout 600

// Applications and tests that were not written for samsa explore.
import { t } from '#tap'
import { explore } from '../../../src/index.ts'
import { reportLines } from '../../../src/tools/explore/verdict/report.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { caseNamed, optionsOf } from '../../support/explore-cases.ts'
import { freePort } from '../../support/ports.ts'
import { MAIN } from '../../support/samsa-command.ts'

const LIBRARY = new URL('../../../src/index.ts', import.meta.url)
const node = (code: string) => [process.execPath, '--input-type=module', '-e', code]
const correct = { ...optionsOf(caseNamed('tombstone'), 'correct'), env: { PATIENCE_MS: '90000' } }
const SERVICE = "process.argv = ['', '', 'tombstone', 'correct']; await import('./kafkajs.mjs')"
/** Fails if the record is written twice or not at all. */
const SEND = `import { Kafka } from 'kafkajs'
  async function send(address) {
    const producer = new Kafka({ brokers: address.split(',') }).producer({ retry: { retries: 2 } })
    await producer.connect()
    const [{ baseOffset }] = await producer.send({ topic: 'results', messages: [{ value: 'a' }] })
    await producer.disconnect()
    if (baseOffset !== '0') process.exitCode = 1
  }`
const LOST_RESPONSE = 'lose-response:Produce:results:1'

t.jobs = 3

t.test('the brokers that a test starts take part', async (t) => {
  const testWith = (starts: string) =>
    node(`${SEND}
    import { startBroker, startCluster } from '${LIBRARY}'
    for (const start of [${starts}]) {
      const broker = await start({ seed: { topics: { results: null } } })
      await send(broker.bootstrapServers)
      await broker.reset()
      await broker.close()
    }`)
  const one = await explore({ test: testWith('startBroker'), replay: LOST_RESPONSE })
  t.match(one.failure, { id: LOST_RESPONSE, symptom: 'duplicated' })
  const two = await explore({ test: testWith('startBroker, startCluster'), replay: LOST_RESPONSE })
  t.match(two.failure, { id: LOST_RESPONSE, symptom: 'undecided' })
  t.match(two.failure!.evidence.at(-1), /2 separate brokers/)
})

t.test('samsa start, which the kits run, takes part', async (t) => {
  const port = await freePort()
  const test = node(`${SEND}
    import { spawn } from 'node:child_process'
    import { once } from 'node:events'
    const child = spawn(process.execPath, [process.env.CLI, 'start', '--memory', '--port', '${port}'])
    await once(child.stdout, 'data')
    await send('127.0.0.1:${port}')
    child.kill()`)
  const { failure } = await explore({
    test,
    replay: LOST_RESPONSE,
    env: { CLI: MAIN },
  })
  t.match(failure, { id: LOST_RESPONSE, symptom: 'duplicated' })
})

t.test('a fixed port; a search that keeps going; exhausted retries are no bug', async (t) => {
  const port = await freePort()
  const result = await explore({
    test: node(`${SEND}; await send('localhost:${port}')`),
    seed: { topics: { results: null } },
    port,
    only: ['lose-response:Produce', 'error-after', 'error:Produce:results:1:10000ms'],
    keepGoing: true,
  })
  assertMatch(t, result, {
    findings: [{ id: LOST_RESPONSE, symptom: 'duplicated' }],
    unconfirmed: [{ id: /10000ms/, reason: 'retries' }],
    untried: [],
  })
})

for (const replay of ['handover:Fetch::2', 'second-instance:Fetch::2']) {
  t.test(`a correct service passes ${replay}`, async (t) => {
    assertMatch(t, await explore({ ...correct, replay }), {
      notes: [],
      trials: [{ result: 'passed', serviceExits: 0 }],
    })
  })
}

t.test('a second instance that cannot start is skipped', async (t) => {
  const run = node(
    `(await import('node:fs')).mkdirSync(process.env.SAMSA_RUN_DIR + '/lock'); ${SERVICE}`,
  )
  assertMatch(t, await explore({ ...correct, run, only: ['handover', 'second-instance'] }), {
    outcome: 'broken',
    findings: [],
    notes: [/the second instance exited/],
  })
})

t.test('SIGTERM reaches a service behind a shell, which gets time to shut down', async (t) => {
  const code = `import fs from 'node:fs'
    process.on('SIGTERM', () => setTimeout(() => {
      fs.writeFileSync(process.env.SAMSA_RUN_DIR + '/stopped', '')
      process.exit()
    }, 300))
    ${SERVICE}`
  const { outcome } = await explore({
    ...correct,
    run: ['sh', '-c', '"$@"; true', 'sh', ...node(code)],
    test: node(
      "await import('./check.mjs'); (await import('node:fs')).statSync(process.env.SAMSA_RUN_DIR + '/stopped')",
    ),
    replay: 'sigterm:Produce::1:20000ms',
  })
  t.equal(outcome, 'passed')
})

t.test('a crash that the restart hides from the test is listed with its output', async (t) => {
  const run = node(`import { Kafka } from 'kafkajs'
    import fs from 'node:fs'
    const kafka = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS], logLevel: 0 })
    const producer = kafka.producer({ retry: { retries: 0 } })
    await producer.connect()
    await producer.send({ topic: 'results', messages: [{ value: 'a' }] }).catch((error) => {
      console.log('fatal:', error.cause.type)
      process.exit(1)
    })
    fs.writeFileSync(process.env.SAMSA_RUN_DIR + '/sent', '')
    setInterval(() => {}, 1000)`)
  const test = ['sh', '-c', 'until [ -e "$SAMSA_RUN_DIR/sent" ]; do sleep 0.05; done']
  const id = 'error:Produce:results:1:KAFKA_STORAGE_ERROR'
  const result = await explore({ run, test, seed: { topics: { results: null } }, only: [id] })
  assertMatch(t, result, {
    outcome: 'passed',
    inconclusive: [],
    recoveredCrashes: [{ id, serviceOutput: /fatal: KAFKA_STORAGE_ERROR/ }],
  })
  t.match(
    reportLines(result, []).join('\n'),
    /^No failure found.*crashed in these trials.*\n {2}error:Produce.*fatal:/s,
  )
})

t.test('a service that crashes at startup is named as the cause', async (t) => {
  const run = ['sh', '-c', 'echo >> "$SAMSA_RUN_DIR/starts"; exit 3']
  const test = [
    'sh',
    '-c',
    'until [ "$(wc -l < "$SAMSA_RUN_DIR/starts")" -gt 1 ]; do sleep 0.05; done',
  ]
  t.match((await explore({ run, test })).failure, { likelyCause: /exited with an error before/ })
})

t.test('a failing undisturbed run is explained', async (t) => {
  const createTopicsV1 = node(`import net from 'node:net'
    const socket = net.connect(process.env.SPRING_KAFKA_BOOTSTRAP_SERVERS.split(':')[1], '127.0.0.1')
    socket.write(Buffer.from('00000013 0013 0001 00000001 ffff 00000000 00000000 00'.replaceAll(' ', ''), 'hex'))
    socket.on('data', () => process.exit(0)).on('close', () => process.exit(1))`)
  assertMatch(t, (await explore({ test: createTopicsV1 })).failure, {
    likelyCause: /closed a connection/,
    brokerWarnings: [/CreateTopics/],
  })
  const config = { 'samsa.legacy.api.versions.enable': 'true' }
  t.match((await explore({ test: createTopicsV1, config })).failure, {
    likelyCause: /nothing to disturb/,
  })

  const test = node(`import { Kafka } from 'kafkajs'
    const consumer = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS] }).consumer({ groupId: 'late', maxWaitTimeInMs: 50 })
    consumer.on(consumer.events.FETCH, () => process.exit(1))
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({ eachMessage: async () => {} })`)
  t.match((await explore({ test, seed: correct.seed })).failure, {
    likelyCause: /offset 6 of orders-0, after the existing records/,
    report: /late: Stable/,
  })
})
