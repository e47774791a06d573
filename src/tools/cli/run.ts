import { systemNetwork } from '../../env/net/node-network.ts'
import { onStopSignal } from '../../env/process/signals.ts'
import { systemRandom } from '../../env/random.ts'
import { systemClock } from '../../env/time/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { parseInteger } from '../../util/input-values.ts'
import type { CommandHost, Reports } from './context/command.ts'
import { type ClientProperties, isolationWarning } from './context/command-config.ts'
import { LazyConnections } from './context/connections.ts'
import { TargetGuard } from './context/target-guard.ts'
import { writeLines } from './context/write-lines.ts'
import type { Environment } from './parsing/environment.ts'
import { parseUsage, UsageError } from './parsing/usage.ts'
import { type ClientInvocation, parseCommandLine } from './program.ts'
import { reportError } from './report-error.ts'
import { canConfirm, confirm } from './terminal/confirm.ts'
import { isClosedPipe } from './terminal/output-error.ts'
import {
  errorLine,
  escapeJson,
  inputBytes,
  isStdoutTerminal,
  print,
  printStderr,
  writeStdout,
} from './terminal/terminal.ts'

export const processHost = (): CommandHost => ({
  environment: process.env,
  clock: systemClock,
  network: systemNetwork,
  random: systemRandom,
  isTerminal: isStdoutTerminal(),
  confirm: canConfirm() ? confirm : undefined,
  print,
  write: writeStdout,
  printStderr,
  input: inputBytes,
  onStopSignal,
})

/** Runs a client command, and prints its output, its notices and its error. @returns the exit code */
export async function runToExit(invocation: ClientInvocation, host: CommandHost): Promise<number> {
  const printNotice = (notice: string): void => host.printStderr(errorLine(notice))
  // Notices come after the output, where the user sees them, unless the output never ends.
  const isEndless = invocation.parsed.has('follow') || invocation.form.words === 'consume'
  const notices: string[] = []
  let exitCode = 0
  const reports: Reports = {
    notify: isEndless ? printNotice : (notice) => notices.push(notice),
    setExitCode: (code) => {
      exitCode = code
    },
  }
  try {
    await writeLines(host, await runClientCommand(invocation, { ...host, ...reports }))
    notices.forEach(printNotice)
    return exitCode
  } catch (error) {
    if (isClosedPipe(error)) return 0
    notices.forEach(printNotice)
    const failureCode = reportError(await withRemedy(error), host.printStderr)
    return exitCode || failureCode
  }
}

/** Explains a bare Kafka error as the console does. */
async function withRemedy(error: unknown): Promise<unknown> {
  if (!(error instanceof KafkaError)) return error
  const { explainError } = await import('../protocol-reference/explain-error.ts')
  error.message = explainError(error)
  return error
}

/**
 * Parses and runs any command except `start`, `tool` and `completion`, without using stdout or signals.
 *
 * @param print receives the lines that the command prints while it runs (default: those of `write` are returned first)
 * @see runClientCommand
 */
export async function runCommand(
  name: string,
  args: readonly string[],
  environment: Environment,
  print?: (line: string) => void,
  overrides?: Partial<CommandHost & Reports>,
): Promise<readonly string[]> {
  const invocation = await parseCommandLine([name, ...args])
  if (invocation.kind === 'help') return invocation.lines
  if (invocation.kind !== 'client') throw new Error(`samsa ${name} is not a client command`)
  const written: string[] = []
  let unfinished = ''
  const write: CommandHost['write'] = async (data) => {
    const lines = (unfinished + Buffer.from(data).toString()).split('\n')
    unfinished = lines.pop()!
    for (const line of lines) {
      if (print === undefined) written.push(line)
      else print(line)
    }
  }
  const ignore = (): void => {}
  const captured = {
    environment,
    isTerminal: false,
    confirm: undefined,
    print: print ?? ignore,
    write,
    notify: ignore,
    onStopSignal: ignore,
  }
  const rest = await runClientCommand(invocation, { ...processHost(), ...captured, ...overrides })
  return [...written, ...rest]
}

/**
 * @returns the output that the command has not printed while it ran
 * @throws UsageError, ControlApiError, UnreachableError, KafkaError, OutputError
 */
async function runClientCommand(
  { form, parsed }: ClientInvocation,
  host: CommandHost & Reports,
): Promise<readonly string[]> {
  const { environment, clock, network, random } = host
  const guard = new TargetGuard(host.notify, form.effect?.(parsed) ?? 'reads')
  const checkConfig = (properties: ClientProperties): void => {
    const warning = isolationWarning(properties, form, parsed)
    if (warning !== undefined) host.notify(`warning: ${warning}`)
  }
  const brokers = new LazyConnections(
    parsed.value,
    environment,
    { clock, network, random, isGroupMember: form.words === 'consume' && parsed.isGiven('group') },
    guard,
    checkConfig,
  )
  const integer = (option: string, max = Number.MAX_SAFE_INTEGER): number | undefined => {
    const text = parsed.value(option)
    return text === undefined ? text : parseUsage(() => parseInteger(`--${option}`, text, { max }))
  }
  try {
    const recordTimeMs = (): number => brokers.virtualMs ?? clock.now()
    const call = Object.assign(brokers, parsed, host, { integer, recordTimeMs })
    if (form.sendsRequests) await brokers.findVirtualTime()
    const { json, lines, terminalLines = lines } = await form.run(call)
    if (!parsed.has('json')) return host.isTerminal ? terminalLines : lines
    const text: string | undefined = JSON.stringify(json)
    return text === undefined ? [] : [escapeJson(text)]
  } catch (error) {
    const cause = await brokers.explain(error)
    if (cause !== undefined) host.notify(cause)
    throw error instanceof UsageError ? error.forCommand(form.words) : error
  } finally {
    await brokers.close()
  }
}
