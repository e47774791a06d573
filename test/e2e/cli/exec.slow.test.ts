import { spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import { join, resolve } from 'node:path'
import { type Test, t } from '#tap'
import { isAlive } from '../../../src/env/process/processes.ts'
import { skipUnlessLinux } from '../../support/platform.ts'
import { freePort } from '../../support/ports.ts'
import { type RunOptions, run } from '../../support/run.ts'
import { MAIN } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const NO_CLIENT = /no Kafka client connected/
const SAMSA = `'${process.execPath}' '${MAIN}'`
const node = (script: string): string[] => [process.execPath, '-e', script]
const sh = (script: string): string[] => ['sh', '-ec', script]
const empty = temporaryDirectory(t)

const exec = (args: readonly string[], options?: RunOptions) =>
  run(process.execPath, [MAIN, 'exec', ...args], { cwd: empty, ...options })

/** Returns the command's environment, and the state of its broker. */
async function inspect(flags: readonly string[], options?: RunOptions) {
  const script = `const { env } = process
    const headers = env.SAMSA_CONTROL_TOKEN && { authorization: 'Bearer ' + env.SAMSA_CONTROL_TOKEN }
    const get = (path) => fetch(env.SAMSA_CONTROL_URL + path, { headers }).then((each) => each.json())
    Promise.all([get('/health'), get('/topics')]).then(([health, { topics }]) =>
      console.log(JSON.stringify({ ...health, env, topics: topics.map(({ name }) => name) })))`
  const { code, stdout, stderr } = await exec([...flags, '--', ...node(script)], options)
  if (code !== 0) throw new Error(stderr)
  return { ...JSON.parse(stdout), stderr }
}

/** Runs a script in a process group of its own, as a shell's job, and waits for its first output. */
async function startJob(
  t: Test,
  script: string,
  launcher: readonly string[] = [],
  flags: readonly string[] = [],
) {
  const [program, ...args] = [
    ...launcher,
    process.execPath,
    MAIN,
    'exec',
    ...flags,
    '--',
    ...node(`${script}\nsetTimeout(() => {}, 60_000)`),
  ]
  const env = { ...process.env, TMPDIR: temporaryDirectory(t) }
  const child = spawn(program!, args, {
    cwd: empty,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  t.teardown(() => child.kill('SIGKILL'))
  const job = { pid: child.pid!, output: '', ended: once(child, 'close') }
  child.stdout.on('data', (text) => {
    job.output += text
  })
  await until(() => job.output !== '', 'the command to start')
  return job
}

t.test('arguments, input, output and the exit code pass through', async (t) => {
  const words = ['', 'a b', '"$HOME"', '*', '--help', '--port', '--', '--json']
  for (const separator of [['--'], []]) {
    const command = [...sh('printf "<%s>" "$@"; cat; echo own >&2; exit 129'), 'sh', ...words]
    t.match(await exec(['--profile', 'test', ...separator, ...command], { input: 'input' }), {
      code: 129,
      stdout: `<${words.join('><')}>input`,
      stderr: /^own\nsamsa report\n/,
    })
  }
})

t.test('inherited addresses and credentials are replaced', async (t) => {
  const addresses = [
    'KAFKA_BOOTSTRAP_SERVERS',
    'SPRING_KAFKA_BOOTSTRAP_SERVERS',
    'SAMSA_BOOTSTRAP',
    'KAFKA_BROKERS',
  ]
  const others = [
    'SCHEMA_REGISTRY_URL',
    'SAMSA_CONTROL_URL',
    'KAFKA_SASL_PASSWORD',
    'KCAT_CONFIG',
    'UNRELATED',
  ]
  const inherited = Object.fromEntries(
    [...addresses, ...others].map((name) => [name, '127.0.0.1:0']),
  )
  const { env, bootstrapServers, profile, topics, stderr } = await inspect(
    ['--bootstrap-env', 'KAFKA_BROKERS'],
    { env: inherited },
  )
  for (const name of addresses) t.equal(env[name], bootstrapServers, name)
  t.strictSame(
    others.filter((name) => env[name] === inherited[name]),
    ['UNRELATED'],
  )
  t.equal(profile, 'fast')
  t.strictSame(topics, [])
  t.match(stderr, NO_CLIENT)
  t.match(env, { SAMSA_RUN_DIR: /samsa-exec-/, SCHEMA_REGISTRY_URL: /^http:/ })
  t.notOk(existsSync(env.SAMSA_RUN_DIR))
  t.strictSame(readdirSync(empty), [])
})

t.test("a parent's project file applies, except for its ports and data", async (t) => {
  const root = temporaryDirectory(t)
  const cwd = join(root, 'module')
  mkdirSync(cwd)
  const port = await freePort()
  const file = join(root, 'samsa.config.yaml')
  writeFileSync(file, `port: ${port}\ndirectory: data\nseed: { topics: { orders: } }`)
  const found = await inspect([], { cwd })
  t.strictSame([found.profile, found.topics], ['fast', ['orders']])
  t.not(found.bootstrapServers, `127.0.0.1:${port}`)
  t.strictSame(readdirSync(root), ['module', 'samsa.config.yaml'])
  writeFileSync(file, 'profile: strict')
  t.match(await inspect(['--port', `${port}`], { cwd }), {
    profile: 'strict',
    bootstrapServers: `127.0.0.1:${port}`,
  })
  t.match(await inspect([], { cwd, env: { SAMSA_PROFILE: 'ci' } }), { profile: 'ci' })
  t.match(await inspect(['--no-project'], { cwd }), { profile: 'fast' })
})

t.test("the command gets a secured broker's generated token", async (t) => {
  const { env, topics } = await inspect(['--user', 'alice'])
  t.match(env.SAMSA_CONTROL_TOKEN, /^[\w-]{32}$/)
  t.strictSame(topics, [])
  t.equal((await inspect([])).env.SAMSA_CONTROL_TOKEN, undefined)
})

t.test("a secured cluster's settings are passed, and its brokers are not clients", async (t) => {
  const seed = join(temporaryDirectory(t), 'seed.yaml')
  writeFileSync(seed, 'topics: { orders: { records: [{ value: tea }] } }')
  const flags = ['--tls', '--user', 'alice:secret ', '--control-token', 'example-token']
  const cluster = ['--brokers', '3', '--set', 'default.replication.factor=3']
  const { env, stderr } = await inspect([...flags, ...cluster, '--seed', seed])
  t.match(env, {
    KAFKA_BOOTSTRAP_SERVERS: /^[^,]+,[^,]+,[^,]+$/,
    KAFKA_SECURITY_PROTOCOL: 'SASL_SSL',
    KAFKA_SASL_MECHANISM: 'PLAIN',
    KAFKA_SASL_USERNAME: 'alice',
    KAFKA_SASL_PASSWORD: 'secret ',
    KAFKA_SSL_CA_LOCATION: /ca\.pem$/,
  })
  t.match(stderr, NO_CLIENT)
  t.notOk(existsSync(env.SAMSA_CLIENT_PROPERTIES))
  const list = `${SAMSA} topics -b $SAMSA_BOOTSTRAP --command-config "$SAMSA_CLIENT_PROPERTIES"`
  t.match(await exec([...flags, '--', ...sh(list)]), { code: 0, stderr: '' })
})

t.test('a failure prints the report, and a success prints nothing', async (t) => {
  const produce = `${SAMSA} produce orders tea -b $SAMSA_BOOTSTRAP > /dev/null 2>&1`
  const failed = await exec(sh(`${produce}; exit 3`))
  t.match(failed, { code: 3, stdout: '', stderr: /^samsa report\n.*orders: 1 record/s })
  t.notMatch(failed.stderr, NO_CLIENT)
  t.match(await exec(sh(`${produce}; ${SAMSA} reset`)), { code: 0, stderr: '' })
  const isolated = `fetch(process.env.SAMSA_CONTROL_URL + '/isolated-brokers', { method: 'POST', body: '{}', headers: { 'content-type': 'application/json' } })
    .then((each) => each.json())
    .then((copy) => child_process.execSync("${SAMSA} topics -b " + copy.bootstrapServers))`
  t.match(await exec(node(isolated)), { code: 0, stderr: '' })
})

t.test('mistakes are explained, and the command does not run', async (t) => {
  for (const [args, code, stderr] of [
    [[], 2, /missing required argument/],
    [['--background', 'echo'], 2, /only as long as the command/],
    [['--port', 'x', 'echo'], 2, /--port x.*samsa exec --help/],
    [['--bootstrap-env', 'A=b', 'echo'], 2, /expected one variable name/],
    [['--seed', 'missing.yaml', 'echo'], 1, /missing\.yaml: no such file/],
    [['./missing'], 127, 'samsa: cannot run ./missing: command not found\n'],
    [[empty], 126, /permission denied/],
  ] as const) {
    t.match(await exec(args), { code, stdout: '', stderr }, args.join(' '))
  }
})

t.test('a signal arrives once, and the broker serves until the command exits', async (t) => {
  const script = `process.on('SIGINT', (name) => console.log(name))
    process.on('SIGTERM', async () => {
      console.log((await fetch(process.env.SAMSA_CONTROL_URL + '/topics')).status)
      process.exit(7)
    })
    console.log('ready')`
  for (const target of ['process', 'group']) {
    const job = await startJob(t, script)
    process.kill(target === 'group' ? -job.pid : job.pid, 'SIGINT')
    await until(() => job.output.includes('SIGINT'), 'the signal')
    process.kill(job.pid, 'SIGTERM')
    t.strictSame(await job.ended, [7, null])
    t.equal(job.output, 'ready\nSIGINT\n200\n', target)
  }
})

t.test('samsa dies of the signal that ended the command', async (t) => {
  const job = await startJob(t, 'console.log("ready")')
  process.kill(-job.pid, 'SIGINT')
  t.strictSame(await job.ended, [null, 'SIGINT'])
})

t.test('after kill -9, the command and its descendants are gone', async (t) => {
  const job = await startJob(
    t,
    `console.log(process.pid, child_process.spawn('sleep', ['60'], { detached: true }).pid)`,
  )
  const pids = job.output.split(' ').map(Number)
  t.strictSame(pids.map(isAlive), [true, true])
  process.kill(job.pid, 'SIGKILL')
  await until(() => !pids.some(isAlive), 'the processes to exit')
})

t.test('a stop signal leaves only daemons', skipUnlessLinux('needs /proc'), async (t) => {
  const job = await startJob(
    t,
    `const sleep = (detached) => require('child_process').spawn('sleep', ['90'], { detached, stdio: 'ignore' }).pid
    console.log(sleep(false) + ' ' + sleep(true))`,
  )
  const [descendant, daemon] = job.output.split(' ').map(Number)
  t.teardown(() => process.kill(daemon!))
  process.kill(job.pid, 'SIGTERM')
  await job.ended
  await until(() => !isAlive(descendant!), 'the descendant to exit')
  t.ok(isAlive(daemon!))
})

t.test('a failure names ignored topics and shell syntax', async (t) => {
  const env = { ...process.env, KAFKA_CREATE_TOPICS: 'a:1:1' }
  t.match((await exec(['false'], { env })).stderr, /KAFKA_CREATE_TOPICS was ignored/)
  t.match((await exec(['npm test'])).stderr, /for shell syntax, use sh -c/)
})

t.test('--exit-with-parent terminates the command', async (t) => {
  const job = await startJob(
    t,
    'console.log(process.pid, process.ppid)',
    [...sh('"$@"; true'), 'sh'],
    ['--exit-with-parent'],
  )
  const pids = job.output.split(' ').map(Number)
  t.strictSame(pids.map(isAlive), [true, true])
  process.kill(job.pid, 'SIGKILL')
  await until(() => !pids.some(isAlive), 'the processes to exit')
})

t.test(
  'the command leads no process group',
  skipUnlessLinux("needs util-linux's setsid"),
  async (t) => {
    // A leader's setsid would fork, and exit with 0 immediately.
    t.match(await exec(['setsid', ...sh('exit 3')]), { code: 3 })
  },
)

t.test(
  'the command runs in a deleted directory with a relative PATH entry',
  skipUnlessLinux("needs util-linux's script"),
  async (t) => {
    // With redirected streams in a terminal's session, samsa searches the PATH for nohup.
    const script = `rmdir "$PWD"; PATH=bin:$PATH ${SAMSA} exec -- sh -c 'exit 3' </dev/null >/dev/null 2>&1`
    const cwd = join(temporaryDirectory(t), 'deleted')
    mkdirSync(cwd)
    t.match(await run('script', ['-qec', script, '/dev/null'], { cwd }), { code: 3 })
  },
)

t.test('the command has the terminal', skipUnlessLinux("needs util-linux's script"), async (t) => {
  const command = `${SAMSA} exec -- sh -ec 'test -t 0; test -t 1; read word < /dev/tty; echo got $word'`
  const result = await run('script', ['-qec', command, '/dev/null'], { cwd: empty, input: 'tea\n' })
  t.match(result, { code: 0, stdout: /its console at http.*got tea/s })
})

t.test(
  "--needed-acls ignores the project's ACLs, and writes those that the next run verifies",
  async (t) => {
    const cwd = temporaryDirectory(t)
    const project = join(cwd, 'samsa.config.yaml')
    writeFileSync(project, 'acls: []\n')
    const service =
      node(`const { Kafka } = require(${JSON.stringify(resolve('node_modules/kafkajs'))})
    const admin = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS], logLevel: 0 }).admin()
    admin.fetchOffsets({ groupId: 'shop' }).finally(() => admin.disconnect())`)
    t.equal((await exec(['--', ...service], { cwd })).code, 1)
    t.equal((await exec(['--needed-acls', project, '--', ...service], { cwd })).code, 2)
    t.equal((await exec(['--needed-acls', 'acls.yaml', '--', ...service], { cwd })).code, 0)
    renameSync(join(cwd, 'acls.yaml'), project)
    t.match(
      readFileSync(project, 'utf8'),
      /\nacls:\n {2}- \{ user: ANONYMOUS, allow: describe, group: shop \} # used by kafkajs\n$/,
    )
    t.equal((await exec(['--', ...service], { cwd })).code, 0)
    const script = async (client: string): Promise<string> => {
      const selectors = [
        '--acls-client',
        client,
        '--acls-as',
        'shop',
        '--acls-format',
        'kafka-acls',
      ]
      return (await exec(['--needed-acls', '-', ...selectors, '--', ...service], { cwd })).stdout
    }
    t.match(await script('kafkajs'), /# used by kafkajs\nkafka-acls.sh .*User:shop .*--group shop/)
    t.notMatch(await script('billing'), /kafka-acls.sh/)
    const failed = await exec([
      '--needed-acls',
      '-',
      '--acls-format',
      'json',
      '--',
      ...node('process.exit(3)'),
    ])
    t.equal(failed.code, 3)
    t.match(JSON.parse(failed.stdout).notes[1], /The command failed/)
  },
)

t.test('a fault that never fired fails a command that succeeds', async (t) => {
  const fault = 'drop:Produce,topic=odrers'
  const stderr = /Fault 1 .*odrers.* never fired/
  t.match(await exec(['--', ...sh(`${SAMSA} faults add ${fault}`)]), { code: 1, stderr })
  t.match(await exec(['--fault', fault, '--', ...node('')]), { code: 1, stderr })
  t.match(await exec(['--fault', fault, '--', ...node('process.exit(7)')]), { code: 7, stderr })
  const stopped = sh(`${SAMSA} faults add ${fault}; ${SAMSA} faults clear`)
  t.match(await exec(['--', ...stopped]), { code: 0 })
})
