// `clone`, `export` and `--latest-per-key` on a cluster that changes during the command, and with few permissions.

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectWarning, type Test, t } from '#tap'
import { systemClock } from '../../../../../src/env/time/clock.ts'
import { type BrokerOptions, type RunningBroker, startBroker } from '../../../../../src/index.ts'
import { startCommand } from '../../../../../src/tools/cli/commands/clone/clone.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { clientOf, producerOf } from '../../../../support/clients/kafkajs.ts'
import { commandLine } from '../../../../support/command-line.ts'
import { Samsa, samsa } from '../../../../support/samsa-command.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'

const COMMAND = { clientId: 'samsa' }
const COMPACTED = { 'cleanup.policy': 'compact', 'segment.ms': 1, 'min.cleanable.dirty.ratio': 0 }
const KEYS = [...'abcdef']
/** A clone samples each partition with its first fetch. */
const FIRST_COPY_FETCH = 2

const numbered = (count: number) => Array.from({ length: count }, (_, i) => ({ value: `v${i}` }))

async function start(t: Test, options: BrokerOptions) {
  const config = { 'log.cleaner.backoff.ms': '10', ...options.config }
  const source = await startBroker({ ...options, config })
  t.teardown(() => source.close())
  const { environment, run } = commandLine(t)
  const argumentsOf = (line: string) => [...line.split(' '), '-b', source.bootstrapServers]
  const clone = (options: string) =>
    run(argumentsOf(`clone ${join(temporaryDirectory(t), 'incident')} ${options}`))
  const linesOf = (line: string) => {
    const [name, ...args] = argumentsOf(line)
    return runCommand(name!, args, environment)
  }
  /** Runs a command, and changes the source while one of its fetches waits. */
  const during = async <T>(
    fetch: number,
    command: () => Promise<T>,
    change: () => Promise<unknown>,
  ) => {
    const paused = source.faults.breakpoint('Fetch', 'before', { ...COMMAND, onCall: fetch })
    const result = command()
    await Promise.race([paused.waitForHits(), result])
    await change()
    await paused.stop()
    return result
  }
  const trim = (topic: string, offset: number) =>
    run(argumentsOf(`topics trim ${topic} --before ${offset}`))
  return { source, clone, linesOf, during, trim, run: (line: string) => run(argumentsOf(line)) }
}

const table = { configs: COMPACTED, records: KEYS.map((key) => ({ key, value: 'old' })) }

/** Writes records, and waits until compaction has removed the older ones of their keys. */
async function rewrite(source: RunningBroker, values: Readonly<Record<string, string | null>>) {
  const topic = source.topic('table')
  const { logEndOffset } = topic.partitions()[0]!
  for (const [key, value] of Object.entries(values)) await topic.produce({ key, value })
  await until(async () => {
    await topic.produce({ key: 'roll', value: 'x' })
    const older = (await topic.records()).filter(({ offset }) => offset < logEndOffset)
    return older.every(({ key }) => !Object.hasOwn(values, String(key)))
  }, 'a compaction')
}

async function limitFetchRate(t: Test, source: RunningBroker, bytesPerSecond: number) {
  const tool = `tool kafka-configs --bootstrap-server ${source.bootstrapServers} --alter`
  const quota = `--entity-type clients --entity-default --add-config consumer_byte_rate=${bytesPerSecond}`
  t.equal((await samsa(t, temporaryDirectory(t), ...`${tool} ${quota}`.split(' '))).exitCode, 0)
}

async function tableOf(directory: string): Promise<Record<string, string>> {
  await using copy = await startBroker({ seed: directory })
  const records = await copy.topic('table').records({ isolation: 'read_committed' })
  const entries = new Map(records.map(({ key, value }) => [String(key), value]))
  entries.delete('roll')
  const kept = [...entries].filter(([, value]) => value !== null)
  return Object.fromEntries(kept.map(([key, value]) => [key, String(value)]))
}

const CHANGES = { a: 'new', b: null, f: 'new' }
const CHANGED = { a: 'new', c: 'old', d: 'old', e: 'old', f: 'new' }

