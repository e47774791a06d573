import { CONFIG_KINDS } from './commands/cluster/configs.js'
import type { Environment } from './parsing/environment.js'
import { operandsOf, placeholderName, selectForm, subcommandNames } from './parsing/parser.js'
import { UsageError } from './parsing/usage.js'
import { COMMAND_NAMES, loadDefinition, resolveCommand } from './program.js'
import { runCommand } from './run.js'

/** Each script calls `samsa completion words` whenever Tab is pressed. */
const SCRIPTS: Readonly<Record<string, string>> = {
  bash: `_samsa() {
  local IFS=$'\\n'
  COMPREPLY=($(samsa completion words "$COMP_CWORD" "\${COMP_WORDS[@]}" 2>/dev/null))
}
complete -o default -F _samsa samsa`,
  zsh: `_samsa() {
  local -a found
  found=(\${(f)"$(samsa completion words $((CURRENT - 1)) "\${words[@]}" 2>/dev/null)"})
  compadd -a found || _files
}
compdef _samsa samsa`,
  fish: `complete -c samsa -a '(samsa completion words (count (commandline -opc)) (commandline -opc) (commandline -ct) 2>/dev/null)'`,
}

/** The command and JSON fields that list the values of each placeholder. */
const VALUE_SOURCES: Readonly<
  Record<string, readonly [command: string, list: string, name: string]>
> = {
  TOPIC: ['topics', 'topics', 'name'],
  GROUP: ['groups', 'groups', 'groupId'],
  SUBJECT: ['schemas', 'subjects', 'subject'],
  USER: ['users', 'users', 'name'],
  LAB: ['lab', 'labs', 'name'],
  BROKER: ['brokers', 'brokers', 'nodeId'],
  'TRANSACTIONAL-ID': ['transactions', 'transactions', 'transactionalId'],
}

/**
 * Returns a shell's completion script, or the candidates that the script requests.
 *
 * @param rest the shell's name; or `words`, the index of the current word, and all words
 * @throws UsageError
 */
export async function completion(
  rest: readonly string[],
  environment: Environment,
): Promise<readonly string[]> {
  const [shell = '', index, ...words] = rest
  if (shell === 'words') return completeWord(words.slice(0, Number(index) + 1), environment)
  const script = SCRIPTS[shell]
  if (script !== undefined) return [script]
  throw new UsageError(
    `unknown shell '${shell}': expected one of ${Object.keys(SCRIPTS).join(', ')}`,
    'completion',
  )
}

/** @param words from the program name to the current word */
async function completeWord(
  words: readonly string[],
  environment: Environment,
): Promise<readonly string[]> {
  const current = words.at(-1) ?? ''
  try {
    const candidates = await candidatesFor(resolveCommand(words.slice(1, -1)), current, environment)
    return [...new Set(candidates)].filter((each) => each.startsWith(current))
  } catch (error) {
    if (error instanceof UsageError) return []
    throw error
  }
}

async function candidatesFor(
  before: readonly string[],
  current: string,
  environment: Environment,
): Promise<readonly string[]> {
  const [first = '', ...rest] = before
  const isOption = current.startsWith('-')
  if (before.length === 0 && !isOption) return COMMAND_NAMES
  if (first === 'help') return rest.length === 0 ? COMMAND_NAMES : []
  const isNamed = COMMAND_NAMES.includes(first)
  const definition = await loadDefinition(isNamed ? first : 'start')
  if (definition.isPassThrough && rest.length > 0) return []
  const given = isNamed ? rest : before
  const selection = selectForm(definition, given)
  const { form, reader } = selection
  const tokens = [...reader.read(given)]
  const last = tokens.at(-1)
  if (last?.kind === 'incomplete') {
    return last.option.choices ?? placeholderValues(last.option.value!, environment)
  }
  if (isOption) {
    return Object.keys({ ...form?.options, ...definition.common }).map((name) => `--${name}`)
  }
  const args = operandsOf(selection, tokens)
  const placeholders = form?.args ?? []
  const repeated = placeholders.at(-1)?.includes('...') ? placeholders.at(-1) : undefined
  const placeholder = placeholderName(placeholders[args.length] ?? repeated ?? '')
  // In `configs topic NAME`, the first argument decides what the name refers to.
  const kind = placeholder === 'NAME' ? args[0]!.toUpperCase() : placeholder
  return [
    ...(selection.isNamed || args.length > 0 ? [] : subcommandNames(definition)),
    ...(await placeholderValues(kind, environment)),
  ]
}

/** Lists the values of a placeholder. An unreachable cluster yields none. */
async function placeholderValues(
  placeholder: string,
  environment: Environment,
): Promise<readonly string[]> {
  if (placeholder === 'KIND') return CONFIG_KINDS
  if (placeholder === 'SHELL') return Object.keys(SCRIPTS)
  if (placeholder === 'TOOL') return (await import('./tools/run.js')).TOOL_NAMES
  const source = VALUE_SOURCES[placeholder]
  if (source === undefined) return []
  const [command, list, name] = source
  const [json = '{}'] = await runCommand(command, ['--json'], environment).catch(() => [])
  const all: readonly Readonly<Record<string, unknown>>[] = JSON.parse(json)[list] ?? []
  return all.map((each) => String(each[name]))
}
