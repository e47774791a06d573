import { readdirSync, readFileSync } from 'node:fs'
import type { Profiler } from 'node:inspector'
import { join } from 'node:path'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import t, { type Test } from 'tap'
import { temporaryDirectory } from '../support/teardown.js'
import { CommandLine } from './command-line.js'
import { Samsa } from './samsa.js'

/** As `scripts/deferred.mjs` names them: `coordinator.group.group-store.js`. */
const DEFERRED = /\..+\.js$/

/** Which of the deferred modules a broker runs, from its start to its end, and `node:crypto` if it loads that. */
async function deferredThatRun(
  t: Test,
  use: (kafka: Kafka, address: string) => Promise<void>,
): Promise<string[]> {
  const directory = temporaryDirectory(t)
  const coverage = join(directory, 'coverage')
  const broker = new Samsa(t, directory, ['--port', '0'], { NODE_V8_COVERAGE: coverage })
  const { host, port } = await broker.ready()
  const address = `${host}:${port}`
  await use(new Kafka({ brokers: [address], logLevel: logLevel.NOTHING }), address)
  await broker.kill('SIGTERM')
  const scripts: Profiler.ScriptCoverage[] = readdirSync(coverage).flatMap(
    (name) => JSON.parse(readFileSync(join(coverage, name), 'utf8')).result,
  )
  const deferred = scripts
    .find(({ url }) => url.endsWith('/start.js'))!
    .functions.filter(
      ({ functionName, ranges }) => DEFERRED.test(functionName) && ranges[0]!.count > 0,
    )
    .map(({ functionName }) => functionName)
  return [...deferred, ...scripts.map(({ url }) => url).filter((url) => url === 'node:crypto')]
}

t.test('a broker starts, takes records and hands them out without what is deferred', async (t) => {
  const ran = await deferredThatRun(t, async (kafka, address) => {
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'a book' }] })
    await producer.disconnect()
    const samsa = new CommandLine(t, temporaryDirectory(t))
    const read = await samsa.run('records', 'orders', '--bootstrap', address)
    t.match(read, { exitCode: 0, stdout: /a book/ })
  })
  t.strictSame(ran, [])
})

t.test('what groups need runs when somebody asks for one', async (t) => {
  const ran = await deferredThatRun(t, async (kafka) => {
    const admin = kafka.admin()
    await admin.connect()
    t.strictSame(await admin.fetchOffsets({ groupId: 'billing' }), [])
    await admin.disconnect()
  })
  t.ok(ran.includes('coordinator.group.group-state-machine.js'), `${ran}`)
  t.notOk(ran.includes('security.sasl.server-config.js'), `${ran}`)
})
