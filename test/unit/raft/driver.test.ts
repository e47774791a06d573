import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { SimulatedDisk } from '../../../src/env/simulated/simulated-disk.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  type CommittedBatch,
  type LeaderAndEpoch,
  NotLeaderError,
  type OffsetAndEpoch,
  type RaftListener,
  type Snapshot,
} from '../../../src/raft/client.ts'
import type { RaftResponse } from '../../../src/raft/core/messages.ts'
import type { RaftDriver } from '../../../src/raft/driver.ts'
import { METADATA_DIRECTORY, openQuorum, type QuorumOptions } from '../../../src/raft/quorum.ts'
import { buildDataBatch, entryBatches, readControlState } from '../../../src/raft/records.ts'
import { snapshotFileName } from '../../../src/raft/snapshot-files.ts'
import { openMetadataLog } from '../../support/metadata-log.ts'
import { beginQuorumEpoch, fetchResponse } from '../../support/raft/core/replica-fixture.ts'

const LOG_DIRECTORY = '/data'
const DIRECTORY = `${LOG_DIRECTORY}/${METADATA_DIRECTORY}`

/** Records listener events as text. */
class Recorder implements RaftListener {
  readonly events: string[] = []

  handleLoadSnapshot(snapshot: Snapshot): void {
    const records = [...snapshot.batches()].flat().map(String)
    this.events.push(`snapshot ${snapshot.id.offset}: ${records}`)
  }

  handleCommit(batch: CommittedBatch): void {
    this.events.push(`${batch.baseOffset}: ${batch.records.map(String)}`)
  }

  handleLeaderChange({ leaderId, epoch }: LeaderAndEpoch): void {
    this.events.push(`leader ${leaderId} of epoch ${epoch}`)
  }
}

/** A quorum of one on a simulated machine. */
class Machine {
  readonly clock = new VirtualClock(1_700_000_000_000)
  readonly disk = new SimulatedDisk(seededRandom(1))
  readonly faults: Error[] = []

  constructor() {
    const disk = this.disk.mount(this.clock)
    disk.makeDirectory(LOG_DIRECTORY)
    disk.syncDirectory('/')
  }

