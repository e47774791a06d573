import { readdirSync, readFileSync } from 'node:fs'
import type { Profiler } from 'node:inspector'
import { join } from 'node:path'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import t, { type Test } from 'tap'
import { temporaryDirectory } from '../support/teardown.js'
import { Samsa } from './samsa.js'

/** As `scripts/deferred.mjs` names them: `coordinator.group.group-store.js`. */
const DEFERRED = /\..+\.js$/

/** Which of the deferred modules a broker runs, from its start to its end. */
async function deferredThatRun(t: Test, use: (kafka: Kafka) => Promise<void>): Promise<string[]> {
  const directory = temporaryDirectory(t)
  const coverage = join(directory, 'coverage')
  const broker = new Samsa(t, directory, ['--port', '0'], { NODE_V8_COVERAGE: coverage })
  const { host, port } = await broker.ready()
  await use(new Kafka({ brokers: [`${host}:${port}`], logLevel: logLevel.NOTHING }))
  await broker.kill('SIGTERM')
  const scripts: Profiler.ScriptCoverage[] = readdirSync(coverage).flatMap(
    (name) => JSON.parse(readFileSync(join(coverage, name), 'utf8')).result,
  )
  return scripts
    .find(({ url }) => url.endsWith('/start.js'))!
    .functions.filter(
      ({ functionName, ranges }) => DEFERRED.test(functionName) && ranges[0]!.count > 0,
    )
    .map(({ functionName }) => functionName)
}

t.test('a broker starts and takes records without what is deferred', async (t) => {
  const ran = await deferredThatRun(t, async (kafka) => {
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
    await producer.disconnect()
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
