// Checks every command against the section "Conventions" of docs/reference/cli.md.
import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { completion } from '../../../../src/tools/cli/completion.ts'
import { PHRASES, synonymsOf } from '../../../../src/tools/cli/parsing/command-aliases.ts'
import { spellingEntries } from '../../../../src/tools/cli/parsing/options.ts'
import { placeholderName } from '../../../../src/tools/cli/parsing/parser.ts'
import { UsageError } from '../../../../src/tools/cli/parsing/usage.ts'
import {
  COMMAND_NAMES,
  loadDefinition,
  parseCommandLine,
} from '../../../../src/tools/cli/program.ts'
import { containing } from '../../../support/assert-match.ts'

const manual = readFileSync('docs/reference/cli.md', 'utf8')
const definitions = await Promise.all(COMMAND_NAMES.map(loadDefinition))
const commands = definitions
  .filter(({ isPassThrough }) => !isPassThrough)
  .flatMap(({ forms, common }) =>
    forms.map((form) => ({ ...form, options: { ...form.options, ...common } })),
  )

const parse = (line: string) => parseCommandLine(line.split(' '))

/** Returns a command line in samsa's own spelling. */
async function meaning(line: string): Promise<string> {
  const invocation = await parse(line)
  if (invocation.kind !== 'client') return invocation.kind
  const { form, parsed } = invocation
  const { options } = commands.find(({ words }) => words === form.words)!
  const given = Object.entries(options).flatMap(([name, { value }]) =>
    parsed.values(name).map((text) => (value === undefined ? `--${name}` : `--${name}=${text}`)),
  )
  return [form.words, ...parsed.args, ...given].join(' ')
}

t.test('every command accepts a singular noun and the usual verbs', async (t) => {
  for (const { words, args = [], help } of commands) {
    const [noun = '', verb] = words.split(' ')
    if (!noun.endsWith('s') || noun === 'status') continue
    const operands = args.map(() => ' x').join('')
    const implied = help.startsWith('List') ? ['list', 'ls'] : []
    const verbs = verb === undefined ? implied : synonymsOf(verb)
    const lines = [
      words.replace(noun, noun.slice(0, -1)),
      ...verbs.map((each) => `${noun} ${each}`),
    ]
    for (const line of lines) t.equal(await meaning(line + operands), words + operands, line)
  }
})

t.test('every command has the documented short options', async (t) => {
  const documented = [...manual.matchAll(/`-(\w)` for\s+`--([\w-]+)`/g)]
  t.equal(documented.length, 9)
  for (const { words, options } of commands) {
    const wrong = documented.filter(
      ([, short, name]) => name! in options && options[name!]!.short !== short,
    )
    t.strictSame(wrong, [], words)
  }
})

t.test('every spelling has one meaning, which exists', async (t) => {
  for (const { words, options, aliases, args = [] } of commands) {
    const names = Object.keys(options).map((name) => `--${name}`)
    const shorts = Object.values(options).flatMap(({ short }) => (short ? `-${short}` : []))
    const entries = spellingEntries(aliases)
    const all = [...names, ...shorts, ...entries.map(([spelling]) => spelling)]
    const repeated = all.filter((each, i) => all.indexOf(each) < i)
    const targets = ['', ...names, ...args.map(placeholderName)]
    const dangling = entries.filter(([, target]) => !targets.includes(target.split('=')[0]!))
    t.strictSame([...repeated, ...dangling], [], words)
  }
  for (const [phrase, words] of PHRASES) {
    t.ok(!commands.some((each) => each.words === phrase), `${phrase} hides no command`)
    t.ok(
      commands.some((each) => each.words === words.replace(' broker --all', '')),
      words,
    )
  }
})

t.test('every command names an unknown option, and refers to its own help', async (t) => {
  for (const { words } of commands) {
    const message = `unknown option '--helpp'; did you mean --help? (see 'samsa ${words} --help')`
    await t.rejects(parse(`${words} --helpp x`), { message })
  }
})

