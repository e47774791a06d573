// @tools zsh fish

import { execFileSync, spawnSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import * as fc from 'fast-check'
import { t } from '#tap'
import { commandText } from '../../../src/tools/diagnostics/diagnosis/rules/remedies/command.ts'
import { isPrintable, shellQuote } from '../../../src/util/shell-quote.ts'
import { shellWords } from '../../../src/util/shell-words.ts'
import { skipOnWindows } from '../../support/platform.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const SHELLS = { sh: [], bash: [], zsh: ['-f'], fish: ['--no-config'] }
const PIECES = [...` '"\\\\$()&>;*?[]{},~=%#!|-aé\`\n\t\x1b\u202e`, '$(touch made)', 'self', 'ls']
const piece = fc.constantFrom(...PIECES)
const names = await fc.sample(fc.string({ unit: piece, maxLength: 6 }), { seed: 1, numRuns: 3000 })
const printable = names.filter(isPrintable)
const options = skipOnWindows('the quoting is for Unix shells')

const script = (words: readonly string[]): string =>
  words.map((word) => `printf '%s\\0' ${word}\n`).join('')

for (const [shell, flags] of Object.entries(SHELLS)) {
  t.test(`${shell} reads a quoted name as that name, and runs none of it`, options, async (t) => {
    const cwd = temporaryDirectory(t)
    const decodesEscapes = shell === 'bash' || shell === 'zsh'
    const exact = decodesEscapes ? names : printable
    const run = (words: readonly string[]): string[] => {
      const output = execFileSync(shell, [...flags, '-c', script(words)], { cwd, encoding: 'utf8' })
      return output.split('\0').slice(0, -1)
    }
    t.strictSame(run(exact.map(shellQuote)), exact)
    if (decodesEscapes) {
      const some = names.filter((name) => name.includes('`') && !name.startsWith('-'))
      const spans = some.map((name) => commandText('groups', [name], []).split('`')[1]!)
      t.strictSame(run(spans.map((span) => span.replace('samsa groups ', ''))), some)
    }
    spawnSync(shell, [...flags, '-c', script(names.map(shellQuote))], { cwd })
    t.strictSame(readdirSync(cwd), [])
  })
}

t.test('completion reads a quoted name as that name', async (t) => {
  t.strictSame(shellWords(printable.map(shellQuote).join(' ')).words, printable)
})
