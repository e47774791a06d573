// @timeout 1800

// Invariant: a listing is complete, or a warning says what is missing. A lost quorum is named, and never suspected.
import { t } from '#tap'
import { OFFSETS_TOPIC } from '../../../src/coordinator/group/offsets-topic.ts'
import { partitionForKey } from '../../../src/coordinator/partition-for-key.ts'
import { TRANSACTION_STATE_TOPIC } from '../../../src/coordinator/transaction/transaction-config.ts'
import { ErrorCode, type ErrorName } from '../../../src/protocol/errors.ts'
import { listFromCoordinators } from '../../../src/tools/admin/inspect/coordinators.ts'
import { waitForMarkers } from '../../../src/tools/admin/inspect/transactions.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { CommandCluster, type RequestHook } from './cluster.ts'
import { samsa } from './command-process.ts'
import { refuse } from './disturbances.ts'

const CONTROLLER_ID = 9
const NAMES = ['a', 'b', 'c', 'd', 'e', 'f']
const QUORUM = /controller quorum is unavailable/
const LISTINGS = [
  { command: 'groups', key: 'groupId', api: 'ListGroups', topic: OFFSETS_TOPIC },
  {
    command: 'transactions',
    key: 'transactionalId',
    api: 'ListTransactions',
    topic: TRANSACTION_STATE_TOPIC,
  },
]

async function createOrders(cluster: CommandCluster): Promise<void> {
  const topic = { name: 'orders', partitions: 3, replicationFactor: 3, configs: new Map() }
  await cluster.persist(() => cluster.admin.createTopics([topic]))
}

/** Runs a scenario with a group and a transactional id for each of the names. */
function withNames(scenario: (cluster: CommandCluster) => Promise<void>): Promise<void> {
  return CommandCluster.run(1, async (cluster) => {
    await createOrders(cluster)
    for (const name of NAMES) {
      await samsa(cluster, ['groups', 'reset', name, '--topic', 'orders', '--to', 'earliest'])
      await samsa(cluster, ['transactions', 'fence', name])
    }
    await scenario(cluster)
  })
}

/** Refuses the first requests of an API. */
function failing(api: string, error: ErrorName, count = Infinity): RequestHook {
  let left = count
  return (name, exchange) => (name === api && left-- > 0 ? refuse(exchange, error) : undefined)
}

async function leadersOf(cluster: CommandCluster, topic: string): Promise<number[]> {
  const { partitions } = await cluster.operator.requireTopic(topic)
  return partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex).map((p) => p.leaderId)
}

