// @timeout 1800

// Cases of the writing commands that the generated runs do not include.
import { t } from '#tap'
import { CommandCluster } from './cluster.ts'
import { CommandProcess, samsa } from './command-process.ts'
import { refuse } from './disturbances.ts'
import { ModelTopic } from './model-topic.ts'

const ROWS = Array.from({ length: 30 }, (_, id) => `{"id":${id}}\n`).join('')

async function createTopic(cluster: CommandCluster, name: string): Promise<ModelTopic> {
  const shape = { partitions: 3, replicas: 1, valueBytes: 10, hasKeys: true }
  const topic = new ModelTopic(cluster, name, shape)
  await topic.create()
  return topic
}

/** Removes the parts that a token of 0.6.0 lacks. */
const asReleased = (token: string): string =>
  token
    .replace(/^p\d+::/, '')
    .replace(/:[\w-]{6},/, ',')
    .split('+')[0]!

const run = (cluster: CommandCluster, line: string) => samsa(cluster, line.split(' '), ROWS)

/** Rejects a command's requests after the first, and returns the resume token. */
async function failMidway(cluster: CommandCluster, line: string): Promise<string> {
  let count = 0
  let isRunning = true
  cluster.hooks.add((api, exchange) =>
    isRunning && api === 'Produce' && ++count > 1
      ? refuse(exchange, 'POLICY_VIOLATION')
      : undefined,
  )
  const { stderr } = await run(cluster, line)
  isRunning = false
  return /--resume (\S+)/.exec(stderr)![1]!
}

t.test('an import is not resumed with other keys, and accepts a token of 0.6.0', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, 't')
    const token = await failMidway(cluster, 'import t - --key-field id')
    const before = await topic.log()
    const refused = await run(cluster, `import t - --resume ${token}`)
    t.match(refused, { exitCode: 1, stderr: /rows now go to other partitions/ })
    t.strictSame(await topic.log(), before)
    await run(cluster, `import t - --key-field id --resume ${asReleased(token)}`)
    const values = (await topic.log()).map(({ value }) => value)
    t.strictSame(values.sort(), ROWS.trim().split('\n').sort())
  }),
)

t.test('a resumed resend to its own source does not select its copies', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, 't')
    await topic.append(0, 20)
    const token = await failMidway(cluster, 'resend t --to t')
    await run(cluster, `resend t --to t --resume ${token}`)
    t.equal((await topic.log()).length, 40)
  }),
)

t.test('a resend reports a token that cannot fix its selection', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const source = await createTopic(cluster, 's')
    await createTopic(cluster, 't')
    await source.append(0, 30)
    const line = 'resend s --to t --last 20'
    const token = await failMidway(cluster, line)
    const old = await run(cluster, `${line} --resume ${asReleased(token)}`)
    t.match(old, { exitCode: 0, stderr: /does not list the offsets/ })
    await source.recreate()
    await source.append(0, 30)
    t.match(await run(cluster, `${line} --resume ${token}`), { exitCode: 1, stderr: /recreated/ })
  }),
)

t.test('a write reports a topic that is recreated meanwhile', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, 't')
    let count = 0
    cluster.hooks.add((api, _, proceed) =>
      api === 'Produce' && ++count === 2 ? topic.recreate().then(() => proceed()) : undefined,
    )
    t.match(await run(cluster, 'import t -'), { exitCode: 1, stderr: /deleted and recreated/ })
    count = 0
    t.match((await run(cluster, 'produce t')).stderr, /warning: topic t was deleted and recreated/)
  }),
)

t.test('Ctrl-C does not wait for a batch without a response', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster, 't')
    const process = new CommandProcess(cluster, ['import', 't', '-'], {}, ROWS)
    cluster.hooks.add((api) => {
      if (api !== 'Produce') return undefined
      process.interrupt()
      return new Promise(() => {})
    })
    await process.exited
    t.match(process, { exitCode: 130, stderr: /interrupted.*may also have been written/ })
  }),
)

