// @tools npm wine
// @timeout 600

import fs from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Kafka, logLevel } from 'kafkajs'
import { type Test, t } from '#tap'
import { MAIN } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { WindowsNode } from './windows-node.ts'

const PRELOAD = fileURLToPath(new URL('./open-directories.cjs', import.meta.url))
const SETTINGS = [
  'log.cleaner.backoff.ms=100',
  'log.initial.task.delay.ms=0',
  'log.retention.check.interval.ms=100',
  'log.segment.delete.delay.ms=0',
  'replica.high.watermark.checkpoint.interval.ms=100',
].flatMap((setting) => ['--set', setting])
const START = ['start', '--port', '0', '--profile', 'test']
const SECURED = [...START, '--memory', '--tls', '--user', 'alice:secret']

let groups = 0

async function connect(t: Test, port: number) {
  const kafka = new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING })
  const admin = kafka.admin()
  const producer = kafka.producer({ allowAutoTopicCreation: false })
  await Promise.all([admin.connect(), producer.connect()])
  t.teardown(() => Promise.all([admin.disconnect(), producer.disconnect()]))
  return {
    admin,
    create: (topic: string, config: Record<string, string> = {}) => {
      const configEntries = Object.entries(config).map(([name, value]) => ({ name, value }))
      return admin.createTopics({ topics: [{ topic, configEntries }] })
    },
    produce: (topic: string, value: string | Buffer, key?: string) =>
      producer.send({ topic, messages: [{ key: key ?? null, value }] }),
    /** Returns the topic's values, up to and including `last`. */
    consume: async (topic: string, last: string): Promise<string[]> => {
      const consumer = kafka.consumer({ groupId: `group-${groups++}`, maxWaitTimeInMs: 50 })
      const values: string[] = []
      await consumer.subscribe({ topic, fromBeginning: true })
      await consumer.run({
        eachMessage: async ({ message }) => void values.push(`${message.value}`),
      })
      await until(() => values.includes(last), `${last} in ${topic}`)
      await consumer.disconnect()
      return values
    },
  }
}

t.test('a broker stores, cleans, deletes and recovers logs', async (t) => {
  const directory = temporaryDirectory(t)
  const data = join(directory, 'samsa-data')
  const windowsNode = (...args: string[]) => new WindowsNode(t, directory, args)
  const first = windowsNode('-r', PRELOAD, MAIN, ...START, ...SETTINGS)
  const port = await first.ready()

  await t.test('compaction and retention', async (t) => {
    const { admin, create, produce, consume } = await connect(t, port)
    const config = { 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0' }
    await create('compacted', { ...config, 'cleanup.policy': 'compact' })
    for (const value of ['1', '2', '3']) await produce('compacted', value, 'a')
    await produce('compacted', 'last', 'b')
    await until(async () => `${await consume('compacted', 'last')}` === '3,last', 'compaction')
    await create('expiring', { 'retention.ms': '1' })
    await produce('expiring', 'old')
    const offsets = async () => (await admin.fetchTopicOffsets('expiring'))[0]!
    await until(async () => (await offsets()).low === '1', 'retention')
    t.match(await offsets(), { high: '1' })
  })

  await t.test('a busy topic is deleted and recreated', async (t) => {
    const { admin, create, produce, consume } = await connect(t, port)
    for (let round = 0; round < 5; round++) {
      await create('busy', { 'flush.messages': '1' })
      const writes = Array.from({ length: 8 }, () => produce('busy', Buffer.alloc(600_000)))
      const settled = Promise.allSettled(writes)
      await writes[0]
      await admin.deleteTopics({ topics: ['busy'] })
      await settled
    }
    await create('busy')
    await produce('busy', 'new')
    t.strictSame(await consume('busy', 'new'), ['new'])
    await until(() => !fs.readdirSync(data).some((name) => name.endsWith('-delete')), 'deletion')
  })

  await t.test('another process holds a checkpoint open', async (t) => {
    const { create, produce } = await connect(t, port)
    const checkpoint = join(data, 'replication-offset-checkpoint')
    const hold = `fs.openSync(process.argv[1], 'r'); console.log('open'); setInterval(() => {}, 1000)`
    const scanner = windowsNode('-e', hold, checkpoint)
    await until(() => scanner.output.includes('open'), 'the file to be open')
    await create('held')
    await produce('held', 'a')
    await until(() => fs.existsSync(`${checkpoint}.tmp`), 'a checkpoint write')
    await produce('held', 'b')
    t.notMatch(fs.readFileSync(checkpoint, 'utf8'), /held/)
    await scanner.kill()
    await until(() => fs.readFileSync(checkpoint, 'utf8').includes('held 0 2'), 'the checkpoint')
  })

  await first.kill()
  t.notMatch(first.output, /"level":(50|"error")/)
  const second = windowsNode(MAIN, ...START, '--background')
  t.equal(await second.ended, 0, second.output)
  try {
    await t.test('recovery', async (t) => {
      const { consume } = await connect(t, await second.ready())
      t.strictSame(await consume('compacted', 'last'), ['3', 'last'])
      t.strictSame(await consume('busy', 'new'), ['new'])
    })
  } finally {
    t.equal(await windowsNode(MAIN, 'stop').ended, 0)
  }
  t.ok(fs.existsSync(join(data, '.kafka_cleanshutdown')), 'samsa stop shuts down cleanly')
  t.strictSame(fs.readdirSync(join(directory, 'samsa')), [])
})

t.test('closing stdin, as the kits do, removes the secrets', async (t) => {
  const directory = temporaryDirectory(t)
  const script = `const env = { ...process.env, SAMSA_STOP_ON_EOF: '1' }
    const broker = child_process.spawn(process.execPath, process.argv.slice(1), { env })
    broker.stdout.once('data', () => {
      console.log(fs.readdirSync('samsa', { recursive: true }).join())
      broker.stdin.end()
    })
    broker.on('exit', (code) => process.exit(code))`
  const kit = new WindowsNode(t, directory, ['-e', script, MAIN, ...SECURED])
  t.equal(await kit.ended, 0)
  t.match(kit.output, /ca-key\.pem/)
  t.strictSame(fs.readdirSync(join(directory, 'samsa')), [])
})

t.test('samsa exec runs programs and batch files with their arguments', async (t) => {
  const directory = temporaryDirectory(t)
  const node = `Z:${join(process.env.SAMSA_TEST_WINE!, 'node.exe').replaceAll('/', '\\')}`
  const script = `require('fs').writeFileSync('seen', JSON.stringify([process.env.SAMSA_BOOTSTRAP, ...process.argv.slice(2)]))
    process.exit(3)`
  fs.writeFileSync(join(directory, 'test.cjs'), script)
  fs.writeFileSync(join(directory, 'runner.cmd'), `@"${node}" test.cjs %*\r\n`)
  const words = ['a b', '', 'x&y', '--name=a', 'dir\\', 'say "hi"']
  for (const command of [[node, 'test.cjs'], ['runner']]) {
    const exec = new WindowsNode(t, directory, [MAIN, 'exec', '--', ...command, ...words])
    t.equal(await exec.ended, 3, exec.output)
    const [address, ...seen] = JSON.parse(fs.readFileSync(join(directory, 'seen'), 'utf8'))
    t.match(address, /^127\.0\.0\.1:\d+$/)
    t.strictSame(seen, words)
  }
  const expanded = new WindowsNode(t, directory, [MAIN, 'exec', '--', 'runner', '%OS%'])
  t.equal(await expanded.ended, 126, expanded.output)
})
