import { t } from '#tap'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { systemClock, systemClocks } from '../../../src/env/time/clock.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { decodeRecord, encodeRecord, type NewRecord } from '../../../src/metadata/record.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { METADATA_DIRECTORY, openQuorum } from '../../../src/raft/quorum.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { openMetadataLog } from '../../support/metadata-log.ts'
import { until } from '../../support/until.ts'
import { activeController, codeOf } from './active-controller.ts'
import { SESSION_MS, uuid } from './cluster.ts'
import { ControllerFixture, MAX_PENDING_REQUESTS } from './controller-fixture.ts'
import { FakeRaft } from './fake-raft.ts'

/** `metadata.max.idle.interval.ms` */
const IDLE_MS = 500
/** `leader.imbalance.check.interval.seconds` and `unclean.leader.election.interval.ms` */
const ELECTIONS_MS = 300_000

const typesIn = (batch: readonly Buffer[] | undefined): string[] =>
  (batch ?? []).map((record) => decodeRecord(record).type)

t.test('an empty log is bootstrapped as in Apache Kafka', async (t) => {
  const { raft, loader } = activeController()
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
  const fixture = activeController()
  await fixture.register('run 1')
  await fixture.heartbeat()
  fixture.raft.autoCommit = false
  let hasResponded = false
  const created = fixture.create('orders').then((response) => {
    hasResponded = true
    return response
  })
  await new Promise((resolve) => setImmediate(resolve))
  t.equal(hasResponded, false)
  t.notOk(fixture.loader.image.topicsByName.has('orders'))
  fixture.raft.commit()
  t.equal((await created).topics[0]!.errorCode, 0)
  t.ok(fixture.loader.image.topicsByName.has('orders'))
})

t.test('decisions see uncommitted records, and even error responses wait for them', async (t) => {
  const fixture = activeController()
  await fixture.register('run 1')
  await fixture.heartbeat()
  fixture.raft.autoCommit = false
  const responses: string[] = []
  const first = fixture.create('orders').then(() => responses.push('created'))
  const second = fixture.create('orders').then(({ topics }) => {
    t.equal(topics[0]!.errorCode, ErrorCode.TOPIC_ALREADY_EXISTS)
    responses.push('refused')
  })
  await new Promise((resolve) => setImmediate(resolve))
  t.strictSame(responses, [])
  fixture.raft.commit()
  await Promise.all([first, second])
  t.strictSame(responses, ['created', 'refused'])
})

t.test('a metadata listener can send a request from within a commit', async (t) => {
  const fixture = new ControllerFixture(new FakeRaft())
  fixture.raft.autoCommit = true
  const responses: Promise<unknown>[] = []
  fixture.loader.install({
    onMetadataUpdate: ({ createdTopics }) => {
      const names = createdTopics.map(({ name }) => name)
      if (!names.includes('orders')) return
      fixture.raft.autoCommit = false
      responses.push(fixture.create('more'), fixture.create('more'))
    },
  })
  fixture.raft.elect()
  await fixture.register('run 1')
  await fixture.heartbeat()
  await fixture.create('orders')
  fixture.raft.commit()
  assertMatch(t, await Promise.all(responses), [
    { topics: [{ errorCode: 0 }] },
    { topics: [{ errorCode: ErrorCode.TOPIC_ALREADY_EXISTS }] },
  ])
  const { errorCode } = (await fixture.create('orders')).topics[0]!
  t.equal(errorCode, ErrorCode.TOPIC_ALREADY_EXISTS)
})

t.test('a request before the first election gets a retriable error', async (t) => {
  const fixture = new ControllerFixture(new FakeRaft())
  t.equal(await codeOf(fixture.create('orders')), ErrorCode.NOT_CONTROLLER)
  t.equal(fixture.controller.isActive, false)
})

t.test('uncommitted decisions are discarded when leadership is lost', async (t) => {
  const fixture = activeController()
  await fixture.register('run 1')
  await fixture.heartbeat()
  fixture.raft.autoCommit = false
  const lost = codeOf(fixture.create('lost'))
  fixture.raft.loseLeadership()
  t.equal(await lost, ErrorCode.NOT_CONTROLLER)
  t.equal(await codeOf(fixture.create('late')), ErrorCode.NOT_CONTROLLER)

  fixture.raft.elect()
  fixture.raft.autoCommit = true
  await fixture.register('run 1')
  t.equal((await fixture.create('lost')).topics[0]!.errorCode, 0, 'the name is free')
})

