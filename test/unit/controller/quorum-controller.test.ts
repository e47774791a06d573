import t from 'tap'
import { MAX_PENDING_REQUESTS } from '../../../src/controller/quorum-controller.js'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.js'
import { silentLogger } from '../../../src/env/logger.js'
import { seededRandom } from '../../../src/env/random.js'
import { systemClock, systemClocks } from '../../../src/env/time/clock.js'
import { VirtualClock } from '../../../src/env/time/virtual-clock.js'
import { decodeRecord, encodeRecord, type NewRecord } from '../../../src/metadata/record.js'
import { ErrorCode } from '../../../src/protocol/errors.js'
import { METADATA_DIRECTORY, openQuorum } from '../../../src/raft/quorum.js'
import { assertMatch } from '../../support/assert-match.js'
import { openMetadataLog } from '../../support/metadata-log.js'
import { until } from '../../support/until.js'
import { SESSION_MS, uuid } from './cluster.js'
import { FakeRaft } from './fake-raft.js'
import { codeOf, leading } from './leading.js'
import { World } from './world.js'

/** `metadata.max.idle.interval.ms` */
const IDLE_MS = 500
/** `leader.imbalance.check.interval.seconds` and `unclean.leader.election.interval.ms` */
const ELECTIONS_MS = 300_000

const typesIn = (batch: readonly Buffer[] | undefined): string[] =>
  (batch ?? []).map((record) => decodeRecord(record).type)

t.test('an empty log is bootstrapped as in Apache Kafka', async (t) => {
  const { raft, loader } = leading()
  t.strictSame(
    raft.appended[0]!.map((record) => decodeRecord(record)),
    [
      { type: 'BeginTransactionRecord', data: { name: 'Bootstrap records' } },
      ...[
        ['metadata.version', 30],
        ['eligible.leader.replicas.version', 1],
        ['group.version', 1],
        ['share.version', 1],
        ['streams.version', 1],
        ['transaction.version', 2],
      ].map(([name, featureLevel]) => ({
        type: 'FeatureLevelRecord',
        data: { name, featureLevel },
      })),
      {
        type: 'ConfigRecord',
        data: { resourceType: 4, resourceName: '', name: 'min.insync.replicas', value: '1' },
      },
      { type: 'EndTransactionRecord', data: {} },
    ],
  )
  t.equal(loader.image.features.get('metadata.version'), 30)
})

t.test('a response waits until its records are committed and published', async (t) => {
  const world = leading()
  await world.register('run 1')
  await world.heartbeat()
  world.raft.commitsAtOnce = false
  let answered = false
  const created = world.create('orders').then((response) => {
    answered = true
    return response
  })
  await new Promise((resolve) => setImmediate(resolve))
  t.equal(answered, false)
  t.notOk(world.loader.image.topicsByName.has('orders'))
  world.raft.commit()
  t.equal((await created).topics[0]!.errorCode, 0)
  t.ok(world.loader.image.topicsByName.has('orders'))
})

t.test('decisions see uncommitted records, and even error responses wait for them', async (t) => {
  const world = leading()
  await world.register('run 1')
  await world.heartbeat()
  world.raft.commitsAtOnce = false
  const responses: string[] = []
  const first = world.create('orders').then(() => responses.push('created'))
  const second = world.create('orders').then(({ topics }) => {
    t.equal(topics[0]!.errorCode, ErrorCode.TOPIC_ALREADY_EXISTS)
    responses.push('refused')
  })
  await new Promise((resolve) => setImmediate(resolve))
  t.strictSame(responses, [])
  world.raft.commit()
  await Promise.all([first, second])
  t.strictSame(responses, ['created', 'refused'])
})

t.test('a metadata listener can send a request from within a commit', async (t) => {
  const world = new World(new FakeRaft())
  world.raft.commitsAtOnce = true
  const responses: Promise<unknown>[] = []
  world.loader.install({
    onMetadataUpdate: ({ createdTopics }) => {
      const names = createdTopics.map(({ name }) => name)
      if (!names.includes('orders')) return
      world.raft.commitsAtOnce = false
      responses.push(world.create('more'), world.create('more'))
    },
  })
  world.raft.elect()
  await world.register('run 1')
  await world.heartbeat()
  await world.create('orders')
  world.raft.commit()
  assertMatch(t, await Promise.all(responses), [
    { topics: [{ errorCode: 0 }] },
    { topics: [{ errorCode: ErrorCode.TOPIC_ALREADY_EXISTS }] },
  ])
  const { errorCode } = (await world.create('orders')).topics[0]!
  t.equal(errorCode, ErrorCode.TOPIC_ALREADY_EXISTS)
})

t.test('a request before the first election gets a retriable error', async (t) => {
  const world = new World(new FakeRaft())
  t.equal(await codeOf(world.create('orders')), ErrorCode.NOT_CONTROLLER)
  t.equal(world.controller.isActive, false)
})