t.test('a clone of a topic that is compacted meanwhile has every key', async (t) => {
  const { source, clone, during } = await start(t, { seed: { topics: { table } } })
  const producer = producerOf(clientOf(source.bootstrapServers), { transactionalId: 'writer' })
  await producer.connect()
  const { directory, notes } = await during(
    FIRST_COPY_FETCH,
    () => clone('--topics table'),
    async () => {
      await rewrite(source, CHANGES)
      for (const value of ['aborted', 'open']) {
        const transaction = await producer.transaction()
        await transaction.send({ topic: 'table', messages: [{ key: 'c', value }] })
        if (value === 'aborted') await transaction.abort()
      }
    },
  )
  await producer.disconnect()
  t.strictSame(await tableOf(directory), CHANGED)
  t.strictSame(notes, [])
})

for (const command of [
  'export table',
  'export table --latest-per-key',
  'records table --latest-per-key',
]) {
  t.test(`${command} has every key of a topic that is compacted meanwhile`, async (t) => {
    const { source, linesOf, during } = await start(t, { seed: { topics: { table } } })
    const line = command.startsWith('records') ? `${command} --json` : command
    const lines = await during(
      1,
      () => linesOf(line),
      () => rewrite(source, CHANGES),
    )
    const rows = lines.map((each) => JSON.parse(each)).flatMap((each) => each.records ?? each)
    const values = rows.filter(({ key, value }) => key !== 'roll' && value !== null)
    t.strictSame(Object.fromEntries(values.map(({ key, value }) => [key, value])), CHANGED)
  })
}

t.test('the second read of --latest-per-key replaces the records that are compacted', async (t) => {
  const { source, linesOf, during } = await start(t, { seed: { topics: { table } } })
  const lines = await during(
    2,
    () => linesOf('export table --latest-per-key'),
    () => rewrite(source, CHANGES),
  )
  const rows = lines.map((line) => JSON.parse(line)).map(({ key, value }) => `${key}=${value}`)
  t.strictSame(rows, ['c=old', 'd=old', 'e=old', 'a=new', 'f=new'])
})

t.test('an export follows the removal of whole batches, also to a new leader epoch', async (t) => {
  const { source, linesOf } = await start(t, {
    seed: { topics: { table: { configs: COMPACTED } } },
  })
  for (const key of KEYS) await source.topic('table').produce({ key, value: 'old' })
  const paused = source.faults.breakpoint('Fetch', 'before', COMMAND)
  const exporting = linesOf('export table')
  await paused.waitForHits()
  const { leaderEpoch } = source.topic('table').partitions()[0]!
  await source.stop()
  await source.start()
  await rewrite(source, { c: 'new' })
  t.ok(source.topic('table').partitions()[0]!.leaderEpoch > leaderEpoch)
  await paused.stop()
  const rows = (await exporting).map((line) => JSON.parse(line))
  t.equal(rows.find(({ key }) => key === 'c')?.value, 'new')
})

t.test('the records that a clone has discarded do not count toward its size', async (t) => {
  const { source, clone, during, trim } = await start(t, { seed: { topics: { events: {} } } })
  for (const bytes of [1, 600_000, 600_000, 600_000])
    await source.topic('events').produce('x'.repeat(bytes))
  const { topics } = await during(
    FIRST_COPY_FETCH + 2,
    () => clone('--topics events --max-size 1MB'),
    () => trim('events', 3),
  )
  t.equal(topics[0].records, 1)
})

t.test('only compaction moves the end, and never one that the user has named', async (t) => {
  const topics = { table, events: { records: numbered(3) } }
  const { source, clone, linesOf, during } = await start(t, { seed: { topics } })
  const endAfter = async (options: string, change: () => Promise<unknown>) =>
    (await during(FIRST_COPY_FETCH, () => clone(options), change)).topics[0].partitions[0].endOffset
  t.equal(await endAfter('--topics events', () => source.topic('events').produce('later')), 3)
  t.equal(await endAfter('--topics table --until 4', () => rewrite(source, { a: 'new' })), 4)
  t.equal(await endAfter('--topics table --num 5', () => rewrite(source, { b: 'new' })), 5)
  const { logEndOffset } = source.topic('table').partitions()[0]!
  t.equal(
    await endAfter('--topics table --last 99', () => rewrite(source, { c: 'new' })),
    logEndOffset,
  )
  expectWarning(t, /^compaction has removed records from table-0. A key is missing if/)
  const exported = await during(
    1,
    () => linesOf('export table --until 6'),
    () => rewrite(source, { d: 'new' }),
  )
  t.strictSame(
    exported.map((line) => JSON.parse(line).key),
    ['e', 'f'],
  )
})

