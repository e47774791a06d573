import type { Environment } from '../environment.js'
import { findForm, type SplitArguments, splitArguments, subcommandName } from '../parser.js'
import { COMMAND_NAMES, loadDefinition } from '../program.js'
import { UsageError } from '../usage.js'
import { CONFIG_KINDS } from './configs.js'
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
  const candidates = await candidatesFor(words.slice(1, -1), current, environment)
  return [...new Set(candidates)].filter((each) => each.startsWith(current))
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
  let split: SplitArguments
  try {
    split = splitArguments(definition, isNamed ? rest : before)
  } catch {
    return []
  }
  const { operands, incomplete } = split
  if (incomplete !== undefined)
    return incomplete.choices ?? placeholderValues(incomplete.value!, environment)
  const subcommand = operands[0] === undefined ? undefined : findForm(definition, operands[0])
  const form = subcommand ?? findForm(definition, undefined)
  if (isOption) {
    return Object.keys({ ...form?.options, ...definition.common }).map((name) => `--${name}`)
  }
  const args = subcommand === undefined ? operands : operands.slice(1)
  const placeholders = form?.args ?? []
  const repeated = placeholders.at(-1)?.includes('...') ? placeholders.at(-1) : undefined
  const placeholder = (placeholders[args.length] ?? repeated ?? '').replace(/[[\].]/g, '')
  // In `configs topic NAME`, the first argument decides what the name refers to.
  const kind = placeholder === 'NAME' ? args[0]!.toUpperCase() : placeholder
  return [
    ...(operands.length === 0
      ? definition.forms.flatMap((each) => subcommandName(each) ?? [])
      : []),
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
  if (placeholder === 'TOOL') return (await import('../tools/run.js')).TOOL_NAMES
  const source = VALUE_SOURCES[placeholder]
  if (source === undefined) return []
  const [command, list, name] = source
  const [json = '{}'] = await runCommand(command, ['--json'], environment).catch(() => [])
  const all: readonly Readonly<Record<string, unknown>>[] = JSON.parse(json)[list] ?? []
  return all.map((each) => String(each[name]))
}