t.test('uncommitted decisions are discarded when leadership is lost', async (t) => {
  const world = leading()
  await world.register('run 1')
  await world.heartbeat()
  world.raft.commitsAtOnce = false
  const lost = codeOf(world.create('lost'))
  world.raft.lose()
  t.equal(await lost, ErrorCode.NOT_CONTROLLER)
  t.equal(await codeOf(world.create('late')), ErrorCode.NOT_CONTROLLER)

  world.raft.elect()
  world.raft.commitsAtOnce = true
  await world.register('run 1')
  t.equal((await world.create('lost')).topics[0]!.errorCode, 0, 'the name is free')
})

t.test('an append fails when another node has become leader', async (t) => {
  const world = leading()
  await world.register('run 1')
  world.raft.stepDown()
  t.equal(await codeOf(world.register('run 1', 2)), ErrorCode.NOT_CONTROLLER)
  t.strictSame(world.faults, [])
})

t.test('a non-empty log is not bootstrapped again', async (t) => {
  const world = new World(new FakeRaft())
  const record: NewRecord = {
    type: 'FeatureLevelRecord',
    version: 0,
    data: { name: 'metadata.version', featureLevel: 25 },
  }
  world.raft.replicate([encodeRecord(record)])
  world.raft.elect()
  t.strictSame(world.raft.appended, [])
  t.equal(world.controller.isActive, true)
  const { errorCode } = await world.request('AllocateProducerIds', { brokerId: 1, brokerEpoch: 1 })
  t.equal(errorCode, ErrorCode.STALE_BROKER_EPOCH, 'nothing to wait for')
})

t.test(
  'an unfinished metadata transaction of the previous leader is aborted (KIP-868)',
  async (t) => {
    const world = new World(new FakeRaft())
    const begun: NewRecord[] = [
      { type: 'BeginTransactionRecord', version: 0, data: { name: 'Bootstrap records' } },
      { type: 'FeatureLevelRecord', version: 0, data: { name: 'group.version', featureLevel: 1 } },
    ]
    world.raft.replicate(begun.map(encodeRecord))
    t.ok(world.loader.inTransaction)
    world.raft.commitsAtOnce = true
    world.raft.elect()
    t.strictSame(typesIn(world.raft.appended[0]).slice(0, 3), [
      'AbortTransactionRecord',
      'BeginTransactionRecord',
      'FeatureLevelRecord',
    ])
    t.equal(world.loader.inTransaction, false)
    t.equal(world.loader.image.features.get('metadata.version'), 30)
    t.strictSame(world.faults, [])
  },
)

t.test('a broker is fenced when its session expires', async (t) => {
  const world = leading({ 'metadata.max.idle.interval.ms': '0' })
  const electionsDueMs = world.clock.now() + ELECTIONS_MS
  await world.register('run 1')
  await world.heartbeat()
  await world.create('orders')
  world.pass(SESSION_MS - 1)
  t.equal(world.loader.image.brokers.get(1)!.fenced, false)
  await world.heartbeat()
  world.pass(SESSION_MS - 1)
  t.equal(world.loader.image.brokers.get(1)!.fenced, false)
  world.pass(1)
  t.equal(world.loader.image.brokers.get(1)!.fenced, true)
  t.match(world.loader.image.topicsByName.get('orders')!.partitions.get(0), { leader: -1 })
  t.equal(world.clock.nextDueMs, electionsDueMs, 'no session to wait for')
})

t.test('a suspended controller renews broker sessions instead of fencing', async (t) => {
  const clock = new VirtualClock(1_000_000)
  let sleptMs = 0
  const sleepy = {
    now: () => clock.now(),
    monotonicMs: () => clock.monotonicMs() + sleptMs,
    after: (delayMs: number, callback: () => void) => clock.after(delayMs, callback),
  }
  const properties = { 'metadata.max.idle.interval.ms': '0' }
  const world = new World(new FakeRaft(), properties, sleepy)
  world.raft.commitsAtOnce = true
  world.raft.elect()
  await world.register('run 1')
  await world.heartbeat()
  sleptMs = 3_600_000
  clock.runNext()
  t.equal(world.loader.image.brokers.get(1)!.fenced, false)
  clock.runNext()
  t.equal(world.loader.image.brokers.get(1)!.fenced, true, 'but it is told from silence')
})