  async start(retentionBytes = 1_000_000, more: Partial<QuorumOptions> = {}): Promise<RaftDriver> {
    const { clock } = this
    const disk = this.disk.mount(clock)
    const random = seededRandom(2)
    let driver: RaftDriver | undefined
    void openQuorum({
      disk,
      directory: DIRECTORY,
      log: openMetadataLog({ disk, clock, random, logDirectory: LOG_DIRECTORY }),
      key: { id: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAA' },
      clocks: { logical: clock, pacing: clock },
      random,
      logger: silentLogger,
      configuredVoters: ['1@localhost:9093'],
      retention: { bytes: retentionBytes, ms: 3_600_000 },
      onFault: (error) => this.faults.push(error),
      ...more,
    }).then((opened) => {
      driver = opened
    })
    await this.until(() => driver !== undefined)
    return driver!
  }

  /** Runs timers until the condition holds. */
  async until(condition: () => boolean): Promise<void> {
    for (let events = 0; !condition(); events++) {
      if (events > 10_000) throw new Error('the condition was not met after 10000 events')
      this.clock.runNext()
      await new Promise((resolve) => setImmediate(resolve))
    }
  }

  async started(retentionBytes?: number): Promise<RaftDriver> {
    const driver = await this.start(retentionBytes)
    await this.until(() => driver.highWatermark === driver.logEndOffset)
    return driver
  }
}

const bytes = (...texts: string[]) => texts.map((text) => Buffer.from(text))

t.test('a record is committed only after it is on disk', async (t) => {
  const machine = new Machine()
  const driver = await machine.started()
  const recorder = new Recorder()
  driver.register(recorder)
  t.equal(driver.scheduleAppend(1, bytes('a')), 1)
  t.strictSame(recorder.events, ['leader 1 of epoch 1'])
  await machine.until(() => recorder.events.length === 2)
  t.strictSame(recorder.events, ['leader 1 of epoch 1', '1: a'])

  driver.stop()
  const again = await machine.started()
  const late = new Recorder()
  again.register(late)
  await machine.until(() => late.events.length === 2)
  t.strictSame(late.events, ['1: a', `leader 1 of epoch ${again.leaderAndEpoch.epoch}`])
})

t.test('a leader is notified only after it has seen all records before its epoch', async (t) => {
  const machine = new Machine()
  const first = await machine.started()
  first.scheduleAppend(1, bytes('a'))
  await machine.until(() => first.highWatermark === 2)
  first.stop()
  const driver = await machine.start()
  const recorder = new Recorder()
  driver.register(recorder)
  await machine.until(() => recorder.events.some((line) => line.startsWith('leader 1')))
  t.ok(
    recorder.events.indexOf('1: a') <
      recorder.events.findIndex((line) => line.startsWith('leader 1')),
  )
})

t.test('a leader is notified only after a record of its own epoch is committed', async (t) => {
  const machine = new Machine()
  const driver = await machine.start()
  const committed: (number | undefined)[] = []
  driver.register({
    handleLoadSnapshot: () => {},
    handleCommit: () => {},
    handleLeaderChange: ({ leaderId }) => {
      if (leaderId === 1) committed.push(driver.highWatermark)
    },
  })
  await machine.until(() => committed.length > 0)
  t.strictSame(committed, [1])
})

t.test('batches are delivered whole and in append order', async (t) => {
  const machine = new Machine()
  const driver = await machine.started()
  const recorder = new Recorder()
  driver.register(recorder)
  driver.scheduleAppend(1, bytes('a', 'b'))
  driver.scheduleAppend(1, bytes('c'))
  await machine.until(() => driver.highWatermark === 4)
  t.strictSame(recorder.events.slice(1), ['1: a,b', '3: c'])
  driver.unregister(recorder)
  driver.scheduleAppend(1, bytes('d'))
  await machine.until(() => driver.highWatermark === 5)
  t.equal(recorder.events.length, 3, 'an unregistered listener receives nothing')
})

t.test('a listener can append from within a callback', async (t) => {
  const machine = new Machine()
  const driver = await machine.started()
  const recorder = new Recorder()
  driver.register({
    handleLoadSnapshot: () => {},
    handleLeaderChange: () => {},
    handleCommit: ({ baseOffset }) => {
      if (baseOffset < 3) driver.scheduleAppend(1, bytes(`after ${baseOffset}`))
    },
  })
  driver.register(recorder)
  driver.scheduleAppend(1, bytes('a'))
  await machine.until(() => driver.highWatermark === 4)
  t.strictSame(recorder.events.slice(1), ['1: a', '2: after 1', '3: after 2'])
})

t.test('invalid appends are rejected', async (t) => {
  const driver = await new Machine().started()
  t.throws(() => driver.scheduleAppend(0, bytes('a')), NotLeaderError)
  t.throws(() => driver.scheduleAppend(1, []), RangeError)
  t.throws(() => driver.scheduleAppend(1, [Buffer.alloc(9 * 1024 * 1024)]), RangeError)
})

t.test('a single voter that resigns is elected again in a new epoch', async (t) => {
  const machine = new Machine()
  const driver = await machine.started()
  driver.resign(1)
  t.equal(driver.leaderAndEpoch.leaderId, -1)
  await machine.until(() => driver.leaderAndEpoch.leaderId === 1)
  t.ok(driver.leaderAndEpoch.epoch > 1)
})

t.test('a snapshot replaces the log before it', async (t) => {
  const machine = new Machine()
  const driver = await machine.started(10)
  driver.scheduleAppend(1, bytes('a', 'b'))
  await machine.until(() => driver.highWatermark === 3)
  for (const [offset, text] of [
    [2, 'a'],
    [3, 'a+b'],
  ] as const) {
    const writer = driver.createSnapshot({ offset, epoch: 1 }, 5)!
    writer.append(bytes(text))
    let frozen = false
    void writer.freeze().then(() => {
      frozen = true
    })
    await machine.until(() => frozen)
  }
  t.strictSame(driver.latestSnapshotId, { offset: 3, epoch: 1 })
  t.equal(driver.core.log.startOffset, 3, 'the log exceeded its retention size')
  t.equal(driver.createSnapshot({ offset: 3, epoch: 1 }, 5), undefined)
  t.throws(() => driver.createSnapshot({ offset: 9, epoch: 1 }, 5), RangeError)

  driver.stop()
  const again = await machine.started()
  const recorder = new Recorder()
  again.register(recorder)
  t.equal(recorder.events[0], 'snapshot 3: a+b')
})

t.test('a snapshot that completes during a truncation is harmless', async (t) => {
  const machine = new Machine()
  let respond: ((response: RaftResponse) => void) | undefined
  const driver = await machine.start(10, {
    configuredVoters: ['1@localhost:9093', '2@localhost:9095'],
    transport: () => ({
      addressOf: () => undefined,
      close: () => {},
      send: (_to, request, done) => {
        if (request.type === 'Fetch' && request.epoch === 1) respond = done
      },
    }),
  })
  const batches = ['a', 'b', 'c'].flatMap((text, baseOffset) =>
    entryBatches(buildDataBatch(bytes(text), { baseOffset, epoch: 1, timestampMs: 0 })),
  )
  driver.handleRequest(beginQuorumEpoch({ epoch: 1, leaderId: 2, voterId: 1 }), () => {})
  await machine.until(() => respond !== undefined)
  respond!(fetchResponse({ batches, highWatermark: 2 }))
  await machine.until(() => driver.highWatermark === 2)

  await machine.until(() => !driver.core.log.appending)
  const frozen: number[] = []
  for (const offset of [1, 2]) {
    const writer = driver.createSnapshot({ offset, epoch: 1 }, 5)!
    void writer.freeze().then(() => frozen.push(offset))
    if (offset === 1) await machine.until(() => frozen.length === 1)
  }
  machine.disk.behaviour = { slowestMs: 1_000, failure: 0 }
  respond!(fetchResponse({ divergingEpoch: { offset: 2, epoch: 1 } }))
  await machine.until(() => frozen.length === 2)
  t.equal(driver.core.log.startOffset, 0, 'the truncation is still running')
  await machine.until(() => driver.core.log.startOffset === 2)
  t.strictSame(machine.faults, [])
})

t.test('a disk failure stops the replica and is reported once', async (t) => {
  const machine = new Machine()
  const driver = await machine.started()
  machine.disk.behaviour = { slowestMs: 1, failure: 1 }
  driver.scheduleAppend(1, bytes('a'))
  await machine.until(() => machine.faults.length > 0)
  t.equal(machine.faults.length, 1)
  t.match(machine.faults[0]!.message, /simulated disk failed/)
  t.equal(driver.highWatermark, 1)
})

t.test('an unreadable quorum-state prevents startup', async (t) => {
  const machine = new Machine()
  const disk = machine.disk.mount(machine.clock)
  disk.makeDirectory(DIRECTORY)
  disk.writeFile(`${DIRECTORY}/quorum-state`, Buffer.from('{'))
  const random = seededRandom(2)
  const opening = openQuorum({
    disk,
    directory: DIRECTORY,
    log: openMetadataLog({ disk, clock: machine.clock, random, logDirectory: LOG_DIRECTORY }),
    key: { id: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAA' },
    clocks: { logical: machine.clock, pacing: machine.clock },
    random,
    logger: silentLogger,
    configuredVoters: ['1@localhost:9093'],
    onFault: () => {},
  })
  await t.rejects(opening, /quorum-state cannot be read/)
})

t.test(
  'after a kraft.version upgrade the log stores the voters, also across restarts',
  async (t) => {
    const machine = new Machine()
    const key = { id: 1, directoryId: 'XhDKrFzwsGCEbO_ZjhDVpA' }
    const driver = await machine.start(undefined, { key })
    await machine.until(() => driver.highWatermark === driver.logEndOffset)
    t.equal(driver.core.kraftVersion, 0)
    const { offset, committed } = driver.changeVoters({ type: 'upgrade' })
    t.equal(driver.core.kraftVersion, 1, 'takes effect before the commit')
    await machine.until(() => driver.highWatermark === offset! + 1)
    await committed
    t.equal(
      driver.changeVoters({ type: 'upgrade' }).offset,
      undefined,
      'a second upgrade writes nothing',
    )
    driver.stop()
    t.throws(() => driver.changeVoters({ type: 'upgrade' }), {
      code: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    })
    const again = await machine.start(undefined, { key, configuredVoters: ['7@elsewhere:9093'] })
    t.strictSame([again.core.kraftVersion, again.voters.ids()], [1, [1]])
    t.ok(again.voters.has(key))
    t.notOk(again.voters.has({ ...key, directoryId: '0tvfZ6zmQQlNWHAUfVpw9g' }))
  },
)

t.test('a snapshot contains the voter set at its offset', async (t) => {
  const machine = new Machine()
  const key = { id: 1, directoryId: 'XhDKrFzwsGCEbO_ZjhDVpA' }
  const driver = await machine.start(undefined, { key })
  driver.scheduleAppend(1, bytes('a'))
  const { offset } = driver.changeVoters({ type: 'upgrade' })
  await machine.until(() => driver.highWatermark === offset! + 1)
  const ids = [2, offset! + 1].map((end) => ({ offset: end, epoch: 1 }))
  for (const id of ids) {
    const frozen = driver.createSnapshot(id, Math.floor(machine.clock.now()))!.freeze()
    await machine.until(() => driver.latestSnapshotId?.offset === id.offset)
    await frozen
  }
  driver.stop()
  const disk = machine.disk.mount(machine.clock)
  const votersIn = (id: OffsetAndEpoch) => {
    const file = disk.readFile(`${DIRECTORY}/${snapshotFileName(id)}`)!
    return readControlState(entryBatches(file)).voters?.ids()
  }
  t.strictSame(ids.map(votersIn), [undefined, [1]])
})
