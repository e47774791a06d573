// @tools npm python
// @timeout 600

import { join } from 'node:path'
import { t } from '#tap'
import { released } from '../release/built.ts'
import { copyExample, reportIn, tryExample } from './example.ts'
import { mustRun } from './package.ts'
import { junitTests } from './report.ts'

const INSTALLING_MS = 300_000

t.test('Avro with confluent-kafka and its schema registry client', async (t) => {
  const folder = copyExample(t, 'schema-registry-pytest')
  const python = join(folder, '.venv/bin/python')
  const installing = { cwd: folder, timeoutMs: INSTALLING_MS }
  await mustRun('python3', ['-m', 'venv', '.venv'], installing)
  const packages = ['-r', 'requirements.txt', await released('python')]
  await mustRun(python, ['-m', 'pip', 'install', '-q', ...packages], installing)
  await tryExample(t, folder, {
    command: python,
    args: ['-m', 'pytest', '--junitxml=report.xml'],
    // Neither Node nor another samsa can be found.
    env: { PATH: '/nowhere' },
    testsMin: 5,
    report: reportIn('report.xml', junitTests),
  })
})