t.test('an append fails when another node has become leader', async (t) => {
  const fixture = activeController()
  await fixture.register('run 1')
  fixture.raft.stepDown()
  t.equal(await codeOf(fixture.register('run 1', 2)), ErrorCode.NOT_CONTROLLER)
  t.strictSame(fixture.faults, [])
})

t.test('a non-empty log is not bootstrapped again', async (t) => {
  const fixture = new ControllerFixture(new FakeRaft())
  const record: NewRecord = {
    type: 'FeatureLevelRecord',
    version: 0,
    data: { name: 'metadata.version', featureLevel: 25 },
  }
  fixture.raft.replicate([encodeRecord(record)])
  fixture.raft.elect()
  t.strictSame(fixture.raft.appended, [])
  t.equal(fixture.controller.isActive, true)
  const { errorCode } = await fixture.request('AllocateProducerIds', {
    brokerId: 1,
    brokerEpoch: 1,
  })
  t.equal(errorCode, ErrorCode.STALE_BROKER_EPOCH, 'nothing to wait for')
})

t.test(
  'an unfinished metadata transaction of the previous leader is aborted (KIP-868)',
  async (t) => {
    const fixture = new ControllerFixture(new FakeRaft())
    const begun: NewRecord[] = [
      { type: 'BeginTransactionRecord', version: 0, data: { name: 'Bootstrap records' } },
      { type: 'FeatureLevelRecord', version: 0, data: { name: 'group.version', featureLevel: 1 } },
    ]
    fixture.raft.replicate(begun.map(encodeRecord))
    t.ok(fixture.loader.inTransaction)
    fixture.raft.autoCommit = true
    fixture.raft.elect()
    t.strictSame(typesIn(fixture.raft.appended[0]).slice(0, 3), [
      'AbortTransactionRecord',
      'BeginTransactionRecord',
      'FeatureLevelRecord',
    ])
    t.equal(fixture.loader.inTransaction, false)
    t.equal(fixture.loader.image.features.get('metadata.version'), 30)
    t.strictSame(fixture.faults, [])
  },
)

t.test('a broker is fenced when its session expires', async (t) => {
  const fixture = activeController({ 'metadata.max.idle.interval.ms': '0' })
  const electionsDueMs = fixture.clock.now() + ELECTIONS_MS
  await fixture.register('run 1')
  await fixture.heartbeat()
  await fixture.create('orders')
  fixture.advance(SESSION_MS - 1)
  t.equal(fixture.loader.image.brokers.get(1)!.fenced, false)
  await fixture.heartbeat()
  fixture.advance(SESSION_MS - 1)
  t.equal(fixture.loader.image.brokers.get(1)!.fenced, false)
  fixture.advance(1)
  t.equal(fixture.loader.image.brokers.get(1)!.fenced, true)
  t.match(fixture.loader.image.topicsByName.get('orders')!.partitions.get(0), { leader: -1 })
  t.equal(fixture.clock.nextDueMs, electionsDueMs, 'no session to wait for')
})

t.test('a suspended controller renews broker sessions instead of fencing', async (t) => {
  const clock = new VirtualClock(1_000_000)
  let sleptMs = 0
  const suspendedClock = {
    now: () => clock.now(),
    monotonicMs: () => clock.monotonicMs() + sleptMs,
    after: (delayMs: number, callback: () => void) => clock.after(delayMs, callback),
  }
  const properties = { 'metadata.max.idle.interval.ms': '0' }
  const fixture = new ControllerFixture(new FakeRaft(), properties, suspendedClock)
  fixture.raft.autoCommit = true
  fixture.raft.elect()
  await fixture.register('run 1')
  await fixture.heartbeat()
  sleptMs = 3_600_000
  clock.runNext()
  t.equal(fixture.loader.image.brokers.get(1)!.fenced, false)
  clock.runNext()
  t.equal(
    fixture.loader.image.brokers.get(1)!.fenced,
    true,
    'fenced when the renewed session expires',
  )
})

