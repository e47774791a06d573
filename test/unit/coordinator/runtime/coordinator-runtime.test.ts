import { t } from '#tap'
import { groupTombstone, offsetTombstone } from '../../../../src/coordinator/group/group-records.ts'
import {
  MAX_UNCOMMITTED_RECORDS,
  MAX_WAITING_FOR_COMMIT,
} from '../../../../src/coordinator/runtime/partition-coordinator.ts'
import {
  type CoordinatorRecord,
  encodeCoordinatorRecords,
} from '../../../../src/coordinator/runtime/record.ts'
import { EMPTY_OUTCOME } from '../../../../src/coordinator/runtime/state-machine.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.ts'
import { groupRecords } from '../../../../src/protocol/record-types.ts'
import {
  buildBatch,
  buildEndTxnMarker,
  ControlRecordType,
} from '../../../../src/protocol/records/index.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { settle, TrackedRequest } from '../tracked-request.ts'
import { COMMIT_TIMEOUT_MS, startJournal as start } from './journal.ts'
import { MemoryCoordinatorLog } from './memory-coordinator-log.ts'

const timer = (name: string) => ({ kind: 'journal', name, key: 'k' })

t.test('an operation is appended and applied, and responds after the commit', async (t) => {
  const { log, journal, write } = start()
  log.holdsAppends = true
  const [first, second] = [write('a', 'b'), write('c')]
  await settle()
  t.strictSame(journal().lines, ['loaded', '0 a', '1 b', '2 c'])
  t.equal(first.isSettled, false, 'the response waits for the high watermark')
  log.completeAppends()
  await settle()
  t.strictSame([first.response, second.response], [1, 3], 'the second operation sees the first')
})

t.test(
  'an operation without records responds once the state that it saw is committed',
  async (t) => {
    const { log, runtime, write } = start()
    log.holdsCommits = true
    write('a')
    const count = new TrackedRequest(runtime.run(0, (machine) => machine.count()))
    await settle()
    t.equal(count.isSettled, false)
    log.commit()
    await settle()
    t.equal(count.response, 2)
  },
)

t.test('an immediate outcome responds before its records are committed', async (t) => {
  const { log, runtime } = start()
  log.holdsCommits = true
  const completions: unknown[] = []
  const completed = (error: unknown) => completions.push(error)
  const immediate = { isImmediate: true, completed }
  t.equal(await runtime.run(0, (machine) => ({ ...machine.write('a'), ...immediate })), 1)
  t.strictSame(completions, [])
  t.equal(await runtime.run(0, (machine) => ({ ...machine.count(), ...immediate })), 2)
  log.commit()
  t.strictSame(completions, [null, null])
})

t.test('a read sees the committed records, and does not wait for others', async (t) => {
  const { log, runtime, write } = start()
  const read = () => runtime.read(0, ({ committed }) => committed.join())
  log.holdsCommits = true
  write('a', 'b')
  write('c')
  t.equal(await read(), '')
  log.commit(2)
  t.equal(await read(), 'a,b')
  t.strictSame(await runtime.readAll(({ committed }) => committed.join()), ['a,b'])
  log.commit()
  t.equal(await read(), 'a,b,c')
})

t.test('a read waits for the write in flight of a partition without other replicas', async (t) => {
  const { log, runtime, write } = start()
  log.isReplicated = false
  log.holdsAppends = true
  write('a')
  const read = new TrackedRequest(runtime.read(0, ({ committed }) => committed.join()))
  await settle()
  t.equal(read.isSettled, false)
  log.completeAppends()
  await settle()
  t.equal(read.response, 'a')
})

t.test('a read or an immediate outcome waits until the loaded records are committed', async (t) => {
  const { log, runtime, write, pacing } = start()
  const read = () => new TrackedRequest(runtime.read(0, ({ committed }) => committed.join()))
  const elect = async (leaderEpoch: number) => {
    runtime.resign(0)
    runtime.elect(0, leaderEpoch, log)
    await runtime.allLoaded()
  }
  log.holdsCommits = true
  write('a')
  await elect(2)
  const late = read()
  pacing.advance(COMMIT_TIMEOUT_MS)
  const deposed = read()
  await elect(3)
  write('b')
  const served = read()
  const immediate = new TrackedRequest(
    runtime.run(0, (machine) => ({ ...machine.count(), isImmediate: true })),
  )
  await settle()
  t.equal(immediate.isSettled, false)
  log.commit(1)
  await settle()
  t.equal(late.errorCode, ErrorCode.REQUEST_TIMED_OUT)
  t.equal(deposed.errorCode, ErrorCode.NOT_COORDINATOR)
  t.equal(served.response, 'a')
})