t.test('Ctrl-C before the first record reports that nothing was written', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await (await createTopic(cluster, 's')).append(0, 30)
    const topic = await createTopic(cluster, 't')
    for (const [line, stalled] of [
      ['import t -', 'DescribeConfigs'],
      ['import new -', 'CreateTopics'],
      ['import t -', 'InitProducerId'],
      ['resend s --to t', 'Fetch'],
    ] as const) {
      const process = new CommandProcess(cluster, line.split(' '), {}, ROWS)
      cluster.hooks.add((api) => {
        if (api !== stalled || process.exitCode !== undefined) return undefined
        process.interrupt()
        return new Promise(() => {})
      })
      await process.exited
      t.match(process, { exitCode: 130, stderr: /interrupted; no record was written/ }, stalled)
    }
    t.strictSame(await topic.log(), [])
  }),
)

t.test('a token is refused once a later attempt has written with it', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await (await createTopic(cluster, 's')).append(0, 30)
    const topic = await createTopic(cluster, 't')
    const outdated = { exitCode: 1, stderr: /token is outdated.*If it was killed/s }
    let count = 0
    // The second round has the same failures, and must not be taken for the first.
    for (const line of [1, 2].flatMap(() => ['import t -', 'produce t', 'resend s --to t'])) {
      const first = `${line} --resume ${await failMidway(cluster, line)}`
      const second = `${line} --resume ${await failMidway(cluster, first)}`
      t.match(await run(cluster, first), outdated, line)
      t.match(await run(cluster, second), { exitCode: 0 }, line)
      t.match(await run(cluster, second), outdated, line)
      count += 30
      t.equal((await topic.log()).length, count, line)
    }
  }),
)

t.test('a token stays valid if an attempt has written nothing with it', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, 't')
    const line = `import t - --resume ${await failMidway(cluster, 'import t -')}`
    let isRefused = true
    cluster.hooks.add((api, exchange) =>
      api === 'Produce' && isRefused ? refuse(exchange, 'POLICY_VIOLATION') : undefined,
    )
    t.match(await run(cluster, line), { exitCode: 1, stderr: /POLICY_VIOLATION/ })
    isRefused = false
    await topic.append(0, 5)
    t.match(await run(cluster, line), { exitCode: 0 })
    t.equal((await topic.log()).length, 35)
  }),
)

t.test('produce rejects a token that does not fit', (t) =>
  CommandCluster.run(1, async (cluster) => {
    t.match(await run(cluster, 'produce t --resume 1.x'), { exitCode: 2, stderr: /is invalid/ })
    t.match(await run(cluster, 'produce t --resume 31'), { exitCode: 1, stderr: /longer input/ })
  }),
)

t.test('a token is refused for a recreated target', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await (await createTopic(cluster, 's')).append(0, 30)
    const topic = await createTopic(cluster, 't')
    for (const line of ['import t -', 'produce t', 'resend s --to t']) {
      const token = await failMidway(cluster, line)
      await topic.recreate()
      const { stderr } = await run(cluster, `${line} --resume ${token}`)
      t.match(stderr, /belongs to an earlier topic t.* can still have the written records/, line)
    }
  }),
)

t.test('a resend names the selected offsets that have been deleted', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await (await createTopic(cluster, 's')).append(0, 30)
    await createTopic(cluster, 't')
    const token = await failMidway(cluster, 'resend s --to t')
    await cluster.admin.deleteRecords('s', 0, 20)
    const stderrOf = async (more: string) => (await run(cluster, `resend s --to t ${more}`)).stderr
    t.match(await stderrOf(`--resume ${token}`), /skipped offsets 0 to 19 of s-0/)
    t.match(await stderrOf('--from 5'), /skipped offsets 5 to 19 of s-0/)
    t.equal(await stderrOf('--from 0'), '')
  }),
)

t.test('an import warns if the topic replaces its timestamps', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await run(cluster, 'topics create t --set message.timestamp.type=LogAppendTime')
    const { stderr } = await samsa(cluster, ['import', 't', '-'], '{"value":"a","timestamp":5}')
    t.match(stderr, /replaces the timestamps/)
    t.notMatch((await run(cluster, 'import t -')).stderr, /warning/)
  }),
)
