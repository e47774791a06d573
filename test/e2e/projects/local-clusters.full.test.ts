// @timeout 900

// A local broker keeps its records until the user sets a retention, also when it runs as several nodes.
import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { freePort } from '../../support/ports.ts'
import { until } from '../../support/until.ts'
import { query } from './checkout.ts'
import { Machine } from './machine.ts'

const FREQUENT_CHECKS =
  '--set log.retention.check.interval.ms=100 --set log.initial.task.delay.ms=0'
const PARTITIONS = [0, 1]

async function importOldRecords(machine: Machine, port: number): Promise<void> {
  const timestamp = Date.now() - 30 * 86_400_000
  const lines = PARTITIONS.map((partition) => JSON.stringify({ partition, value: 'x', timestamp }))
  machine.write({ 'old.jsonl': lines.join('\n') })
  await query(port, 'topics create orders --partitions 2 --replicas 1')
  await query(port, `import orders ${machine.path('old.jsonl')}`)
}

const count = async (port: number, topic: string): Promise<number> =>
  (await query(port, `records ${topic}`)).records.length

/** Resolves when each broker has run a retention check. */
async function awaitRetention(port: number): Promise<void> {
  await query(port, 'topics create canary --partitions 2 --replicas 1 --config retention.ms=1')
  for (const partition of PARTITIONS) await query(port, `produce canary x -p ${partition}`)
  await until(async () => (await count(port, 'canary')) === 0, 'a retention check')
  await query(port, 'topics delete canary')
}

t.test('a node that joins a local broker keeps its old records', async (t) => {
  const [port, controller, second] = [await freePort(), await freePort(), await freePort()]
  await using machine = new Machine(t, {
    'a/node2.properties': `process.roles=broker
node.id=2
controller.quorum.bootstrap.servers=localhost:${controller}
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://localhost:${second}
log.dirs=node2`,
  })
  const start = `start --background --port ${port} --controller-port ${controller} ${FREQUENT_CHECKS}`
  t.has(await machine.run('a', start), { exitCode: 0, stderr: '' })
  await importOldRecords(machine, port)
  const meta = readFileSync(machine.path('a/samsa-data/meta.properties'), 'utf8')
  const clusterId = /cluster\.id=(.*)/.exec(meta)![1]
  const join = `start --background --config node2.properties --cluster-id=${clusterId}`
  t.has(await machine.run('a', `${join} ${FREQUENT_CHECKS}`), { exitCode: 0 })
  await query(port, 'brokers empty 1')
  await awaitRetention(port)
  t.equal(await count(port, 'orders'), 2)
})

t.test('a start names the default that overrides its retention', async (t) => {
  await using machine = new Machine(t, { 'a/README': '' })
  const port = await freePort()
  const start = `start --background --port ${port}`
  await machine.run('a', `${start} --controller-port ${await freePort()}`)
  await machine.run('a', 'stop')
  const limited = `${start} --set log.retention.hours=1`
  t.match((await machine.run('a', limited)).stderr, /log.retention.hours has no effect.*broker ''/)
  await machine.run('a', 'stop')
  t.has(await machine.run('a', `${start} --profile kafka`), { exitCode: 0, stderr: '' })
  const advice = `configs set broker  log.retention.ms=3600000 -b localhost:${port}`
  t.has(await machine.run('a', advice), { exitCode: 0 })
  await machine.run('a', 'stop')
  t.has(await machine.run('a', limited), { exitCode: 0, stderr: '' })
})

t.test('a hold covers every broker, with and without --processes', async (t) => {
  await using machine = new Machine(t, { 'a/README': '' })
  const start = async (flags: string): Promise<number> => {
    await machine.run('a', 'stop')
    const line = `start --background --json --port 0 --brokers 2 ${FREQUENT_CHECKS} ${flags}`
    const { stdout } = await machine.run('a', line.trim())
    return Number(/:(\d+)/.exec(JSON.parse(stdout).bootstrapServers)![1])
  }
  await importOldRecords(machine, await start(''))
  for (const flags of ['--processes ', '']) {
    const port = await start(`${flags}--set log.retention.hours=168`)
    await awaitRetention(port)
    t.equal(await count(port, 'orders'), 2, flags)
  }
})
