// Tests the comparison itself: marking an exchange as a deviation must not exempt it from checking.
import t from 'tap'
import type { Exchange } from '../support/requests/session.js'
import { scripts } from './scripts/index.js'
import { assertSameResponses } from './support/assert-responses.js'
import { deviationsIn } from './support/deviations.js'
import { readDeviations, readRecording } from './support/recordings.js'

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
