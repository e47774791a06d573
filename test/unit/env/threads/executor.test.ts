import { setTimeout } from 'node:timers/promises'
import { t } from '#tap'
import { ExecutorFullError, type Job } from '../../../../src/env/threads/executor.ts'
import {
  ThreadExecutor,
  type ThreadExecutorOptions,
} from '../../../../src/env/threads/thread-executor.ts'
import { openExecutor } from '../../../../src/node/open-executor.ts'
import { ErrorCode, type KafkaError } from '../../../../src/protocol/errors.ts'
import { CompressionType, TimestampType } from '../../../../src/protocol/records/batch.ts'
import { prepareBatch } from '../../../../src/storage/validation/batch-preparation.ts'
import type { RecordValidationError } from '../../../../src/storage/validation/record-validation-error.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { batchOf, MEGABYTE, START_MS } from '../../../support/storage/storage-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'

/** A worker that echoes its input, fails, exits or hangs, depending on the job name. */
const SCRIPT = `((require) => {
  const { parentPort, threadId } = require('node:worker_threads')
  parentPort.on('message', ({ name, input }) => {
    if (name === 'end') process.exit(3)
    if (name === 'forever') for (;;);
    if (name === 'fail') parentPort.postMessage({ error: { message: 'no', fields: { code: 7 } } })
    else parentPort.postMessage({ output: { ...input, threadId } })
  })
  parentPort.postMessage({})
})(require)`

type Echo = Job<{ bytes: Buffer }, { bytes: Buffer; threadId: number }>
const job = (name: string): Echo => ({
  name,
  run: ({ bytes }) => ({ bytes, threadId: 0 }),
})

function open(t: Teardown, options: Partial<ThreadExecutorOptions> = {}): ThreadExecutor {
  const executor = new ThreadExecutor({ script: SCRIPT, base: import.meta.url, ...options })
  t.teardown(() => executor.close())
  return executor
}

t.test('threads start with the first job and stop when idle', async (t) => {
  const executor = open(t, { idleMs: 20 })
  t.equal(executor.threads, 0)
  const bytes = Buffer.from('abc')
  const echoed = await executor.run(job('echo'), { bytes })
  t.ok(Buffer.isBuffer(echoed.bytes))
  t.strictSame(echoed.bytes.toString(), 'abc')
  t.ok(echoed.threadId > 0)
  t.equal(bytes.toString(), 'abc', 'the input buffer is not detached')
  await until(() => executor.threads === 0)
  t.ok((await executor.run(job('echo'), { bytes })).threadId > echoed.threadId)
})

t.test('a job that arrives while a thread is stopping gets a new thread', async (t) => {
  const idleMs = 20
  const executor = open(t, { idleMs })
  const input = { bytes: Buffer.from('abc') }
  const first = await executor.run(job('echo'), input)
  // Fires just after the thread's idle timer.
  await setTimeout(idleMs)
  t.ok((await executor.run(job('echo'), input)).threadId > first.threadId)
})

t.test('a failed job reports its error fields and blocks no others', async (t) => {
  const executor = open(t, { maxThreads: 1 })
  const input = { bytes: Buffer.from('abc') }
  const outcomes = await Promise.allSettled(
    ['fail', 'end', 'echo'].map((name) => executor.run(job(name), input)),
  )
  assertMatch(t, outcomes, [
    { status: 'rejected', reason: { message: 'no', code: 7 } },
    { status: 'rejected', reason: { message: 'The worker thread exited' } },
    { status: 'fulfilled' },
  ])
})

t.test('a job that times out is terminated, and others continue', async (t) => {
  const executor = open(t, { maxThreads: 1, maxJobMs: 100 })
  const input = { bytes: Buffer.from('abc') }
  const outcomes = await Promise.allSettled(
    ['forever', 'echo', 'forever', 'echo'].map((name) => executor.run(job(name), input)),
  )
  const ended = { status: 'rejected', reason: { name: 'JobTimeoutError' } }
  assertMatch(t, outcomes, [ended, { status: 'fulfilled' }, ended, { status: 'fulfilled' }])
})

t.test('jobs beyond the queue limit are rejected', async (t) => {
  const executor = open(t, { maxThreads: 1, maxWaiting: 2 })
  const input = { bytes: Buffer.alloc(0) }
  const outcomes = await Promise.allSettled(
    Array.from({ length: 4 }, () => executor.run(job('echo'), input)),
  )
  const refused = outcomes.flatMap((outcome) =>
    outcome.status === 'rejected' ? [outcome.reason] : [],
  )
  t.equal(refused.length, 1)
  t.ok(refused[0] instanceof ExecutorFullError)
})

t.test('jobs run inline if threads cannot start', async (t) => {
  const executor = open(t, { script: 'throw new Error("not here")' })
  const input = { bytes: Buffer.from('abc') }
  const both = await Promise.all([1, 2].map(() => executor.run(job('echo'), input)))
  t.strictSame(
    both.map(({ threadId }) => threadId),
    [0, 0],
  )
  t.equal((await executor.run(job('echo'), input)).threadId, 0)
})

t.test('jobs run inline if creating a thread throws, as without --allow-worker', async (t) => {
  const executor = open(t, { script: undefined as never })
  t.equal((await executor.run(job('echo'), { bytes: Buffer.from('abc') })).threadId, 0)
})

t.test('worker threads and inline execution give the same result for a batch', async (t) => {
  const executor = openExecutor()
  t.teardown(() => executor.close())
  const prepare = async (size: number, compressionType?: CompressionType, compact = false) => {
    const batch = batchOf(['x'.repeat(size), 'y'], { compression: CompressionType.LZ4 })
    const config = {
      maxMessageBytes: MEGABYTE,
      compact,
      messageTimestampType: TimestampType.CREATE_TIME,
      messageTimestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
      messageTimestampAfterMaxMs: Number.MAX_SAFE_INTEGER,
      compressionType,
    }
    const rules = { topicPartition: 'pets-0', config, nowMs: START_MS }
    return prepareBatch(executor, batch, batch.length, rules, undefined)
  }
  t.notOk(executor instanceof ThreadExecutor && executor.threads > 0)
  for (const compression of Object.values(CompressionType)) {
    const size = compression === CompressionType.NONE ? MEGABYTE / 2 : 3 * MEGABYTE
    const { records } = await prepare(size, compression)
    t.ok(records.equals(batchOf(['x'.repeat(size), 'y'], { compression })))
  }
  t.equal((executor as ThreadExecutor).threads, 1)
  const errorOf = (size: number): Promise<KafkaError & Partial<RecordValidationError>> =>
    prepare(size, undefined, true).then(
      () => t.fail('records without keys were accepted'),
      (error) => error,
    )
  const [inline, threaded] = [await errorOf(10), await errorOf(3 * MEGABYTE)]
  t.equal(threaded.code, ErrorCode.INVALID_RECORD)
  t.strictSame(threaded, inline)
  t.equal(threaded.constructor, inline.constructor)
})

/** Blocks the event loop, so that a worker's result stays unread. */
const blockEventLoop = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50)

t.test("close completes while a thread's result is in flight", async (t) => {
  const executor = open(t)
  await executor.run(job('echo'), { bytes: Buffer.alloc(1) })
  const last = executor.run(job('echo'), { bytes: Buffer.alloc(1) }).catch(() => {})
  blockEventLoop()
  await t.resolves(Promise.all([executor.close(), last]))
})