t.test('a clone with an end warns if compaction can have moved keys beyond it', async (t) => {
  const topics = { table, events: { records: numbered(3) } }
  const { source, clone, during } = await start(t, { seed: { topics } })
  t.strictSame((await clone('--topics table,events --num 2')).notes, [])
  await rewrite(source, { b: 'new' })
  for (const end of ['--num 4', '--until 4']) {
    assertMatch(t, (await clone(`--topics table ${end}`)).notes, [
      /^warning: compaction has removed records from table-0\. .* omit --until, --num and --last$/,
    ])
  }
  t.strictSame((await clone('--topics table')).notes, [])
  t.strictSame((await clone('--topics table --last 99')).notes, [])
  const { notes } = await during(
    FIRST_COPY_FETCH,
    () => clone('--topics table --last 99'),
    () => rewrite(source, { c: 'new' }),
  )
  assertMatch(t, notes, [/^warning: compaction has removed records from table-0/])
})

t.test('one large record does not make a small topic too large', async (t) => {
  const { source, clone } = await start(t, { seed: { topics: { events: {} } } })
  await source.topic('events').produce('x'.repeat(700_000))
  await source.seed({ topics: { events: { records: numbered(3000) } } })
  t.equal((await clone('--topics events')).topics[0].records, 3001)
  await t.rejects(clone('--topics events --max-size 500kB'), /would have at least .* is 500 kB/)
})

t.test('a clone that compaction always overtakes ends with an error', async (t) => {
  const large = 'x'.repeat(5000)
  const { source, clone } = await start(t, { seed: { topics: { table } } })
  const writeAll = async () => {
    for (const key of 'ab') await rewrite(source, { [key]: large })
  }
  await writeAll()
  const paused = source.faults.breakpoint('Fetch', 'before', COMMAND)
  let isRunning = true
  const failure = t.rejects(
    clone('--topics table --max-rate 40kB').finally(() => (isRunning = false)),
    /table-0 is rewritten and compacted faster than it is read/,
  )
  while (await until(() => paused.paused > 0 || !isRunning).then(() => isRunning)) {
    await writeAll()
    paused.resume()
  }
  await failure
})

t.test('a clone starts at the offset that is the earliest when it is copied', async (t) => {
  const { source, clone, during, trim } = await start(t, { seed: { topics: { events: {} } } })
  // Each needs its own fetch.
  for (let i = 0; i < 8; i++) await source.topic('events').produce(`${i}`.repeat(600_000))
  for (const [fetch, offset] of [
    [FIRST_COPY_FETCH, 1],
    [FIRST_COPY_FETCH + 1, 6],
    [FIRST_COPY_FETCH + 1, 8],
  ] as const) {
    const { directory, notes, topics } = await during(
      fetch,
      () => clone('--topics events'),
      () => trim('events', offset),
    )
    t.equal(
      notes[0],
      `the source has deleted older records, so the clone starts events-0 at offset ${offset}`,
    )
    t.equal(topics[0].records, 8 - offset)
    t.equal(existsSync(join(directory, 'events-0.log')), offset < 8)
    await using copy = await startBroker({ seed: directory })
    const offsets = (await copy.topic('events').records()).map((each) => each.offset)
    t.strictSame(offsets, [0, 1, 2, 3, 4, 5, 6, 7].slice(offset))
  }
})

t.test('a deleted offset is an error only if the user or a group has named it', async (t) => {
  const { clone, linesOf, during, trim, run } = await start(t, {
    seed: {
      topics: { events: { records: numbered(20) } },
      groups: { g: { offsets: { events: 6 } } },
    },
  })
  const cloneWithTrim = (options: string, offset: number) =>
    during(
      FIRST_COPY_FETCH,
      () => clone(options),
      () => trim('events', offset),
    )
  await t.rejects(
    cloneWithTrim('--topics events --from 2', 3),
    /deleted the selected offsets 2 to 2 of events-0/,
  )
  await t.rejects(cloneWithTrim('--topics events --from 3', 4), /selected offsets 3 to 3/)
  t.equal((await cloneWithTrim('--groups g --from earliest', 6)).topics[0].records, 14)
  await t.rejects(cloneWithTrim('--groups g', 7), /selected offsets 6 to 6 .* repeat the command/)
  assertMatch(t, (await clone('--groups g')).notes, [
    /offsets of group g are outside the copied range/,
  ])
  assertMatch(t, (await clone('--topics events --from 2')).notes, [
    /clone starts events-0 at offset 7/,
  ])
  t.strictSame((await clone('--topics events')).notes, [])

  expectWarning(t, /skipped offsets 7 to 8/)
  const file = join(temporaryDirectory(t), 'events.jsonl')
  t.strictSame(
    await during(
      1,
      () => run(`export events ${file}`),
      () => trim('events', 9),
    ),
    {
      exported: 11,
      warnings: ['skipped offsets 7 to 8 of events-0, which have been deleted'],
    },
  )
  const named = during(
    1,
    () => linesOf('export events --from 9'),
    () => trim('events', 10),
  )
  await t.rejects(named, /the selection is incomplete: skipped offsets 9 to 9/)
})

