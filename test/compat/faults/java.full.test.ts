// @tools jdk kafka

import { Kafka } from 'kafkajs'
import { type Test, t } from '#tap'
import type { RunningBroker } from '../../../src/index.ts'
import { ApiKey, type ApiName } from '../../../src/protocol/api-keys.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import type { JournalEntry } from '../../../src/tools/diagnostics/journal-entry.ts'
import type { FaultOptions } from '../../../src/tools/embedded/faults/fault-spec.ts'
import type { Fault, Faults } from '../../../src/tools/embedded/faults/faults.ts'
import { compileJava, Scenarios } from '../../support/clients/java.ts'
import { producerOf } from '../../support/clients/kafkajs.ts'
import { startBroker } from '../../support/full-waits.ts'
import { until } from '../../support/until.ts'
import { isSuccessful, nameOf, runConcurrently } from './cases.ts'
import { CONSUMER, type Expected, PRODUCER } from './java-expected.ts'

const TRANSACT = 'transact_despite_faults'
const CONSUME = 'consume_despite_faults'
const TRANSACTED = ['init', 'begin', 'send', 'commit']
const CONSUMED = ['read first', 'commit first', 'read last', 'commit last']
/** The last Produce version with which clients send AddPartitionsToTxn. */
const BEFORE_KIP_890 = 11
const DELAY_MS = 60
/** Node.js timers can fire 1 ms early. */
const ROUNDING_MS = 2
const THROTTLE_MS = 70
const CONCURRENCY = 6
const DEADLINE_MS = 90_000
/** Makes the client log decoded responses. */
const LOGGING = [
  'org.slf4j.simpleLogger.logFile=System.out',
  'org.slf4j.simpleLogger.log.org.apache.kafka.clients.NetworkClient=debug',
]

const EXPECTED = { ...PRODUCER, ...CONSUMER } as Readonly<Record<ApiName, Expected>>
const COMMON = Object.keys(EXPECTED) as ApiName[]

/**
 * Skips the first JoinGroup, which only gets a member id (KIP-394), and the first Metadata, which
 * names no topic.
 */
const callOf = (api: ApiName): number => (api === 'JoinGroup' || api === 'Metadata' ? 2 : 1)

/** The client silently retries top-level Fetch errors, so target the topic. */
const selectorFor = (api: ApiName, name: string): FaultOptions =>
  api === 'Fetch' ? { clientId: name, topic: name } : { clientId: name }

interface ScenarioResult {
  readonly done: readonly string[]
  readonly failure: string | null
}

interface Case {
  readonly api: ApiName
  readonly expected: Expected
  readonly name: string
  readonly broker: RunningBroker
  /** Affected by the fault. */
  readonly affected: readonly JournalEntry[]
  /** The client's log lines. */
  readonly log: readonly string[]
  readonly result: ScenarioResult
}

interface Kind {
  /** `name` is the client id, topic and group id. */
  readonly inject: (faults: Faults, api: ApiName, name: string) => Fault
  /** The expected exception class, or null. */
  readonly failure: (expected: Expected) => string | null
  readonly check: (t: Test, each: Case) => void
  readonly isRetried?: boolean
  /** Whether the fault must terminate the scenario. */
  readonly isPermanent?: boolean
  readonly only?: ApiName
}

/** Returns the log lines for the affected responses. */
function responses({ log, affected }: Case): string[] {
  return affected.flatMap(({ correlationId }) =>
    log.filter(
      (line) => line.includes('Received ') && line.includes(`correlationId=${correlationId},`),
    ),
  )
}

const assertReceived = (t: Test, each: Case, text: string): void => {
  const received = responses(each)
  t.ok(
    received.some((line) => line.includes(text)),
    `${text}, of ${received.join(' / ')}`,
  )
}

const assertDisconnected = (t: Test, { affected, log }: Case): void => {
  t.strictSame(
    affected.map(({ outcome }) => outcome),
    ['disconnected'],
  )
  t.ok(log.some((line) => / Node -?\d+ disconnected/.test(line)))
}

