import {
  chmodSync,
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { systemClock } from '../../../../../src/env/time/clock.ts'
import { type RunningBroker, startBroker, startCluster } from '../../../../../src/index.ts'
import { batchesOf, buildBatch, recordsOf } from '../../../../../src/protocol/records/index.ts'
import { parseCommandLine } from '../../../../../src/tools/cli/program.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { RemoteSchemas } from '../../../../../src/tools/schema-registry/remote-schemas.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { clientOf, producerOf } from '../../../../support/clients/kafkajs.ts'
import {
  evolvedSchema,
  HISTORY_PARTITIONS,
  writeHistory,
} from '../../../../support/clone-history.ts'
import { commandLine } from '../../../../support/command-line.ts'
import { isWindows } from '../../../../support/platform.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

type Brokers = Pick<RunningBroker, 'bootstrapServers' | 'topic'>
const ISOLATIONS = ['read_committed', 'read_uncommitted'] as const
const STORED = 'test/golden/clone-v1'

const on = (t: Test, { bootstrapServers }: Brokers, ...args: string[]) =>
  commandLine(t).run([...args, '-b', bootstrapServers])

async function clone(t: Test, source: Brokers, ...args: string[]) {
  const directory = join(temporaryDirectory(t), 'incident')
  return on(t, source, 'clone', directory, ...args)
}

const numbered = (count: number) => Array.from({ length: count }, (_, i) => ({ value: `v${i}` }))

const rangeOf = (broker: Brokers, topic: string) =>
  broker
    .topic(topic)
    .partitions()
    .map(({ logStartOffset, lastStableOffset }) => [logStartOffset, lastStableOffset])

/** Returns the records that a consumer gets from one partition. */
async function read(t: Test, broker: Brokers, topic: string, isolation: string, ...args: string[]) {
  const flags = isolation === 'read_uncommitted' ? ['--uncommitted'] : []
  const format = ['-f', '%o %T %k %S %s %h\\n', '--raw', '-b', broker.bootstrapServers]
  return runCommand('records', [topic, ...flags, ...format, ...args], commandLine(t).environment)
}

t.test('a consumer gets the same records from any range of a generated history', async (t) => {
  for (const seed of [1, 2, 3]) {
    await using source = await startBroker({
      schemaRegistry: true,
      seed: { topics: { events: { partitions: HISTORY_PARTITIONS } } },
    })
    const schemas = new RemoteSchemas(source.schemaRegistry!.url)
    const disconnect = await writeHistory({
      bootstrap: source.bootstrapServers,
      topics: ['events'],
      seed,
      steps: 60,
      register: async (n) => (await schemas.register('Event', { schema: evolvedSchema(n) })).id,
    })
    await disconnect()
    for (const [from, until] of [
      [0, 1000],
      [seed * 3, 20 + seed],
      [seed, 10 + seed * 2],
    ] as const) {
      const range = ['--from', `${from}`, '--until', `${until}`]
      const { directory, subjects } = await clone(t, source, '--topics', 'events', ...range)
      t.strictSame(subjects, ['Event'])
      await using copy = await startBroker({ seed: directory })
      for (const { partition, lastStableOffset } of source.topic('events').partitions()) {
        const end = Math.min(until, lastStableOffset)
        const own = ['-p', `${partition}`]
        const selected = [...own, '--from', `${Math.min(from, end)}`, '--until', `${end}`]
        for (const isolation of ISOLATIONS) {
          t.strictSame(
            await read(t, copy, 'events', isolation, ...own),
            await read(t, source, 'events', isolation, ...selected),
            `seed ${seed}, partition ${partition}, ${from} to ${until}, ${isolation}`,
          )
        }
      }
      const partitions = copy.topic('events').partitions()
      t.ok(partitions.every((each) => each.lastStableOffset === each.logEndOffset))
    }
  }
})

t.test('the range starts at the groups, and a compacted topic is whole', async (t) => {
  const keyed = numbered(9).map((each) => ({ ...each, key: 'k' }))
  await using source = await startBroker({
    config: { 'log.message.timestamp.type': 'LogAppendTime' },
    seed: {
      topics: {
        'shop.orders': { records: numbered(300), configs: { 'retention.ms': 60_000 } },
        'shop.users': { records: keyed, configs: { 'cleanup.policy': 'compact' } },
        'shop.unread': { partitions: 2, records: [{ partition: 1, value: 'a' }] },
        other: { records: numbered(1) },
      },
      groups: {
        billing: { offsets: { 'shop.orders': 256, 'shop.users': 5, other: 1 } },
        audit: { offsets: { 'shop.orders': 280 } },
      },
    },
  })
  const before = source.journal.entries().length
  const { directory, notes } = await clone(
    t,
    source,
    '--topics',
    'shop.*',
    '--groups',
    'audit,billing',
  )
  const apis = new Set(
    source.journal
      .entries()
      .slice(before)
      .map(({ api }) => api as string),
  )
  const reading = /^(ApiVersions|Metadata|FindCoordinator|Describe\w+|List\w+|(Offset)?Fetch)$/
  t.strictSame(
    [...apis].filter((api) => !reading.test(api)),
    [],
    'it only reads',
  )
  t.notOk(source.topics().includes('_schemas'))
  t.strictSame(notes, ['omitted the offsets of group billing in other'])
  t.match(readFileSync(join(directory, '.gitignore'), 'utf8'), /^\*$/m)
  for (const name of isWindows ? [] : ['.', ...readdirSync(directory)])
    t.equal(statSync(join(directory, name)).mode & 0o077, 0, `${name} is private`)

  await using copy = await startBroker({ seed: directory })
  t.equal(copy.schemaRegistry, undefined)
  t.strictSame(rangeOf(copy, 'shop.orders'), [[256, 300]])
  t.strictSame(rangeOf(copy, 'shop.users'), [[0, 9]])
  t.strictSame(rangeOf(copy, 'shop.unread'), [
    [0, 0],
    [0, 1],
  ])
  assertMatch(t, await copy.group('audit').offsets(), [{ topic: 'shop.orders', offset: 280 }])
  t.match((await on(t, copy, 'topics', 'describe', 'shop.orders')).configs, {
    'retention.ms': '-1',
    'message.timestamp.type': 'LogAppendTime',
  })
  t.match((await on(t, copy, 'topics', 'describe', 'shop.users')).configs, {
    'cleanup.policy': 'compact',
    'min.compaction.lag.ms': '9223372036854775807',
  })

  const ranges = async (...args: string[]) => {
    const { topics, notes } = await clone(t, source, '--groups', 'audit', ...args)
    return [topics[0].partitions[0].startOffset, topics[0].partitions[0].endOffset, notes.length]
  }
  t.strictSame(await ranges(), [280, 300, 0])
  t.strictSame(await ranges('-n', '5'), [280, 285, 0])
  const short = await clone(t, source, '--groups', 'audit', '-n', '5')
  const file = readFileSync(join(short.directory, 'shop.orders-0.log'))
  t.equal([...batchesOf(file)].flatMap((at) => [...recordsOf(file, at)]).at(-1)!.offset, 284)
  t.strictSame(await ranges('--last', '50'), [250, 300, 0])
  t.strictSame(await ranges('--last', '5'), [295, 300, 1], 'the offset is outside')
  t.strictSame(await ranges('--from', '1h ago'), [0, 300, 0])
  t.strictSame(await ranges('--from', 'latest'), [300, 300, 2], 'it is also empty')
})

t.test('a clone ends before an open transaction, and a snapshot omits it', async (t) => {
  await using source = await startBroker({ seed: { topics: { orders: {} } } })
  const transactions = []
  for (const transactionalId of ['committed', 'aborted', 'open']) {
    const producer = producerOf(clientOf(source.bootstrapServers), { transactionalId })
    await producer.connect()
    t.teardown(() => producer.disconnect())
    transactions.push(await producer.transaction())
    await transactions.at(-1)!.send({ topic: 'orders', messages: [{ value: transactionalId }] })
  }
  await transactions[0]!.commit()
  await transactions[1]!.abort()
  const { directory, notes } = await clone(t, source, '--topics', 'orders')
  t.strictSame(notes, ['the clone ends before an open transaction in orders-0 at offset 2'])
  await using loaded = await startBroker({ seed: directory })
  await using restored = await startBroker()
  await restored.restore(await source.snapshot())
  for (const copy of [loaded, restored]) {
    t.match(await read(t, copy, 'orders', 'read_committed'), { length: 1, 0: /committed/ })
  }
  t.strictSame(rangeOf(loaded, 'orders'), [[0, 4]])
  t.strictSame(rangeOf(restored, 'orders'), [[0, 5]])

  await source.topic('orders').produce('behind')
  await transactions[2]!.send({ topic: 'orders', messages: [{ value: 'still open' }] })
  await restored.restore(await source.snapshot())
  const all = await read(t, restored, 'orders', 'read_uncommitted')
  assertMatch(t, all, [/^0 .*committed/, /^1 .*aborted/, /^5 .*behind/])
  t.strictSame(rangeOf(restored, 'orders'), [[0, 6]], 'no transaction is open')
})

t.test('a range can start and end in a gap, and a batch can exceed a read', async (t) => {
  const sourceDirectory = temporaryDirectory(t)
  await using source = await startBroker({
    directory: sourceDirectory,
    seed: { topics: { orders: { records: numbered(1) } } },
  })
  const snapshot = await source.snapshot()
  const values = { 10: 'a', 20: 'b'.repeat(2_500_000), 21: 'c', 30: 'd' }
  const slices = Object.entries(values).map(([offset, value]) =>
    buildBatch({
      baseOffset: Number(offset),
      timestamp: 1,
      records: [{ value: Buffer.from(value) }],
    }),
  )
  const partitions = [{ partition: 0, logStartOffset: 0, endOffset: 31, slices }]
  await source.restore({ ...snapshot, topics: [{ ...snapshot.topics[0]!, partitions }] } as never)
  const { directory } = await clone(t, source, '--topics', 'orders', '--from', '5', '--until', '25')
  await using copy = await startBroker({ seed: directory })
  const offsets = async () => (await copy.topic('orders').records()).map(({ offset }) => offset)
  t.strictSame(rangeOf(copy, 'orders'), [[5, 25]])
  t.strictSame(await offsets(), [10, 20, 21])
  await copy.topic('orders').produce('later')
  await copy.reset({ keepTopics: true })
  t.strictSame(await offsets(), [31, 41, 42])
  t.strictSame(rangeOf(copy, 'orders'), [[26, 46]])

  // The first batch is tiny, so only the copy itself finds the size.
  const small = clone(t, source, '--topics', 'orders', '--max-size', '1MB')
  await t.rejects(small, /would have at least 2.5 MB/)
  const startMs = systemClock.monotonicMs()
  await clone(t, source, '--topics', 'orders', '--max-rate', '10MB')
  t.ok(systemClock.monotonicMs() - startMs >= 240, 'the rate limit delays the copy')

  const segment = join(sourceDirectory, 'orders-0/00000000000000000000.log')
  const damaged = readFileSync(segment)
  damaged[slices[0]!.length - 2] = 0
  writeFileSync(segment, damaged, { flag: 'r+' })
  await t.rejects(
    clone(t, source, '--topics', 'orders'),
    /offsets 10 to 19 of orders-0 does not match its CRC .* --from or --until/,
  )
  await t.resolves(clone(t, source, '--topics', 'orders', '--from', '11'))
})

t.test("a new producer is not mistaken for one of the source's", async (t) => {
  const send = async ({ bootstrapServers }: Brokers, value: string) => {
    const producer = producerOf(clientOf(bootstrapServers), { idempotent: true })
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value }] })
    await producer.disconnect()
  }
  await using source = await startBroker({ seed: { topics: { orders: {} } } })
  await send(source, 'cloned')
  await using copy = await startBroker({
    seed: (await clone(t, source, '--topics', 'orders')).directory,
  })
  await send(copy, 'new')
  assertMatch(t, await read(t, copy, 'orders', 'read_committed'), [/cloned/, /new/])
})