t.test('too many uncommitted records fail writes, but no read', async (t) => {
  const { log, runtime, write } = start()
  log.holdsCommits = true
  const names = Array.from({ length: 10_000 }, () => 'a')
  for (let count = 0; count < MAX_UNCOMMITTED_RECORDS; count += names.length) write(...names)
  const refused = write('b')
  t.equal(await runtime.read(0, ({ committed }) => committed.length), 0)
  await settle()
  t.equal(refused.errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE)
  log.commit()
  t.equal(await runtime.read(0, ({ committed }) => committed.length), MAX_UNCOMMITTED_RECORDS)
})

t.test('a rejected append fails only its own operation', async (t) => {
  const { log, journal, write, runtime } = start()
  log.appendError = new KafkaError(ErrorCode.NOT_ENOUGH_REPLICAS)
  const completions: (KafkaError | null)[] = []
  const failing = new TrackedRequest(
    runtime.run(0, (machine) => ({
      ...machine.write('a'),
      completed: (error) => completions.push(error),
    })),
  )
  await settle()
  t.equal(failing.errorCode, ErrorCode.NOT_ENOUGH_REPLICAS)
  t.strictSame(completions, [log.appendError])
  t.strictSame(journal().lines, ['loaded'])
  log.appendError = undefined
  const next = write('b')
  await settle()
  t.equal(next.response, 1)
  t.strictSame(journal().lines, ['loaded', '0 b'])
})

t.test('a batch above the topic size limit is rejected', async (t) => {
  const { log, write } = start()
  log.maxBatchBytes = 100
  const pending = write('a'.repeat(200))
  await settle()
  t.equal(pending.errorCode, ErrorCode.RECORD_LIST_TOO_LARGE)
  t.equal(log.logEndOffset, 0)
})

t.test('an operation that throws appends nothing', async (t) => {
  const { log, runtime } = start()
  const refused = new TrackedRequest(
    runtime.run(0, () => {
      throw new KafkaError(ErrorCode.ILLEGAL_GENERATION)
    }),
  )
  const broken = new TrackedRequest(
    runtime.run(0, () => {
      throw new TypeError('unexpected error')
    }),
  )
  await settle()
  t.equal(refused.errorCode, ErrorCode.ILLEGAL_GENERATION)
  t.equal(broken.errorCode, ErrorCode.UNKNOWN_SERVER_ERROR)
  t.equal(log.logEndOffset, 0)
})

t.test('an operation that is not committed in time fails', async (t) => {
  const { log, pacing, write } = start()
  log.holdsCommits = true
  const pending = write('a')
  pacing.advance(COMMIT_TIMEOUT_MS - 1)
  await settle()
  t.equal(pending.isSettled, false)
  pacing.advance(1)
  await settle()
  t.equal(pending.errorCode, ErrorCode.REQUEST_TIMED_OUT)
})

t.test('a disk failure unloads the coordinator', async (t) => {
  const { log, runtime, write, journal } = start()
  const machine = journal()
  log.holdsAppends = true
  const pending = [write('a'), write('b')]
  log.completeAppends(new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR))
  await settle()
  for (const { errorCode } of pending) t.equal(errorCode, ErrorCode.NOT_COORDINATOR)
  t.equal(machine.lines.at(-1), 'unloaded NOT_COORDINATOR')
  t.strictSame([...runtime.active()], [])
})

t.test('losing leadership fails all pending requests and releases all resources', async (t) => {
  const { log, pacing, logical, runtime, write, journal } = start()
  const machine = journal()
  log.holdsAppends = true
  const appending = write('a')
  machine.context.timers.set(timer('timer'), logical, 1000, () => machine.write('late') as never)
  runtime.resign(0)
  log.completeAppends()
  logical.advance(10_000)
  await settle()
  t.equal(appending.errorCode, ErrorCode.NOT_COORDINATOR)
  t.strictSame(machine.lines, ['loaded', '0 a', 'unloaded NOT_COORDINATOR'])
  const late = runtime.run(0, (m) => m.count())
  await t.rejects(late, { code: ErrorCode.NOT_COORDINATOR })
  t.equal(log.listenerCount, 0)
  t.equal(pacing.pendingTimers + logical.pendingTimers, 0)
})

