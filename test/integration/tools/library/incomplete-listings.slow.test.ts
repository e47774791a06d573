import { type Test, t } from '#tap'
import { startBroker, startCluster } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { ErrorCode, type ErrorName } from '../../../../src/protocol/errors.ts'
import { outages } from '../../../../src/tools/cli/commands/doctor/doctor.ts'
import { runTool } from '../../../../src/tools/cli/kafka-tools/run.ts'
import { runCommand } from '../../../../src/tools/cli/run.ts'
import { InProcessTransport } from '../../../../src/tools/cluster-client/in-process-transport.ts'
import { Fixture } from '../../../support/broker-fixture.ts'
import { freePort } from '../../../support/ports.ts'
import { warningLog } from '../../../support/warning-log.ts'

const SEED = { topics: { orders: {} }, groups: { g: { offsets: { orders: 0 } } } }
const EMPTY = { groups: [], transactionStates: [] }

/** Replaces the responses to in-process requests, which faults do not affect. Returns the function that stops it. */
function respond(t: Test, apiKey: number, response: object, count = Infinity): () => void {
  const { prototype } = InProcessTransport
  const { send } = prototype
  let left = count
  prototype.send = function (request, ...rest) {
    if (request.key === apiKey && left-- > 0) return Promise.resolve(response as never)
    return send.call(this, request as never, ...(rest as [never, never, never])) as never
  }
  const stop = (): void => {
    left = 0
  }
  t.teardown(() => {
    prototype.send = send
  })
  return stop
}

const fail = (t: Test, apiKey: number, error: ErrorName, count?: number): (() => void) =>
  respond(t, apiKey, { ...EMPTY, errorCode: ErrorCode[error] }, count)

async function start(t: Test) {
  const { logger, warnings } = warningLog()
  const fixture = await Fixture.start(t, { controlPort: 0, seed: SEED, logger })
  const { broker } = fixture
  await fixture.initTransactions('x')
  warnings.length = 0
  const get = async (path: string) => (await fetch(`${broker.controlUrl}${path}`)).text()
  return { broker, warnings, get }
}