t.test('schemas keep their ids, versions, references and levels', async (t) => {
  const money = { type: 'record', name: 'Money', fields: [{ name: 'cents', type: 'int' }] }
  const order = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'Money' }] }
  const references = [{ name: 'Money', subject: 'money', version: 1 }]
  await using source = await startBroker({
    schemaRegistry: true,
    seed: {
      schemas: {
        unrelated: { versions: [{ schema: '"long"' }] },
        money: { versions: [{ schema: money }] },
        'orders-value': { versions: [{ schema: order, references }] },
        'users-value': {
          compatibility: 'FULL',
          versions: [1, 2, 3].map((n) => ({ schema: evolvedSchema(n) })),
        },
      },
      topics: {
        orders: {},
        users: { valueSchema: 'users-value', records: [{ value: { f0: 1 } }] },
      },
    },
  })
  const { url } = source.schemaRegistry!
  await new RemoteSchemas(url).deleteVersion('users-value', 2, {})
  const describe = async (url: string, subject: string) => {
    const schemas = new RemoteSchemas(url)
    const live = await schemas.versions(subject, {})
    const versions = []
    for (const number of await schemas.versions(subject, { deleted: true })) {
      const { id, schema, references } = await schemas.version(subject, number, { deleted: true })
      versions.push({ number, id, schema, references })
    }
    return {
      live,
      versions,
      level: (await new RemoteSchemas(url).config(subject)).compatibilityLevel,
    }
  }
  for (const registry of [[], ['--schema-registry', url]]) {
    const { directory, subjects } = await clone(t, source, '--topics', 'orders,users', ...registry)
    t.strictSame(subjects, ['orders-value', 'users-value', 'money'])
    await using copy = await startBroker({ seed: directory })
    for (const subject of subjects)
      t.strictSame(await describe(copy.schemaRegistry!.url, subject), await describe(url, subject))
    const taken = { schemas: { mine: { versions: [{ schema: '"int"', id: 3 }] } } }
    await using other = await startBroker({ seed: taken })
    await other.createTopic('own')
    await t.rejects(other.seed(directory), /needs the schema id 3, .* another schema of mine/)
    t.strictSame(other.topics(), ['_schemas', 'own'])
  }
})

