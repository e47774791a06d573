// Tests the comparison itself: marking an exchange as a deviation must not exempt it from checking, and
// equal responses must still have the errors that their step expects.
import { t } from '#tap'
import { ErrorCode } from '../../src/protocol/errors.ts'
import { type Exchange, Session } from '../support/requests/session.ts'
import type { RequestOutcome } from '../support/wire-client.ts'
import { scripts } from './scripts/index.ts'
import { assertSameResponses } from './support/assert-responses.ts'
import { deviationsIn } from './support/deviations.ts'
import { readDeviations, readRecording, writeRecording } from './support/recordings.ts'

/** Returns the labels of the exchanges that fail the comparison. */
function failures(actual: Exchange[], kafka: Exchange[], expected: Exchange[]): unknown[] {
  const labels: unknown[] = []
  const fail = (...[label]: unknown[]): boolean => {
    labels.push(label)
    return false
  }
  assertSameResponses({ fail, pass: () => true }, actual, kafka, expected)
  return labels
}

t.test('every recorded deviation accepts its expected response and rejects garbage', async (t) => {
  let count = 0
  for (const { name } of scripts) {
    const kafka = deviationsIn(await readRecording(name))
    const expected = await readDeviations(name)
    const garbage = kafka.map((exchange) => ({ ...exchange, response: 'garbage' }))
    const labels = kafka.map(({ label }) => label)
    t.strictSame(failures(expected, kafka, expected), [], `${name}: expected responses`)
    t.strictSame(failures(garbage, kafka, expected), labels, `${name}: garbage`)
    count += kafka.length
  }
  t.ok(count > 0, `${count} deviations checked`)
})

t.test('a deviation must be marked, documented, recorded and still present', async (t) => {
  const kafka = { label: 'request', response: { errorCode: 3 } }
  const unmarked = { label: 'request', response: { errorCode: 0 } }
  const marked = { ...unmarked, deviation: 'usable-at-once' }
  const undocumented = { ...unmarked, deviation: 'no-such-entry' }
  t.strictSame(failures([marked], [kafka], [marked]), [], 'valid deviation')
  t.strictSame(failures([unmarked], [kafka], []), ['request'], 'not marked')
  t.strictSame(failures([undocumented], [kafka], [undocumented]), ['request'], 'not documented')
  t.strictSame(failures([marked], [kafka], []), ['exchange 1'], 'not recorded')
  t.strictSame(failures([marked], [unmarked], [marked]), ['request'], 'same response as Kafka')
  t.strictSame(failures([kafka], [kafka], [marked]), ['exchange 1'], 'obsolete expected response')
})

/** Returns the exchanges that a session reports for one step. It opens no connection. */
function step(label: string, outcome: RequestOutcome): Exchange[] {
  const exchanges: Exchange[] = []
  new Session('127.0.0.1', 0, (exchange) => exchanges.push(exchange)).record(label, outcome)
  return exchanges
}

/** Builds a response with one partition for each error code. */
function responseWith(...codes: number[]): RequestOutcome {
  const partitions = codes.map((partitionErrorCode) => ({ partitionErrorCode }))
  return { kind: 'response', body: { topics: [{ partitions }] }, bytes: Buffer.alloc(0) }
}

t.test('a recording must have the errors that its step expects', async (t) => {
  const outcomes: Record<string, RequestOutcome> = {
    empty: responseWith(),
    success: responseWith(ErrorCode.NONE),
    fenced: responseWith(ErrorCode.NONE, ErrorCode.PRODUCER_FENCED),
    both: responseWith(ErrorCode.PRODUCER_FENCED, ErrorCode.INVALID_REQUEST),
    closed: { kind: 'closed' },
    silence: { kind: 'silence' },
  }
  const accepted = {
    NONE: ['success'],
    PRODUCER_FENCED: ['fenced'],
    'INVALID_REQUEST and PRODUCER_FENCED': ['both'],
    ANY_ERROR: ['fenced', 'both'],
    CLOSED: ['closed'],
    SILENCE: ['silence'],
    'NONE, v2+ PRODUCER_FENCED': ['fenced'],
    'NONE, v3+ PRODUCER_FENCED': ['success'],
    'v3+ PRODUCER_FENCED': Object.keys(outcomes),
  }
  for (const [expectation, names] of Object.entries(accepted)) {
    const passing = Object.keys(outcomes).filter((name) => {
      const actual = step(`late [${expectation}]: EndTxn v2`, outcomes[name]!)
      const recording = step('late: EndTxn v2', outcomes[name]!)
      return failures(actual, recording, []).length === 0
    })
    t.strictSame(passing, names, expectation)
  }
  t.throws(() => step('late [NONE, v3+ FENCED]', responseWith()), /Unknown error FENCED/)
})

t.test('the recorder refuses a response that contradicts its step', async (t) => {
  await t.rejects(
    writeRecording('contradicted', step('late [PRODUCER_FENCED]', responseWith(ErrorCode.NONE))),
    /late: expected PRODUCER_FENCED, but got NONE/,
  )
  await t.rejects(readRecording('contradicted'), { code: 'ENOENT' })
})
