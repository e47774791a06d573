// Checks that the options that a command declares are those that it reads.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { type CommandContext, withOptions } from '../../../../src/tools/cli/context/command.ts'
import {
  type Flag,
  spellingEntries,
  type Value,
} from '../../../../src/tools/cli/parsing/options.ts'
import { createRootCommand, parseCommand } from '../../../../src/tools/cli/parsing/parser.ts'
import { COMMAND_NAMES, loadDefinition } from '../../../../src/tools/cli/program.ts'
import { flagOf, ROW_OPTIONS } from '../../../../src/tools/record-io/read/row-options.ts'

const COMMANDS = 'src/tools/cli/commands'

const readsLoop = (call: CommandContext<{ loop: Flag }>) => call.has('loop')
const readsLoopAsValue = (call: CommandContext<{ loop: Value }>) => call.value('loop')
const readsRate = (call: CommandContext<{ rate: Value }>) => call.value('rate')

/** `npm run typecheck` fails if one of these mistakes compiles. */
const example = withOptions({
  words: 'example',
  help: '',
  options: { num: { value: 'N', help: '' }, loop: { help: '' } },
  run: async (call) => {
    // @ts-expect-error an undeclared name
    call.isGiven('rate')
    // @ts-expect-error a number as a flag
    call.has('num')
    // @ts-expect-error a flag as a number
    call.integer('loop')
    // @ts-expect-error a function that reads an undeclared option
    readsRate(call)
    // @ts-expect-error a function that expects another kind
    readsLoopAsValue(call)
    return { json: readsLoop(call), lines: [] }
  },
})

t.test('every option can be given, but only a flag can be set', async (t) => {
  const definition = { name: 'example', forms: [example], common: {} }
  const read = (...args: string[]) => {
    const result = parseCommand(createRootCommand(), definition, args)
    if ('help' in result) throw new Error('unexpected help')
    const { isGiven, has } = result.parsed
    return { given: ['num', 'loop'].filter(isGiven), set: ['num', 'loop'].filter(has) }
  }
  t.strictSame(read('--num', '0', '--loop'), { given: ['num', 'loop'], set: ['loop'] })
  t.strictSame(read(), { given: [], set: [] })
})

function sourceOf(folder: string): string {
  const names = readdirSync(join(COMMANDS, folder), { recursive: true, encoding: 'utf8' })
  const files = names.filter((name) => name.endsWith('.ts'))
  return files.map((name) => readFileSync(join(COMMANDS, folder, name), 'utf8')).join('\n')
}

/** Functions outside a command's folder that read its options. */
const SHARED_READERS =
  sourceOf('common') +
  readFileSync(join(COMMANDS, 'groups/share-groups.ts'), 'utf8') +
  readFileSync('src/tools/cli/context/schema-store.ts', 'utf8')

/** Options that the context reads, or whose names are computed where they are read. */
const COMPUTED: readonly string[] = [
  'bootstrap',
  'command-config',
  ...ROW_OPTIONS.map(flagOf),
  ...['key', 'value'].flatMap((part) => [
    `${part}-schema`,
    `${part}-subject`,
    `${part}-version`,
    `${part}-message`,
    `renumber-${part}s`,
  ]),
]

/** Returns the text of a command's form, and of the top-level declarations that it uses directly or indirectly. */
function codeOf(words: string, source: string): string {
  const declarations = source.split(
    /^(?=(?:export |import |async |function |const |class |type |interface ))/m,
  )
  const owner = declarations.find((each) => each.includes(`words: '${words}'`))!
  const form = owner.split(/(?=words: ')/).find((each) => each.startsWith(`words: '${words}'`))!
  const used = new Set([form])
  for (const code of used) {
    const identifiers = new Set(
      code.replace(/'[^'\n]*'|\/\/.*|\/\*[\s\S]*?\*\//g, '').match(/\w+/g),
    )
    for (const each of declarations) {
      const name = /^(?:export )?(?:async )?(?:function\*?|const|class) (\w+)/.exec(each)?.[1]
      if (name !== undefined && identifiers.has(name) && !each.includes("words: '")) used.add(each)
    }
  }
  return [...used].join('\n')
}

t.test('every option is read by its command', async (t) => {
  const folders = readdirSync(COMMANDS).filter((name) => !name.endsWith('.ts'))
  const sources = folders.map(sourceOf)
  const unread: string[] = []
  for (const { forms } of await Promise.all(COMMAND_NAMES.map(loadDefinition))) {
    for (const { words, options = {} } of forms.filter((form) => 'run' in form)) {
      if (Object.keys(options).every((name) => COMPUTED.includes(name))) continue
      const folder = sources.find((each) => each.includes(`words: '${words}'`))
      const source = codeOf(words, folder + SHARED_READERS)
      // A colon follows the name in a declaration.
      const isRead = (name: string): boolean => new RegExp(`'${name}'(?!:)`).test(source)
      const names = Object.keys(options).filter((name) => !COMPUTED.includes(name) && !isRead(name))
      unread.push(...names.map((name) => `${words} --${name}`))
    }
  }
  t.strictSame(unread, [])
})

t.test('no hint is about a flag that the command has', async (t) => {
  const outdated: string[] = []
  for (const { forms } of await Promise.all(COMMAND_NAMES.map(loadDefinition))) {
    for (const { words, options = {}, hints } of forms) {
      const flags = Object.keys(options).filter((name) => options[name]!.value === undefined)
      const spellings = spellingEntries(hints).map(([spelling]) => spelling)
      outdated.push(
        ...flags
          .filter((name) => spellings.includes(`--${name}`))
          .map((name) => `${words} --${name}`),
      )
    }
  }
  t.strictSame(outdated, [])
})
