import { createRequire } from 'node:module'
import { type Test, t } from '#tap'
import { ApiKey, type ApiName } from '../../../src/protocol/api-keys.ts'
import { ErrorCode, type ErrorName } from '../../../src/protocol/errors.ts'
import type { JournalEntry } from '../../../src/tools/diagnostics/journal-entry.ts'
import type { Fault } from '../../../src/tools/embedded/faults/faults.ts'
import { startBroker } from '../../support/full-waits.ts'
import { until } from '../../support/until.ts'
import { isSuccessful, nameOf, runConcurrently } from './cases.ts'
import { CONSUMER, type Expected, type Outcome, PRODUCER } from './kafkajs-expected.ts'
import { errorName, INPUT, KafkajsUser } from './kafkajs-user.ts'

const require = createRequire(import.meta.url)
const { createErrorFromCode } = require('kafkajs/src/protocol/error') as {
  createErrorFromCode(code: number): Error
}
// Makes the client log decoded responses.
process.env.KAFKAJS_DEBUG_PROTOCOL_BUFFERS = '1'
process.env.KAFKAJS_DEBUG_EXTENDED_PROTOCOL_BUFFERS = '1'

const DELAY_MS = 60
/** Node.js timers can fire 1 ms early. */
const ROUNDING_MS = 2
const THROTTLE_MS = 70
/** Only the dropped request may time out, also on a busy machine. */
const REQUEST_TIMEOUT_MS = 4000
const CONCURRENCY = 8

const EXPECTED = { ...PRODUCER, ...CONSUMER } as Readonly<Record<ApiName, Expected>>
const COMMON = Object.keys(EXPECTED) as ApiName[]

interface Case {
  readonly api: ApiName
  readonly expected: Expected
  readonly user: KafkajsUser
  readonly fault: Fault
  /** Affected by the fault. */
  readonly affected: JournalEntry
  readonly end: Outcome
  /** Offsets of the consumed or committed records. */
  readonly offsets: readonly string[]
}

interface Kind {
  readonly inject: (api: ApiName, name: string, expected: Expected) => Fault
  readonly end: (expected: Expected) => Expected['disconnected']
  /** Asserts that the client observed the fault. */
  readonly check: (t: Test, result: Case) => void
  readonly requestTimeoutMs?: number
  /** Whether the client retries the request. */
  readonly isRetried?: boolean
  readonly only?: ApiName
}

const broker = await startBroker({
  seed: { topics: { [INPUT]: { records: [{ value: 'read me' }] } } },
})
t.teardown(() => broker.close())
const { faults, journal } = broker

const isOf = (api: ApiName) => (each: { readonly apiKey: number }) => each.apiKey === ApiKey[api]

const assertErrorReceived =
  (name: ErrorName) =>
  (t: Test, { api, user }: Case) => {
    const { message } = createErrorFromCode(ErrorCode[name])
    const received = user.responses.filter(isOf(api)).map(({ error }) => error ?? '')
    // kafkajs wraps some messages in its own text.
    t.ok(
      received.some((error) => error.includes(message)),
      `${message}, of ${received.join(' / ')}`,
    )
  }

const assertDisconnected = (t: Test, { affected, user }: Case): void => {
  t.equal(affected.outcome, 'disconnected')
  t.ok(user.disconnects > 0)
}

/** Skips the first JoinGroup, which only gets a member id (KIP-394). */
const callOf = (api: ApiName): number => (api === 'JoinGroup' ? 2 : 1)

const KINDS: Readonly<Record<string, Kind>> = {
  'a transient error': {
    inject: (api, name, { transient }) =>
      faults.error(api, transient[0], { clientId: name }).onCall(callOf(api)),
    end: ({ transient }) => transient[1],
    check: (t, result) => assertErrorReceived(result.expected.transient[0])(t, result),
    isRetried: true,
  },
  'a permanent error': {
    inject: (api, name, { permanent }) => faults.error(api, permanent[0], { clientId: name }),
    end: ({ permanent }) => permanent[1],
    check: (t, result) => assertErrorReceived(result.expected.permanent[0])(t, result),
  },
  'a delay': {
    inject: (api, name) => faults.delay(api, DELAY_MS, { clientId: name }).onCall(callOf(api)),
    end: () => 'recovers',
    check: (t, { api, user, affected }) => {
      const { duration } = user.requests
        .filter(isOf(api))
        .find(({ correlationId }) => correlationId === affected.correlationId)!
      t.ok(duration >= DELAY_MS - ROUNDING_MS, `${duration} ms`)
    },
  },
  'a connection closed before': {
    inject: (api, name) => faults.disconnect(api, 'before', { clientId: name }).onCall(callOf(api)),
    end: ({ disconnected }) => disconnected,
    check: assertDisconnected,
    isRetried: true,
  },
  'a connection closed after': {
    inject: (api, name) => faults.disconnect(api, 'after', { clientId: name }).onCall(callOf(api)),
    end: ({ disconnected }) => disconnected,
    check: assertDisconnected,
    isRetried: true,
  },
  // kafkajs retries on the same connection, which hangs.
  'no response for a while': {
    inject: (api, name) => faults.drop(api, { clientId: name }).onCall(callOf(api)),
    end: ({ dropped }) => dropped,
    check: (t, { api, user }) => t.ok(user.timeouts.some(isOf(api))),
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    isRetried: true,
  },
  throttling: {
    inject: (api, name) =>
      faults.throttle(api, THROTTLE_MS, { clientId: name }).onCall(callOf(api)),
    end: () => 'recovers',
    check: (t, { api, user }) => {
      const throttleTimes = user.responses.filter(isOf(api)).flatMap(({ data }) => {
        return [data?.throttleTime, data?.clientSideThrottleTime]
      })
      t.ok(throttleTimes.includes(THROTTLE_MS), throttleTimes.join())
    },
  },
  // kafkajs does not verify CRCs.
  'a wrong CRC': {
    inject: (_, name) => faults.corrupt(INPUT, { clientId: name }).once(),
    end: () => 'recovers',
    check: (t, { fault }) => t.equal(fault.hits, 1),
    only: 'Fetch',
  },
}

