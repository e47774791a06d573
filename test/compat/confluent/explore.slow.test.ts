// @tools confluent-kafka

import { t } from '#tap'
import { explore } from '../../../src/index.ts'
import { reportLines } from '../../../src/tools/explore/verdict/report.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { caseNamed, optionsOf } from '../../support/explore-cases.ts'

t.jobs = 3

t.test("librdkafka's hang in a transaction does not accuse the service", async (t) => {
  const stop = new AbortController()
  let hasHung = false
  const { failure, unconfirmed, trials } = await explore({
    ...optionsOf(caseNamed('offsets-outside-transaction'), 'correct'),
    signal: stop.signal,
    // Ends after the trial that follows the lost response.
    onTrial: ({ id }) => {
      if (hasHung) stop.abort()
      hasHung ||= id.startsWith('lose-response:Produce')
    },
  })
  t.equal(failure, null)
  t.equal(trials.at(-1)!.purpose, 'search', 'the search continues')
  // The hang depends on the order of the client's first requests.
  const lost = trials.at(-2)!
  t.match(lost.id, /^lose-response:Produce/)
  t.strictSame(
    unconfirmed.filter(({ id }) => id === lost.id).map(({ reason }) => reason),
    lost.result === 'passed' ? [] : ['client'],
  )
})

t.test("librdkafka's hang after a failed OffsetFetch does not accuse the service", async (t) => {
  const options = optionsOf(caseNamed('commit-without-flush'), 'correct')
  const id = 'error:OffsetFetch::1'
  assertMatch(t, await explore({ ...options, replay: id }), {
    failure: null,
    unconfirmed: [{ reason: 'client' }],
    outcome: 'inconclusive',
    inconclusive: ['unconfirmed'],
  })
  const result = await explore({
    ...options,
    only: [`${id}:1500ms`, 'slow:OffsetFetch'],
    skip: ['split'],
  })
  assertMatch(t, result, { inconclusive: [], notJudged: [{ reason: 'client', timeoutMs: null }] })
  t.match(reportLines(result, []).join('\n'), /^No failure found .*1 not judged.*No timeout helps/s)
})

t.test('an automatic commit of buffered rows is found and explained', async (t) => {
  const options = (variant: 'buggy' | 'correct') => ({
    ...optionsOf(caseNamed('auto-commit-with-buffer'), variant),
    env: { COMMIT_INTERVAL_MS: '3000', PATIENCE_MS: '12000' },
  })
  const { failure } = await explore({ ...options('buggy'), only: ['kill-at-commit'] })
  t.match(failure, { likelyCause: /committed before the work is complete/ })
  t.equal((await explore({ ...options('correct'), replay: failure!.id })).outcome, 'passed')
})

t.test('an automatic commit beside manual ones is found and explained', async (t) => {
  const options = (variant: 'buggy' | 'correct') => ({
    ...optionsOf(caseNamed('auto-commit-beside-manual'), variant),
    only: ['kill-at-commit'],
  })
  t.match((await explore(options('buggy'))).failure, {
    id: 'kill-at-commit:Fetch::1:5000ms',
    likelyCause: /committed before the work is complete.*enable.auto.commit=false/,
  })
  assertMatch(t, await explore(options('correct')), { outcome: 'passed', inconclusive: [] })
})
