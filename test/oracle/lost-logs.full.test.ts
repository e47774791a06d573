// @tools latest-kafka
// @weight 2
// @timeout 600

// Real processes whose logs an operator has damaged. Each remedy runs as the error or the manual gives it.
import fs from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { ApiKey } from '../../src/protocol/api-keys.ts'
import { setBaseOffset } from '../../src/protocol/records/batch.ts'
import { startApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { snippetsOf } from '../support/doc-snippets.ts'
import { freePorts } from '../support/ports.ts'
import { run } from '../support/run.ts'
import { MAIN, request, Samsa } from '../support/samsa-command.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'

const CONTROLLER = 0
const PAGE = 'docs/guides/operations/log-directories.md'
const SESSION = { 'broker.session.timeout.ms': 3000, 'broker.heartbeat.interval.ms': 300 }
const TIMEOUT_MS = 90_000

type Implementation = 'samsa' | 'Apache Kafka'

/** A controller and the brokers 1 and 2, with the topic `orders` on both. */
class Cluster {
  readonly nodes = new Map<number, Samsa>()
  readonly #directory: string
  private readonly t: Test
  private readonly ports: readonly number[]

  private constructor(t: Test, ports: readonly number[]) {
    this.t = t
    this.ports = ports
    this.#directory = temporaryDirectory(t)
  }

  static async start(
    t: Test,
    controller: Implementation,
    broker2: Implementation = 'samsa',
  ): Promise<Cluster> {
    const cluster = new Cluster(t, await freePorts(3))
    if (controller === 'samsa') await cluster.start(CONTROLLER)
    else await cluster.startKafka(CONTROLLER)
    if (broker2 === 'samsa') await cluster.start(2)
    else await cluster.startKafka(2)
    await cluster.start(1)
    await cluster.shell('samsa topics create orders --replicas 2 --set min.insync.replicas=2')
    await cluster.produce('a', 'b')
    return cluster
  }

  path(id: number, name = ''): string {
    return join(this.#directory, `${id}`, 'data', name)
  }

  launch(id: number, overrides: object = {}): Samsa {
    const settings = Object.entries({ ...this.#properties(id), ...overrides }).flatMap((pair) => [
      '--set',
      pair.join('='),
    ])
    const options = ['--cluster-id', 'c2Ftc2EtdGVzdC1jbHVzdA', '--data-dir', this.path(id)]
    const node = new Samsa(this.t, this.#directory, [
      'start',
      '--profile=kafka',
      '--no-console',
      ...options,
      ...settings,
    ])
    this.nodes.set(id, node)
    return node
  }

  async start(id: number): Promise<void> {
    await this.launch(id).ready(TIMEOUT_MS)
  }

  async startKafka(id: number): Promise<void> {
    const port = this.ports[id]!
    const properties = this.#properties(id)
    const kafka = await startApacheKafka({
      directory: this.path(id, '..'),
      port,
      properties,
      heap: '400m',
    })
    this.t.teardown(() => kafka.stop('SIGKILL'))
  }

  /** Kills both brokers, so that 2 is the last leader and 1 is in the ELR. */
  async killBrokers(): Promise<void> {
    await this.waitForIsr(2)
    await this.nodes.get(1)!.kill('SIGKILL')
    await this.waitForIsr(1)
    await this.nodes.get(2)!.kill('SIGKILL')
  }

  async waitForIsr(size: number): Promise<void> {
    const hasSize = async () => {
      const { topics } = await request(this.ports[2]!, ApiKey.Metadata, 1, {
        topics: [{ name: 'orders' }],
      })
      const [orders] = topics as { partitions: { isrNodes: number[] }[] }[]
      return orders?.partitions[0]?.isrNodes.length === size
    }
    await until(hasSize, `${size} in-sync replicas`, TIMEOUT_MS)
  }

  /** Waits until a node logs a message, and returns the pattern's first group. */
  advice(id: number, pattern: RegExp): Promise<string> {
    const messages = () => this.nodes.get(id)!.logged.map(({ msg }) => msg)
    return until(() => pattern.exec(messages().join('\n'))?.[1], `${pattern}`, TIMEOUT_MS)
  }

  async shell(command: string, cwd = this.#directory): Promise<string> {
    const address = `127.0.0.1:${this.ports[1]}`
    const script = `samsa() { "$NODE" "$MAIN" "$@"; }\n${command.replaceAll('HOST:PORT', address)}`
    const env = { NODE: process.execPath, MAIN, SAMSA_BOOTSTRAP: address }
    const { code, stdout, stderr } = await run('bash', ['-eo', 'pipefail', '-c', script], {
      cwd,
      env,
    })
    if (code !== 0) throw new Error(`${command}: ${stdout}${stderr}`)
    return stdout
  }

  async produce(...values: string[]): Promise<void> {
    await this.shell(`printf '{"value":"%s"}\\n' ${values.join(' ')} | samsa import orders -`)
  }

  async values(): Promise<string> {
    await this.waitForIsr(2)
    const lines = (await this.shell('samsa export orders')).trim().split('\n')
    return lines.map((line) => JSON.parse(line).value).join('')
  }

  #properties(id: number) {
    const listener = `${id === CONTROLLER ? 'CONTROLLER' : 'PLAINTEXT'}://127.0.0.1:${this.ports[id]}`
    return {
      'node.id': id,
      'process.roles': id === CONTROLLER ? 'controller' : 'broker',
      listeners: listener,
      'advertised.listeners': listener,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `${CONTROLLER}@127.0.0.1:${this.ports[CONTROLLER]}`,
      ...SESSION,
    }
  }
}

