// @timeout 600

// A developer's broker: its one HTTP server, its remembered ports and its variables.
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { parseEnv } from 'node:util'
import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { shellQuote } from '../../../src/util/shell-quote.ts'
import { skipOnWindows, skipUnlessLinux } from '../../support/platform.ts'
import { freePort, freePorts } from '../../support/ports.ts'
import { until } from '../../support/until.ts'
import { FILE, Machine } from './machine.ts'

const A = `a/${FILE}`
const SILENT = { exitCode: 0, stderr: '' }
const ORDERS = 'seed: { topics: { orders: { records: [{ value: tea }] } } }'

const json = async (machine: Machine, directory: string, line: string) =>
  JSON.parse((await machine.run(directory, `${line} --json`)).stdout)

/** Returns every port of a directory's broker. */
async function portsOf(machine: Machine, directory: string): Promise<number[]> {
  const { brokers } = await json(machine, directory, 'status')
  const { addresses, controlUrl, schemaRegistryUrl, dockerPort } = brokers.find(
    (each: { workingDirectory: string }) => each.workingDirectory === machine.path(directory),
  )
  const text = `${addresses} ${controlUrl} ${schemaRegistryUrl} :${dockerPort}`
  return [...text.matchAll(/:(\d+)/g)].map(([, port]) => Number(port))
}

for (const [keys, count] of [
  ['dockerPort: 0', 4],
  ['brokers: 3', 5],
] as const) {
  t.test(`with ${keys}, the ports stay, and a copy gets its own`, async (t) => {
    await using machine = new Machine(t, { [A]: `port: 0\nschemaRegistry: true\n${keys}` })
    t.match(await machine.run('a', 'up'), SILENT)
    const ports = await portsOf(machine, 'a')
    t.equal(new Set(ports).size, count)
    await machine.run('a', 'down')
    const filter = (path: string) => !path.endsWith('.sock')
    cpSync(machine.path('a'), machine.path('copy'), { recursive: true, filter })
    t.match(await machine.run('copy', 'up'), { stderr: /copied or moved from .*samsa env/ })
    t.equal(new Set([...ports, ...(await portsOf(machine, 'copy'))]).size, 2 * count)
    for (const line of ['up', 'up --fresh']) {
      t.match(await machine.run('a', line), SILENT, line)
      t.strictSame(await portsOf(machine, 'a'), ports, line)
    }
  })
}

t.test(
  'brokers in separate processes keep their ports, and a damaged file costs only those',
  async (t) => {
    await using machine = new Machine(t, { 'a/x': '' })
    const start = async (): Promise<string> => {
      const line = 'start --background --port 0 --brokers 2 --processes'
      const { bootstrapServers } = await json(machine, 'a', line)
      await machine.run('a', 'stop')
      return bootstrapServers
    }
    const first = await start()
    t.equal(await start(), first)
    machine.write({ 'a/samsa-cluster/.samsa-ports': '{"directory' })
    t.match(await start(), /^localhost:\d+,localhost:\d+$/)
  },
)

t.test('a control API without the console keeps its port', async (t) => {
  await using machine = new Machine(t, { 'a/x': '' })
  const line = 'start --background --port 0 --control-port 0 --no-console'
  const { controlUrl } = await json(machine, 'a', line)
  await machine.run('a', 'stop')
  t.equal((await json(machine, 'a', line)).controlUrl, controlUrl)
})

t.test(
  'a remembered port that is taken on --host is replaced',
  skipUnlessLinux('needs 127.0.0.2'),
  async (t) => {
    await using machine = new Machine(t, { 'a/x': '' })
    const line = 'start --background --port 0 --no-console --host 127.0.0.2'
    const first = (await json(machine, 'a', line)).bootstrapServers
    await machine.run('a', 'stop')
    await using other = createServer().listen(Number(first.split(':')[1]), '127.0.0.2')
    await once(other, 'listening')
    t.not((await json(machine, 'a', line)).bootstrapServers, first)
  },
)

t.test('a broker in memory or with its own listeners changes no remembered port', async (t) => {
  await using machine = new Machine(t, { 'a/x': '' })
  const start = async (options: string): Promise<string> => {
    const { bootstrapServers } = await json(machine, 'a', `start --background ${options}`)
    await machine.run('a', 'stop')
    return bootstrapServers
  }
  const first = await start('--port 0')
  t.not(await start('--port 0 --memory'), first)
  t.not(await start('--set listeners=PLAINTEXT://localhost:0'), first)
  t.equal(await start('--port 0'), first)
})

