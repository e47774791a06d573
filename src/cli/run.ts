import { localControlOptions } from './commands/local/console.js'
import type { Streams } from './context/command.js'
import { LazyConnections } from './context/connections.js'
import type { Environment } from './parsing/environment.js'
import { isUnsignedInteger, UsageError } from './parsing/usage.js'
import { type ClientInvocation, parseCommandLine } from './program.js'
import { escapeJson } from './terminal/terminal.js'

/**
 * Parses and runs any command except `start`, `tool` and `completion`.
 *
 * @see runClientCommand
 */
export async function runCommand(
  name: string,
  args: readonly string[],
  environment: Environment,
  print: (line: string) => void = () => {},
  streams?: Streams,
): Promise<readonly string[]> {
  const invocation = await parseCommandLine([name, ...args])
  if (invocation.kind === 'help') return invocation.lines
  if (invocation.kind === 'client') return runClientCommand(invocation, environment, print, streams)
  throw new Error(`samsa ${name} is not a client command`)
}

/**
 * @param print receives the lines that the command prints while it runs
 * @returns the remaining output
 * @throws UsageError, ControlApiError, UnreachableError, KafkaError
 */
export async function runClientCommand(
  { form, parsed }: ClientInvocation,
  environment: Environment,
  print: (line: string) => void,
  streams: Streams = { write: async () => {}, notify: () => {} },
): Promise<readonly string[]> {
  let local: Readonly<Record<string, string | undefined>> = {}
  const brokers = new LazyConnections((name) => local[name] ?? parsed.value(name), environment)
  const integer = (option: string, max?: number) => parseInteger(option, parsed.value(option), max)
  try {
    if (form.findsLocalBroker) local = await localControlOptions(parsed, environment)
    const call = Object.assign(brokers, parsed, streams, { integer, print })
    const { json, lines, terminalLines = lines, jsonText } = await form.run(call)
    if (!parsed.has('json')) return streams.isTerminal ? terminalLines : lines
    const text: string | undefined = jsonText ?? JSON.stringify(json)
    return text === undefined ? [] : [escapeJson(text)]
  } catch (error) {
    throw error instanceof UsageError ? error.forCommand(form.words) : error
  } finally {
    await brokers.close()
  }
}

function parseInteger(
  option: string,
  text: string | undefined,
  max = Number.MAX_SAFE_INTEGER,
): number | undefined {
  if (text === undefined) return undefined
  if (isUnsignedInteger(text) && Number(text) <= max) return Number(text)
  const limit = Number(text) > max ? ` of at most ${max}` : ''
  throw new UsageError(`--${option} ${text}: expected a non-negative integer${limit}`)
}
