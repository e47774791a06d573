// @tools npm
// @timeout 600

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { type Test, t } from '#tap'
import { skipUnlessLinux } from '../../support/platform.ts'
import { run } from '../../support/run.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { runWithoutTap } from '../examples/package.ts'
import { allAddonsIn, loadedAddons, useAddons } from './addons.ts'
import { released } from './built.ts'
import { withoutLibatomic } from './libatomic.ts'

const BYTES_MAX = 190_000_000
/** An environment without Node, libatomic, other programs or tap's options. */
const ISOLATED_ENV = {
  PATH: '/nowhere',
  NODE_OPTIONS: '',
  HOME: '/nowhere',
  ...withoutLibatomic(t),
}

const executable = await released('executable')

interface Started {
  readonly process: ChildProcess
  readonly bootstrapServers: string
  readonly controlUrl: string
}

async function start(
  t: Test,
  cwd: string,
  args: string[] = [],
  env: NodeJS.ProcessEnv = {},
  wrapper: readonly string[] = [],
): Promise<Started> {
  const options = ['start', '--port', '0', '--control-port', '0', '--log-level', 'warn']
  const [command, ...rest] = [...wrapper, executable, ...options, ...args]
  const child = spawn(command!, rest, {
    cwd,
    env: { ...ISOLATED_ENV, TMPDIR: cwd, ...env },
  })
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

t.test(
  'libatomic is hidden from these tests',
  skipUnlessLinux('it is a Linux library'),
  async (t) => {
    const { nodeBinary } = await import(resolve('scripts/release/binaries.ts'))
    const unpatched: string = nodeBinary(`linux-${process.arch}`)
    t.match(await run(unpatched, ['--version'], { env: ISOLATED_ENV }), {
      code: 127,
      stderr: /libatomic\.so\.1/,
    })
  },
)

t.test("the executable passes the release's smoke test", async (t) => {
  const args = ['scripts/release/smoke.ts', 'executable', dirname(executable)]
  t.match(await runWithoutTap(process.execPath, args, { timeoutMs: 120_000 }), {
    code: 0,
    stdout: /produces and consumes/,
  })
})

t.test('the executable contains the playground', async (t) => {
  const options = { cwd: temporaryDirectory(t), env: ISOLATED_ENV }
  const { stdout } = await run(executable, ['playground', '--output', 'site'], options)
  t.match(readFileSync(new URL(stdout), 'utf8'), /Kafka playground/)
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
  const first = await start(t, cwd, ['--seed', 'seed.yaml'])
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

t.test('native addons', skipUnlessLinux('it reads /proc'), async (t) => {
  const addonsWith = async (
    t: Test,
    env: NodeJS.ProcessEnv,
    wrapper?: string[],
  ): Promise<string[]> => {
    const broker = await start(t, temporaryDirectory(t), ['--memory'], env, wrapper)
    await useAddons(broker.bootstrapServers)
    return loadedAddons(broker.process.pid!)
  }
  const expectTemporary = async (
    t: Test,
    XDG_CACHE_HOME: string,
    wrapper?: string[],
  ): Promise<void> => {
    const TMPDIR = temporaryDirectory(t)
    const expected = allAddonsIn(`${TMPDIR}/samsa-addons-${process.geteuid!()}`)
    t.strictSame(await addonsWith(t, { XDG_CACHE_HOME, TMPDIR }, wrapper), expected)
  }

  await t.test('concurrent brokers extract them, and a later one repairs them', async (t) => {
    const HOME = temporaryDirectory(t)
    const directory = `${HOME}/.cache/samsa/addons`
    const brokers = await Promise.all([1, 2, 3].map(() => addonsWith(t, { HOME })))
    for (const loaded of brokers) t.strictSame(loaded, allAddonsIn(directory))
    t.equal(readdirSync(directory).length, 2)
    for (const name of readdirSync(directory)) {
      rmSync(`${directory}/${name}`)
      writeFileSync(`${directory}/${name}`, 'damaged')
    }
    t.strictSame(await addonsWith(t, { HOME }), allAddonsIn(directory))
  })

  await t.test('a cache that other users can write is not used', async (t) => {
    const cache = temporaryDirectory(t)
    chmodSync(cache, 0o777)
    await expectTemporary(t, cache)
  })

  for (const option of ['noexec', 'ro']) {
    const cache = temporaryDirectory(t)
    // The mount exists only in the broker's own namespace.
    const script = `/bin/mount -t tmpfs -o ${option},mode=700 none "$0" && exec "$@"`
    const wrapper = ['/usr/bin/unshare', '--mount', '/bin/sh', '-c', script, cache]
    const { code } = await run('env', [...wrapper, 'true'])
    const skip = code !== 0 && 'this user cannot mount a file system'
    await t.test(`a cache that is mounted with ${option} is not used`, { skip }, (t) =>
      expectTemporary(t, cache, wrapper),
    )
  }

  await t.test('without a writable directory, the portable code runs', async (t) => {
    t.strictSame(await addonsWith(t, { TMPDIR: '/nowhere' }), [])
  })
})
