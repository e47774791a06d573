// @timeout 1800

// Cases of the reading commands that the generated runs do not include. All times are virtual.
import { t } from '#tap'
import { PooledResponse } from '../../../src/network/handler.ts'
import { writeMessageSet } from '../../../src/protocol/records/legacy/message-set.ts'
import type { FetchRequest, FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import { BROKER_IDS, CommandCluster } from './cluster.ts'
import { COMMAND_MACHINE, CommandProcess, samsa } from './command-process.ts'
import { refuse, setQuota } from './disturbances.ts'
import { idOf, ModelTopic, type TopicShape } from './model-topic.ts'

type Fetched = FetchResponse['responses'][number]['partitions'][number]

/** Creates the topic `t` with three batches of two records in its first partition. */
async function createTopic(cluster: CommandCluster, shape: Partial<TopicShape> = {}) {
  const defaults = { partitions: 1, replicas: 1, valueBytes: 10, hasKeys: false }
  const topic = new ModelTopic(cluster, 't', { ...defaults, ...shape })
  await topic.create()
  for (let i = 0; i < 3; i++) await topic.append(0, 2)
  return topic
}

const run = (cluster: CommandCluster, line: string) => samsa(cluster, line.split(' '))
const ids = ({ lines }: CommandProcess): string => lines.map(idOf).join(' ')
const ALL = 'r0 r1 r2 r3 r4 r5'

/** Changes the results of the fetches at an offset. */
function changeFetches(cluster: CommandCluster, offset: number, change: (old: Buffer) => object) {
  cluster.hooks.add((api, { request }, proceed) => {
    if (api !== 'Fetch') return undefined
    if ((request as FetchRequest).topics[0]!.partitions[0]!.fetchOffset !== offset) return undefined
    return Promise.resolve(proceed()).then((result) => {
      const response = (result instanceof PooledResponse ? result.message : result) as FetchResponse
      const fetched: Fetched = response.responses[0]!.partitions[0]!
      Object.assign(fetched, change(Buffer.concat([fetched.records ?? []].flat())))
      return result
    })
  })
}

t.test('a record in one of 100 partitions appears in 0.5 s, beside a busy partition', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, { partitions: 100 })
    cluster.world.network.latencyMs = (...ends) => (ends.includes(COMMAND_MACHINE) ? 25 : 1)
    const process = new CommandProcess(cluster, ['consume', 't'])
    await cluster.sleep(3000)
    for (const partition of [1, 50, 99]) {
      await topic.append(partition, 1)
      const { value } = topic.written.at(-1)!
      const deadlineMs = cluster.world.passedMs + 500
      while (!process.lines.includes(value) && cluster.world.passedMs < deadlineMs) {
        await topic.append(0, 1)
      }
      t.ok(process.lines.includes(value), `partition ${partition}`)
    }
  }),
)

t.test('a damaged batch is named, and each advice reads past it', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    changeFetches(cluster, 2, (records) => {
      records.write('X', records.indexOf('r2'))
      return { records }
    })
    for (const line of ['export t', 'export t --search r', 'consume t', 'consume t -e -g g']) {
      const failed = await run(cluster, line)
      t.strictSame([failed.exitCode, failed.lines.length], [1, 2], line)
      t.match(failed.stderr, /offsets 2 to 3 of t-0 .*CORRUPT_MESSAGE.*\n.*--on-corrupt skip\n/)
    }
    t.equal(ids(await run(cluster, 'consume t -e -g g --on-corrupt skip')), 'r4 r5')
    const skipped = await run(cluster, 'consume t -e --on-corrupt skip')
    t.equal(ids(skipped), 'r0 r1 r4 r5')
    t.match(skipped.stderr, /skipped offsets 2 to 3 of t-0/)
    t.equal(ids(await run(cluster, 'consume t -e --on-corrupt read')), 'r0 r1 X2 r3 r4 r5')
    t.match(await run(cluster, 'records t'), { exitCode: 0, stdout: /X2/, stderr: /its CRC/ })
    t.match(await run(cluster, 'consume t -n 2'), { exitCode: 0, stderr: /^$/ })
    t.equal((await run(cluster, 'export t --on-corrupt maybe')).exitCode, 2)
  }),
)

t.test('records in an old format are not omitted silently', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    const messages = [0, 1].map((offset) => ({ offset, timestamp: 0, key: null, value: null }))
    const records = writeMessageSet({ magic: 1, compression: 0, timestampType: 0 }, messages)
    changeFetches(cluster, 0, () => ({ records }))
    t.match(await run(cluster, 'export t'), { exitCode: 1, stderr: /0 to 1 .*before Kafka 0.11/ })
    t.equal(ids(await run(cluster, 'consume t -e --on-corrupt skip')), 'r2 r3 r4 r5')
  }),
)