t.test('a failed listing throws, with and without a test scope', async (t) => {
  const { broker, get } = await start(t)
  const stops = [ApiKey.ListGroups, ApiKey.ListTransactions].map((apiKey) =>
    fail(t, apiKey, 'COORDINATOR_NOT_AVAILABLE'),
  )
  await t.rejects(broker.groups(), /list of groups is incomplete.*NOT_AVAILABLE/)
  await t.rejects(broker.transactions(), /transactions is incomplete/)
  for (const path of ['/groups', '/transactions'])
    t.match(await get(path), /^\{"error":.*is incomplete/, path)
  await t.resolves(broker.faults.fenceProducer('x'), 'the id may be in the missing part')
  await t.rejects(broker.snapshot(), /COORDINATOR_NOT_AVAILABLE/)
  await t.rejects(broker.reset(), /COORDINATOR_NOT_AVAILABLE/)
  for (const stop of stops) stop()

  await broker.beginTest({ reset: 'none' })
  fail(t, ApiKey.ListGroups, 'COORDINATOR_NOT_AVAILABLE')
  await t.rejects(broker.groups(), { name: 'RangeError', message: /is incomplete/ })
})

t.test('a loading coordinator is awaited without a warning', async (t) => {
  const { broker, warnings, get } = await start(t)
  const load = (): void => {
    fail(t, ApiKey.ListGroups, 'COORDINATOR_LOAD_IN_PROGRESS', 2)
    fail(t, ApiKey.ListTransactions, 'COORDINATOR_LOAD_IN_PROGRESS', 2)
  }
  load()
  t.strictSame(await broker.groups(), ['g'])
  t.equal((await broker.transactions()).length, 1)
  load()
  t.match(JSON.parse(await get('/console/api/groups')), { total: 1, isCoordinatorMissing: false })
  await broker.restart()
  t.strictSame(await broker.groups(), ['g'])
  load()
  await broker.reset()
  t.strictSame(await broker.groups(), ['g'])
  t.strictSame(warnings, [])
})

t.test('a wait does not succeed on an incomplete listing', async (t) => {
  const { broker } = await start(t)
  for (const apiKey of [ApiKey.ListGroups, ApiKey.ListTransactions]) {
    const stop = fail(t, apiKey, 'COORDINATOR_NOT_AVAILABLE')
    await t.rejects(broker.waitForIdle({ timeoutMs: 50 }), {
      name: 'WaitTimeoutError',
      message: /COORDINATOR_NOT_AVAILABLE/,
    })
    stop()
  }
  await broker.waitForIdle()
  const groups = [{ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, groupState: '', members: [] }]
  respond(t, ApiKey.DescribeGroups, { groups })
  await t.rejects(broker.waitForGroup('g', { state: 'Dead', timeoutMs: 50 }), {
    name: 'WaitTimeoutError',
  })
})

t.test('the console, the report and the metrics say what is missing', async (t) => {
  const { broker, get } = await start(t)
  const healthy = await get('/metrics')
  t.match(healthy, /^samsa_coordinator_available\{coordinator="group"\} 1$/m)
  t.match(healthy, /^samsa_coordinator_available\{coordinator="transaction"\} 1$/m)
  t.notMatch(await broker.report(), /may be missing/)
  const paths = ['groups', 'topics/orders/groups', 'transactions']
  const flags = (): Promise<boolean[]> =>
    Promise.all(
      paths.map(async (path) => JSON.parse(await get(`/console/api/${path}`)).isCoordinatorMissing),
    )
  t.strictSame(await flags(), [false, false, false])

  fail(t, ApiKey.ListGroups, 'COORDINATOR_NOT_AVAILABLE')
  fail(t, ApiKey.ListTransactions, 'COORDINATOR_NOT_AVAILABLE')
  t.strictSame(await flags(), [true, true, true])
  t.match(await broker.report(), /groups may be missing[\s\S]*transactions may be missing/)
  const metrics = await get('/metrics')
  t.match(metrics, /^samsa_coordinator_available\{coordinator="group"\} 0$/m)
  t.match(metrics, /^samsa_coordinator_available\{coordinator="transaction"\} 0$/m)
  t.notMatch(metrics, /numgroups|samsa_coordinator_transaction_count/)
})

t.test('a listing on a new broker leaves no failure in the diagnosis', async (t) => {
  const broker = await startBroker({ controlPort: 0 })
  t.teardown(() => broker.close())
  for (const command of ['groups', 'transactions'])
    await runCommand(command, ['--bootstrap', broker.bootstrapServers], {})
  const [json] = await runCommand('doctor', ['--json', '--control', broker.controlUrl!], {})
  const { problems, recentFailures } = JSON.parse(json!)
  t.strictSame([problems, recentFailures], [[], []])
})

t.test('doctor and the tools name a lost quorum without a console', async (t) => {
  const cluster = await startCluster()
  t.teardown(() => cluster.close())
  const { bootstrapServers } = cluster
  const rules = async (): Promise<string[]> => {
    const [json] = await runCommand('doctor', ['--json', '--bootstrap', bootstrapServers], {})
    return JSON.parse(json!).problems.map(({ rule }: { rule: string }) => rule)
  }
  t.strictSame(await rules(), [])
  cluster.isolate(3000)
  await cluster.brokers[2]!.kill()
  const stderr: string[] = []
  const streams = { print: () => {}, printStderr: (line: string) => void stderr.push(line) }
  const args = ['--bootstrap-server', bootstrapServers, '--entity-type', 'groups', '--describe']
  const fault = cluster.faults.error('ListConfigResources', 'REQUEST_TIMED_OUT')
  await fault.ready
  const [found] = await Promise.all([rules(), runTool('kafka-configs', args, streams)])
  t.strictSame(found, ['no-quorum'])
  t.match(stderr.join('\n'), /controller quorum is unavailable/)
})

t.test('a lost quorum does not explain why no advertised address is reachable', async (t) => {
  const brokers = [{ nodeId: 0, host: '127.0.0.1', port: await freePort() }]
  const rules = (await outages(brokers, true)).map(({ rule }) => rule)
  t.strictSame(rules, ['no-quorum', 'unreachable-broker'])
})

t.test(
  'a stopped broker makes a list incomplete only if it was the only coordinator',
  async (t) => {
    for (const replicas of [3, 1]) {
      const { logger, warnings } = warningLog()
      const config = { 'offsets.topic.replication.factor': `${replicas}` }
      const cluster = await startCluster({ seed: SEED, config, logger })
      t.teardown(() => cluster.close())
      const coordinator = cluster.leaderOf('__consumer_offsets')!
      await coordinator.stop()
      if (replicas > 1)
        await cluster.waitForLeader('__consumer_offsets', 0, { not: coordinator.nodeId })
      await cluster.seed({ topics: { orders: {} } })
      warnings.length = 0
      if (replicas === 1) await t.rejects(cluster.groups(), /list of groups is incomplete/)
      else t.strictSame(await cluster.groups(), ['g'])
      const printStderr = (line: string): void => void warnings.push(line)
      const args = ['--bootstrap-server', cluster.bootstrapServers, '--list']
      t.equal(await runTool('kafka-consumer-groups', args, { print: () => {}, printStderr }), 0)
      const incomplete = warnings.filter((each) => each.includes('is incomplete'))
      t.equal(incomplete.length, replicas === 1 ? 1 : 0, 'the tool warns')
    }
  },
)
