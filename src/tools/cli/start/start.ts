import { isDirectoryRemoved } from '../../../env/disk/disk.ts'
import { type Logger, withFields } from '../../../env/logger.ts'
import { openHealthSocket } from '../../../env/net/health-socket.ts'
import { parentEnded, STOP_ON_EOF_VARIABLE, stdinClosed } from '../../../env/process/processes.ts'
import { exitProcess, ServerSignals } from '../../../env/process/signals.ts'
import { systemClock } from '../../../env/time/clock.ts'
import type { BrokerState } from '../discovery/broker-record.ts'
import { describeExposure, describeHeldTopics } from '../discovery/project-changes.ts'
import { describeDifferences } from '../discovery/seed-differences.ts'
import type { StartResult } from '../discovery/started.ts'
import { createLogger, type LogFormat, NODE_VARIABLE } from '../terminal/log.ts'
import {
  ignoreClosedOutput,
  isStderrTerminal,
  isStdoutTerminal,
  print,
} from '../terminal/terminal.ts'
import { withConflictingProject } from './conflicts.ts'
import { readyLine } from './json-result.ts'
import type { StartArguments } from './options/arguments.ts'
import { containerLogLevel, containerRegistryPort, startedLines } from './options/container.ts'
import { OwnRecord } from './own-record.ts'
import { markProjectData, prepareProjectData } from './project-data.ts'
import { Reconciliation } from './reconcile.ts'
import { RememberedPorts } from './remembered-ports.ts'
import { startNodes } from './start-nodes.ts'
import { welcome } from './welcome.ts'

const FAILED = 1

/**
 * Runs a broker, controller or cluster until a signal stops it, or until it fails without a test that
 * could restart it.
 *
 * @param onStarted called when startup is complete
 * @returns the exit code
 * @throws Error with a user-facing message if startup fails
 */
export async function start(given: StartArguments, onStarted: () => void): Promise<number> {
  ignoreClosedOutput()
  const args = await completeArguments(given)
  const record = new OwnRecord(process.env)
  if (record.isBackground) await record.open()
  const level = args.logLevel ?? (isStderrTerminal() ? 'warn' : 'info')
  const format = record.isBackground ? 'text' : foregroundLogFormat(args)
  const baseLogger = createLogger(level, format, undefined, (fields, message) =>
    record.addWarning(fields, message),
  )
  const { [NODE_VARIABLE]: node } = process.env
  const logger = node === undefined ? baseLogger : withFields(baseLogger, { node: Number(node) })
  const { promise: failed, resolve: fail } = Promise.withResolvers<number>()
  const signals = new ServerSignals(logger)
  const orphaned = ownerEnded(args).then(() => {
    if (!signals.isReady) exitProcess(0)
    return 0
  })
  const onFailure = (error?: Error): void => {
    // A test can restart the broker, for example after a disk-full fault.
    if (!args.isForTests || isDirectoryRemoved(error)) fail(FAILED)
  }
  if (record.isBackground) {
    // No command could find a broker whose launcher was killed while it waited.
    void parentEnded(systemClock).then(() => {
      if (signals.isReady) return
      record.remove()
      exitProcess(FAILED)
    })
  }
  const started = await startAndPublish(args, record, logger, onFailure)
  signals.isReady = true
  onStarted()
  // One write, so that a program that has read the ready line also has the lines with URLs.
  print(startupLines(args, started).join('\n'))
  const closeHealthSocket = await reportHealth(logger)
  const requested = record.stopRequested().then(() => 0)
  const exitCode = await Promise.race([signals.stopped, failed, orphaned, requested])
  closeHealthSocket?.()
  await started.close()
  logger.info({}, 'stopped')
  // After a failure, `samsa logs` must still show the cause.
  if (exitCode !== FAILED || !record.isBackground) record.remove()
  return exitCode
}

