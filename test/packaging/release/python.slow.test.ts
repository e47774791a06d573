// @tools npm python
// @timeout 600

import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { strFromU8, unzipSync } from 'fflate'
import { t } from '#tap'
import { temporaryDirectory } from '../../support/teardown.ts'
import { reportIn, SAMSA_BEHAVIOURS, tryExample } from '../examples/example.ts'
import { mustRun, runWithoutTap } from '../examples/package.ts'
import { junitTests } from '../examples/report.ts'
import { released } from './built.ts'

const INSTALLING_MS = 300_000
const DESCRIBE_DISTRIBUTION = `from importlib.metadata import distribution
kit = distribution("samsa-kafka")
print(kit.version, kit.requires, kit.metadata["Requires-Python"], kit.entry_points)
print(sorted(file.name for file in kit.files))`

function wheelMetadata(wheel: string): string {
  const files = unzipSync(readFileSync(wheel), { filter: ({ name }) => name.endsWith('/WHEEL') })
  return strFromU8(Object.values(files)[0]!)
}

t.test('the Python kit installs from its wheel and runs without Node', async (t) => {
  const folder = temporaryDirectory(t)
  const python = join(folder, '.venv/bin/python')
  const installing = { cwd: folder, timeoutMs: INSTALLING_MS }
  await mustRun('python3', ['-m', 'venv', '.venv'], installing)
  const wheel = await released('python')
  await mustRun(python, ['-m', 'pip', 'install', '-q', 'pytest', wheel], installing)
  t.match(wheelMetadata(wheel), /Generator: hatchling/)
  cpSync('kits/python/tests', folder, { recursive: true })
  await tryExample(t, folder, {
    command: python,
    args: ['-m', 'pytest', '--junitxml=report.xml'],
    env: { SAMSA_BEHAVIOURS, PATH: '/nowhere' },
    report: reportIn('report.xml', junitTests),
  })
  await t.test('pytest 7 gives each test the options of its directory', async (t) => {
    await mustRun(python, ['-m', 'pip', 'install', '-q', 'pytest==7.4.4'], installing)
    const args = ['-m', 'pytest', 'test_options.py', '-k', 'options_of_its_directory']
    t.match(await runWithoutTap(python, args, installing), { code: 0, stdout: /1 passed/ })
  })
  await t.test('npm run kit installs the same distribution without a package index', async (t) => {
    const describe = () => runWithoutTap(python, ['-c', DESCRIBE_DISTRIBUTION], installing)
    const { stdout } = await describe()
    const args = ['scripts/kit.mjs', 'python', '--project', folder]
    await mustRun(process.execPath, args, { env: { PIP_NO_INDEX: '1' }, timeoutMs: INSTALLING_MS })
    t.match(await describe(), { code: 0, stdout })
  })
})

t.test('npm run release builds a wheel without a package index, and warns', async (t) => {
  const out = temporaryDirectory(t)
  const platform = `${process.platform}-${process.arch}`
  const args = ['scripts/release.mjs', 'python', '--platform', platform, '--out', out]
  const options = { env: { PIP_NO_INDEX: '1' }, timeoutMs: INSTALLING_MS }
  const result = await runWithoutTap(process.execPath, args, options)
  t.match(result, { code: 0, stderr: /packed with minimal metadata/ })
  t.match(wheelMetadata(join(out, readdirSync(out)[0]!)), /Generator: samsa/)
})

t.test('npm run kit refuses to overwrite another distribution named samsa', async (t) => {
  const project = temporaryDirectory(t)
  await mustRun('python3', ['-m', 'venv', '.venv'], { cwd: project, timeoutMs: INSTALLING_MS })
  const lib = join(project, '.venv/lib')
  const packages = join(lib, readdirSync(lib)[0]!, 'site-packages')
  const files = {
    'samsa/other.py': '',
    'samsa-0.2.0.dist-info/METADATA': 'Metadata-Version: 2.1\nName: samsa\nVersion: 0.2.0\n',
  }
  const recordName = 'samsa-0.2.0.dist-info/RECORD'
  const record = [...Object.keys(files), recordName].map((name) => `${name},,\n`).join('')
  for (const [name, text] of Object.entries({ ...files, [recordName]: record })) {
    mkdirSync(dirname(join(packages, name)), { recursive: true })
    writeFileSync(join(packages, name), text)
  }
  const args = ['scripts/kit.mjs', 'python', '--project', project]
  const installKit = () => runWithoutTap(process.execPath, args, { timeoutMs: INSTALLING_MS })

  t.match(await installKit(), { code: 1, stderr: /another distribution .* "pip uninstall samsa"/ })
  t.ok(existsSync(join(packages, 'samsa/other.py')))

  const python = join(project, '.venv/bin/python')
  await mustRun(python, ['-m', 'pip', 'uninstall', '--yes', 'samsa'])
  t.match(await installKit(), { code: 0 })
  const { stdout } = await runWithoutTap(python, ['-m', 'pip', 'list', '--format=freeze'])
  t.strictSame(stdout.match(/^samsa[^=]*/gm), ['samsa-kafka'])
  const frozen = await runWithoutTap(python, ['-m', 'pip', 'freeze'])
  t.ok(existsSync(new URL(/file:\S+/.exec(frozen.stdout)![0])), 'the frozen wheel still exists')
  await mustRun(python, ['-c', 'from samsa import Samsa\nwith Samsa(): pass'], { cwd: project })
})
