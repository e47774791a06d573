// @timeout 1800

// Invariant: a command with several changes validates them first, and a failure reports the state of each.
import { t } from '#tap'
import type { ErrorName } from '../../../src/protocol/errors.ts'
import { BROKER_IDS, CommandCluster } from './cluster.ts'
import { samsa } from './command-process.ts'
import { refuse } from './disturbances.ts'

const ROWS = '1\n2\n3\n'

const run = (cluster: CommandCluster, line: string) =>
  samsa(cluster, [...line.split(' '), '--json'], ROWS)

const json = async (cluster: CommandCluster, line: string) =>
  JSON.parse((await run(cluster, line)).stdout)

async function topicNames(cluster: CommandCluster): Promise<string[]> {
  await cluster.sleep(1000)
  const { topics } = await json(cluster, 'topics')
  return topics.map(({ name }: { name: string }) => name)
}

/** Creates topic `t` with one record in each partition, and partition N - 1 only on broker N. */
async function createTopic(cluster: CommandCluster): Promise<void> {
  const replicas = BROKER_IDS.map((id) => [id])
  const topic = { name: 't', partitions: undefined, configs: new Map(), replicas }
  await cluster.persist(() => cluster.admin.createTopics([topic]))
  await run(cluster, 'produce t')
}

/** Fails one request of an API that is not a validation. @param number 1 for the first */
function fail(cluster: CommandCluster, api: string, number: number, error: ErrorName): void {
  let count = 0
  cluster.hooks.add((name, exchange) => {
    const { validateOnly } = exchange.request as { validateOnly?: boolean }
    return name === api && !validateOnly && ++count === number ? refuse(exchange, error) : undefined
  })
}

t.test('topics alter changes nothing if either change is invalid', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    for (const changes of ['-p 4 -c retention.ms=abc', '-p 2 -c retention.ms=5']) {
      t.equal((await run(cluster, `topics alter t ${changes}`)).exitCode, 1)
      await cluster.sleep(1000)
      const { partitions, configs } = await json(cluster, 'topics describe t')
      t.strictSame([partitions.length, configs], [3, {}], changes)
    }
    fail(cluster, 'CreatePartitions', 1, 'POLICY_VIOLATION')
    t.match(await run(cluster, 'topics alter t -p 4 -c retention.ms=500000'), {
      exitCode: 1,
      stderr: /\(changed: the configs; not changed: the partition count\)/,
    })
  }),
)

t.test('a config that is not a number gets a remedy', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    const remedies = {
      'retention.ms=7d': /Specify milliseconds without a unit: 7d is 604800000\./,
      'retention.bytes=1g': /Specify an integer without a unit/,
      'min.cleanable.dirty.ratio=50%': /Specify a decimal number/,
    }
    for (const [config, remedy] of Object.entries(remedies)) {
      for (const command of ['alter t', 'create u'])
        t.match((await run(cluster, `topics ${command} -c ${config}`)).stderr, remedy)
    }
  }),
)

t.test('a partition without a leader', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    await cluster.stop(3)
    await cluster.sleep(1000)
    t.match(await run(cluster, 'topics purge t'), {
      exitCode: 1,
      stderr: /t-2 currently has no leader \(nothing was deleted\)/,
    })
    for (const line of ['import t -', 'produce t']) {
      const { stderr } = await run(cluster, line)
      t.match(stderr, /no leader \(2 of (3|the) records were written/)
      t.notMatch(stderr, /may also have been written/)
    }
    await cluster.startNode(3)
    t.equal((await samsa(cluster, ['export', 't'])).lines.length, 7)
  }),
)

t.test('NOT_ENOUGH_REPLICAS leaves a batch in doubt only after an unknown outcome', async (t) => {
  const cases: readonly (readonly [first: ErrorName | undefined, isInDoubt: boolean])[] = [
    [undefined, false],
    ['NOT_ENOUGH_REPLICAS', false],
    ['NOT_LEADER_OR_FOLLOWER', true],
  ]
  for (const line of ['import t -', 'produce t']) {
    for (const [first, isInDoubt] of cases) {
      await CommandCluster.run(1, async (cluster) => {
        await createTopic(cluster)
        let count = 0
        cluster.hooks.add((name, exchange) => {
          if (name !== 'Produce') return undefined
          const error = count++ === 0 ? first : 'NOT_ENOUGH_REPLICAS'
          return error && refuse(exchange, error)
        })
        const { stderr } = await run(cluster, line)
        t.equal(/may also have been written/.test(stderr), isInDoubt, stderr)
        t.match(stderr, /NOT_ENOUGH_REPLICAS.*lower the topic's min.insync.replicas/)
      })
    }
  }
})

t.test('topics purge names the partitions that it has emptied', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    fail(cluster, 'DeleteRecords', 2, 'TOPIC_AUTHORIZATION_FAILED')
    const { stderr } = await run(cluster, 'topics purge t')
    const [, kept] = /\(emptied: t-\d and t-\d; not emptied: t-(\d)\)/.exec(stderr) ?? []
    const { lines } = await samsa(cluster, ['export', 't'])
    t.strictSame(
      lines.map((line) => `${JSON.parse(line).partition}`),
      [kept],
    )
  }),
)

