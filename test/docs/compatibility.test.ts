import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { withCommandTables } from '../../scripts/docs/commands.ts'
import { compatibility } from '../../scripts/docs/compatibility.ts'
import { kafkaSuiteHeadline } from '../../scripts/docs/kafka-suite.ts'
import { problems } from '../../scripts/docs/problems.ts'
import { settings } from '../../scripts/docs/settings.ts'
import { COMMAND_NAMES, loadDefinition, parseCommandLine } from '../../src/tools/cli/program.ts'
import { runCommand } from '../../src/tools/cli/run.ts'

t.test('COMPATIBILITY.md is up to date (npm run compatibility)', async (t) => {
  t.equal(readFileSync('COMPATIBILITY.md', 'utf8'), await compatibility())
  t.ok(readFileSync('README.md', 'utf8').includes(kafkaSuiteHeadline), 'the headline in README.md')
})

t.test('docs/reference/settings.md is up to date (npm run settings)', (t) => {
  t.equal(readFileSync('docs/reference/settings.md', 'utf8'), settings())
  t.end()
})

t.test('docs/troubleshooting/problems.md is up to date (npm run problems)', (t) => {
  t.equal(readFileSync('docs/troubleshooting/problems.md', 'utf8'), problems())
  t.end()
})

t.test('the tables of docs/reference/cli.md are up to date (npm run commands)', async (t) => {
  const page = readFileSync('docs/reference/cli.md', 'utf8')
  t.equal(page, await withCommandTables(page))
})

t.test('docs/reference/cli.md covers every command and option, with valid examples', async (t) => {
  const page = readFileSync('docs/reference/cli.md', 'utf8')
  const documented = new Set([...page.matchAll(/^\|.*$/gm)].flatMap(([row]) => codeIn(row)))
  const named = new Set([...page.matchAll(FIRST_CELL)].flatMap(([, cell]) => codeIn(cell!)))
  const examples = [...page.matchAll(EXAMPLE)].map(([, words]) => wordsOf(words!))

  const definitions = await Promise.all(COMMAND_NAMES.map(loadDefinition))
  const forms = definitions
    .flatMap((definition) => definition.forms)
    .map(({ words, args = [] }) => ['samsa', words, ...args].join(' '))
  const options = definitions
    .flatMap(({ forms, common }) => [common, ...forms.map((form) => form.options ?? {})])
    .flatMap((each) => Object.entries(each))
    .map(([name, { value = '', preset }]) => `--${name} ${preset ? `[${value}]` : value}`.trim())
  for (const what of [...forms, ...options]) t.ok(documented.has(what), `${what} is documented`)
  for (const what of named) {
    if (what.startsWith('--')) t.ok(options.includes(what), `${what} exists`)
    if (what.startsWith('samsa ')) {
      t.ok(
        forms.some((form) => form.startsWith(what)),
        `${what} exists`,
      )
    }
  }

  const used = new Set(examples.flat())
  for (const option of options)
    t.ok(used.has(option.split(/[ [=]/)[0]!), `${option} has an example`)
  for (const words of examples) {
    const invocation = await parseCommandLine(words)
    if (invocation.kind !== 'client' || /--(control|bootstrap)/.test(words.join(' '))) continue
    // A check against git needs no broker, and `commands.full.test.ts` runs it.
    if (STANDALONE_COMMANDS.includes(words[0]!) || words.includes('--against')) continue
    const run = runCommand(words[0]!, words.slice(1), environment)
    if (words[0] === 'status') await t.resolves(run)
    // The command connects only after its arguments are validated.
    else await t.rejects(run, { message: NO_BROKER_ERROR }, words.join(' '))
  }
})

/** Commands that need no running broker. Other tests run them. */
const STANDALONE_COMMANDS = [
  'init',
  'up',
  'down',
  'explore',
  'playground',
  'lab',
  'decode',
  'tap',
  'format',
]

/** The error for valid arguments when no broker is available. */
const NO_BROKER_ERROR = /^no address|^no broker is running|^seed\.yaml: no such file/
const environment = { SAMSA_BOOTSTRAP: 'no address', XDG_STATE_HOME: '/nowhere' }

/** A shell command, with an optional variable assignment, `&` or comment. */
const EXAMPLE = /^(?:\w+=\S+ |nohup )?samsa\b(.*?)(?: &)?(?: {2,}#.*)?$/gm

/** The first cell of a table row. Other cells may mention options documented elsewhere. */
const FIRST_CELL = /^\|((?:\\\||[^|\n])*)\|/gm

const wordsOf = (text: string): string[] =>
  (text.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replace(/^'|'$/g, ''))

const codeIn = (text: string): string[] =>
  [...text.matchAll(/`([^`]+)`/g)].map(([, code]) => code!.replaceAll('\\|', '|'))
