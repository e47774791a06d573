// @tools python python-linters go maven checkstyle
// @timeout 600

// The part kit-go runs go vet, which shares its compilation with the tests.
import { join } from 'node:path'
import { t } from '#tap'
import { runWithoutTap } from '../examples/package.ts'

const LINTERS = process.env.SAMSA_TEST_LINTERS!
const timeoutMs = 300_000

for (const [name, ...args] of [['ruff', 'check'], ['ruff', 'format', '--diff'], ['mypy']]) {
  t.test([name, ...args].join(' '), async (t) => {
    const command = join(LINTERS, 'python/bin', name!)
    const { code, stdout, stderr } = await runWithoutTap(command, args, {
      cwd: 'kits/python',
      timeoutMs,
    })
    t.equal(code, 0, 'no findings', { stdout, stderr })
  })
}

t.test('gofmt', async (t) => {
  t.match(await runWithoutTap('gofmt', ['-d', 'kits/go']), { code: 0, stdout: '' })
})

t.test('Checkstyle', async (t) => {
  const jvm = ['-XX:TieredStopAtLevel=1', '-cp', join(LINTERS, 'java/*')]
  const checkstyle = [
    'com.puppycrawl.tools.checkstyle.Main',
    '-c',
    'test/packaging/kits/linters/checkstyle.xml',
  ]
  const args = [...jvm, ...checkstyle, 'kits/java/src/main', 'kits/spring/src/main']
  const { code, stdout, stderr } = await runWithoutTap('java', args, { timeoutMs })
  t.equal(code, 0, 'no findings', { stdout, stderr })
})