t.test('topics purge needs the end of the log, unless the broker refuses that query', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    let error: ErrorName = 'REQUEST_TIMED_OUT'
    cluster.hooks.add((name, exchange) => {
      const { replicaId } = exchange.request as { replicaId?: number }
      return name === 'ListOffsets' && replicaId === -2 ? refuse(exchange, error) : undefined
    })
    t.match(await run(cluster, 'topics purge t'), { exitCode: 1, stderr: /REQUEST_TIMED_OUT/ })
    t.equal((await samsa(cluster, ['export', 't'])).lines.length, 3)
    error = 'INVALID_REQUEST'
    t.equal((await run(cluster, 'topics purge t')).exitCode, 0)
    t.strictSame((await samsa(cluster, ['export', 't'])).lines, [])
  }),
)

t.test('topics trim names the partitions that it has trimmed', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    fail(cluster, 'DeleteRecords', 2, 'TOPIC_AUTHORIZATION_FAILED')
    const { stderr } = await run(cluster, 'topics trim t --before 1')
    const [, kept] = /\(trimmed: t-\d and t-\d; not trimmed: t-(\d)\)/.exec(stderr) ?? []
    const { lines } = await samsa(cluster, ['export', 't'])
    t.strictSame(
      lines.map((line) => `${JSON.parse(line).partition}`),
      [kept],
    )
  }),
)

t.test('groups commit warns about an offset that a partition does not have', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    t.match(await run(cluster, 'groups commit g t=1'), { exitCode: 0, stderr: '' })
    t.match(await run(cluster, 'groups commit g t:0=0 t:1=2'), {
      exitCode: 0,
      stderr: /^samsa: warning: offset 2 is outside t-1, which ends at 1.*\n$/,
    })
    fail(cluster, 'DescribeConfigs', 1, 'UNKNOWN_SERVER_ERROR')
    t.equal((await run(cluster, 'groups commit g t=1')).exitCode, 0, 'the check is optional')
  }),
)

t.test('several topics are checked before any is created, and a failure states the changes', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    t.match((await run(cluster, 'topics create a b!')).stderr, /\(no topic was created\)/)
    t.strictSame(await topicNames(cluster), ['t'])
    fail(cluster, 'CreateTopics', 2, 'POLICY_VIOLATION')
    const created = await run(cluster, 'topics create a b c')
    t.match(created.stderr, /\(created: a; not created: b and c\)/)
    t.strictSame(await topicNames(cluster), ['a', 't'])
    fail(cluster, 'DeleteTopics', 1, 'REQUEST_TIMED_OUT')
    const deleted = await run(cluster, 'topics delete a t')
    t.match(deleted.stderr, /\(possibly deleted: a and t\)/)
  }),
)

t.test('an existing or missing topic does not prevent the changes before it', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    t.match(await run(cluster, 'topics create a t'), {
      exitCode: 1,
      stderr: /exists.*\(created: a; not created: t\)/,
    })
    t.strictSame(await topicNames(cluster), ['a', 't'])
    t.match(await run(cluster, 'topics delete a x'), {
      exitCode: 1,
      stderr: /\(deleted: a; not deleted: x\)/,
    })
    t.strictSame(await topicNames(cluster), ['t'])
  }),
)

t.test('a password that is set for only one mechanism is reported', (t) =>
  CommandCluster.run(1, async (cluster) => {
    fail(cluster, 'AlterUserScramCredentials', 2, 'CLUSTER_AUTHORIZATION_FAILED')
    const { stderr } = await run(cluster, 'users create u --password secret')
    t.match(
      stderr,
      /\(set: the password for SCRAM-SHA-256; not set: the password for SCRAM-SHA-512\)/,
    )
  }),
)

t.test('offsets that are committed for only some topics are reported', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    await run(cluster, 'topics create u -p 1')
    const grant = 'acls create --principal command --operation'
    await run(cluster, `${grant} all --group g --topic t`)
    await run(cluster, `${grant} describe --topic u`)
    await cluster.sleep(1000)
    cluster.restrictsCommands = true
    const { stderr } = await run(cluster, 'groups commit g t:0=1 u=0')
    t.match(stderr, /TOPIC_AUTHORIZATION_FAILED \(committed: t-0; not committed: u-0\)/)
  }),
)

t.test('a failed import reports the topic that it has created', (t) =>
  CommandCluster.run(1, async (cluster) => {
    fail(cluster, 'Produce', 1, 'POLICY_VIOLATION')
    t.match(await run(cluster, 'import n -'), { exitCode: 1, stderr: /has created topic n/ })
  }),
)
