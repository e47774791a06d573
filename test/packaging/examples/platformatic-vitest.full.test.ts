// @tools npm
// @timeout 600

import { t } from '#tap'
import { installedExample, reportIn, tryExample } from './example.ts'
import { mustRun } from './package.ts'
import { junitTests } from './report.ts'

t.test('@platformatic/kafka with vitest', async (t) => {
  const folder = await installedExample(t, 'platformatic-vitest')
  await mustRun('npm', ['run', 'typecheck'], { cwd: folder })
  await tryExample(t, folder, {
    command: 'npm',
    args: ['test', '--', '--reporter=junit', '--outputFile=report.xml'],
    report: reportIn('report.xml', junitTests),
  })
})