t.test('a clone that is too large, or has wrong arguments, writes nothing', async (t) => {
  const records = Array.from({ length: 100 }, () => ({ value: 'x'.repeat(1000) }))
  await using source = await startBroker({ seed: { topics: { orders: { records } } } })
  const directory = join(temporaryDirectory(t), 'incident')
  const failures = {
    '--topics orders --max-size 50kB': /would have about 10\d(\.\d)? kB, .* raise --max-size/,
    '--topics orders --max-size big': /expected a positive size/,
    '--topics order': /--topics order matches no topic/,
    '--groups typo': /group typo has no committed offsets/,
    '--topics orders --from 9 --until 3': /--until is before --from/,
    '--from 0': /specify the data to copy/,
  }
  for (const [args, message] of Object.entries(failures)) {
    await t.rejects(on(t, source, 'clone', directory, ...args.split(' ')), message)
    t.notOk(existsSync(directory), args)
  }
  t.notOk(
    source.journal.entries().some(({ api }) => api === 'FindCoordinator'),
    'no offsets topic',
  )
  source.faults.add({
    kind: 'error',
    api: 'Fetch',
    error: 'TOPIC_AUTHORIZATION_FAILED',
    topic: 'orders',
    onCall: 2,
  })
  await t.rejects(
    on(t, source, 'clone', directory, '--topics', 'orders'),
    /TOPIC_AUTHORIZATION_FAILED/,
  )
  t.notOk(existsSync(directory), 'a failed copy is removed')
  const existing = temporaryDirectory(t)
  await t.rejects(on(t, source, 'clone', existing, '--topics', 'orders'), /already exists/)
  t.ok(existsSync(existing))
})