/** Runs a workload that makes kafkajs call the API. */
async function exerciseApi(
  user: KafkajsUser,
  api: ApiName,
  isDone = () => true,
): Promise<readonly string[]> {
  if (api in CONSUMER) return user.consume(isDone)
  await user.transact()
  const written = await broker.waitForMessages(user.name, 1)
  return written.map(({ offset }) => String(offset))
}

async function runCase(api: ApiName, name: string, kind: Kind): Promise<Case> {
  const expected = EXPECTED[api]
  const user = new KafkajsUser(broker, name, kind.requestTimeoutMs)
  const fault = kind.inject(api, name, expected)
  const affected = () =>
    journal.entries({ api, clientId: name }).find((each) => each.faults.length > 0)
  const mustFail = [kind.end(expected)].flat().every((each) => each.startsWith('fails'))
  const isDone = (): boolean => {
    const first = affected()
    // If a failure is expected, run until it occurs.
    if (first === undefined || mustFail) return false
    if (!kind.isRetried || api === 'OffsetCommit') return true
    return journal.entries({ api, clientId: name, after: first.number }).some(isSuccessful)
  }
  const resumed =
    kind.requestTimeoutMs === undefined
      ? undefined
      : until(() => user.timeouts.some(isOf(api)), `${name} to time out`).then(() => fault.stop())
  let end: Outcome = 'recovers'
  let offsets: readonly string[] = []
  try {
    offsets = await exerciseApi(user, api, isDone)
    const [crash] = user.crashes
    if (crash !== undefined) end = `restarts after ${crash}`
  } catch (error) {
    end = `fails: ${errorName(error)}`
  }
  await resumed
  await fault.waitForHits()
  await fault.stop()
  return { api, expected, user, fault, affected: affected()!, end, offsets }
}

const result = runConcurrently(
  new Map(
    COMMON.flatMap((api) =>
      Object.entries(KINDS)
        .filter(([, { only }]) => only === undefined || only === api)
        .map(([what, kind]) => {
          const name = `${api}: ${what}`
          return [
            name,
            async () => ({ kind, result: await runCase(api, nameOf(name), kind) }),
          ] as const
        }),
    ),
  ),
  CONCURRENCY,
)

for (const [name, each] of result) {
  t.test(name, async (t) => {
    const { kind, result } = await each
    const { api, user, end, offsets } = result
    const expected = [kind.end(result.expected)].flat()
    t.equal(end, expected.find((each) => each === end) ?? expected[0])
    kind.check(t, result)
    if (!end.startsWith('fails')) t.strictSame([...new Set(offsets)], ['0'], 'exactly once')
    else if (api in PRODUCER) {
      const isDone = api === 'EndTxn' && name.endsWith('after')
      // A producer that fails early does not create its topic.
      const exists = broker.topics().includes(user.name)
      const count = exists ? await broker.topic(user.name).count() : 0
      if (isDone) await broker.waitForMessages(user.name, 1)
      // The held request is applied late, unless the client has disconnected.
      else if (api === 'EndTxn' && name.endsWith('a while')) {
        t.ok(count <= 1, 'once at most')
      } else t.equal(count, 0, 'nothing is written')
    }
  })
}

t.test('clients work when every API is capped at an older version', async (t) => {
  for (const api of COMMON) faults.capVersions(api, EXPECTED[api].version - 1)
  const user = new KafkajsUser(broker, 'older')
  const { lastNumber } = journal
  for (const api of ['Produce', 'Fetch'] as const) t.strictSame(await exerciseApi(user, api), ['0'])
  for (const api of COMMON) {
    const entries = journal.entries({ api, clientId: user.name, after: lastNumber })
    const versions = [...new Set(entries.map(({ version }) => version))]
    t.strictSame(versions, [EXPECTED[api].version - 1], api)
  }
  await faults.clear()
})

for (const api of COMMON) {
  t.test(`${api} is unsupported`, async (t) => {
    faults.capVersions(api, -1)
    const user = new KafkajsUser(broker, `no-${api}`)
    const noCoordinator = 'KafkaJSGroupCoordinatorNotFound'
    const unsupported = 'KafkaJSServerDoesNotSupportApiKey'
    const expected = api === 'FindCoordinator' ? noCoordinator : unsupported
    const neverDone = () => false
    t.equal(await exerciseApi(user, api, neverDone).catch(errorName), expected)
    t.strictSame(
      journal.entries({ api, clientId: user.name }),
      [],
      'the client never sends the request',
    )
    await faults.clear()
  })
}