t.test('the documented spellings of other tools mean the same as ours', async (t) => {
  const rows = [...manual.matchAll(/^\| (?:rpk|kcat|kafkactl) \| `(.*)` \| `(.*)` \|$/gm)]
  t.ok(rows.length > 10)
  for (const [, theirs, ours] of rows)
    t.equal(await meaning(theirs!), await meaning(ours!), theirs!)
})

t.test('an alias applies only where it is unambiguous', async (t) => {
  const cases = {
    'records ls': 'records ls',
    'records topic': 'records topic',
    'records t --format=json': 'records t --json',
    'records t --key json': 'records t --key=json',
    'import t f --format json': 'import t f --format=json',
    'produce t -- -o json': 'produce t -o json',
    'produce a b -t t': 'produce t a b',
    'topic describe -p t': 'topics describe t',
    'topic create -p 2 t': 'topics create t --partitions=2',
    'get topic t': 'topics describe t',
    'describe broker 1': 'configs broker 1 --all',
    'snapshot ls': 'snapshot list',
    '--brokers a:1 topic ls': 'topics --bootstrap=a:1',
    '--brokers 3': 'start',
    '--brokers 3 start': 'start',
  }
  for (const [line, expected] of Object.entries(cases)) t.equal(await meaning(line), expected, line)
})

t.test('a mistake gets the nearest spelling or the equivalent', async (t) => {
  const cases = {
    'cosnume t -n 1': "unknown command 'cosnume'; did you mean consume? (see 'samsa --help')",
    'topic craete t -p 1': "unknown subcommand 'craete'; did you mean create?",
    'topic lsit': 'did you mean list?',
    'topics --bootstarp a:1': "unknown option '--bootstarp'; did you mean --bootstrap?",
    'create t': 'as in samsa topics create',
    'cluster config get x': 'use samsa configs broker ID',
    'topics -o yaml': 'JSON with --json',
    'topics -X pass=secret': '--command-config FILE',
    'consume t -b -e': 'reading starts at the beginning by default',
    'records t -g g': 'use samsa consume TOPIC --group GROUP',
    'produce -t a -t b': 'specify only one TOPIC',
    'produce -v x': "missing required argument 'TOPIC'",
    '-P -t t data.txt': 'use --file FILE',
    'reset list': 'too many arguments',
    'restart ls': 'too many arguments',
  }
  for (const [line, advice] of Object.entries(cases)) {
    await t.rejects(parse(line), { name: UsageError.name, message: containing(advice) }, line)
  }
})

t.test("an option of Kafka's scripts gets samsa's command and the built-in script", async (t) => {
  const cases = {
    'topics --topic t --alter --partitions 3': /samsa topics alter .* samsa tool kafka-topics /,
    'topics --delete --topic t': /samsa topics delete .* samsa tool kafka-topics /,
    'consumer-groups --describe --group g': /samsa groups describe .* tool kafka-consumer-groups /,
    'consumer-groups --group g --reset-offsets':
      /samsa groups reset .* tool kafka-consumer-groups /,
    'configs --entity-type topics --alter': /samsa configs set .* samsa tool kafka-configs /,
    'acls --add --topic t': /samsa acls create.* samsa tool kafka-acls /,
    'produce --topic t --property parse.key=true':
      /--key-separator .* tool kafka-console-producer /,
    'consume t --property=print.key=true': /--format .* samsa tool kafka-console-consumer /,
    'console-consumer --topic t': /samsa consume .* samsa tool kafka-console-consumer /,
    'topics alter t --delete': /^--delete requires a value/,
  }
  for (const [line, message] of Object.entries(cases))
    await t.rejects(parse(line), { message }, line)
})

t.test('completion continues after an alias', async (t) => {
  const complete = (...words: string[]) => completion(['line', `samsa ${words.join(' ')}`], {})
  t.strictSame(await complete('topic', 'cr'), ['create'])
  t.strictSame(await complete('topic', 'consume', 't', '--gr'), ['--group'])
  t.strictSame(await complete('create', 'acl', '--resource-pattern-type', 'p'), ['prefixed'])
})
