// An exception in a user's callback reaches the test, and does not affect a request.

import { AsyncLocalStorage } from 'node:async_hooks'
import { type Test, t } from '#tap'
import type { Logger } from '../../../../src/index.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { isolateCallback } from '../../../../src/tools/embedded/checks/user-callback.ts'
import { type Body, Fixture } from '../../../support/broker-fixture.ts'

const failure = new Error('expected billing')
const seed = { topics: { orders: {} } }
const errorCodeOf = (body: Body): number => body.responses[0].partitionResponses[0].errorCode
const nextIteration = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

function fail(): never {
  throw failure
}

/** Replaces tap's handling of uncaught exceptions until the test ends. */
function onUncaught(t: Test, handle: (error: Error) => void): void {
  process.setUncaughtExceptionCaptureCallback(null)
  process.setUncaughtExceptionCaptureCallback((error) => handle(error as Error))
  t.teardown(() => process.setUncaughtExceptionCaptureCallback(null))
}

function collectUncaught(t: Test): Error[] {
  const errors: Error[] = []
  onUncaught(t, (error) => errors.push(error))
  return errors
}

t.test('a journal listener', async (t) => {
  const uncaught = collectUncaught(t)
  const fixture = await Fixture.start(t, { seed })
  const { journal } = fixture.broker
  const outcomes: unknown[] = []
  const stop = journal.listen(fail)
  // As in any set, a listener counts once.
  journal.listen(fail)
  journal.listen(({ outcome }) => outcomes.push(outcome))
  t.equal(errorCodeOf(await fixture.client().produce({ orders: [0] })), ErrorCode.NONE)
  t.strictSame(outcomes, [undefined, 'answered'], 'later listeners are called')
  t.strictSame(uncaught, [failure, failure])

  stop()
  await fixture.client().produce({ orders: [0] })
  t.equal(uncaught.length, 2)
})

for (const [kind, members] of [
  ['a logger', {}],
  ['a winston logger', { transports: [], format: {} }],
] as const) {
  t.test(kind, async (t) => {
    const uncaught = collectUncaught(t)
    const logger: Logger = { ...members, debug: fail, info: fail, warn: fail, error: fail }
    const fixture = await Fixture.start(t, { seed, logger })
    t.equal(errorCodeOf(await fixture.client().produce({ orders: [0] })), ErrorCode.NONE)
    await fixture.broker.close()
    await nextIteration()
    t.strictSame([...new Set(uncaught)], [failure])
  })
}

t.test('onFailure', async (t) => {
  const uncaught = new Promise<Error>((resolve) => onUncaught(t, resolve))
  const fixture = await Fixture.start(t, { seed, onFailure: fail })
  const { broker } = fixture
  await broker.faults.diskFull().ready
  await broker
    .topic('orders')
    .produce('a')
    .catch(() => {})
  t.equal(await uncaught, failure)
  await broker.reset()
  t.equal(errorCodeOf(await fixture.client().produce({ orders: [0] })), ErrorCode.NONE)
})

t.test("a wait's predicate rejects only that wait", async (t) => {
  const uncaught = collectUncaught(t)
  const fixture = await Fixture.start(t, { seed })
  const rejected = t.rejects(fixture.broker.waitForRequest('Produce', fail), failure)
  t.equal(errorCodeOf(await fixture.client().produce({ orders: [0] })), ErrorCode.NONE)
  await rejected
  t.strictSame(uncaught, [])
})

t.test('exceptions are thrown in the async context that passed the callback', async (t) => {
  const storage = new AsyncLocalStorage<string>()
  const contexts: unknown[] = []
  onUncaught(t, () => contexts.push(storage.getStore()))
  const callback = storage.run('test', () => isolateCallback(fail))
  for (let n = 0; n < 2; n++) {
    storage.run('socket', callback)
    await nextIteration()
  }
  t.strictSame(contexts, ['test', 'test'])
})

t.test('an async listener', async (t) => {
  const uncaught = collectUncaught(t)
  const fixture = await Fixture.start(t, { seed })
  fixture.broker.journal.listen(async () => fail())
  await fixture.client().produce({ orders: [0] })
  await nextIteration()
  t.strictSame(uncaught, [failure, failure])
})

t.test('an async predicate is rejected, because its promise would always match', async (t) => {
  const fixture = await Fixture.start(t, { seed })
  await fixture.client().produce({ orders: [0] })
  const match = (async () => fail()) as never
  await t.rejects(fixture.broker.waitForRequest('Produce', match), /not a promise/)
})
