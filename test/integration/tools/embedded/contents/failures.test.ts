// An operation that cannot finish leaves the contents as they were.
import {
  cpSync,
  existsSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { expectWarning, type Test, t } from '#tap'
import { DiskError } from '../../../../../src/env/disk/disk.ts'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import type { FaultyDisk } from '../../../../../src/tools/embedded/faults/faulty-disk.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { ControlFixture } from '../../../../support/harness/control/control-fixture.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const CLONE = 'test/golden/clone-v1'
const CLONED_FILE = 'shop.orders-0.log'

const valuesOf = async (broker: RunningBroker, topic: string) =>
  (await broker.topic(topic).records()).map(({ value }) => value)

const diskOf = (broker: RunningBroker): FaultyDisk => Reflect.get(broker, 'parts').node.disk

async function start(t: Test, options: Parameters<typeof startBroker>[0]) {
  const broker = await startBroker(options)
  t.teardown(() => broker.close())
  return broker
}

/** Returns a copy of the data directory from the first write to a matching path, as a kill would leave it. */
function killedAt(t: Test, broker: RunningBroker, directory: string, path: RegExp): string {
  const copy = join(temporaryDirectory(t), 'killed')
  diskOf(broker).add((operation, written) => {
    if (operation === 'write' && path.test(written) && !existsSync(copy))
      cpSync(directory, copy, { recursive: true, filter: (name) => !statSync(name).isSocket() })
    return undefined
  })
  return copy
}

t.test('a reset whose clone is gone or changed deletes nothing, and names the file', async (t) => {
  const seed = join(temporaryDirectory(t), 'incident')
  cpSync(CLONE, seed, { recursive: true })
  const options = { directory: temporaryDirectory(t), seed, controlPort: 0 }
  await (await startBroker(options)).close()
  const broker = await start(t, options)
  await broker.topic('own').produce('mine')
  const count = await broker.topic('shop.orders').count()

  renameSync(seed, `${seed}-moved`)
  const response = await fetch(`${broker.controlUrl}/reset`, { method: 'POST' })
  t.equal(response.status, 409)
  t.match(await response.text(), /shop.orders-0.log is missing.* The data is unchanged/)
  renameSync(`${seed}-moved`, seed)
  const file = join(seed, CLONED_FILE)
  writeFileSync(file, readFileSync(file).fill(7, 65, 66))
  await t.rejects(broker.reset({ keepTopics: true }), /does not match its checksum/)
  t.equal(await broker.topic('shop.orders').count(), count)
  t.strictSame(await valuesOf(broker, 'own'), ['mine'])
  await t.rejects(broker.undoReset(), /Nothing to undo/)

  cpSync(join(CLONE, CLONED_FILE), file)
  await broker.reset()
  t.strictSame(broker.topics(), ['_schemas', 'shop.orders'])
  t.equal(await broker.topic('shop.orders').count(), count)
})

t.test('a damaged snapshot is refused before anything is deleted', async (t) => {
  const records = [{ value: 'a' }]
  const broker = await start(t, {
    seed: { topics: { a: { records } }, groups: { g: { offsets: { a: 1 } } } },
  })
  const snapshot = await broker.snapshot()
  const [topic] = snapshot.topics
  const [partition] = topic!.partitions
  const slice = partition!.slices[0]!
  const withTopic = (changes: object) => ({ topics: [{ ...topic, ...changes }] })
  const withPartition = (changes: object) =>
    withTopic({ partitions: [{ ...partition, ...changes }] })
  const damages: [RegExp, object][] = [
    [/does not match its CRC/, withPartition({ slices: [Buffer.from(slice).fill(9, 62, 63)] })],
    [/is incomplete/, withPartition({ slices: [slice.subarray(0, -1)] })],
    [/is incomplete/, withPartition({ slices: [Buffer.concat([slice, Buffer.alloc(3)])] })],
    [/overlaps/, withPartition({ slices: [slice, slice] })],
    [/end at offset 0, not 1/, withPartition({ slices: [] })],
    [/start offset is beyond/, withPartition({ logStartOffset: 2 })],
    [/do not match its partitions/, withPartition({ partition: 1 })],
    [/do not match its partitions/, withTopic({ partitions: [partition, partition] })],
    [/has no partitions/, withTopic({ partitionCount: 0 })],
    [/a b/, withTopic({ name: 'a b' })],
    [/appears twice/, { topics: [topic, topic] }],
    [/topic a: .*retention.ms/, withTopic({ configs: new Map([['retention.ms', 'long']]) })],
    [/missing partition a-0/, { topics: [] }],
    [
      /log.retention.ms/,
      { configs: [{ type: 4, name: '', configs: new Map([['log.retention.ms', 'x']]) }] },
    ],
  ]
  await broker.topic('a').produce('b')
  for (const [message, damage] of damages) {
    await t.rejects(broker.restore({ ...snapshot, ...damage } as never), message)
    t.strictSame(await valuesOf(broker, 'a'), ['a', 'b'], message.source)
  }
})

t.test('a snapshot that does not fit is refused', async (t) => {
  const records = Array.from({ length: 30 }, () => ({ value: 'x'.repeat(100_000) }))
  const large = await start(t, { seed: { topics: { large: { records } } } })
  const snapshot = await large.snapshot()
  const small = await start(t, { memoryBytes: 2_000_000 })
  const onDisk = await start(t, { directory: temporaryDirectory(t) })
  diskOf(onDisk).space = () => ({ totalBytes: 1e9, usableBytes: 2_000_000 })
  for (const broker of [small, onDisk]) {
    await broker.topic('own').produce('mine')
    await t.rejects(broker.restore(snapshot), /the records have 30\d{5} bytes/)
    t.strictSame(await valuesOf(broker, 'own'), ['mine'])
  }
})

t.test('a restore that fails midway returns to the earlier contents', async (t) => {
  const broker = await start(t, { directory: temporaryDirectory(t) })
  await broker.topic('first').produce('undone')
  await broker.reset()
  await broker.topic('own').produce('mine')
  const source = await start(t, { seed: { topics: { a: { records: [{ value: 'a' }] } } } })
  const snapshot = await source.snapshot()
  const [partition] = snapshot.topics[0]!.partitions
  let reads = 0
  // The verification reads the slices first.
  Reflect.set(partition!.slices, 'map', () => ({
    async *[Symbol.asyncIterator]() {
      if (++reads > 1) throw new Error('the file has gone')
      yield* partition!.slices
    },
  }))
  await t.rejects(broker.restore(snapshot), /the file has gone. The data is unchanged/)
  t.strictSame(broker.topics(), ['own'])
  t.strictSame(await valuesOf(broker, 'own'), ['mine'])
  await broker.undoReset()
  t.strictSame(broker.topics(), ['first'])
})

t.test('the next start rolls back a killed reset, and keeps the earlier undo', async (t) => {
  const directory = temporaryDirectory(t)
  const seed = { topics: { a: { records: [{ value: 'seeded' }] } } }
  const broker = await start(t, { directory, seed })
  await broker.topic('a').produce('first')
  await broker.reset()
  await broker.topic('a').produce('second')
  const killed = killedAt(t, broker, directory, /a-0.\d+\.log$/)
  await broker.reset()
  const next = await startBroker({ directory: killed, seed })
  t.strictSame(await valuesOf(next, 'a'), ['seeded', 'second'])
  await next.topic('a').produce('third')
  await next.close()
  const last = await start(t, { directory: killed, seed })
  t.strictSame(await valuesOf(last, 'a'), ['seeded', 'second', 'third'], 'only once')
  await last.undoReset()
  t.strictSame(await valuesOf(last, 'a'), ['seeded', 'first'])
})

/** Writes to topic `a` as Apache Kafka or an earlier release would: it ignores samsa's files, and deletes leftovers. */
async function writeAsOtherProgram(directory: string, ignored: string): Promise<void> {
  renameSync(join(directory, ignored), `${directory}.ignored`)
  rmSync(join(directory, '__cluster_metadata-0/samsa-rollback.deleted'))
  const other = await startBroker({ directory })
  await other.topic('a').produce('later')
  await other.close()
  renameSync(`${directory}.ignored`, join(directory, ignored))
}

t.test('a killed reset is not rolled back after another program has run', async (t) => {
  const directory = temporaryDirectory(t)
  const seed = { topics: { a: { records: [{ value: 'seeded' }] } } }
  const broker = await start(t, { directory, seed })
  await broker.topic('a').produce('before')
  const killed = killedAt(t, broker, directory, /a-0.\d+\.log$/)
  await broker.reset()
  await writeAsOtherProgram(killed, 'samsa-undo.pending')
  const next = await start(t, { directory: killed })
  t.equal((await valuesOf(next, 'a')).at(-1), 'later')
  await next.undoReset()
  t.strictSame(await valuesOf(next, 'a'), ['seeded', 'before'])
})

t.test('a killed load is not removed after another program has run', async (t) => {
  const directory = temporaryDirectory(t)
  const broker = await start(t, { directory })
  const killed = killedAt(t, broker, directory, /a-0.\d+\.log$/)
  await broker.seed({ topics: { a: { records: [{ value: 'seeded' }] } } })
  await writeAsOtherProgram(killed, 'samsa-loading')
  t.strictSame(await valuesOf(await start(t, { directory: killed }), 'a'), ['later'])
})

t.test('no rollback follows a restart after which clients can write', async (t) => {
  const directory = temporaryDirectory(t)
  const broker = await startBroker({ directory })
  await broker.topic('a').produce('before')
  await broker.reset()
  renameSync(join(directory, 'samsa-undo'), join(directory, 'samsa-undo.pending'))
  writeFileSync(join(directory, 'samsa-loading'), '{"topics":["a"],"ends":[],"groups":[]}')
  await broker.restart()
  await broker.topic('a').produce('after')
  await broker.close()
  const next = await start(t, { directory })
  t.strictSame(await valuesOf(next, 'a'), ['after'])
  await next.undoReset()
  t.strictSame(await valuesOf(next, 'a'), ['before'])
})

t.test('the same seed completes a killed load, and no start serves a part', async (t) => {
  const directory = temporaryDirectory(t)
  const broker = await start(t, { directory })
  await broker.topic('own').produce('mine')
  const killed = killedAt(t, broker, directory, /__consumer_offsets-\d+.\d+\.log$/)
  await broker.seed(CLONE)
  const count = await broker.topic('shop.orders').count()
  const other = join(temporaryDirectory(t), 'other')
  cpSync(killed, other, { recursive: true })

  const warnings = expectWarning(t, /^The last run did not finish loading shop\.orders\./)
  const completed = await start(t, { directory: killed, seed: CLONE })
  t.equal(await completed.topic('shop.orders').count(), count)
  t.strictSame(await completed.group('billing').offsets(), await broker.group('billing').offsets())
  t.strictSame(await valuesOf(completed, 'own'), ['mine'])

  const plain = await startBroker({ directory: other })
  t.equal(await plain.topic('shop.orders').count(), 0)
  await plain.topic('shop.orders').produce({ value: Buffer.from('later') })
  await plain.close()
  await t.rejects(startBroker({ directory: other, seed: CLONE }), /has had other records/)
  t.strictSame(await valuesOf(await start(t, { directory: other }), 'shop.orders'), ['later'])
  t.equal(warnings.length, 2, 'only the first start in each directory warns')
})

t.test('the next start removes a killed seed from a topic that has other records', async (t) => {
  const directory = temporaryDirectory(t)
  const broker = await start(t, { directory })
  await broker.topic('a').produce('mine')
  await broker.topic('other').produce('kept')
  const killed = killedAt(t, broker, directory, /__consumer_offsets-\d+.\d+\.log$/)
  const seed = {
    topics: { a: { records: [{ value: 'seeded' }] } },
    groups: { g: { offsets: { a: 2 } } },
  }
  await broker.seed(seed)
  expectWarning(t, /^The last run did not finish loading a\./)
  const next = await start(t, { directory: killed })
  t.strictSame(await valuesOf(next, 'a'), ['mine'])
  await next.seed(seed)
  t.strictSame(await valuesOf(next, 'a'), ['mine', 'seeded'])
  t.strictSame(await valuesOf(next, 'other'), ['kept'])
  await t.rejects(next.undoReset(), /Nothing to undo/)
})

t.test('a reset that removes nothing keeps the undo, also after a restart', async (t) => {
  const seed = { topics: { a: { records: [{ value: 'seeded' }] } } }
  for (const keepTopics of [false, true]) {
    const directory = temporaryDirectory(t)
    const first = await startBroker({ directory, seed })
    await first.topic('a').produce('mine')
    await first.reset({ keepTopics })
    await first.reset({ keepTopics })
    await first.close()
    const second = await start(t, { directory, seed })
    await second.reset({ keepTopics })
    await second.undoReset()
    t.strictSame(await valuesOf(second, 'a'), ['seeded', 'mine'])
  }
})

t.test("a reset saves the records of an earlier run's seed", async (t) => {
  const directory = temporaryDirectory(t)
  const first = await startBroker({
    directory,
    seed: { topics: { a: { records: [{ value: 'seeded' }] } } },
  })
  await first.reset()
  await first.close()
  const second = await start(t, { directory })
  await second.reset()
  await second.undoReset()
  t.strictSame(await valuesOf(second, 'a'), ['seeded'])
})

t.test('after a restart, a reset saves the records that a later seed took over', async (t) => {
  const directory = temporaryDirectory(t)
  const first = await startBroker({ directory })
  await first.topic('a').produce('mine')
  await first.seed({})
  await first.reset()
  await first.close()
  const second = await start(t, { directory })
  await second.reset()
  await second.undoReset()
  t.strictSame(await valuesOf(second, 'a'), ['mine'])
})

t.test('a failed start leaves no records of its seeds', async (t) => {
  const directory = temporaryDirectory(t)
  const first = (value: string) => ({
    topics: { a: { records: [{ value }] } },
    groups: { g: { offsets: { a: 1 } } },
  })
  const invalid = { topics: { b: { configs: { 'retention.ms': 'long' } } } }
  await t.rejects(startBroker({ directory, seed: [first('old'), invalid] }), /retention.ms/)
  const broker = await start(t, { directory, seed: first('new') })
  t.strictSame(await valuesOf(broker, 'a'), ['new'])
  assertMatch(t, await broker.group('g').offsets(), [{ offset: 1 }])
})

t.test('only free space limits an undo', async (t) => {
  const records = Array.from({ length: 60 }, () => ({ value: 'x'.repeat(100_000) }))
  const inMemory = await ControlFixture.start(t, { memoryBytes: 16 * 1024 * 1024 })
  await inMemory.broker.topic('large').produce(...records)
  t.match(await inMemory.post('/reset'), { undo: 'kept' })
  await inMemory.broker.undoReset()
  t.equal(await inMemory.broker.topic('large').count(), 60)

  const control = await ControlFixture.start(t, { directory: temporaryDirectory(t) })
  const { broker } = control
  await broker.createTopic('small')
  assertMatch(t, await control.post('/reset'), { topics: ['small'], undo: 'kept' })
  await broker.topic('large').produce(...records)
  diskOf(broker).space = () => ({ totalBytes: 1e9, usableBytes: 1e6 })
  const codeOfUndo = async () => (await control.request('POST', '/reset/undo')).body.error.code
  t.equal(await codeOfUndo(), 'TOO_MUCH_TO_KEEP')
  t.equal(await broker.topic('large').count(), 60)
  t.match(await control.post('/reset'), { undo: 'impossible' })
  t.equal(await codeOfUndo(), 'NOTHING_TO_UNDO')
})

t.test('a restore stops if the undo cannot be written, unless the disk is full', async (t) => {
  const broker = await start(t, { directory: temporaryDirectory(t) })
  const empty = await broker.snapshot()
  await broker.createTopic('older')
  await broker.reset()
  await broker.topic('own').produce('mine')
  let code = 'EIO'
  diskOf(broker).add((operation, path) => {
    const isUndo = operation === 'write' && path.endsWith('.next.tmp')
    return isUndo ? new DiskError(code, code) : undefined
  })
  await t.rejects(broker.restore(empty), /EIO. The data is unchanged/)
  t.strictSame(await valuesOf(broker, 'own'), ['mine'])
  code = 'ENOSPC'
  await t.rejects(broker.undoReset(), /too little space/)
  await broker.restore(empty)
  t.strictSame(broker.topics(), [])
  await t.rejects(broker.undoReset(), /Nothing to undo/)
})

t.test('a disk that fails ends a restore and a load, and the undo has the data', async (t) => {
  const records = [{ value: 'seeded' }]
  const broker = await start(t, { controlPort: 0, seed: { topics: { a: { records } } } })
  const snapshot = await broker.snapshot()
  await broker.topic('a').produce('mine')
  broker.faults.diskFull()
  await t.rejects(broker.restore(snapshot))
  await broker.faults.clear()
  await broker.restart()
  await broker.undoReset()
  t.strictSame(await valuesOf(broker, 'a'), ['seeded', 'mine'])

  const large = Array.from({ length: 30 }, () => ({ value: 'x'.repeat(100_000) }))
  const seed = { topics: { large: { records: large } } }
  expectWarning(t, /^The in-memory store is full \(2000000 bytes\)/)
  await t.rejects(startBroker({ memoryBytes: 2_000_000, seed }))
})

t.test('a damaged undo file changes nothing', async (t) => {
  const directory = temporaryDirectory(t)
  const broker = await start(t, { directory })
  await broker.topic('a').produce('undone')
  await broker.reset()
  await broker.topic('own').produce('mine')
  const path = join(directory, 'samsa-undo')
  const whole = readFileSync(path)
  const flipped = (at: number) => Buffer.from(whole).fill(whole.at(at)! ^ 1, at, at + 1)
  for (const content of [
    whole.subarray(0, 3),
    whole.subarray(0, -3),
    flipped(40),
    flipped(whole.length - 20),
  ]) {
    writeFileSync(path, content)
    await t.rejects(broker.undoReset(), /samsa-undo (is corrupt|is incomplete|does not match)/)
    t.strictSame(await valuesOf(broker, 'own'), ['mine'])
  }
  rmSync(path)
  await t.rejects(broker.undoReset(), /Nothing to undo/)
})

t.test('a start names a damaged file of an unfinished change, and works without it', async (t) => {
  const directory = temporaryDirectory(t)
  const first = await startBroker({ directory })
  await first.topic('a').produce('undone')
  await first.reset()
  await first.topic('a').produce('mine')
  await first.close()
  const undo = readFileSync(join(directory, 'samsa-undo'))
  const damages = [
    ['samsa-loading', ''],
    ['samsa-loading', 'null'],
    ['samsa-loading', '{"topics":[],"groups":[]}'],
    ['samsa-undo.pending', 'junk'],
    ['samsa-undo.pending', Buffer.from(undo).fill(undo[40]! ^ 1, 40, 41)],
  ] as const
  for (const [name, content] of damages) {
    writeFileSync(join(directory, name), content)
    const message = new RegExp(`${name} (is corrupt|does not match).* delete that file`)
    await t.rejects(startBroker({ directory }), { message })
    rmSync(join(directory, name))
  }
  t.strictSame(await valuesOf(await start(t, { directory }), 'a'), ['mine'])
})
