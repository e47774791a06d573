// @tools npm
// @timeout 900

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { t } from '#tap'
import { fakeVersions } from '../../support/fake-versions.ts'
import { run } from '../../support/run.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

t.test('the action builds samsa in a job with Node 22 and NODE_ENV=production', async (t) => {
  const [install] = parse(readFileSync('action.yml', 'utf8')).runs.steps
  const jobBin = temporaryDirectory(t)
  const oldNode = `'${process.execPath}' --require '${fakeVersions(t, { node: '22.24.0' })}'`
  writeFileSync(join(jobBin, 'node'), `#!/bin/sh\nexec ${oldNode} "$@"\n`, { mode: 0o755 })
  const env = {
    PATH: `${jobBin}:${process.env.PATH}`,
    NODE_ENV: 'production',
    GITHUB_ACTION_PATH: temporaryDirectory(t),
    RUNNER_TEMP: temporaryDirectory(t),
  }
  const script = `git archive HEAD | tar -xC "$GITHUB_ACTION_PATH"\n${install.run}`
  t.match(await run('bash', ['-ec', script], { env, timeoutMs: 600_000 }), { code: 0 })
  t.notOk(existsSync(join(env.GITHUB_ACTION_PATH, 'node_modules/tap')), 'without the test tools')
  const samsa = join(env.RUNNER_TEMP, 'samsa/node_modules/.bin/samsa')
  t.match(await run(samsa, ['--version']), { code: 0, stdout: /\d+\.\d+\.\d+/ })
})
