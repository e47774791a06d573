// @tools npm python
// @timeout 600

// `test/packaging/containers` checks the same example in Compose.
import { join } from 'node:path'
import { t } from '#tap'
import { Samsa } from '../../support/samsa-command.ts'
import { released } from '../release/built.ts'
import { reportIn, tryExample } from './example.ts'
import { mustRun } from './package.ts'
import { checkProject, installedProject } from './project-file.ts'
import { junitTests } from './report.ts'

const INSTALLING_MS = 300_000
const STARTING_MS = 60_000

const folder = await installedProject(t)
// The developer's broker runs during the other tests, which must not use its ports or its directory.
const main = join(folder, 'node_modules/samsa/dist/cli.cjs')
await new Samsa(t, folder, ['start'], {}, undefined, main).ready(STARTING_MS)

t.test('a Node test', (t) => checkProject(t, folder, 'own'))

t.test('pytest', async (t) => {
  const python = join(folder, '.venv/bin/python')
  const installing = { cwd: folder, timeoutMs: INSTALLING_MS }
  await mustRun('python3', ['-m', 'venv', '.venv'], installing)
  const packages = ['-r', 'requirements.txt', await released('python')]
  await mustRun(python, ['-m', 'pip', 'install', '-q', ...packages], installing)
  await tryExample(t, folder, {
    command: python,
    args: ['-m', 'pytest', 'test', '--junitxml=report.xml'],
    testsMin: 3,
    report: reportIn('report.xml', junitTests),
  })
})

t.test('samsa start', (t) => checkProject(t, folder, 'running'))
