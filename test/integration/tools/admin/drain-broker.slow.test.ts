import { t } from '#tap'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { type DrainOptions, planDrain } from '../../../../src/tools/admin/drain-broker.ts'
import { runCommand } from '../../../../src/tools/cli/run.ts'
import { startKafka, startKafkaCluster } from '../../../support/client/kafka-fixture.ts'
import { until } from '../../../support/until.ts'

const replicasAfter = (before: readonly number[][], options: DrainOptions) =>
  planDrain(
    before.map((replicas, partition) => ({ topic: 'orders', partition, replicas })),
    options,
  ).map(({ partition, replicas }) => [partition, ...replicas])

t.test('replicas are reassigned to other brokers round-robin', (t) => {
  const unreplicated = [[1], [1], [1], [1]]
  t.strictSame(replicasAfter(unreplicated, { brokers: [1], to: [2, 3, 4] }), [
    [0, 2],
    [1, 3],
    [2, 4],
    [3, 2],
  ])
  t.strictSame(
    replicasAfter(unreplicated, { brokers: [1], to: [2, 3, 4], replicas: 2 }),
    [
      [0, 2, 3],
      [1, 3, 4],
      [2, 4, 2],
      [3, 2, 3],
    ],
    'leaders are balanced',
  )
  const three = [
    [1, 2, 3],
    [2, 3, 4],
    [3, 1, 2],
  ]
  t.strictSame(
    replicasAfter(three, { brokers: [1], to: [2, 3, 4] }),
    [
      [0, 2, 3, 4],
      [2, 3, 2, 4],
    ],
    'other replicas and unaffected partitions do not move',
  )
  t.strictSame(
    replicasAfter(three, { brokers: [1, 2, 3], to: [4] }),
    [
      [0, 4],
      [1, 4],
      [2, 4],
    ],
    'the replication factor shrinks if too few brokers remain',
  )
  t.end()
})

t.test('a drained broker can be removed', async (t) => {
  const { cluster } = await startKafkaCluster(t, {
    seed: { topics: { orders: { partitions: 6 }, payments: { records: [{ value: 'paid' }] } } },
    config: { 'default.replication.factor': '2', 'offsets.topic.num.partitions': '3' },
  })
  const environment = { SAMSA_BOOTSTRAP: cluster.bootstrapServers }
  const brokers = (...args: string[]) => runCommand('brokers', args, environment)
  await runCommand('groups', ['commit', 'billing', 'payments=1'], environment)

  const output: string[] = []
  const args = ['empty', '0', '--replicas', '1']
  const lines = await runCommand('brokers', args, environment, (line) => output.push(line))
  t.strictSame(lines, ['no partitions remain on 0'])
  t.match(output.at(-1), /^moved (\d+) of \1 partitions$/)
  const [{ replicas }] = JSON.parse((await brokers('--json'))[0]!).brokers
  t.equal(replicas, 0)
  t.strictSame(JSON.parse((await brokers('empty', '0', '--json'))[0]!), { moved: 0 })

  for (const [wrong, message] of [
    [['empty', '9'], "invalid broker '9'"],
    [['empty', '2', '--to', '1,2'], "invalid broker '2'"],
    [['empty', '0', '1,2'], 'no other broker is available'],
    [['empty', '2', '--replicas', '0'], '--replicas must be at least 1'],
    [['remove', '1'], 'broker 1 has \\d+ partitions; samsa brokers empty 1 moves them'],
    [['remove', 'one'], "invalid broker ID 'one'"],
  ] as const) {
    await t.rejects(brokers(...wrong), { message: new RegExp(message) })
  }

  await cluster.brokers[0]!.kill()
  const records = async () => (await runCommand('records', ['payments'], environment)).length
  await until(async () => (await records()) === 2, 'the header and a record')
  t.strictSame(await brokers('remove', '0'), ['removed broker 0 from the cluster'])
  await t.rejects(brokers('remove', '0'), { code: ErrorCode.BROKER_ID_NOT_REGISTERED })
})

t.test('waiting for an offline broker is reported', async (t) => {
  const { cluster } = await startKafkaCluster(t, {
    seed: { topics: { orders: {} } },
    config: { 'default.replication.factor': '1' },
  })
  const environment = { SAMSA_BOOTSTRAP: cluster.bootstrapServers }
  const from = cluster.brokers.indexOf(cluster.leaderOf('orders', 0)!)
  const to = (from + 1) % 3
  const output: string[] = []
  await cluster.brokers[to]!.kill()
  const args = ['empty', `${from}`, '--to', `${to}`, '--replicas', '1']
  const emptied = runCommand('brokers', args, environment, (line) => output.push(line))
  await until(() => output.includes(`moved 0 of 1 partitions; waiting for ${to} to come back`))
  await cluster.brokers[to]!.start()
  t.strictSame(await emptied, [`no partitions remain on ${from}`])
})

t.test('a statically configured voter is unregistered as a broker', async (t) => {
  const { broker } = await startKafka(t)
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const faults = (['REQUEST_TIMED_OUT', 'NOT_LEADER_OR_FOLLOWER'] as const).map((error) =>
    broker.faults.add({ kind: 'error', api: 'DescribeQuorum', error, times: 1 }),
  )
  t.strictSame(await runCommand('brokers', ['remove', '1', '--json'], environment), [
    '{"removed":1}',
  ])
  t.strictSame(
    faults.map(({ hits }) => hits),
    [1, 1],
    'also while the quorum changes',
  )
})
