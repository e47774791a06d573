// Checks that the options that a command declares are those that it reads.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { type CommandContext, withOptions } from '../../../src/cli/context/command.js'
import type { Flag, Value } from '../../../src/cli/parsing/options.js'
import { createRootCommand, parseCommand } from '../../../src/cli/parsing/parser.js'
import { COMMAND_NAMES, loadDefinition } from '../../../src/cli/program.js'
import { flagOf, ROW_OPTIONS } from '../../../src/record-io/read/row-options.js'

const COMMANDS = 'src/cli/commands'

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
  readFileSync('src/cli/context/schema-store.ts', 'utf8')

/** Options whose names are computed where they are read. */
const COMPUTED: readonly string[] = [
  ...ROW_OPTIONS.map(flagOf),
  ...['key', 'value'].flatMap((part) => [
    `${part}-schema`,
    `${part}-version`,
    `${part}-message`,
    `renumber-${part}s`,
  ]),
]

t.test("every option is read in its command's folder", async (t) => {
  const folders = readdirSync(COMMANDS).filter((name) => !name.endsWith('.ts'))
  const sources = folders.map(sourceOf)
  const unread: string[] = []
  for (const { forms } of await Promise.all(COMMAND_NAMES.map(loadDefinition))) {
    for (const { words, options = {} } of forms.filter((form) => 'run' in form)) {
      const source = sources.find((each) => each.includes(`words: '${words}'`)) + SHARED_READERS
      // A colon follows the name in a declaration.
      const isRead = (name: string): boolean => new RegExp(`'${name}'(?!:)`).test(source)
      const names = Object.keys(options).filter((name) => !COMPUTED.includes(name) && !isRead(name))
      unread.push(...names.map((name) => `${words} --${name}`))
    }
  }
  t.strictSame(unread, [])
})