const KINDS: Readonly<Record<string, Kind>> = {
  'a transient error': {
    inject: (faults, api, name) =>
      faults.error(api, EXPECTED[api].transient[0], selectorFor(api, name)).onCall(callOf(api)),
    failure: ({ transient }) => transient[1],
    check: (t, each) =>
      assertReceived(t, each, `rrorCode=${ErrorCode[each.expected.transient[0]]}`),
    isRetried: true,
  },
  'a permanent error': {
    inject: (faults, api, name) =>
      faults.error(api, EXPECTED[api].permanent[0], selectorFor(api, name)),
    failure: ({ permanent }) => permanent[1],
    isPermanent: true,
    check: (t, each) =>
      assertReceived(t, each, `rrorCode=${ErrorCode[each.expected.permanent[0]]}`),
  },
  'a delay': {
    inject: (faults, api, name) =>
      faults.delay(api, DELAY_MS, { clientId: name }).onCall(callOf(api)),
    failure: () => null,
    check: (t, each) => {
      const durations = each.affected.map(({ durationMs = 0 }) => durationMs)
      t.ok(
        durations.some((ms) => ms >= DELAY_MS - ROUNDING_MS),
        durations.join(),
      )
      t.equal(responses(each).length, 1)
    },
  },
  'a connection closed before': {
    inject: (faults, api, name) =>
      faults.disconnect(api, 'before', { clientId: name }).onCall(callOf(api)),
    failure: () => null,
    check: assertDisconnected,
    isRetried: true,
  },
  'a connection closed after': {
    inject: (faults, api, name) =>
      faults.disconnect(api, 'after', { clientId: name }).onCall(callOf(api)),
    failure: () => null,
    check: assertDisconnected,
    isRetried: true,
  },
  'no response': {
    inject: (faults, api, name) => faults.drop(api, { clientId: name }).onCall(callOf(api)),
    failure: () => null,
    check: (t, each) => {
      t.strictSame(responses(each), [])
      t.ok(each.log.some((line) => line.includes('due to request timeout')))
    },
    isRetried: true,
  },
  throttling: {
    inject: (faults, api, name) =>
      faults.throttle(api, THROTTLE_MS, { clientId: name }).onCall(callOf(api)),
    failure: () => null,
    check: (t, each) => assertReceived(t, each, `throttleTimeMs=${THROTTLE_MS}`),
  },
  'a wrong CRC': {
    inject: (faults, _, name) => faults.corrupt(undefined, { clientId: name }).once(),
    failure: () => 'KafkaException',
    check: (t, each) => t.equal(responses(each).length, 1),
    isPermanent: true,
    only: 'Fetch',
  },
}

const CASES = COMMON.flatMap((api) =>
  Object.entries(KINDS)
    .filter(([, { only }]) => only === undefined || only === api)
    .map(([what, kind]) => {
      const title = `${api}: ${what}`
      return { title, name: nameOf(title), api, kind }
    }),
)

const seed = {
  topics: Object.fromEntries(
    CASES.map(({ name, api }) => [
      name,
      api in CONSUMER ? { records: [{ value: 'first' }] } : null,
    ]),
  ),
}
const broker = await startBroker({ seed })
t.teardown(() => broker.close())
const before890 = await startBroker({ seed })
before890.faults.capVersions('Produce', BEFORE_KIP_890)
t.teardown(() => before890.close())
const writer = producerOf(new Kafka(broker.clients.kafkajs('writer')))
await writer.connect()
t.teardown(() => writer.disconnect())
const java = new Scenarios(t, await compileJava(t), broker.bootstrapServers, LOGGING)

async function runCase(api: ApiName, name: string, kind: Kind): Promise<Case> {
  const on = api === 'AddPartitionsToTxn' ? before890 : broker
  const { journal, faults } = on
  const isConsumer = api in CONSUMER
  const fault = kind.inject(faults, api, name)
  const requests = (after = 0) => journal.entries({ api, clientId: name, after })
  const affected = () => requests().filter((each) => each.faults.length > 0)
  const isDone = (): boolean => {
    const [first] = affected()
    if (first === undefined || kind.isPermanent) return false
    return !kind.isRetried || requests(first.number).some(isSuccessful)
  }
  let hasEnded = false
  const ended = java.run(scenarioOf(api), name, on.bootstrapServers).finally(() => {
    hasEnded = true
  })
  ended.catch(() => {})
  if (isConsumer) {
    await until(() => hasEnded || isDone(), `${name}`, DEADLINE_MS)
    if (!hasEnded) await writer.send({ topic: name, messages: [{ value: 'last' }] })
  }
  const result = (await ended) as ScenarioResult
  await fault.waitForHits()
  await fault.stop()
  const log = java.otherLines.filter((line) => line.includes(`clientId=${name}`))
  return { api, expected: EXPECTED[api], name, broker: on, affected: affected(), log, result }
}