for (const { command, key, api, topic } of LISTINGS) {
  const list = async (cluster: CommandCluster) => {
    const { exitCode, stdout, stderr } = await samsa(cluster, [command, '--json'])
    const { [command]: rows = [], missing } = JSON.parse(stdout || '{}')
    const names: string[] = rows.map((row: Record<string, string>) => row[key])
    return { exitCode, names, missing, stderr }
  }
  const complete = { exitCode: 0, names: NAMES, missing: undefined, stderr: '' }

  t.test(`${command} is complete and silent after a load or a failover`, (t) =>
    withNames(async (cluster) => {
      t.strictSame(await list(cluster), complete)
      cluster.hooks.add(failing(api, 'COORDINATOR_LOAD_IN_PROGRESS', 20))
      t.strictSame(await list(cluster), complete, 'loading')
      cluster.hooks.add(failing(api, 'COORDINATOR_NOT_AVAILABLE', 20))
      t.strictSame(await list(cluster), complete, 'briefly unavailable')
      cluster.kill(2)
      t.strictSame(await list(cluster), complete, 'a killed broker')
      await cluster.startNode(2)
      t.strictSame(await list(cluster), complete, 'a restart')
    }),
  )

  t.test(
    `${command} waits for a new coordinator that omits its partitions, as in Apache Kafka`,
    (t) =>
      withNames(async (cluster) => {
        await cluster.stop((await leadersOf(cluster, topic))[0]!)
        const loadedMs = cluster.world.passedMs + 2_000
        cluster.hooks.add((name, exchange) => {
          if (cluster.world.passedMs >= loadedMs) return undefined
          if (name === api) return refuse(exchange, 'NONE')
          return name === api.replace('List', 'Describe')
            ? refuse(exchange, 'COORDINATOR_LOAD_IN_PROGRESS')
            : undefined
        })
        t.strictSame(await list(cluster), complete)
      }),
  )

  t.test(`${command} is complete if a coordinator moves during the listing`, (t) =>
    withNames(async (cluster) => {
      let requests = 0
      // Two brokers respond before they take over the partitions of the third.
      cluster.hooks.add((name, { context }, proceed) => {
        if (name !== api || context.peer.localAddress !== 'node-3' || requests++ > 0)
          return undefined
        return cluster.stop(3).then(proceed)
      })
      t.strictSame(await list(cluster), complete)
    }),
  )

  t.test(`${command} reports an error code`, (t) =>
    withNames(async (cluster) => {
      cluster.hooks.add(failing(api, 'COORDINATOR_NOT_AVAILABLE'))
      const { exitCode, missing, stderr } = await list(cluster)
      t.equal(exitCode, 1)
      t.match(stderr, /warning: the list of \w+ is incomplete: .*broker 1.*NOT_AVAILABLE/)
      t.notMatch(stderr, QUORUM)
      assertMatch(
        t,
        missing,
        [1, 2, 3].map((nodeId) => ({ nodeId, error: 'COORDINATOR_NOT_AVAILABLE' })),
      )

      cluster.hooks.clear()
      cluster.hooks.add(failing(api, 'UNKNOWN_SERVER_ERROR'))
      t.match(await list(cluster), { exitCode: 1, stderr: /UNKNOWN_SERVER_ERROR/ })
    }),
  )

  t.test(`${command} lists the rest without a quorum`, (t) =>
    withNames(async (cluster) => {
      const leaders = await leadersOf(cluster, topic)
      for (const id of [CONTROLLER_ID, 2, 3]) cluster.kill(id)
      const { exitCode, names, missing, stderr } = await list(cluster)
      t.equal(exitCode, 1)
      const own = NAMES.filter((name) => leaders[partitionForKey(name, leaders.length)] === 1)
      t.not(own.length, 0)
      t.strictSame(names, own)
      const gapOf = (nodeId: number) => ({
        nodeId,
        partitions: [...leaders.keys()].filter((partition) => leaders[partition] === nodeId),
        error: 'BROKER_NOT_AVAILABLE',
      })
      t.strictSame(
        missing.map(({ message, ...facts }: { message: string }) => facts),
        [2, 3].filter((nodeId) => leaders.includes(nodeId)).map(gapOf),
      )
      t.match(stderr, /incomplete: .*broker 2 is unreachable/)
      t.match(stderr, QUORUM)
    }),
  )

  t.test(`${command} ignores a dead broker that coordinates nothing`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      for (const id of [CONTROLLER_ID, 3]) cluster.kill(id)
      t.strictSame(await list(cluster), { ...complete, names: [] })
    }),
  )

  t.test(`${command} reports a dead broker to a user without access to ${topic}`, (t) =>
    withNames(async (cluster) => {
      cluster.restrictsCommands = true
      t.strictSame(await list(cluster), { ...complete, names: [] })
      for (const id of [CONTROLLER_ID, 3]) cluster.kill(id)
      assertMatch(t, (await list(cluster)).missing, [{ nodeId: 3, error: 'BROKER_NOT_AVAILABLE' }])
    }),
  )
}

t.test('an error of one transaction is reported, unless its id has expired', (t) =>
  withNames(async (cluster) => {
    cluster.hooks.add(failing('DescribeTransactions', 'COORDINATOR_NOT_AVAILABLE'))
    t.match((await samsa(cluster, ['transactions'])).stderr, /incomplete.*NOT_AVAILABLE/)
    cluster.hooks.clear()
    cluster.hooks.add(failing('DescribeTransactions', 'TRANSACTIONAL_ID_NOT_FOUND'))
    t.match(await samsa(cluster, ['transactions']), { exitCode: 0, stderr: /^$/ })
  }),
)

t.test('a group that cannot be described is reported, and does not appear deleted', (t) =>
  withNames(async (cluster) => {
    cluster.hooks.add(failing('DescribeGroups', 'GROUP_AUTHORIZATION_FAILED', 1))
    const { exitCode, stdout, stderr } = await samsa(cluster, ['groups', '--json'])
    t.equal(exitCode, 1)
    const { groups, missing } = JSON.parse(stdout)
    t.equal(groups.length, NAMES.length - 1)
    assertMatch(t, missing, [{ groupId: /^[a-f]$/, error: 'GROUP_AUTHORIZATION_FAILED' }])
    t.match(stderr, /incomplete: .*group [a-f]/)
    cluster.hooks.add(failing('DescribeGroups', 'TOPIC_AUTHORIZATION_FAILED', 1))
    t.match(await samsa(cluster, ['groups']), { exitCode: 0, stderr: /incomplete/ })

    for (const api of ['ConsumerGroupDescribe', 'ShareGroupDescribe', 'StreamsGroupDescribe']) {
      const describe = async (error: ErrorName, groupId: string) => {
        cluster.hooks.clear()
        cluster.hooks.add(failing(api, error))
        return samsa(cluster, ['groups', 'describe', groupId])
      }
      t.match((await describe('TOPIC_AUTHORIZATION_FAILED', 'x')).stderr, /TOPIC_AUTH/, api)
      t.match((await describe('UNSUPPORTED_VERSION', 'x')).stderr, /does not exist/, api)
      t.equal((await describe('UNKNOWN_SERVER_ERROR', 'a')).exitCode, 0, 'a classic group')
    }
  }),
)

