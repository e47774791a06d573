import { withTemporaryDirectory } from '../../../env/disk/temporary-directory.ts'
import { runInForeground, SpawnError } from '../../../env/process/foreground-command.ts'
import { parentEnded } from '../../../env/process/processes.ts'
import type { ExitStatus } from '../../../env/process/signals.ts'
import { systemClock } from '../../../env/time/clock.ts'
import { describeExposure } from '../discovery/project-changes.ts'
import type { StartResult } from '../discovery/started.ts'
import { UsageError } from '../parsing/usage.ts'
import { findExposure } from '../start/exposure.ts'
import { OwnRecord } from '../start/own-record.ts'
import { completeArguments, startAndPublish } from '../start/start.ts'
import { createLogger } from '../terminal/log.ts'
import {
  ignoreClosedOutput,
  isStderrTerminal,
  printError,
  printStderr,
  printWarning,
} from '../terminal/terminal.ts'
import { watchClients } from './client-watch.ts'
import { commandEnvironment } from './command-environment.ts'
import type { ExecFlags } from './exec-arguments.ts'
import { type ExecArguments, resolveExecArguments } from './exec-arguments.ts'
import { writeNeededAcls } from './needed-acls-file.ts'
import { describeOtherBroker, findOtherBrokers, fixedAddressAdvice } from './other-broker.ts'

/**
 * Runs a command beside a broker, and returns its exit status. The broker is in this process, so that it
 * cannot outlive it.
 *
 * @param onStarted called when the broker is ready
 * @throws Error with a user-facing message if the broker cannot start
 */
export async function exec(parsed: ExecFlags, onStarted: () => void): Promise<ExitStatus> {
  // This also opens the streams. Opening a pipe later would make it non-blocking for the command.
  ignoreClosedOutput()
  try {
    const args = await resolveExecArguments(parsed, process.env)
    return await runWithBroker(args, onStarted)
  } catch (error) {
    if (error instanceof UsageError) throw error.forCommand('exec')
    if (!(error instanceof SpawnError)) throw error
    printError(error.message)
    return error.exitCode
  }
}

async function runWithBroker(args: ExecArguments, onStarted: () => void): Promise<ExitStatus> {
  const orphaned = args.broker.exitWithParent ? parentEnded(systemClock) : undefined
  // Commands such as `samsa down` must not take this broker for the project's.
  const broker = await completeArguments({ ...args.broker, project: undefined, isForTests: true })
  const logger = createLogger(broker.logLevel ?? 'warn', 'labelled')
  const record = new OwnRecord(process.env)
  // A broker logs its own failure, and the test can restart it.
  const started = await startAndPublish(broker, record, logger, () => {})
  try {
    onStarted()
    return await runTest(args, started, orphaned)
  } finally {
    await started.close()
    record.remove()
  }
}

/** @throws SpawnError, or TestWarningsError if the command succeeds and a check fails */
async function runTest(
  args: ExecArguments,
  started: StartResult,
  stopRequested: Promise<void> | undefined,
): Promise<ExitStatus> {
  const brokers = started.testBrokers!
  const hasClients = watchClients(brokers)
  const others = await findOtherBrokers(process.env)
  for (const other of others) printError(describeOtherBroker(other))
  const exposure = args.broker.container && describeExposure(findExposure(args.broker, started))
  if (exposure) printWarning(exposure)
  await brokers.beginTest({ reset: 'none' })
  // The URL contains a token, which does not belong in the log of a CI job.
  if (isStderrTerminal() && started.consoleUrl !== undefined) {
    printStderr(
      `samsa is ready at ${brokers.bootstrapServers}, its console at ${started.consoleUrl}`,
    )
  }
  const { status, wasInterrupted } = await withTemporaryDirectory('samsa-exec-', (directory) =>
    runInForeground(args.command, {
      environment: commandEnvironment(args, started, directory),
      clock: systemClock,
      stopRequested,
    }),
  )
  const wasUsed = hasClients()
  const hasFinished = typeof status === 'number' && !wasInterrupted
  // An interrupted command gets a report too, because it explains a test that hangs.
  if (status !== 0 && (wasUsed || hasFinished))
    printStderr(`samsa report\n${await brokers.report()}`)
  if (status !== 0 && process.env.KAFKA_CREATE_TOPICS && !args.broker.container) {
    printWarning(
      'KAFKA_CREATE_TOPICS was ignored: pass --container, or create the topics with --seed',
    )
  }
  // The commands of samsa use the control API.
  if (!wasUsed && !brokers.hasServedCommand && hasFinished) {
    printWarning(
      `no Kafka client connected to ${brokers.bootstrapServers}. The command got this address in KAFKA_BOOTSTRAP_SERVERS. If it reads another variable, pass --bootstrap-env NAME; ${fixedAddressAdvice(others)}. Its results may also be cached, as those of go test are without -count=1`,
    )
  }
  if (args.neededAcls)
    await writeNeededAcls(
      args.neededAcls,
      brokers.acls.needed(args.neededAcls.query),
      status === 0 && !wasInterrupted,
    )
  if (status === 0 && !wasInterrupted) await brokers.checkTests()
  return status
}