/** Runs a scenario with capped API versions. Returns its result and requests. */
async function runWithCappedVersions(
  name: string,
  scenario: string,
  cap: (faults: Faults) => void,
) {
  const records = [{ value: 'first' }, { value: 'last' }]
  const seed = { topics: { [name]: scenario === CONSUME ? { records } : null } }
  await using capped = await startBroker({ seed })
  cap(capped.faults)
  const result = (await java.run(scenario, name, capped.bootstrapServers)) as ScenarioResult
  return { result, requests: capped.journal.entries({ clientId: name }) }
}

/** Returns the maximum version that simulates an older broker. */
const capOf = (api: ApiName): number => {
  if (api === 'Produce') return BEFORE_KIP_890
  // Stay below the highest version that the client uses.
  if (api === 'AddPartitionsToTxn') return 2
  return apis.get(ApiKey[api])!.request.advertised.max - 1
}

const scenarioOf = (api: ApiName): string => (api in CONSUMER ? CONSUME : TRANSACT)

const older = (name: string, scenario: string) =>
  runWithCappedVersions(name, scenario, (faults) => {
    for (const api of COMMON) faults.capVersions(api, capOf(api))
  })

/** Excludes Fetch: without it, a consumer waits forever. */
const REQUIRED_APIS = COMMON.filter((api) => api !== 'Fetch')

const without = (api: ApiName) =>
  runWithCappedVersions(`no-${api}`, scenarioOf(api), (faults) => {
    if (api === 'AddPartitionsToTxn') faults.capVersions('Produce', BEFORE_KIP_890)
    faults.capVersions(api, -1)
  })

const cases = runConcurrently(
  new Map(CASES.map(({ title, name, api, kind }) => [title, () => runCase(api, name, kind)])),
  CONCURRENCY,
)
const cappedCases = runConcurrently(
  new Map([
    ['older producer', () => older('older-producer', TRANSACT)],
    ['older consumer', () => older('older-consumer', CONSUME)],
    ...REQUIRED_APIS.map((api) => [api, () => without(api)] as const),
  ]),
  2,
)
for (const { title, kind } of CASES) {
  t.test(title, async (t) => {
    const each = await cases.get(title)!
    const { api, name, broker, result } = each
    t.equal(result.failure, kind.failure(each.expected))
    kind.check(t, each)
    if (result.failure !== null) return
    t.strictSame(result.done, api in CONSUMER ? CONSUMED : TRANSACTED)
    if (api in PRODUCER) t.equal((await broker.waitForMessages(name, 1)).length, 1, 'once')
  })
}

t.test('clients work when every API is capped at an older version', async (t) => {
  const [producer, consumer] = [
    await cappedCases.get('older producer')!,
    await cappedCases.get('older consumer')!,
  ]
  t.strictSame([producer.result.failure, consumer.result.failure], [null, null])
  const sent = [...producer.requests, ...consumer.requests]
  for (const each of COMMON) {
    const versions = sent.filter(({ api }) => api === each).map(({ version }) => version)
    t.strictSame([...new Set(versions)], [capOf(each)], each)
  }
})

for (const api of REQUIRED_APIS) {
  t.test(`${api} is unsupported`, async (t) => {
    const { result, requests: sent } = await cappedCases.get(api)!
    // The client retries heartbeats, and finishes before its session expires.
    t.equal(result.failure, api === 'Heartbeat' ? null : 'UnsupportedVersionException')
    t.strictSame(
      sent.filter((each) => each.api === api),
      [],
      'the client never sends the request',
    )
  })
}
