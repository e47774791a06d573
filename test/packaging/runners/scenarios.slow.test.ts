// @tools npm
// @timeout 900

import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { t } from '#tap'
import { assertMatch } from '../../support/assert-match.ts'
import { runWithoutTap } from '../examples/package.ts'
import { createProject, type Expected, expectResults, RUNNERS, type Runner } from './runners.ts'

const project = await createProject(t, ['@types/node', 'typescript5@npm:typescript@5'])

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
  'a short timeout': /^failed: .*waited (6|7)\d\d ms for 1 message.*No client has sent/s,
  'a test beyond 5 s': /^failed: .*waited 5100 ms/s,
  'a failing clean-up': /^failed: .*clean-up error/s,
  'a fault before afterEach': 'passed',
  'the order of the clean-up': 'passed',
  'a test after a failing beforeEach': /^failed: .*hook error.*billing: Stable/s,
  'a test before a failing afterEach': /^failed: .*hook error/s,
  'a test with a failing t.after': 'passed',
  'the inner broker has the address': 'passed',
  'unfinished work': 'passed',
  'a shared broker after unfinished work': 'passed',
  TLS: 'passed',
  'TLS again': 'passed',
  'a consumer that is not stopped': 'passed',
  'its late stop': 'passed',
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
    'a short timeout': /^failed: .*timed out.*No client has sent.*Pending waits:.*1 message/s,
  },
}

const FEATURES: Record<Runner, Expected> = {
  vitest: {
    'concurrent a': 'passed',
    'concurrent b': 'passed',
    'concurrent c': 'passed',
    'a fixture': 'passed',
    onTestFinished: 'passed',
    'a soft assertion': /^failed: .*own.*error.*No client has sent/s,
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
    const remaining = /Group forgotten still has a connected member/
    assertMatch(t, warnings, runner === 'jest' ? [remaining] : [NO_BROKER, remaining])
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

t.test("NestJS's CommonJS projects find the types", async (t) => {
  writeFileSync(
    join(project, 'nest.ts'),
    "import { useBroker } from 'samsa/jest'\nuseBroker().topics()",
  )
  const options = [
    '--noEmit',
    '--strict',
    '--skipLibCheck',
    '--module',
    'commonjs',
    '--target',
    'es2021',
  ]
  const args = ['node_modules/typescript5/bin/tsc', ...options, '--types', 'node', 'nest.ts']
  const result = await runWithoutTap(process.execPath, args, { cwd: project, timeoutMs: 120_000 })
  t.match(result, { code: 0, stdout: /^$/ })
})