t.test('a new epoch keeps a running coordinator and reloads a failed one', async (t) => {
  const { log, runtime, journal, write } = start()
  const first = journal()
  runtime.elect(0, 1, log)
  runtime.elect(0, 2, log)
  t.equal(journal(), first)
  log.holdsAppends = true
  write('lost')
  log.completeAppends(new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR))
  t.strictSame([...runtime.active()], [])
  runtime.elect(0, 2, log)
  t.strictSame([...runtime.active()], [])
  runtime.elect(0, 3, log)
  t.not(journal(), first)
})

t.test('timers', async (t) => {
  const { logical, journal } = start()
  const { timers } = journal().context
  const ran: string[] = []
  const note = (name: string) => () => {
    ran.push(name)
    return EMPTY_OUTCOME
  }
  timers.set(timer('a'), logical, 100, note('a'))
  timers.set(timer('b'), logical, 100, note('b'))
  timers.set(timer('a'), logical, 200, note('a, rescheduled'))
  timers.cancel(timer('b'))
  logical.advance(199)
  t.strictSame(ran, [])
  t.equal(timers.has(timer('a')), true)
  logical.advance(1)
  t.strictSame(ran, ['a, rescheduled'])
  t.equal(timers.has(timer('a')), false)
})

t.test('operations are rejected while too many await their commit', async (t) => {
  const { log, runtime, journal } = start()
  log.holdsCommits = true
  const request = () => new TrackedRequest(runtime.run(0, (machine) => machine.write('a')))
  const waiting = Array.from({ length: MAX_WAITING_FOR_COMMIT }, request)
  const refused = request()
  journal().context.schedule('own', 'internal write', () => ({
    ...journal().write('own'),
    response: undefined,
  }))
  await settle()
  t.equal(refused.errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE)
  t.equal(log.logEndOffset, MAX_WAITING_FOR_COMMIT + 1, 'internal operations still run')
  t.equal(
    waiting.some(({ isSettled }) => isSettled),
    false,
  )
  log.commit()
  await settle()
  t.equal(
    waiting.every(({ isSettled }) => isSettled),
    true,
  )
  const accepted = request()
  log.commit()
  await settle()
  t.equal(accepted.errorCode, undefined)
})

t.test('a log is loaded slice by slice', async (t) => {
  const log = new MemoryCoordinatorLog()
  const names = Array.from({ length: 40 }, (_, index) => `${index}`.padEnd(10_000, '.'))
  for (const name of names) log.add(batchOf(groupTombstone(name)))
  const { pacing, runtime, journal } = start(log)
  const early = new TrackedRequest(runtime.run(0, (machine) => machine.count()))
  await settle()
  t.equal(early.errorCode, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
  t.equal(runtime.isLoading(0), true)
  while (runtime.isLoading(0)) {
    pacing.advance(1)
    await settle()
  }
  t.ok(log.reads > 3)
  t.equal(journal().lines.length, names.length + 1)
  t.equal(journal().lines.at(-1), 'loaded')
})

t.test('loading skips the records that are deleted while it runs', async (t) => {
  const log = new MemoryCoordinatorLog()
  for (let i = 0; i < 40; i++) log.add(batchOf(groupTombstone(`${i}`.padEnd(10_000, '.'))))
  const { pacing, runtime, journal } = start(log)
  t.ok(runtime.isLoading(0))
  log.deleteBefore(39)
  while (runtime.isLoading(0)) {
    pacing.advance(1)
    await settle()
  }
  assertMatch(t, journal().lines.slice(-2), [/^39 39\./, 'loaded'])
})

t.test('logs are loaded one after the other', async (t) => {
  const logs = [0, 1, 2].map((index) => {
    const log = new MemoryCoordinatorLog()
    for (let i = 0; i < 20; i++) log.add(batchOf(groupTombstone(`${index}`.padEnd(10_000, '.'))))
    return log
  })
  const { pacing, runtime } = start(logs[0])
  runtime.elect(1, 1, logs[1]!)
  runtime.elect(2, 1, logs[2]!)
  runtime.elect(3, 1, new MemoryCoordinatorLog())
  t.equal(runtime.isLoading(3), false, 'an empty log loads immediately')
  runtime.resign(1)
  const order: string[] = []
  for (let turn = 0; order.length < 2; turn++) {
    if (turn > 20) throw new Error('loading did not finish')
    await settle()
    for (const partition of [0, 2]) {
      if (!runtime.isLoading(partition) && !order.includes(`${partition}`)) {
        order.push(`${partition}`)
      }
    }
    pacing.advance(1)
  }
  t.strictSame(order, ['0', '2'])
  t.equal(logs[1]!.reads, 0)
})

t.test('resigning during loading stops the load', async (t) => {
  const log = new MemoryCoordinatorLog()
  for (let i = 0; i < 40; i++) log.add(batchOf(groupTombstone(`${i}`.padEnd(10_000, '.'))))
  const { pacing, runtime } = start(log)
  const { reads } = log
  t.ok(runtime.isLoading(0))
  runtime.resign(0)
  pacing.advance(1)
  await settle()
  t.equal(log.reads, reads)
  t.equal(pacing.pendingTimers, 0)
})

t.test('a failed read is logged unless the coordinator has resigned', async (t) => {
  for (const resigns of [false, true]) {
    const log = new MemoryCoordinatorLog()
    log.add(batchOf(groupTombstone('a')))
    Object.assign(log, {
      read: () => Promise.reject(new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR)),
    })
    const errors: string[] = []
    const { runtime } = start(log, { ...silentLogger, error: (_, text) => errors.push(text) })
    if (resigns) runtime.resign(0)
    await settle()
    t.strictSame(errors, resigns ? [] : ['failed to load the coordinator log'])
  }
})

