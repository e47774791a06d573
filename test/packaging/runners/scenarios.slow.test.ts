// @tools npm
// @timeout 900

import { resolve } from 'node:path'
import { t } from '#tap'
import { runWithoutTap } from '../examples/package.ts'
import { createProject, type Expected, expectResults, RUNNERS, type Runner } from './runners.ts'

const project = await createProject(t, ['@types/node'])

const NO_BROKER = /No broker runs outside a test.*reset: 'keep-topics'/

const COMMON: Expected = {
  'an order': 'passed',
  'a new broker': 'passed',
  'a client from before the test': 'passed',
  'the registry': 'passed',
  'a blocking fault': 'passed',
  'a stopped broker': 'passed',
  'an uncommitted record': 'passed',
  // The report shows the group before the clean-up, and has the only mention of the fault.
  'an assertion':
    /^failed: (?!.*TestWarningsError).*own error.*billing: Stable, 1 member.*Faults that never fired/s,
  'a misspelt fault': /^failed: .*never fired/s,
  'a skipped record': /^failed: .*SkippedRecordsError/s,
  'a short timeout': /^failed: .*waited (6|7)\d\d ms for 1 message.*No client connected/s,
  'a test beyond 5 s': /^failed: .*waited 5100 ms/s,
  'a failing clean-up': /^failed: .*clean-up error/s,
  'a fault before afterEach': 'passed',
  'the order of the clean-up': 'passed',
  'a test after a failing beforeEach': /^failed: .*hook error.*No client connected/s,
  'a test before a failing afterEach': /^failed: .*hook error/s,
  'a test with a failing t.after': 'passed',
  'the inner broker has the address': 'passed',
  'unfinished work': 'passed',
  'a shared broker after unfinished work': 'passed',
  TLS: 'passed',
  'TLS again': 'passed',
  'a missing seed': /^failed: .*missing\.yaml/s,
  'a cluster from a project file': 'passed',
  'no trace of TLS': 'passed',
}

const DIFFERENT: Record<Runner, Expected> = {
  vitest: { 'a broker in beforeAll': 'skipped' },
  jest: { 'a broker in beforeAll': NO_BROKER },
  node: {
    'a broker in beforeAll': /^failed/,
    'a test with a failing t.after': /^failed: .*hook error/s,
    'a short timeout': /^failed: .*timed out.*No client connected.*Pending waits:.*1 message/s,
  },
}

const FEATURES: Record<Runner, Expected> = {
  vitest: {
    'concurrent a': 'passed',
    'concurrent b': 'passed',
    'concurrent c': 'passed',
    'a fixture': 'passed',
    onTestFinished: 'passed',
    'a soft assertion': /^failed: .*own.*error.*No client connected/s,
    'a retry': 'passed',
    'a skipped test': 'skipped',
    'a setup file': 'passed',
    'fake timers': 'passed',
    'a producer that connects once 1': 'passed',
    'a producer that connects once 2': 'passed',
  },
  jest: {
    'a retry': 'passed',
    'a configured timeout': /^failed: .*waited (6|7)\d\d ms/s,
    'a setup file': 'passed',
    'fake timers': 'passed',
    'concurrent a': 'passed',
    'concurrent b': 'passed',
  },
  node: { 'a top-level before': 'passed', 'a subtest': 'passed' },
}

for (const runner of RUNNERS) {
  t.test(`the scenarios in ${runner}`, async (t) => {
    const expected = { ...COMMON, ...DIFFERENT[runner] }
    const stderr = await expectResults(t, project, runner, 'all', expected)
    const warnings = stderr.match(/SamsaWarning.*/g) ?? []
    t.equal(warnings.length, runner === 'vitest' ? 1 : 0, 'warnings', { warnings })
    for (const warning of warnings) t.match(warning, NO_BROKER)
  })

  t.test(`the features of ${runner}`, async (t) => {
    t.notMatch(await expectResults(t, project, runner, 'features', FEATURES[runner]), /Samsa/)
  })
}

t.test('the types tell a broker from a cluster', async (t) => {
  const options = ['--noEmit', '--strict', '--module', 'nodenext', '--types', 'node', 'types.mts']
  const result = await runWithoutTap(resolve('node_modules/.bin/tsc'), options, { cwd: project })
  t.match(result, { code: 0, stdout: /^$/ })
})