t.test('a branch without the project file keeps the free port', async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0' })
  const { addresses } = await json(machine, 'a', 'up')
  rmSync(machine.path(A))
  for (const start of ['first', 'second']) {
    t.equal((await json(machine, 'a', 'up')).addresses, addresses, start)
    await machine.run('a', 'down')
    t.match(await machine.run('a', 'topics'), { exitCode: 1, stderr: /has no fixed port/ })
  }
})

t.test("up and env warn if the shell has another worktree's address", async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0' })
  for (const line of ['up', 'up', 'env --format dotenv']) {
    const result = await machine.run('a', line, { KAFKA_BOOTSTRAP_SERVERS: 'localhost:1' })
    t.match(result, { exitCode: 0, stderr: /KAFKA_BOOTSTRAP_SERVERS is localhost:1 in this shell/ })
  }
  t.match(await machine.run('a', 'up', await json(machine, 'a', 'env')), SILENT)
  t.match(await machine.run('a', 'env', { KAFKA_BOOTSTRAP_SERVERS: 'localhost:1' }), SILENT)
})

t.test('env --output replaces only its own file, and only on success', async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0' })
  const read = (name: string): string => readFileSync(machine.path(`a/${name}`), 'utf8')
  const { addresses } = await json(machine, 'a', 'up')
  machine.write({ 'a/.env.kafka': (await machine.run('a', 'env --format dotenv')).stdout })
  for (const flags of [' --bootstrap-env BROKERS', ''])
    t.match(await machine.run('a', `env --output .env.new${flags}`), SILENT, flags)
  t.match(await machine.run('a', 'env --output .env.kafka'), SILENT, 'it has the same variables')
  for (const text of ['KAFKA_SASL_PASSWORD=only-copy\n', `${read('.env.kafka')}# KEY=x\n`]) {
    machine.write({ 'a/.env': text })
    t.match(await machine.run('a', 'env --output .env'), { exitCode: 1, stderr: /would be lost/ })
    t.equal(read('.env'), text)
  }
  machine.write({ [A]: `port: 0\n${ORDERS}` })
  t.match(await machine.run('a', 'reset'), { exitCode: 0, stderr: /config\.yaml changed, but/ })
  await machine.run('a', 'down')
  t.equal((await machine.run('a', 'env --output .env.kafka')).exitCode, 1)
  t.equal(parseEnv(read('.env.kafka')).KAFKA_BOOTSTRAP_SERVERS, addresses)
})

t.test('a fixed port is not remembered, and its error names the line', async (t) => {
  const port = await freePort()
  await using machine = new Machine(t, { [A]: `port: ${port}`, [`w/${FILE}`]: `port: ${port}` })
  await machine.run('a', 'up')
  for (const line of ['up', 'start'])
    t.match(await machine.run('w', line), { exitCode: 1, stderr: /config\.yaml:\n +port: 0\n$/ })
  machine.write({ [A]: 'port: 0' })
  t.not((await json(machine, 'a', 'up')).addresses, `localhost:${port}`)
})

t.test('a fresh cluster at a remembered port does not repeat the producer ids', async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0' })
  const producerId = async (line: string): Promise<string> => {
    for (const each of [line, 'health', 'produce orders x']) await machine.run('a', each)
    const { stdout } = await machine.run('a', 'journal --api InitProducerId --json')
    return [...stdout.matchAll(/"producerId":"?(\d+)/g)].at(-1)![1]!
  }
  const ids = [
    await producerId('up'),
    await producerId('up --fresh'),
    await producerId('up --fresh'),
  ]
  t.equal(new Set(ids).size, 3, ids.join())
})

t.test('two fixed ports reach one server, with its protections', async (t) => {
  const [control, page] = await freePorts(2)
  const text = `port: 0\ncontrolPort: ${control}\nconsolePort: ${page}\nusers: { ada: x }`
  await using machine = new Machine(t, { [A]: text })
  await machine.run('a', 'up')
  await machine.run('a', 'produce orders x')
  t.strictSame((await json(machine, 'a', 'journal')).entries, [], 'an unused API observes nothing')
  t.match(await machine.run('a', `snapshot --control ${control}`), SILENT)
  t.equal((await json(machine, 'a', `snapshot list --control ${page}`)).snapshots.length, 1)
  for (const port of [control, page])
    t.equal((await fetch(`http://127.0.0.1:${port}/health`)).status, 401)
  t.notMatch((await machine.run('a', 'status --json')).stdout, /token|password/i)
})

t.test('without a console, there is no control API', async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0\nconsolePort: false' })
  await machine.run('a', 'up')
  t.match(await machine.run('a', 'reset'), { exitCode: 1, stderr: /no control API.*--no-console/ })
})