t.test('an empty response is not the end of a partition', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    let remaining = 5
    changeFetches(cluster, 2, () => (remaining-- > 0 ? { records: Buffer.alloc(0) } : {}))
    t.equal(ids(await run(cluster, 'consume t -e')), ALL)
    remaining = Number.POSITIVE_INFINITY
    t.match(await run(cluster, 'export t'), {
      exitCode: 1,
      stderr: /the selection is incomplete: skipped offsets 2 to 5 of t-0/,
    })
    t.match(await run(cluster, 'export t --allow-incomplete'), {
      exitCode: 0,
      stderr: /warning: skipped offsets 2 to 5 of t-0/,
    })
  }),
)

t.test('a fetch can wait after an empty response, as tiered storage needs', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    let canWait = false
    cluster.hooks.add((api, { request }) => {
      if (api === 'Fetch') canWait = (request as FetchRequest).maxWaitMs > 0
      return undefined
    })
    changeFetches(cluster, 2, () => (canWait ? {} : { records: Buffer.alloc(0) }))
    t.equal(ids(await run(cluster, 'consume t -e')), ALL)
  }),
)

t.test('a retriable error that persists ends a command under its name', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    cluster.hooks.add((api, exchange) =>
      api === 'Fetch' ? refuse(exchange, 'KAFKA_STORAGE_ERROR') : undefined,
    )
    for (const line of ['export t', 'consume t -o latest', 'consume t -e -g g']) {
      const startMs = cluster.world.passedMs
      t.match(await run(cluster, line), { exitCode: 1, stderr: /KAFKA_STORAGE_ERROR/ }, line)
      t.ok(cluster.world.passedMs - startMs < 20_000)
    }
  }),
)

t.test('a quota that never admits a batch is named', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster, { valueBytes: 10_000 })
    await setQuota(cluster, 100)
    await cluster.sleep(100)
    t.match(await run(cluster, 'export t'), { exitCode: 1, stderr: /Raise the consumer_byte_rate/ })
  }),
)

t.test('following continues after a restart of every broker', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster)
    const process = new CommandProcess(cluster, ['consume', 't', '-n', '7'])
    await cluster.sleep(1000)
    for (const id of BROKER_IDS) cluster.kill(id)
    await Promise.all(BROKER_IDS.map((id) => cluster.startNode(id)))
    await topic.append(0, 1)
    await process.exited
    t.strictSame([ids(process), process.stderr], [`${ALL} r6`, ''])
  }),
)

t.test('a group that follows starts while a partition has no leader', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, { partitions: 3 })
    await topic.append(1, 1)
    await topic.append(2, 1)
    await run(cluster, 'consume t -e -g other')
    const [id] = BROKER_IDS.slice(-1)
    await cluster.stop(id!)
    const process = new CommandProcess(cluster, ['consume', 't', '-g', 'g', '-n', '8'])
    await cluster.sleep(60_000)
    t.ok(process.lines.length > 0 && process.lines.length < 8, 'the other partitions are printed')
    t.match(process.stderr, /has no leader/)
    await cluster.startNode(id!)
    await process.exited
    t.strictSame([process.exitCode, ids(process).split(' ').sort().join(' ')], [0, `${ALL} r6 r7`])
  }),
)

t.test('two members with slow pipes print each record once', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, { partitions: 4, valueBytes: 10_000 })
    await topic.fill(16)
    const sink = { delayMs: (bytes: number) => bytes / 5 }
    const first = new CommandProcess(cluster, ['consume', 't', '-g', 'g'], sink)
    await cluster.sleep(5000)
    const second = new CommandProcess(cluster, ['consume', 't', '-g', 'g', '-e'], sink)
    await second.exited
    t.match(second.stderr, /read 2 of the 4 partitions/)
    while (first.lines.length + second.lines.length < topic.written.length)
      await cluster.sleep(1000)
    const expected = topic.written.map(({ value }) => idOf(value))
    t.strictSame([...first.lines, ...second.lines].map(idOf).sort(), expected.sort())
  }),
)

t.test('a start that has no effect gets a notice', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    t.equal((await run(cluster, 'consume t -g g -o beginning -n 2')).stderr, '')
    const resumed = await run(cluster, 'consume t -g g -o beginning -e')
    t.equal(ids(resumed), 'r2 r3 r4 r5')
    await run(cluster, /run: samsa (.*) --bootstrap/.exec(resumed.stderr)![1]!)
    t.equal(ids(await run(cluster, 'consume t -g g -o latest -e')), ALL)
    t.match((await run(cluster, 'records t --from 1700000000000')).stderr, /--from @1700000000000/)
  }),
)

t.test("the order of a group's bounded read does not depend on latency", (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, { partitions: 3 })
    for (const partition of [1, 2]) await topic.append(partition, 1)
    for (const id of BROKER_IDS) {
      cluster.world.network.latencyMs = (from, to) =>
        from === COMMAND_MACHINE && to === `node-${id}` ? 200 : 1
      t.equal(ids(await run(cluster, `consume t -e -g g${id}`)), 'r0 r1 r6 r7 r2 r3 r4 r5')
    }
  }),
)
