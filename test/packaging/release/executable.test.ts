import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { Kafka, logLevel } from 'kafkajs'
import t, { type Test } from 'tap'
import { run } from '../../support/run.js'
import { temporaryDirectory } from '../../support/teardown.js'
import { until } from '../../support/until.js'
import { released } from './built.js'

const BYTES_MAX = 150_000_000
/** An environment without Node, other programs or tap's options. */
const ISOLATED_ENV = { PATH: '/nowhere', NODE_OPTIONS: '', HOME: '/nowhere' }

const executable = await released('executable')

interface Started {
  readonly process: ChildProcess
  readonly bootstrapServers: string
  readonly controlUrl: string
}

async function start(t: Test, cwd: string, ...args: string[]): Promise<Started> {
  const options = ['start', '--port', '0', '--control-port', '0', '--log-level', 'warn']
  const child = spawn(executable, [...options, ...args], { cwd, env: ISOLATED_ENV })
  t.teardown(() => child.kill('SIGKILL'))
  let printed = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text) => {
      printed += text
    })
  }
  const [, bootstrapServers, controlUrl] = await until(
    () => /ready at (\S+:\d+),[\s\S]*control API is at (\S+)/.exec(printed),
    'samsa to be ready',
  )
  return { process: child, bootstrapServers: bootstrapServers!, controlUrl: controlUrl! }
}

t.test('the executable is one file of moderate size and reports the package version', async (t) => {
  t.ok(statSync(executable).size <= BYTES_MAX, `${statSync(executable).size} bytes`)
  const { version } = JSON.parse(readFileSync('package.json', 'utf8'))
  const cwd = temporaryDirectory(t)
  t.match(await run(executable, ['--version'], { cwd, env: ISOLATED_ENV }), {
    code: 0,
    stdout: `${version}\n`,
    stderr: '',
  })
  t.strictSame(readdirSync(cwd), [])
})

t.test('a client produces and consumes, and the broker supports every codec', async (t) => {
  const { bootstrapServers, controlUrl } = await start(t, temporaryDirectory(t))
  const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING })
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  const consumer = kafka.consumer({ groupId: 'readers' })
  t.teardown(() => Promise.all([admin, producer, consumer].map((each) => each.disconnect())))
  await Promise.all([admin.connect(), producer.connect(), consumer.connect()])
  const codecs = ['gzip', 'snappy', 'lz4', 'zstd']
  await admin.createTopics({
    topics: codecs.map((topic) => ({
      topic,
      configEntries: [{ name: 'compression.type', value: topic }],
    })),
  })
  // Large enough to be compressed in a worker thread.
  const value = 'the same again, '.repeat(20_000)
  for (const topic of codecs) {
    await producer.send({ topic, messages: [{ value }] })
    const response = await fetch(`${controlUrl}/topics/${topic}/records`)
    const { records } = (await response.json()) as { records: { value: string }[] }
    t.ok(records[0]?.value === value, topic)
  }
  // gzip is the only codec built into kafkajs.
  await consumer.subscribe({ topic: 'gzip', fromBeginning: true })
  const read: string[] = []
  await consumer.run({
    eachMessage: async ({ message }) => {
      read.push(String(message.value))
    },
  })
  await until(() => read.length > 0, 'the message')
  t.ok(read[0] === value)
})

t.test('the executable persists data, loads seeds and serves its own commands', async (t) => {
  const cwd = temporaryDirectory(t)
  writeFileSync(`${cwd}/seed.yaml`, 'topics: { orders: { records: [{ value: kept }] } }')
  const first = await start(t, cwd, '--seed', 'seed.yaml')
  first.process.kill('SIGTERM')
  t.strictSame(await once(first.process, 'close'), [143, null])
  const { controlUrl } = await start(t, cwd)
  const recordsArgs = ['records', 'orders', '--control', controlUrl]
  t.match(await run(executable, recordsArgs, { cwd, env: ISOLATED_ENV }), {
    code: 0,
    stdout: /kept/,
  })
})

t.test('the executable respawns itself to run in the background', async (t) => {
  const cwd = temporaryDirectory(t)
  const env = { ...ISOLATED_ENV, HOME: cwd }
  const args = ['start', '--memory', '--port', '0', '--background']
  t.match(await run(executable, args, { cwd, env }), { code: 0, stdout: /^samsa is ready at / })
  t.match(await run(executable, ['stop'], { cwd, env }), { code: 0, stdout: /^stopped / })
})