t.test('a fetch is repeated after a transient error', async (t) => {
  const { source, clone, linesOf } = await start(t, {
    seed: { topics: { events: { records: numbered(3) } } },
  })
  for (const error of [
    'UNKNOWN_SERVER_ERROR',
    'NOT_LEADER_OR_FOLLOWER',
    'OFFSET_OUT_OF_RANGE',
  ] as const) {
    const fail = () =>
      source.faults.error('Fetch', error, { ...COMMAND, topic: 'events' }).once().ready
    await fail()
    t.equal((await clone('--topics events')).topics[0].records, 3, error)
    for (const line of [
      'export events',
      'records events -f %s\\n',
      `consume events -e -g ${error}`,
    ]) {
      await fail()
      t.equal((await linesOf(line)).length, 3, `${line} after ${error}`)
    }
  }
})

t.test("a clone needs only a consumer's permissions", async (t) => {
  const keyed = [...'abcdefghijk'].map((key) => ({ key, value: 'v' }))
  const { source, clone } = await start(t, {
    users: { service: 'secret' },
    acls: [
      { user: 'service', allow: ['read'], topic: 'table' },
      { user: 'service', allow: ['describe'], topic: 'visible' },
      { user: 'service', allow: ['read'], group: 'billing' },
    ],
    seed: {
      topics: {
        table: { configs: COMPACTED, records: keyed },
        visible: { records: numbered(1) },
        hidden: {},
      },
      groups: { billing: { offsets: { table: 8 } }, audit: { offsets: { table: 2 } } },
    },
  })
  const file = join(temporaryDirectory(t), 'service.properties')
  const properties = Object.entries(source.clients.librdkafka({ user: 'service' }))
  writeFileSync(file, properties.map(([name, value]) => `${name}=${value}\n`).join(''))
  const asService = (options: string) => clone(`${options} --command-config ${file}`)
  const whole = await asService('--groups billing')
  t.equal(Object.keys(await tableOf(whole.directory)).length, 11)
  t.match(whole.notes.join('\n'), /earliest offsets, because these topics may be compacted: table/)
  t.equal((await asService('--groups billing --num 2')).topics[0].partitions[0].endOffset, 10)
  const withoutGroup = await asService('--topics table --groups billing,audit')
  t.strictSame(withoutGroup.groups, ['billing'])
  t.match(withoutGroup.notes.join('\n'), /omitted groups, .* Describe permission is missing: audit/)
  await t.rejects(
    asService('--groups billing,audit'),
    /lacks the Describe permission on group audit/,
  )
  await t.rejects(asService('--topics *'), /lacks the Read permission on visible\./)
  await t.rejects(
    asService('--topics table,hidden'),
    /hidden matches no topic .* this user can describe/,
  )
})

t.test('the offsets of a denied group can precede those of the others', async (t) => {
  const { source, clone } = await start(t, {
    seed: {
      topics: { events: { records: numbered(9) } },
      groups: { a: { offsets: { events: 8 } }, b: { offsets: { events: 2 } } },
    },
  })
  source.faults.error('OffsetFetch', 'GROUP_AUTHORIZATION_FAILED', { group: 'b' })
  t.equal((await clone('--topics events --groups a,b')).topics[0].records, 9)
})

