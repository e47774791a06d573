import { cpSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { temporaryDirectory } from '../../support/teardown.js'
import { reportIn, SAMSA_BEHAVIOURS, tryExample } from '../examples/example.js'
import { mustRun } from '../examples/package.js'
import { junitTests } from '../examples/report.js'
import { released } from './built.js'

const INSTALLING_MS = 300_000

t.test('the Python kit installs from its wheel and runs without Node', async (t) => {
  const folder = temporaryDirectory(t)
  const python = join(folder, '.venv/bin/python')
  const installing = { cwd: folder, timeoutMs: INSTALLING_MS }
  await mustRun('python3', ['-m', 'venv', '.venv'], installing)
  const wheel = await released('python')
  await mustRun(python, ['-m', 'pip', 'install', '-q', 'pytest', wheel], installing)
  cpSync('kits/python/tests', folder, { recursive: true })
  await tryExample(t, folder, {
    command: python,
    args: ['-m', 'pytest', '--junitxml=report.xml'],
    env: { SAMSA_BEHAVIOURS, PATH: '/nowhere' },
    report: reportIn('report.xml', junitTests),
  })
})