/** Starts one node or a cluster, and writes its record. @throws Error with a user-facing message */
export async function startAndPublish(
  args: StartArguments,
  record: OwnRecord,
  logger: Logger,
  onFailure: (error?: Error) => void,
): Promise<StartResult> {
  const reconciliation = await Reconciliation.prepare(args)
  let started: StartResult | undefined
  try {
    prepareProjectData(args, logger)
    const ports = await RememberedPorts.select(reconciliation.startArguments, process.env)
    started = await startNodes(ports.startArguments, record, logger, onFailure)
    ports.save(started, logger)
    const data = started.running && (await reconciliation.apply(started.running, logger))
    const state = { ...record.stateOf(ports.startArguments, started), ...data }
    warnAbout(state, args, logger)
    markProjectData(args, logger)
    started.testBrokers?.watchBindings((bindings) => record.setBindings(bindings, logger))
    await record.publish(state, args)
    reconciliation.follow(record, logger)
    return started
  } catch (error) {
    await started?.close()
    throw await withConflictingProject(error, args, process.env)
  }
}

function warnAbout(state: BrokerState, { container }: StartArguments, logger: Logger): void {
  const hold = describeHeldTopics(state)
  if (hold !== undefined) logger.warn({ seed: true }, hold)
  // The launcher of a background broker reports the differences itself.
  const differences = describeDifferences(state, state.differences)
  if (differences !== undefined) logger.warn({ seed: !state.isBackground }, differences)
  const exposure = describeExposure(state.exposure)
  // The user of a foreground start without a file has just asked for such a listener.
  const isUnexpected = state.project?.file !== undefined || state.isBackground
  if (exposure && isUnexpected && !container) logger.warn({ startup: true }, exposure)
}

/** Adds the options that a container's variables and `--as-version` imply. */
export const completeArguments = (given: StartArguments): Promise<StartArguments> =>
  withRelease(given.container ? withContainerOptions(given) : given)

function foregroundLogFormat({ json }: StartArguments): LogFormat {
  // The nodes of a multi-process cluster log as their parent does.
  if (json && process.env[NODE_VARIABLE] === undefined) return 'labelled'
  return isStderrTerminal() ? 'coloured' : 'json'
}

function startupLines(args: StartArguments, started: StartResult): readonly string[] {
  const { json, container, profile, projectNote, controlPort } = args
  if (json)
    return [readyLine(started, process.pid, args.isForTests ? started.testBrokers : undefined)]
  const place = isStdoutTerminal() ? 'foreground' : undefined
  const lines = welcome(
    { ...started, profile, projectNote, hasControlPort: controlPort !== undefined },
    process.env,
    place,
  )
  return container ? [...lines, ...startedLines(started.nodeId)] : lines
}

/** Opens the socket that the image's health check reads. Returns a function that closes it. */
async function reportHealth(logger: Logger): Promise<(() => void) | undefined> {
  const { SAMSA_HEALTH_SOCKET: name, [NODE_VARIABLE]: node } = process.env
  // The nodes of a multi-process cluster inherit the variable, but their parent responds.
  if (!name || node !== undefined) return undefined
  return openHealthSocket(name).catch((error: Error) => {
    logger.warn({ err: error }, 'Failed to open the socket for the health check')
    return undefined
  })
}

/** Resolves when the parent process exits or closes stdin, if the broker is configured to stop then. */
function ownerEnded({ exitWithParent }: StartArguments): Promise<void> {
  return Promise.race([
    ...(exitWithParent ? [parentEnded(systemClock)] : []),
    ...(process.env[STOP_ON_EOF_VARIABLE] === '1' ? [stdinClosed()] : []),
  ])
}

/** Takes options from the container environment unless the command line sets them. */
function withContainerOptions(args: StartArguments): StartArguments {
  const { schemaRegistryPort = containerRegistryPort(process.env) } = args
  const { asVersion = process.env.SAMSA_AS_VERSION || undefined } = args
  const logLevel = args.logLevel ?? containerLogLevel(process.env)
  return { ...args, schemaRegistryPort, asVersion, logLevel }
}

/** Adds the settings for `--as-version`, which controllers need too. */
async function withRelease(args: StartArguments): Promise<StartArguments> {
  if (args.asVersion === undefined) return args
  const { releaseSettings } = await import('../../embedded/faults/release-versions.ts')
  return { ...args, settings: [...releaseSettings(args.asVersion), ...args.settings] }
}