/** Checks the content of the stored clone. @param shift the distance by which a reset has moved its offsets */
async function checkStored(t: Test, brokers: Brokers & Pick<RunningBroker, 'group'>, shift = 0) {
  const records = await brokers
    .topic('shop.orders')
    .records({ partition: 0, isolation: 'read_committed' })
  t.strictSame(
    records.map(({ offset }) => offset - shift),
    [2, 3, 7],
  )
  assertMatch(t, await brokers.group('billing').offsets(), [
    { topic: 'shop.orders', partition: 0, offset: 2 + shift, metadata: 'note' },
  ])
}

t.test('a stored clone of format version 1 loads at every entry point', async (t) => {
  const directory = temporaryDirectory(t)
  const project = join(directory, 'samsa.config.yaml')
  cpSync(STORED, join(directory, 'incident'), { recursive: true })
  writeFileSync(project, 'seed: incident\n')
  await using fromProject = await startBroker({ project })
  await checkStored(t, fromProject)
  t.equal(
    (await new RemoteSchemas(fromProject.schemaRegistry!.url).version('shop.orders-value', 2)).id,
    42,
  )
  await using cluster = await startCluster({ brokers: 3, seed: STORED })
  await checkStored(t, cluster)
  await using controlled = await startBroker({ controlPort: 0 })
  const control = ['--control', controlled.controlUrl!]
  await commandLine(t).run(['seed', STORED, ...control])
  await checkStored(t, controlled)
  t.match(await parseCommandLine(['start', '--seed', STORED]), {
    args: { schemaRegistryPort: 8081 },
  })
})