t.test('wait ready waits for the start of the project', async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0' })
  const waiting = machine.run('a', 'wait ready')
  t.equal((await machine.run('a', 'wait ready --timeout 200ms')).exitCode, 1)
  await machine.run('a', 'up')
  t.match(await waiting, { ...SILENT, stdout: /^ok/ })
})

t.test(
  'waits and a reset work for a consumer that is older than the first use of the API',
  async (t) => {
    await using machine = new Machine(t, { [A]: `profile: fast\nport: 0\n${ORDERS}` })
    const { addresses } = await json(machine, 'a', 'up')
    const kafka = new Kafka({ brokers: [addresses], logLevel: logLevel.NOTHING })
    const consumer = kafka.consumer({ groupId: 'kitchen', maxWaitTimeInMs: 200 })
    const received: string[] = []
    try {
      await consumer.subscribe({ topic: 'orders', fromBeginning: true })
      await consumer.run({
        eachMessage: async ({ message }) => void received.push(`${message.value}`),
      })
      await machine.run('a', 'produce orders cake')
      await until(() => received.length === 2, 'both records')
      for (const line of [
        'wait processed kitchen orders',
        'wait assignment kitchen',
        'wait idle',
        'produce orders pie',
        'wait processed kitchen orders',
      ])
        t.match(await machine.run('a', line), SILENT, line)
      t.strictSame(received, ['tea', 'cake', 'pie'])
      t.equal((await machine.run('a', 'reset')).exitCode, 0)
      await t.resolves(until(() => received[3] === 'tea', 'the seed'))
    } finally {
      await consumer.disconnect()
    }
  },
)

t.test(
  'on a terminal, a reset and a restore ask only before they delete own records',
  skipUnlessLinux('needs script'),
  async (t) => {
    await using machine = new Machine(t, { [A]: `port: 0\n${ORDERS}` })
    const samsa = [process.execPath, machine.main].map(shellQuote).join(' ')
    const onTerminal = (line: string, input = '') =>
      spawnSync('script', ['-qec', line, '/dev/null'], {
        cwd: machine.path('a'),
        env: { ...process.env, ...machine.environment },
        input,
        encoding: 'utf8',
      })
    const records = async () => (await machine.run('a', 'records orders')).stdout
    const unasked = { status: 0, stdout: /^(?!.*Continue)/s }
    await machine.run('a', 'up')
    t.match(onTerminal(`${samsa} reset`), unasked)
    await machine.run('a', 'produce orders cake')
    t.match(onTerminal(`${samsa} reset`, '\n'), {
      status: 1,
      stdout: /the project in .* records of orders .*\[y\/N\]/,
    })
    machine.write({ [A]: `port: 0\n${ORDERS.replace('}]', '}, { value: pie }]')}` })
    await machine.run('a', 'up')
    t.equal(onTerminal(`${samsa} reset`, 'n\n').status, 1, 'the seed has as many records')
    t.match(await records(), /cake/)
    t.equal(onTerminal(`${samsa} reset`, 'y\n').status, 0)
    t.notMatch(await records(), /cake/)
    await machine.run('a', 'produce orders cake')
    t.match(onTerminal(`${samsa} reset --yes`), unasked)
    await machine.run('a', 'produce orders bun')
    await machine.run('a', 'snapshot')
    t.match(onTerminal(`${samsa} snapshot restore 1`), unasked)
    await machine.run('a', 'produce orders cake')
    t.match(onTerminal(`${samsa} snapshot restore 1`, 'n\n'), { status: 1, stdout: /of orders/ })
    t.match(onTerminal(`${samsa} snapshot restore 1 --yes`), unasked)
    const inTest = shellQuote(`${samsa} produce orders cake && ${samsa} reset`)
    t.match(onTerminal(`${samsa} exec -- sh -c ${inTest}`), unasked)
  },
)

