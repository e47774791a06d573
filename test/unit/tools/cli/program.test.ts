import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { t } from '#tap'
import { completion } from '../../../../src/tools/cli/completion.ts'
import { UsageError } from '../../../../src/tools/cli/parsing/usage.ts'
import {
  COMMAND_NAMES,
  loadDefinition,
  parseCommandLine,
} from '../../../../src/tools/cli/program.ts'
import { containing } from '../../../support/assert-match.ts'

const parse = (line: string) => parseCommandLine(line.split(' ').filter(Boolean))

async function help(line: string): Promise<readonly string[]> {
  const invocation = await parse(`${line} --help`)
  return invocation.kind === 'help' ? invocation.lines : []
}

/** Completes the last word. The invalid address keeps completion from contacting a broker. */
function complete(line: string): Promise<readonly string[]> {
  return completion(['line', `samsa ${line}`], { SAMSA_BOOTSTRAP: 'no address' })
}

const matches = (lines: readonly string[], pattern: RegExp): string[] =>
  lines.flatMap((line) => pattern.exec(line)?.[1] ?? [])

t.test('the top-level help fits one screen and lists the commands that complete', async (t) => {
  const lines = await help('')
  t.ok(lines.length <= 36, `${lines.length} lines`)
  t.ok(lines.every((line) => line.length <= 80))
  const names = matches(lines, /^ {2}([a-z]+(?:, [a-z]+)*)/).flatMap((text) => text.split(', '))
  t.strictSame(names, await complete(''))
})

t.test('help, completion and the parser agree on every command', async (t) => {
  for (const name of COMMAND_NAMES) {
    const { forms } = await loadDefinition(name)
    const subcommands = matches(await help(name), /^ {2}([a-z][\w-]*) /).filter(
      (word) => word !== 'samsa',
    )
    t.strictSame(
      subcommands,
      forms.flatMap(({ words }) => words.split(' ')[1] ?? []),
      name,
    )
    t.strictSame((await complete(`${name} `)).slice(0, subcommands.length), subcommands, name)
    for (const { words, options: own = {} } of forms) {
      const lines = await help(words)
      t.match(lines[0], containing(`Usage: samsa ${words} `))
      t.strictSame(
        lines.filter((line) => line.length > 100),
        [],
        `${words}: line length`,
      )
      const options = matches(lines, /^ {2}(?:-\w, )?(--[\w-]+(?: \S+)?)/)
      const flags = options.map((option) => option.split(' ')[0])
      const unlisted = Object.keys(own).flatMap((each) =>
        own[each]!.isUnlisted ? `--${each}` : [],
      )
      const completed = flags.toSpliced(-1, 0, ...unlisted)
      t.strictSame(await complete(`${words} --`), completed, `${words}: options`)
      const all = options.map((option) => option.replace(/ .*/, ' 1')).join(' ')
      t.strictSame(await help(`${words} ${all}`), lines, `${words}: accepts them`)
    }
  }
})

t.test('completion knows the default command and fixed values', async (t) => {
  t.strictSame(await complete('--mem'), ['--memory'])
  t.strictSame(await complete('--memory --log-level w'), ['warn'])
  t.strictSame(await complete('tool kafka-t'), ['kafka-topics'])
  t.strictSame(await complete('completion '), ['bash', 'zsh', 'fish'])
  t.strictSame(await complete('records --key --json '), [])
})

t.test('options may appear anywhere, and operands may start with a dash', async (t) => {
  const cases: [line: string, words: string, args: string[], values: Record<string, string>][] = [
    ['topics --set create=1 create t', 'topics create', ['t'], { set: 'create=1' }],
    ['produce t -5 -1h - --key -2', 'produce', ['t', '-5', '-1h', '-'], { key: '-2' }],
    ['produce --key=-k t -- --help', 'produce', ['t', '--help'], { key: '-k' }],
    ['records list --num 1 --max=2', 'records', ['list'], { num: '2' }],
    ['topics list --bootstrap a --bootstrap-server=b', 'topics', [], { bootstrap: 'b' }],
    ['groups --consumer.config f', 'groups', [], { 'command-config': 'f' }],
    [
      'format -gc f -tID -I x -N',
      'format',
      [],
      { config: 'f', 'cluster-id': 'ID', 'initial-controllers': 'x' },
    ],
  ]
  for (const [line, words, args, values] of cases) {
    const invocation = await parse(line)
    t.match(invocation, { kind: 'client', form: { words } }, line)
    if (invocation.kind !== 'client') continue
    t.strictSame(invocation.parsed.args, args, line)
    for (const [name, value] of Object.entries(values))
      t.equal(invocation.parsed.value(name), value, line)
  }
  t.strictSame(await parse('tool kafka-topics --help -- x'), {
    kind: 'tool',
    args: ['kafka-topics', '--help', '--', 'x'],
  })
})

t.test('start is the default command', async (t) => {
  t.match(await parse(''), { kind: 'start' })
  t.match(await parse('-p 1 start --no-console'), { args: { port: 1, consolePort: false } })
  t.match(await parse('--data-dir topics'), { args: { directory: 'topics' } })
  t.match(await parse('--schema-registry a.properties'), {
    args: { schemaRegistryPort: 8081, configFile: 'a.properties' },
  })
})

t.test('invalid command lines are usage errors', async (t) => {
  const cases: [line: string, message: RegExp][] = [
    ['--port', /^--port requires a value/],
    ['--data-dir --memory', /^--data-dir requires a value/],
    ['--memory=true', /^--memory takes no value/],
    ['-v1', /^unknown option '-1'/],
    ['--console', /^unknown option '--console'/],
    ['--usr=alice:secret', /^unknown option '--usr'; did you mean --user\? /],
    ['--memory topics', /^the command 'topics' must come before its options/],
    ['start stop', /^unexpected argument 'stop'/],
    ['produce t --follow', /^unknown option '--follow'/],
    ['completion', /^missing required argument 'SHELL'/],
  ]
  for (const [line, message] of cases) {
    await t.rejects(parse(line), { message }, line)
    await t.rejects(parse(line), UsageError, line)
  }
})

t.test('starting a broker does not load the other commands', async (t) => {
  const loaded = new Set(['src/tools/cli/command.ts', 'src/tools/cli/start/start.ts'])
  for (const file of loaded) {
    const imports = readFileSync(file, 'utf8').matchAll(/^import (?!type)[^']*'(\.[^']+)'/gm)
    for (const [, specifier] of imports) {
      const path = posix.join(posix.dirname(file), specifier!)
      if (path.startsWith('src/tools/cli/')) loaded.add(path)
    }
  }
  t.ok(loaded.has('src/tools/cli/parsing/parser.ts'))
  t.strictSame(
    [...loaded].filter((file) =>
      /^src\/tools\/cli\/(commands|context|storage|kafka-tools)\//.test(file),
    ),
    [],
  )
})