t.test('clone, init and records select the same topics', async (t) => {
  const names = [
    'audit-events',
    'audit.events',
    'orders',
    'orders-dlq',
    'shop.orders',
    'shopping-secrets',
  ]
  const topics = Object.fromEntries(names.map((name) => [name, { records: numbered(1) }]))
  const { source, clone, linesOf } = await start(t, { seed: { topics } })
  for (const [pattern, expected] of Object.entries({
    'orders*': ['orders', 'orders-dlq'],
    'shop.*': ['shop.orders'],
    'audit.events': ['audit.events'],
    'orders-*,audit?events': ['audit-events', 'audit.events', 'orders-dlq'],
  })) {
    const cloned: { name: string }[] = (await clone(`--topics ${pattern}`)).topics
    t.strictSame(
      cloned.map(({ name }) => name),
      expected,
    )
    t.strictSame((await linesOf(`records ${pattern} -f %t\\n`)).toSorted(), expected)
    const directory = temporaryDirectory(t)
    await samsa(t, directory, 'init', '--from', source.bootstrapServers, '--topics', pattern)
    const project = readFileSync(join(directory, 'samsa.config.yaml'), 'utf8')
    t.strictSame(
      names.filter((name) => project.includes(` ${name}:`)),
      expected,
    )
  }
  await t.rejects(clone('--topics orders|shop.*'), /expected names or patterns with commas/)
  await t.rejects(clone('--topics .*'), /matches no topic .* a dot only a dot/)
})

t.test('a clone loads with the command that it prints', async (t) => {
  const configs = { 'confluent.value.schema.validation': false, 'segment.bytes': 2 ** 20 }
  const { source, linesOf } = await start(t, {
    schemaRegistry: true,
    config: { 'offset.metadata.max.bytes': '10000' },
    seed: {
      topics: { events: { configs } },
      schemas: { unrelated: { versions: [{ schema: '"int"' }] } },
    },
  })
  for (let i = 0; i < 8; i++) await source.topic('events').produce('x'.repeat(700_000))
  const consumer = clientOf(source.bootstrapServers).consumer({ groupId: 'g' })
  await consumer.subscribe({ topic: 'events' })
  await consumer.run({ autoCommit: false, eachMessage: async () => {} })
  await consumer.commitOffsets([
    { topic: 'events', partition: 0, offset: '0', metadata: 'm'.repeat(5000) },
  ])
  await consumer.disconnect()
  const directory = temporaryDirectory(t)
  const lines = await linesOf(`clone ${join(directory, 'incident')} --groups g`)
  t.notMatch(readFileSync(join(directory, 'incident/clone.json'), 'utf8'), /confluent/)
  const large = startCommand(join(directory, 'incident'), 2e9)
  t.match(large, /--data-dir/, 'a broker in memory holds 1 GiB')
  for (const command of [lines.at(-1)!, large]) {
    const args = /samsa (start .*)/.exec(command)![1]!.split(' ')
    const started = new Samsa(t, directory, [...args, '--port', '0', '--no-console'])
    const { port } = await started.ready()
    const { records } = await commandLine(t).run(['records', 'events', '-b', `127.0.0.1:${port}`])
    t.equal(records.length, 8)
    await started.kill('SIGTERM')
  }
})

t.test('a clone of 2,000 partitions takes fewer than 100 fetches', async (t) => {
  const partitions = 2000
  const records = Array.from({ length: 10 * partitions }, (_, i) => ({
    partition: i % partitions,
    value: `v${i}`,
  }))
  const { source, clone } = await start(t, { seed: { topics: { wide: { partitions, records } } } })
  const fetches = source.faults.delay('Fetch', 0, COMMAND)
  const { directory, topics } = await clone('--topics wide')
  t.equal(topics[0].records, records.length)
  t.ok(fetches.hits < 100, `${fetches.hits} fetches`)
  await using copy = await startBroker({ seed: directory })
  t.equal(await copy.topic('wide').count(), records.length)
})

t.test(
  'a clone of more partitions than a connection has requests finishes under a quota',
  async (t) => {
    const partitions = 200
    const value = 'x'.repeat(5000)
    const records = Array.from({ length: partitions }, (_, partition) => ({ partition, value }))
    const { source, clone } = await start(t, {
      config: { 'quota.window.num': '2' },
      seed: { topics: { wide: { partitions, records } } },
    })
    await limitFetchRate(t, source, 700_000)
    t.equal((await clone('--topics wide')).topics[0].records, partitions)
  },
)

t.test('the rate limit applies to all partitions together', async (t) => {
  const records = Array.from({ length: 20 }, (_, partition) => ({
    partition,
    value: 'x'.repeat(100_000),
  }))
  const { clone } = await start(t, { seed: { topics: { wide: { partitions: 20, records } } } })
  const startMs = systemClock.monotonicMs()
  t.equal((await clone('--topics wide --max-rate 4MB')).topics[0].records, 20)
  // The samples count too.
  t.ok(systemClock.monotonicMs() - startMs >= 1000)
})
