// @tools kcat

// Every client here has its library's default client id.
import { spawn } from 'node:child_process'
import { Kafka, logLevel } from 'kafkajs'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import type { ClientsOverview } from '../../../src/tools/console/clients/clients.ts'
import { anchorOf, type DiagramState } from '../../../src/tools/console/diagram/model.ts'
import type { DiagnosedGroup } from '../../../src/tools/console/groups/routes.ts'
import { kill } from '../../support/clients/java.ts'
import { startBroker } from '../../support/full-waits.ts'
import { until } from '../../support/until.ts'

const PATIENT = { timeoutMs: 20_000 }
const records = (count: number) => Array.from({ length: count }, () => ({ value: 'order' }))

async function setUp(t: Test) {
  const warnings: string[] = []
  const logger = {
    ...silentLogger,
    warn: (_: object, text: string) => void warnings.push(text),
    child: () => logger,
  }
  const broker = await startBroker({
    logger,
    controlPort: 0,
    clock: 'virtual',
    seed: { topics: { orders: { records: records(6) }, payments: { records: records(3) } } },
  })
  t.teardown(() => broker.close())
  const start = (command: string, ...args: string[]) => {
    const child = spawn(command, args, { stdio: 'ignore' })
    t.teardown(() => kill(child))
    return child
  }
  const get = async <T>(path: string) =>
    (await (await fetch(`${broker.controlUrl}/console/api/${path}`)).json()) as T
  const frameWith = (condition: (state: DiagramState) => boolean) =>
    until(
      async () => {
        const state = await get<DiagramState>('diagram?topics=orders,payments')
        return condition(state) ? state : undefined
      },
      `${condition}`,
      PATIENT.timeoutMs,
    )
  const kcat = (...args: string[]) => start('kcat', '-b', broker.bootstrapServers, ...args)
  const service = (handlerMs = 0, options = {}) =>
    start(
      process.execPath,
      '-e',
      `
    const consumer = new (require('kafkajs').Kafka)({ brokers: ['${broker.bootstrapServers}'] })
      .consumer(${JSON.stringify({ groupId: 'billing', ...options })})
    consumer.subscribe({ topic: 'orders', fromBeginning: true }).then(() =>
      consumer.run({ eachMessage: () => new Promise((done) => setTimeout(done, ${handlerMs})) }))`,
    )
  /** Opens the console only after the warning, as a user does. */
  const isExplained = async (logged: RegExp, shown = logged) => {
    await until(() => warnings.some((each) => logged.test(each)), `${logged}`, PATIENT.timeoutMs)
    t.match(await broker.report(), shown)
    t.match(JSON.stringify(await get<ClientsOverview>('clients')), shown)
    t.match(JSON.stringify((await get<DiagnosedGroup>('groups/billing')).findings), shown)
  }
  return { broker, kcat, service, isExplained, frameWith }
}

t.test('the diagram does not give a group the position of another consumer', async (t) => {
  const { broker, kcat, frameWith } = await setUp(t)
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ transactionalId: 'open' })
  await producer.connect()
  await (await producer.transaction()).send({ topic: 'orders', messages: records(2) })
  await producer.disconnect()
  const positions = new Set<number | undefined>()
  const positionIn = ({ groups }: DiagramState) => groups[0]?.progress[0]?.position
  const hasConsumer = ({ clients }: DiagramState) => clients.some(({ role }) => role === 'consumer')
  kcat('-G', 'billing', 'orders')
  t.notOk(hasConsumer(await frameWith((state) => positionIn(state) === 6)))
  const other = kcat('-C', '-t', 'orders', '-X', 'isolation.level=read_uncommitted')
  let frames = 0
  await frameWith(
    (state) => positions.add(positionIn(state)) && hasConsumer(state) && ++frames === 20,
  )
  await kill(other)
  await frameWith((state) => positions.add(positionIn(state)) && positionIn(state) === 6)
  t.strictSame([...positions].sort(), [6, undefined])
})

t.test('assignments identify the senders of Fetch requests', async (t) => {
  const { kcat, frameWith } = await setUp(t)
  kcat('-G', 'a', 'orders')
  kcat('-G', 'b', 'payments')
  const { groups, requests } = await frameWith(
    ({ groups }) => groups.map(({ progress }) => progress[0]?.position).join() === '6,3',
  )
  t.strictSame(
    requests
      .filter(({ api }) => api === 'Fetch')
      .map(({ from }) => from)
      .sort(),
    groups.map(({ members }) => anchorOf('member', members[0]!.memberId)).sort(),
  )
})

t.test('waitForAssignment and the lag ignore the fetches of another group', async (t) => {
  const { broker, kcat } = await setUp(t)
  kcat('-X', 'fetch.wait.max.ms=10', '-G', 'a', 'orders')
  await broker.waitForAssignment('a', PATIENT)
  const after = broker.journal.lastNumber
  kcat('-X', 'auto.offset.reset=earliest', '-X', 'enable.auto.commit=false', '-G', 'b', 'orders')
  await broker.waitForAssignment('b', PATIENT)
  t.equal(broker.journal.entries({ api: 'ListOffsets', after }).length, 1)
  t.strictSame([await broker.group('a').lag(), await broker.group('b').lag()], [0, 6])
})

t.test('a restarted consumer waits for its predecessor, which is named', async (t) => {
  const { broker, service, isExplained } = await setUp(t)
  const first = service()
  const { members } = await broker.waitForAssignment('billing', PATIENT)
  await kill(first)
  service()
  await isExplained(
    /waits up to/,
    new RegExp(
      `waits for member ${members[0]!.memberId}, whose client closed .* timeout of 30 s .* profile fast`,
    ),
  )
  await broker.clock.advance(30_000)
  await isExplained(/expired: .* had disconnected, and the group waited for it/)
  t.notMatch(await broker.report(), /waits for member/)
})

t.test('a session that expires during a slow handler is named', async (t) => {
  const { broker, service, isExplained } = await setUp(t)
  service(60_000, { sessionTimeout: 6000 })
  await broker.waitForAssignment('billing', PATIENT)
  await broker.clock.advance(6000)
  await isExplained(
    /session of member kafkajs-\S+ in group billing expired: .* 6000 ms.* still connected/,
  )
})

t.test('conflicting assignors are listed', async (t) => {
  const { broker, service, kcat, isExplained } = await setUp(t)
  service()
  await broker.waitForAssignment('billing', PATIENT)
  kcat('-G', 'billing', 'orders')
  await isExplained(/rejected client rdkafka .* \[range, roundrobin\], .* \[RoundRobinAssigner\]/)
})