t.test('a restart keeps a loaded clone, and a reset returns to it', async (t) => {
  const options = { directory: temporaryDirectory(t), seed: STORED }
  await (await startBroker(options)).close()
  await using restarted = await startBroker(options)
  await using fresh = await startBroker({ seed: STORED })
  for (const broker of [restarted, fresh]) {
    await checkStored(t, broker)
    await broker.topic('shop.orders').produce({ partition: 0, value: Buffer.from('later') })
    await broker.reset({ keepTopics: true })
    await checkStored(t, broker, rangeOf(broker, 'shop.orders')[0]![0]! - 2)
    await broker.reset()
    await checkStored(t, broker)
  }
})

t.test("a restart keeps a group's progress, and refuses a partial load", async (t) => {
  const options = { directory: temporaryDirectory(t), seed: STORED }
  const first = await startBroker(options)
  await first.group('billing').commit({ 'shop.orders': { 0: 7 } })
  const { directory: part } = await clone(t, first, '--topics', 'shop.orders', '--until', '5')
  await first.close()
  await using second = await startBroker(options)
  assertMatch(t, await second.group('billing').offsets(), [{ offset: 7 }])
  const directory = temporaryDirectory(t)
  await (await startBroker({ directory, seed: part })).close()
  const longer = startBroker({ directory, seed: STORED }).then((broker) => broker.close())
  await t.rejects(longer, /has had other records/)
})

t.test('a broker with other records refuses a clone', async (t) => {
  const directory = temporaryDirectory(t)
  const records = numbered(20).map((each) => ({ ...each, partition: 0 }))
  const running = await startBroker({
    directory,
    seed: { topics: { 'shop.orders': { partitions: 2, records } } },
  })
  await running.topic('shop.orders').produce('own')
  const message = /topic shop.orders has had other records/
  await t.rejects(running.seed(STORED), message)
  t.strictSame(running.topics(), ['shop.orders'])
  await running.close()
  await t.rejects(startBroker({ directory, seed: STORED }), message)
  await using narrow = await startBroker()
  await narrow.createTopic('shop.orders', { partitions: 1 })
  await narrow.seed(STORED)
  await checkStored(t, narrow)
})

t.test('an incomplete or damaged clone is refused before the broker changes', async (t) => {
  await using broker = await startBroker()
  const LOG = 'shop.orders-0.log'
  const edit = (from: string, to: string) => (at: (name: string) => string) =>
    writeFileSync(at('clone.json'), readFileSync(at('clone.json'), 'utf8').replace(from, to))
  const damages: [RegExp, (at: (name: string) => string) => void][] = [
    [/has no clone.json/, (at) => rmSync(at('clone.json'))],
    [/damaged: clone.json/, (at) => truncateSync(at('clone.json'), 100)],
    [/shop.orders-0.log is missing/, (at) => rmSync(at(LOG))],
    [/has 100 bytes instead of/, (at) => truncateSync(at(LOG), 100)],
    [
      /does not match its checksum/,
      (at) => writeFileSync(at(LOG), readFileSync(at(LOG)).fill(7, 65, 66)),
    ],
    [/format version 3, .* Upgrade samsa/, edit('"version": 1', '"version": 3')],
    [/damaged: clone.json: .*name/, edit(`"${LOG}"`, `"../${LOG}"`)],
    [
      /shop.orders-0 are damaged: they end at offset 8, not 9/,
      edit('"endOffset": 8', '"endOffset": 9'),
    ],
    [/missing partition shop.orders-5/, edit('"partition": 0', '"partition": 5')],
  ]
  for (const [message, damage] of damages) {
    const directory = temporaryDirectory(t)
    cpSync(STORED, directory, { recursive: true })
    damage((name) => join(directory, name))
    await t.rejects(broker.seed(directory), message)
    t.strictSame(broker.topics(), [])
  }
})

