import { spawnSync } from 'node:child_process'
import { parseEnv } from 'node:util'
import * as fc from 'fast-check'
import { t } from '#tap'
import { dotenvLines, shellLines } from '../../../../src/tools/cli/terminal/variables.ts'
import { skipOnWindows } from '../../../support/platform.ts'

const PIECES = [
  "'",
  '"',
  '`',
  '\\',
  '\\n',
  '$',
  `\${HOME}`,
  '$(echo x)',
  '#',
  ' ',
  '\n',
  '\r',
  '\t',
  '=',
  '~',
  '!',
  ';',
  '*',
  'a',
  'é',
  '\u001b',
  '\nB=1',
]
const values = await fc.sample(fc.string({ unit: fc.constantFrom(...PIECES), maxLength: 5 }), {
  numRuns: 2000,
  seed: 1,
})

const variablesOf = (texts: readonly string[]) =>
  Object.fromEntries(texts.map((text, index) => [`V${index}`, text]))

function fitsDotenv(value: string): boolean {
  try {
    return dotenvLines({ value }).length > 0
  } catch {
    return false
  }
}

/** Returns the variables that a script has exported. */
function evaluate(shell: string, lines: readonly string[]): Record<string, string> {
  const print = `exec "$0" -p 'JSON.stringify(process.env)'`
  const script = [...lines, print].join('\n')
  const options = { encoding: 'utf8', env: { PATH: process.env.PATH, STALE: 'x' } } as const
  return JSON.parse(spawnSync(shell, ['-c', script, process.execPath], options).stdout)
}

for (const shell of ['bash', 'sh']) {
  t.test(`${shell} reads each value as text`, skipOnWindows('needs a shell'), async (t) => {
    const variables = variablesOf(values)
    const result = evaluate(shell, shellLines({ ...variables, STALE: null }))
    t.hasStrict(result, variables)
    t.equal(result.STALE, undefined)
    const fitting = variablesOf(values.filter(fitsDotenv))
    t.hasStrict(
      evaluate(shell, ['set -a', ...dotenvLines(fitting)]),
      fitting,
      'also in a .env file',
    )
  })
}

t.test('Node reads each value of a .env file as text', async (t) => {
  const fitting = variablesOf(values.filter(fitsDotenv))
  t.strictSame({ ...parseEnv(dotenvLines(fitting).join('\n')) }, fitting)
})

t.test('a .env file takes ordinary values, and its error does not show the others', async (t) => {
  for (const value of ["it's", 'pa$$word', 'C:\\Users\\Ada Byron\\ca.pem', '"#x" ', ''])
    t.ok(fitsDotenv(value), value)
  t.throws(() => dotenvLines({ PASSWORD: `secret'"` }), /^(?!.*secret)cannot write PASSWORD/)
})