t.test('a stalled controller processes queued heartbeats before fencing', async (t) => {
  const clock = new VirtualClock(1_000_000)
  let heldUpMs = 0
  const busy = {
    now: () => clock.now(),
    monotonicMs: () => clock.monotonicMs() + heldUpMs,
    after: (delayMs: number, callback: () => void) => clock.after(delayMs, callback),
  }
  const properties = { 'metadata.max.idle.interval.ms': '0' }
  const world = new World(new FakeRaft(), properties, busy)
  world.raft.commitsAtOnce = true
  world.raft.elect()
  await world.register('run 1')
  await world.heartbeat()
  heldUpMs = 500
  clock.runNext()
  t.equal(world.loader.image.brokers.get(1)!.fenced, false)
  await world.heartbeat()
  clock.advanceTo(clock.now() + 100)
  t.equal(world.loader.image.brokers.get(1)!.fenced, false, 'it has come')
  heldUpMs += 500
  clock.runNext()
  t.equal(world.loader.image.brokers.get(1)!.fenced, false)
  clock.runNext()
  t.equal(world.loader.image.brokers.get(1)!.fenced, true, 'it has not')
})

t.test('an idle log advances with no-op records (KIP-835)', async (t) => {
  const world = leading()
  const before = world.raft.appended.length
  world.pass(3 * IDLE_MS)
  t.strictSame(world.raft.appended.slice(before).flatMap(typesIn), Array(3).fill('NoOpRecord'))
  world.raft.lose()
  world.pass(3 * IDLE_MS)
  t.equal(world.raft.appended.length, before + 3)
})

t.test('the local broker can re-register immediately after a process crash', async (t) => {
  const world = leading()
  await world.register('run 1')
  await world.heartbeat()
  const duplicate = await world.register('run 2')
  t.equal(duplicate.errorCode, ErrorCode.DUPLICATE_BROKER_REGISTRATION)
  world.raft.lose()
  world.raft.elect()
  t.equal((await world.register('run 2')).errorCode, ErrorCode.NONE)
})

t.test('the local broker is fenced if it does not return', async (t) => {
  const world = leading({ 'metadata.max.idle.interval.ms': '0' })
  await world.register('run 1')
  await world.heartbeat()
  world.raft.lose()
  world.raft.elect()
  world.pass(SESSION_MS - 1)
  t.equal(world.loader.image.brokers.get(1)!.fenced, false)
  world.pass(1)
  t.equal(world.loader.image.brokers.get(1)!.fenced, true)
})

t.test(
  'a remote broker keeps its registration until its session expires on a new controller',
  async (t) => {
    const world = leading()
    await world.register('run 1', 2)
    await world.heartbeat(2)
    world.raft.lose()
    world.raft.elect()
    const refused = await world.register('run 2', 2)
    t.equal(refused.errorCode, ErrorCode.DUPLICATE_BROKER_REGISTRATION)
  },
)

t.test('the number of pending requests is bounded', async (t) => {
  const world = leading()
  await world.register('run 1')
  world.raft.commitsAtOnce = false
  const heartbeats = Array.from({ length: MAX_PENDING_REQUESTS }, () =>
    codeOf(world.register('run 1')),
  )
  t.equal(await codeOf(world.register('run 1')), ErrorCode.REQUEST_TIMED_OUT)
  world.raft.commit()
  t.strictSame(await Promise.all(heartbeats), Array(MAX_PENDING_REQUESTS).fill(undefined))
})

t.test('closing fails the pending requests', async (t) => {
  const world = leading()
  await world.register('run 1')
  world.raft.commitsAtOnce = false
  const waiting = codeOf(world.register('run 1'))
  world.controller.close()
  t.equal(await waiting, ErrorCode.NOT_CONTROLLER)
  t.equal(world.clock.nextDueMs, undefined)
})

t.test('decisions survive a restart of a single-voter quorum', async (t) => {
  const disk = new MemoryDisk(64 * 1024 * 1024)
  disk.makeDirectory('/data')
  const open = () => {
    const random = seededRandom(1)
    const shared = { disk, clock: systemClock, random, logDirectory: '/data' }
    return openQuorum({
      disk,
      directory: `/data/${METADATA_DIRECTORY}`,
      log: openMetadataLog(shared),
      key: { id: 1, directoryId: uuid('directory') },
      configuredVoters: ['1@localhost:9093'],
      clocks: systemClocks,
      random,
      logger: silentLogger,
      onFault: (error) => {
        throw error
      },
    })
  }
  const first = new World(await open())
  await until(() => first.controller.isActive)
  await first.register('run 1')
  await first.heartbeat()
  const { topicId } = (await first.create('orders')).topics[0]!
  first.controller.close()
  await first.raft.close()

  const second = new World(await open())
  await until(() => second.controller.isActive)
  t.equal(second.loader.image.topicsByName.get('orders')!.id, topicId)
  t.equal((await second.register('run 2')).errorCode, ErrorCode.NONE)
  await second.heartbeat()
  t.equal((await second.create('orders')).topics[0]!.errorCode, ErrorCode.TOPIC_ALREADY_EXISTS)
  assertMatch(t, second.loader.image.topicsByName.get('orders')!.partitions.get(0), {
    leader: 1,
    isr: [1],
  })
  second.controller.close()
  await second.raft.close()
  t.strictSame([...first.faults, ...second.faults], [])
})
