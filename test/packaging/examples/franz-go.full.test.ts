// @tools npm go
// @timeout 600

import { t } from '#tap'
import { temporaryDirectory } from '../../support/teardown.ts'
import { released } from '../release/built.ts'
import { copyExample, reportIn, tryExample } from './example.ts'
import { mustRun } from './package.ts'
import { goTests } from './report.ts'

t.test('franz-go with go test', async (t) => {
  const folder = copyExample(t, 'franz-go')
  const env = { GOBIN: temporaryDirectory(t) }
  // The script reuses the executable that the other parts share.
  await released('executable')
  await mustRun(process.execPath, ['scripts/kit.mjs', 'go', '--project', folder], {
    env,
    timeoutMs: 300_000,
  })
  await tryExample(t, folder, {
    command: 'sh',
    args: ['-c', 'go test -json > report.json'],
    env,
    report: reportIn('report.json', goTests),
  })
})