t.test('a stalled controller processes queued heartbeats before fencing', async (t) => {
  const clock = new VirtualClock(1_000_000)
  let stalledMs = 0
  const busy = {
    now: () => clock.now(),
    monotonicMs: () => clock.monotonicMs() + stalledMs,
    after: (delayMs: number, callback: () => void) => clock.after(delayMs, callback),
  }
  const properties = { 'metadata.max.idle.interval.ms': '0' }
  const fixture = new ControllerFixture(new FakeRaft(), properties, busy)
  fixture.raft.autoCommit = true
  fixture.raft.elect()
  await fixture.register('run 1')
  await fixture.heartbeat()
  stalledMs = 500
  clock.runNext()
  t.equal(fixture.loader.image.brokers.get(1)!.fenced, false)
  await fixture.heartbeat()
  clock.advanceTo(clock.now() + 100)
  t.equal(fixture.loader.image.brokers.get(1)!.fenced, false, 'a heartbeat was queued')
  stalledMs += 500
  clock.runNext()
  t.equal(fixture.loader.image.brokers.get(1)!.fenced, false)
  clock.runNext()
  t.equal(fixture.loader.image.brokers.get(1)!.fenced, true, 'no heartbeat was queued')
})

t.test('an idle log advances with no-op records (KIP-835)', async (t) => {
  const fixture = activeController()
  const before = fixture.raft.appended.length
  fixture.advance(3 * IDLE_MS)
  t.strictSame(fixture.raft.appended.slice(before).flatMap(typesIn), Array(3).fill('NoOpRecord'))
  fixture.raft.loseLeadership()
  fixture.advance(3 * IDLE_MS)
  t.equal(fixture.raft.appended.length, before + 3)
})

t.test('the local broker can re-register immediately after a process crash', async (t) => {
  const fixture = activeController()
  await fixture.register('run 1')
  await fixture.heartbeat()
  const duplicate = await fixture.register('run 2')
  t.equal(duplicate.errorCode, ErrorCode.DUPLICATE_BROKER_REGISTRATION)
  fixture.raft.loseLeadership()
  fixture.raft.elect()
  t.equal((await fixture.register('run 2')).errorCode, ErrorCode.NONE)
})

t.test('the local broker is fenced if it does not return', async (t) => {
  const fixture = activeController({ 'metadata.max.idle.interval.ms': '0' })
  await fixture.register('run 1')
  await fixture.heartbeat()
  fixture.raft.loseLeadership()
  fixture.raft.elect()
  fixture.advance(SESSION_MS - 1)
  t.equal(fixture.loader.image.brokers.get(1)!.fenced, false)
  fixture.advance(1)
  t.equal(fixture.loader.image.brokers.get(1)!.fenced, true)
})

t.test(
  'a remote broker keeps its registration until its session expires on a new controller',
  async (t) => {
    const fixture = activeController()
    await fixture.register('run 1', 2)
    await fixture.heartbeat(2)
    fixture.raft.loseLeadership()
    fixture.raft.elect()
    const refused = await fixture.register('run 2', 2)
    t.equal(refused.errorCode, ErrorCode.DUPLICATE_BROKER_REGISTRATION)
  },
)

t.test('the number of pending requests is bounded', async (t) => {
  const fixture = activeController()
  await fixture.register('run 1')
  fixture.raft.autoCommit = false
  const heartbeats = Array.from({ length: MAX_PENDING_REQUESTS }, () =>
    codeOf(fixture.register('run 1')),
  )
  t.equal(await codeOf(fixture.register('run 1')), ErrorCode.REQUEST_TIMED_OUT)
  fixture.raft.commit()
  t.strictSame(await Promise.all(heartbeats), Array(MAX_PENDING_REQUESTS).fill(undefined))
})

t.test('closing fails the pending requests', async (t) => {
  const fixture = activeController()
  await fixture.register('run 1')
  fixture.raft.autoCommit = false
  const waiting = codeOf(fixture.register('run 1'))
  fixture.controller.close()
  t.equal(await waiting, ErrorCode.NOT_CONTROLLER)
  t.equal(fixture.clock.nextDueMs, undefined)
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
  const first = new ControllerFixture(await open())
  await until(() => first.controller.isActive)
  await first.register('run 1')
  await first.heartbeat()
  const { topicId } = (await first.create('orders')).topics[0]!
  first.controller.close()
  await first.raft.close()

  const second = new ControllerFixture(await open())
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
