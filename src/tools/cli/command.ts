import type { CompiledScript } from '../../env/process/compiled-script.ts'
import {
  type ExitStatus,
  exitAfterPendingSignals,
  exitProcess,
  installSignalPolicy,
} from '../../env/process/signals.ts'
import { VERSION } from '../../env/process/version.ts'
import { type Invocation, isJsonStart, parseCommandLine } from './program.ts'
import { FAILED, reportError, USAGE_ERROR } from './report-error.ts'
import { errorLine, readyLine } from './start/json-result.ts'
import type { StartArguments } from './start/options/arguments.ts'
import { welcome } from './start/welcome.ts'
import { isClosedPipe } from './terminal/output-error.ts'
import {
  flushStdout,
  ignoreClosedOutput,
  isStdoutTerminal,
  onPrintError,
  print,
  printError,
  printStderr,
  printWarning,
} from './terminal/terminal.ts'

const BACKGROUND = '--background'

/**
 * Runs a command, loading only its own implementation.
 *
 * @param onReady called when the broker of `samsa start` is ready
 */
async function run(
  given: readonly string[],
  onReady: () => void,
  bundle?: CompiledScript,
): Promise<ExitStatus> {
  const script = given[0] === 'tool' ? await import('./kafka-tools/server-start.ts') : undefined
  const args = script?.serverStartArguments(given) ?? given
  const invocation = await parseCommandLine(args)
  if (invocation.kind === 'start' && !invocation.args.background) {
    const { start } = await import('./start/start.ts')
    const readyLines = (await script?.kafkaReadyLines(invocation.args)) ?? []
    return start(invocation.args, () => {
      onReady()
      bundle?.saveOnExit('start', () => true)
      for (const line of readyLines) print(line)
    })
  }
  if (invocation.kind === 'exec') {
    const { exec } = await import('./exec/exec.ts')
    return exec(invocation.parsed, () => bundle?.saveOnExit('exec', () => true))
  }
  bundle?.saveOnExit(useOf(invocation), (code) => code !== FAILED && code !== USAGE_ERROR)
  // A tool finishes its work, such as committing offsets, even if its output is closed.
  if (invocation.kind === 'tool') ignoreClosedOutput()
  else onPrintError((error) => exitProcess(reportError(error, printStderr)))
  if (invocation.kind === 'client') {
    const { processHost, runToExit } = await import('./run.ts')
    return runToExit(invocation, processHost())
  }
  let lines: readonly string[] = []
  let exitCode = 0
  if (invocation.kind === 'help') lines = invocation.lines
  else if (invocation.kind === 'version') lines = [VERSION]
  else if (invocation.kind === 'start') lines = await startInBackground(args, invocation.args)
  else if (invocation.kind === 'completion') {
    const { completion } = await import('./completion.ts')
    lines = await completion(invocation.args, process.env)
  } else {
    const { runTool } = await import('./kafka-tools/run.ts')
    const [tool = '', ...rest] = invocation.args
    exitCode = await runTool(tool, rest, { print, printStderr })
  }
  for (const line of lines) print(line)
  await flushStdout().catch((error) => {
    if (!isClosedPipe(error)) throw error
  })
  return exitCode
}

/** Names the code that an invocation runs, for the compile cache. The name has none of the user's values. */
function useOf(invocation: Invocation): string {
  switch (invocation.kind) {
    case 'client':
      return invocation.form.words
    case 'tool':
      return `tool ${invocation.args[0]}`
    case 'completion':
      return `completion of ${invocation.args.length} words`
    case 'start':
      return `start ${BACKGROUND}`
    default:
      return invocation.kind
  }
}

async function startInBackground(
  args: readonly string[],
  { projectNote, json }: StartArguments,
): Promise<readonly string[]> {
  const { launch, startedOf } = await import('./start/launch.ts')
  const { describeDifferences } = await import('./discovery/seed-differences.ts')
  const foreground = args.filter((each) => each !== BACKGROUND)
  const state = await launch(foreground, process.env)
  const differences = describeDifferences(state, state.differences)
  if (differences !== undefined) printWarning(differences)
  const started = { ...startedOf(state), projectNote }
  if (json) return [readyLine(started, state.pid)]
  return welcome(started, process.env, isStdoutTerminal() ? 'background' : undefined)
}

/**
 * Runs a command line and exits the process.
 *
 * @param bundle the running script, whose compile cache the command extends
 */
export function runCommand(args: readonly string[], bundle?: CompiledScript): void {
  installSignalPolicy(() =>
    printError('still stopping; to exit immediately, press Ctrl-C or send the signal again'),
  )
  let isReady = false
  const onReady = (): void => {
    isReady = true
  }
  void run(args, onReady, bundle)
    .catch(async (error) => {
      const exitCode = reportError(error, printStderr)
      if (!isReady)
        (await import('./discovery/start-failure.ts')).writeStartFailure(error, process.env)
      // This comes last, because a kit stops the process when it has read the line.
      if (!isReady && isJsonStart(args)) print(errorLine(error))
      return exitCode
    })
    .then(exitAfterPendingSignals)
}