t.test('loading handles transactions and unknown record types', async (t) => {
  const log = new MemoryCoordinatorLog()
  log.add(batchOf(offsetTombstone('plain', 't', 0)))
  const transactional = { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional: true }
  log.add(buildBatch({ ...transactional, records: [bytesOf(offsetTombstone('inside', 't', 0))] }))
  log.add(
    buildEndTxnMarker({
      type: ControlRecordType.COMMIT,
      producerId: 7,
      producerEpoch: 0,
      coordinatorEpoch: 0,
      timestamp: 0,
    }),
  )
  log.add(buildBatch({ records: [{ key: Buffer.from([0x7f, 0xff]), value: Buffer.alloc(9) }] }))
  log.add(batchOf(groupTombstone('last')))
  const { journal } = start(log)
  await settle()
  t.strictSame(journal().lines, ['0 plain', '1 inside of 7', 'commit 7', '4 last', 'loaded'])
})

t.test('an unreadable log leaves its groups without a coordinator', async (t) => {
  const log = new MemoryCoordinatorLog()
  // A group record with an unknown value version.
  const { key } = bytesOf(groupTombstone('g'))
  log.add(buildBatch({ records: [{ key, value: Buffer.from([0, 99]) }] }))
  const { runtime } = start(log)
  await settle()
  const pending = new TrackedRequest(runtime.run(0, (machine) => machine.count()))
  await settle()
  t.equal(pending.errorCode, ErrorCode.NOT_COORDINATOR)
})

const bytesOf = (record: CoordinatorRecord) => encodeCoordinatorRecords(groupRecords, [record])[0]!

function batchOf(record: CoordinatorRecord): Buffer {
  return buildBatch({ records: [bytesOf(record)] })
}

t.test('a failed internal write is logged by its cause', async (t) => {
  const warningsAfter = async (code: ErrorCode): Promise<string[]> => {
    const warnings: string[] = []
    const warn = (fields: object) => warnings.push('err' in fields ? 'stack trace' : 'reason')
    const { log, journal } = start(undefined, { ...silentLogger, warn })
    log.appendError = new KafkaError(code)
    journal().context.schedule('own', 'internal write', () => ({
      ...journal().write('a'),
      response: undefined,
    }))
    await settle()
    return warnings
  }
  t.strictSame(await warningsAfter(ErrorCode.NOT_LEADER_OR_FOLLOWER), [])
  t.strictSame(await warningsAfter(ErrorCode.NOT_ENOUGH_REPLICAS), ['reason'])
  t.strictSame(await warningsAfter(ErrorCode.CORRUPT_MESSAGE), ['stack trace'])
})

t.test(
  'a wait for the pending commits ends with them, and is skipped while they are stalled',
  async (t) => {
    const { log, runtime, write, pacing } = start()
    t.strictSame(runtime.pendingCommits(), [])
    log.holdsCommits = true
    write('a')
    const committed = new TrackedRequest(Promise.all(runtime.pendingCommits()))
    await settle()
    t.equal(committed.isSettled, false)
    log.commit()
    write('b')
    const [stalled] = runtime.pendingCommits()
    pacing.advance(1000)
    await stalled
    await settle()
    t.equal(committed.isSettled, true)
    t.strictSame(runtime.pendingCommits(), [])
  },
)
