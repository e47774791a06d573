import { t } from '#tap'
import { assertMatch } from '../support/assert-match.ts'

/** Returns whether assertMatch leaves the comparison to tap, instead of failing it. */
const hasLengthsOf = (actual: unknown, pattern: unknown) =>
  assertMatch({ match: () => true, fail: () => false } as never, actual, pattern)

t.test('assertMatch compares the length of every array', async (t) => {
  t.notOk(hasLengthsOf({ isr: [1, 2, 3] }, { isr: [1] }))
  t.notOk(hasLengthsOf([{ elr: [2] }], [{ elr: [] }]))
  t.notOk(hasLengthsOf({}, { elr: [] }))
  t.ok(hasLengthsOf({ isr: [1], elr: [], replicas: [1, 2] }, { isr: [1], elr: [] }))
})