t.test('a command that fails without a quorum names it', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createOrders(cluster)
    for (const id of [CONTROLLER_ID, 2, 3]) cluster.kill(id)
    for (const line of ['produce orders', 'topics create new', 'transactions fence x']) {
      t.match(await samsa(cluster, line.split(' '), 'x\n'), { exitCode: 1, stderr: QUORUM }, line)
    }
  }),
)

t.test('other failures do not blame the quorum', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createOrders(cluster)
    const apis = new Set<string>()
    cluster.hooks.add((api) => void apis.add(api))
    const fails = async (line: string, why: string): Promise<void> => {
      apis.clear()
      const { exitCode, stderr } = await samsa(cluster, line.split(' '), 'x\n')
      t.equal(exitCode, 1, why)
      t.notMatch(stderr, /quorum/, why)
    }
    await fails('topics create orders', 'an error that no outage causes')
    t.notOk(apis.has('DescribeQuorum'))

    cluster.hooks.add(failing('InitProducerId', 'COORDINATOR_LOAD_IN_PROGRESS'))
    await fails('produce orders', 'a healthy quorum')
    t.ok(apis.has('DescribeQuorum'))

    cluster.restrictsCommands = true
    const unknownTopic = failing('Metadata', 'LEADER_NOT_AVAILABLE')
    cluster.hooks.add(unknownTopic)
    await fails('produce orders', 'a user who may not describe the quorum')
    t.notOk(apis.has('DescribeQuorum'))
    cluster.hooks.delete(unknownTopic)
    cluster.restrictsCommands = false

    const silent: RequestHook = (api) =>
      api.startsWith('Describe') ? new Promise(() => {}) : undefined
    cluster.hooks.add(silent)
    await fails('produce orders', 'brokers that do not respond at all')
    cluster.hooks.delete(silent)

    cluster.hooks.add((api, { context }) =>
      api === 'DescribeQuorum' && context.peer.localAddress === 'node-1'
        ? new Promise(() => {})
        : undefined,
    )
    await fails('produce orders', 'one broker that cannot reach the controller')
  }),
)

t.test('waitForMarkers holds its deadline while a request is pending', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const { clock } = cluster.world
    const brokers = Object.create(cluster.operator, {
      clients: { value: [{ send: () => new Promise(() => {}) }] },
    })
    const startMs = clock.monotonicMs()
    await waitForMarkers(() => brokers, ['orders'], clock)
    t.equal(Math.round(clock.monotonicMs() - startMs), 5000, 'in virtual time')
  }),
)

t.test('waitForMarkers waits for a loading coordinator, but not for an unavailable one', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const { COORDINATOR_LOAD_IN_PROGRESS: LOADING, COORDINATOR_NOT_AVAILABLE, NONE } = ErrorCode
    const codes = [LOADING, LOADING, COORDINATOR_NOT_AVAILABLE, NONE]
    const send = async () => ({ errorCode: codes.shift(), transactionStates: [] })
    const brokers = Object.create(cluster.operator, { clients: { value: [{ send }] } })
    await waitForMarkers(() => brokers, ['orders'], cluster.world.clock)
    t.strictSame(codes, [NONE])
  }),
)

t.test("an item that a deposed coordinator also lists is the leader's", (t) =>
  withNames(async (cluster) => {
    const leaders = await leadersOf(cluster, OFFSETS_TOPIC)
    const brokers = cluster.operator
    let requests = 0
    const { items } = await listFromCoordinators(brokers, {
      topic: OFFSETS_TOPIC,
      list: async () => {
        const nodeId = brokers.nodeIds[requests++]
        return NAMES.map((name) => ({ name, nodeId }))
      },
      describe: async () => [],
      keyOf: ({ name }) => name,
    })
    t.strictSame(
      items,
      NAMES.map((name) => ({ name, nodeId: leaders[partitionForKey(name, leaders.length)] })),
    )
  }),
)