t.jobs = 3

t.test(
  "samsa's controller elects the intact replica instead of the emptied last leader",
  async (t) => {
    const cluster = await Cluster.start(t, 'samsa')
    await cluster.killBrokers()
    fs.rmSync(cluster.path(2), { recursive: true })
    for (const id of [2, 1]) await cluster.start(id)
    t.equal(await cluster.values(), 'ab')
  },
)

t.test("Apache Kafka's controller never elects an emptied replica", async (t) => {
  const cluster = await Cluster.start(t, 'Apache Kafka')
  for (const name of ['', 'orders-0']) {
    await cluster.killBrokers()
    fs.rmSync(cluster.path(2, name), { recursive: true })
    for (const id of [2, 1]) await cluster.start(id)
    await cluster.shell(await cluster.advice(2, /^No leader can be elected.*(samsa tool .*)/m))
    t.equal(await cluster.values(), 'ab', `after the deletion of ${name || 'the log directory'}`)
  }

  await cluster.killBrokers()
  fs.rmSync(cluster.path(2), { recursive: true })
  await cluster.start(1)
  const refused = cluster.launch(2)
  t.equal(await refused.ended(), 1)
  t.match(refused.stderr, /only in-sync replica of orders-0/)
  t.notOk(fs.existsSync(cluster.path(2)))
  fs.cpSync(cluster.path(1, 'orders-0'), cluster.path(2, 'orders-0'), { recursive: true })
  await cluster.start(2)
  t.equal(await cluster.values(), 'ab', 'after a copy from the other broker')
})

t.test('records that a restored backup lacks can be recovered from a stray log', async (t) => {
  const cluster = await Cluster.start(t, 'samsa')
  const [log, backup] = [cluster.path(2, 'orders-0'), cluster.path(2, '../backup')]
  fs.cpSync(log, backup, { recursive: true })
  await cluster.produce('c', 'd')
  await cluster.killBrokers()
  fs.rmSync(log, { recursive: true })
  fs.renameSync(backup, log)
  fs.rmSync(cluster.path(1, 'replication-offset-checkpoint'))
  for (const id of [2, 1]) await cluster.start(id)
  t.equal(await cluster.values(), 'ab')

  const stray = await cluster.advice(1, /orders-0.* offsets 2 to 3.*(orders-0\.\w+-stray)/)
  const snippets = snippetsOf(PAGE, fs.readFileSync(PAGE, 'utf8'))
  const { code } = snippets.find(({ code }) => code.includes('--export'))!
  await cluster.shell(code.replace('orders-0.ID-stray', stray), cluster.path(1, '..'))
  t.equal(await cluster.values(), 'abcd', 'by the manual')
  await cluster.shell(await cluster.advice(1, /(samsa decode --export .*)/))
  t.equal(await cluster.values(), 'abcdcd', 'by the error')

  const exportStray = () => cluster.shell(`samsa decode --export ${cluster.path(1, stray)}`)
  const before = await exportStray()
  await cluster.nodes.get(1)!.kill('SIGKILL')
  await cluster.waitForIsr(1)
  await cluster.startKafka(1)
  t.equal(await cluster.values(), 'abcdcd', 'Apache Kafka opens the directory')
  t.equal(await exportStray(), before, 'and keeps the stray log')
})

t.test(
  'a diverged follower truncates before an Apache Kafka leader adds it to the ISR',
  async (t) => {
    const cluster = await Cluster.start(t, 'samsa', 'Apache Kafka')
    const segmentOf = (id: number) => cluster.path(id, `orders-0/${'0'.repeat(20)}.log`)
    await cluster.waitForIsr(2)
    await cluster.nodes.get(1)!.kill('SIGKILL')
    await cluster.waitForIsr(1)
    // A killed leader can have such a batch, which no follower has fetched.
    const unreplicated = fs.readFileSync(segmentOf(1))
    setBaseOffset(unreplicated, 0, 2)
    fs.appendFileSync(segmentOf(1), unreplicated)
    // If the leader accepts a fetch at its log end offset, the follower cannot truncate for this time.
    cluster.launch(1, { 'replica.fetch.wait.max.ms': 20_000 })
    await cluster.waitForIsr(2)
    t.strictSame(fs.readFileSync(segmentOf(1)), fs.readFileSync(segmentOf(2)))
  },
)
