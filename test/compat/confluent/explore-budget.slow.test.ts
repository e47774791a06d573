// @tools confluent-kafka

// This test advances the system clock, so it cannot share a process with concurrent searches.
import { t } from '#tap'
import { systemClock } from '../../../src/env/time/clock.ts'
import { explore } from '../../../src/index.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { caseNamed, optionsOf } from '../../support/explore-cases.ts'

t.test('the wait for a disabled automatic commit does not use the budget', async (t) => {
  const budget = 600_000
  const { monotonicMs } = systemClock
  let skippedMs = 0
  systemClock.monotonicMs = () => monotonicMs() + skippedMs
  t.teardown(() => {
    systemClock.monotonicMs = monotonicMs
  })
  const result = await explore({
    ...optionsOf(caseNamed('commit-without-flush'), 'correct'),
    only: ['kill-at-commit', 'kill-during'],
    quick: true,
    budget,
    onTrial: ({ id }) => {
      if (id === 'kill-at-commit:Fetch::1:5000ms') skippedMs += budget
    },
  })
  t.ok(skippedMs > 0, 'the trial ran')
  assertMatch(t, result, { outcome: 'passed', inconclusive: [], untried: [] })
})