t.test('env prints the variables of exec, as text', skipOnWindows('needs a shell'), async (t) => {
  const password = 'a $(touch x) `touch x` "b" #c\\n\nd '
  const name = 'a $(touch x) #`b`'
  const text = JSON.stringify({
    port: 0,
    tls: true,
    schemaRegistry: true,
    users: { ada: password },
  })
  await using machine = new Machine(t, {
    [`${name}/${FILE}`]: text,
    'print.js': 'console.log(JSON.stringify(process.env))',
  })
  await machine.run(name, 'up')
  const expected = await json(machine, name, 'env')
  t.equal(expected.KAFKA_SASL_PASSWORD, password)
  t.equal(expected.KAFKA_SSL_CA_LOCATION, machine.path(`${name}/samsa-data/ca.pem`))
  const print = machine.path('print.js')
  const read = (command: string, ...args: string[]) =>
    JSON.parse(spawnSync(command, args, { cwd: machine.root, encoding: 'utf8' }).stdout)
  const script = (await machine.run(name, 'env')).stdout
  t.has(read('bash', '-c', 'eval "$1"; "$2" "$3"', '-', script, process.execPath, print), expected)
  writeFileSync(machine.path('.env'), (await machine.run(name, 'env --format dotenv')).stdout)
  t.has(read(process.execPath, '--env-file=.env', print), expected)
  const inExec = JSON.parse(
    (await machine.run(name, `exec -- ${process.execPath} ${print}`)).stdout,
  )
  const forClients = Object.keys(inExec).filter(
    (key) => /^(KAFKA_|SPRING_|SCHEMA_|KCAT_|SAMSA_CLIENT)/.test(key) && !(key in process.env),
  )
  t.strictSame(Object.keys(expected).sort(), forClients.sort())
})

t.test('data with generated credentials is not served without its project file', async (t) => {
  await using machine = new Machine(t, { [A]: `port: 0\nusers: { ada: x }\n${ORDERS}` })
  machine.defaultPort = await freePort()
  await machine.run('a', 'up')
  const text = readFileSync(machine.path(A), 'utf8')
  rmSync(machine.path(A))
  const refused = { exitCode: 1, stderr: /generated credentials.*samsa.config.yaml is missing/ }
  t.match(await machine.run('a', 'up'), refused)
  t.equal(machine.brokerProcesses().length, 1, 'the secured broker keeps running')
  await machine.run('a', 'down')
  for (const line of ['up', 'up --accept-data-loss', 'start'])
    t.match(await machine.run('a', line), refused, line)
  machine.write({ [A]: text })
  t.match(await machine.run('a', 'up'), SILENT)
  rmSync(machine.path(A))
  t.equal((await machine.run('a', 'up --fresh')).exitCode, 0)
})

t.test("another broker on a stopped project's port accepts writes, but no deletion", async (t) => {
  const port = await freePort()
  await using machine = new Machine(t, { [A]: `port: ${port}` })
  for (const line of ['up', 'down']) await machine.run('a', line)
  await using compose = await startBroker({ port })
  for (const line of ['topics create orders', 'produce orders x'])
    t.match(await machine.run('a', line), SILENT, line)
  for (const line of ['topics delete orders', 'reset'])
    t.equal((await machine.run('a', line)).exitCode, 1, line)
  t.strictSame(compose.topics(), ['orders'])
})

t.test("outside a project, a command deletes a project's data only by its address", async (t) => {
  await using machine = new Machine(t, { [A]: ORDERS, 'b/other.txt': '', 'c/other.txt': '' })
  await machine.run('a', 'up')
  for (const line of ['produce orders own', 'snapshot', 'topics'])
    t.equal((await machine.run('b', line)).exitCode, 0, line)
  const refusal = { exitCode: 1, stderr: /belongs to the project in .* add -b / }
  for (const line of ['reset', 'reset --undo', 'snapshot restore 1', 'topics delete orders'])
    t.match(await machine.run('b', line), refusal, line)
  const address = /-b \S+/.exec((await machine.run('b', 'reset')).stderr)![0]
  t.match(await machine.run('b', `reset ${address}`), { stdout: /deleted records of: orders/ })
  await machine.run('a', 'down')

  await machine.run('c', 'up')
  t.match(await machine.run('b', 'reset'), SILENT, 'a broker without a project file')
  await machine.run('c', 'down')
  await machine.run('b', `start --background --project ../${A}`)
  t.match(await machine.run('b', 'reset'), SILENT, 'a broker that was started here')
})