t.test('a clone has only the records of its range, and their copy is private', async (t) => {
  await using source = await startBroker({
    seed: { topics: { orders: { records: numbered(100) } } },
  })
  const { directory, topics } = await clone(t, source, '--topics', 'orders', '--last', '5')
  t.equal(topics[0].records, 5)
  t.notMatch(readFileSync(join(directory, 'orders-0.log'), 'latin1'), /v94/)
  await t.rejects(startBroker({ seed: join(directory, 'clone.json') }), /specify its directory/)

  const dataDir = join(temporaryDirectory(t), 'data')
  await using copy = await startBroker({ seed: directory, directory: dataDir })
  const offsets = (await copy.topic('orders').records()).map(({ offset }) => offset)
  t.strictSame(offsets, [95, 96, 97, 98, 99])
  if (!isWindows) t.equal(statSync(dataDir).mode & 0o077, 0)

  const empty = await clone(t, source, '--topics', 'orders', '--from', '500')
  t.match(empty.notes.join(), /range has no records/)
})

t.test("the copy in a cluster's directory is private, and git ignores it", async (t) => {
  const directory = temporaryDirectory(t)
  await (await startCluster({ brokers: 2, directory })).close()
  rmSync(join(directory, '.gitignore'))
  chmodSync(directory, 0o755)
  await (await startCluster({ brokers: 2, directory, seed: STORED })).close()
  if (!isWindows) t.equal(statSync(directory).mode & 0o077, 0)
  t.match(readFileSync(join(directory, '.gitignore'), 'utf8'), /^\*$/m)
})

t.test("another seed's cleanup policy removes no record of a clone", async (t) => {
  const records = ['a', 'b'].map((value) => ({ key: 'k', value }))
  await using source = await startBroker({ seed: { topics: { orders: { records } } } })
  const { directory } = await clone(t, source, '--topics', 'orders')
  const compacted = { topics: { orders: { configs: { 'cleanup.policy': 'compact' } } } }
  await using copy = await startBroker({ seed: [compacted, directory], clock: 'virtual' })
  for (const value of ['c', 'd']) {
    await copy.clock.advance('8d')
    await copy.topic('orders').produce({ key: 'other', value })
  }
  await copy.clock.advance('1h')
  t.equal(await copy.topic('orders').count(), 4)
})

t.test('a gap can exceed the offsets of a segment', async (t) => {
  await using source = await startBroker({ seed: { topics: { orders: { records: numbered(1) } } } })
  const snapshot = await source.snapshot()
  const offsets = [0, 3e9, 3e9 + 1]
  const slices = offsets.map((baseOffset, index) =>
    buildBatch({ baseOffset, timestamp: index + 1, records: [{ value: Buffer.from('x') }] }),
  )
  const partitions = [{ partition: 0, logStartOffset: 0, endOffset: 3e9 + 2, slices }]
  await source.restore({ ...snapshot, topics: [{ ...snapshot.topics[0]!, partitions }] } as never)
  const { directory: seed } = await clone(t, source, '--topics', 'orders', '--max-size', '1000GB')
  const directory = temporaryDirectory(t)
  const copy = await startBroker({ seed, directory })
  t.teardown(() => copy.close())
  await copy.topic('orders').produce('later')
  await copy.close()
  await using restarted = await startBroker({ directory })
  const stored = (await restarted.topic('orders').records()).map(({ offset }) => offset)
  t.strictSame(stored, [...offsets, 3e9 + 2])
})
