import { isPrintable, shellQuote } from '../../util/shell-quote.ts'
import { shellWords } from '../../util/shell-words.ts'
import { CONFIG_KINDS } from './commands/cluster/configs.ts'
import type { Environment } from './parsing/environment.ts'
import { operandsOf, placeholderName, selectForm, subcommandNames } from './parsing/parser.ts'
import { UsageError } from './parsing/usage.ts'
import { COMMAND_NAMES, loadDefinition, resolveCommand } from './program.ts'
import { runCommand } from './run.ts'

/** Each script calls `samsa completion line` whenever Tab is pressed. */
const SCRIPTS: Readonly<Record<string, string>> = {
  bash: `_samsa() {
  local reply
  COMPREPLY=()
  while IFS= read -r reply; do
    if [ -n "$reply" ]; then COMPREPLY+=("$reply"); fi
  done <<< "$(samsa completion line "\${COMP_LINE:0:COMP_POINT}" "$2" 2>/dev/null)"
}
complete -o default -F _samsa samsa`,
  zsh: `_samsa() {
  local -a found
  found=(\${(f)"$(samsa completion line "\${(j: :)words[1,CURRENT-1]} $QIPREFIX$PREFIX" 2>/dev/null)"})
  compadd -a found || _files
}
compdef _samsa samsa`,
  fish: `function __samsa_has_candidates
  set -g __samsa_candidates (samsa completion line (commandline -cp | string collect) 2>/dev/null)
  set -q __samsa_candidates[1]
end
complete -c samsa -f -n __samsa_has_candidates -a '$__samsa_candidates'`,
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
 * @param rest the shell's name; or `line` and the arguments of {@link completeLine}
 * @throws UsageError
 */
export async function completion(
  rest: readonly string[],
  environment: Environment,
): Promise<readonly string[]> {
  const [shell = '', first = '', ...others] = rest
  if (shell === 'line') return completeLine(first, others[0], environment)
  const script = SCRIPTS[shell]
  if (script !== undefined) return [script]
  throw new UsageError(
    `unknown shell '${shell}': expected one of ${Object.keys(SCRIPTS).join(', ')}`,
    'completion',
  )
}

/**
 * @param line the command line before the cursor
 * @param replaced the end of the line that bash replaces with a candidate. zsh and fish pass none, because they
 *   quote the candidates themselves.
 */
async function completeLine(
  line: string,
  replaced: string | undefined,
  environment: Environment,
): Promise<readonly string[]> {
  const { words, openQuote } = shellWords(line)
  const candidates = await completeWord(words, environment)
  if (replaced === undefined) return candidates
  if (!line.endsWith(replaced)) return []
  if (openQuote !== undefined) {
    const typed = words.at(-1)!.length
    // bash replaces the opening quote too if the candidate starts with it.
    return candidates.map((each) => openQuote + replaced + closeQuote(openQuote, each.slice(typed)))
  }
  // bash keeps the part of the word up to a character such as `:` or `=`.
  const kept = shellWords(line.slice(0, line.length - replaced.length)).words.at(-1)!.length
  return candidates.map((each) => (each.length > kept ? shellQuote(each.slice(kept)) : "''"))
}

/** Returns the rest of a quoted word. It ends with the quote, because bash would otherwise append one. */
function closeQuote(quote: string, rest: string): string {
  const special = quote === '"' ? /["$`\\!]/ : /'/
  return special.test(rest) ? `${quote}${shellQuote(rest)}${quote}${quote}` : rest + quote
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
  if (placeholder === 'TOOL') return (await import('./kafka-tools/run.ts')).TOOL_NAMES
  const source = VALUE_SOURCES[placeholder]
  if (source === undefined) return []
  const [command, list, name] = source
  const [json = '{}'] = await runCommand(command, ['--json'], environment).catch(() => [])
  const all: readonly Readonly<Record<string, unknown>>[] = JSON.parse(json)[list] ?? []
  // Any client can choose a name. A command would read one that starts with a dash as an option.
  return all
    .map((each) => String(each[name]))
    .filter((each) => isPrintable(each) && /^[^-]/.test(each))
}
