import { resolve } from 'node:path'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { startDetached } from '../../../env/process/child-processes.ts'
import { PARENT_VARIABLE, terminate } from '../../../env/process/processes.ts'
import { exitProcess, onStopSignal } from '../../../env/process/signals.ts'
import { randomUuid, systemRandom } from '../../../env/random.ts'
import { pause, systemClock } from '../../../env/time/clock.ts'
import {
  BACKGROUND_VARIABLE,
  BrokerRecord,
  type BrokerState,
  localAddressOf,
  logFileIn,
} from '../discovery/broker-record.ts'
import { readStartFailure } from '../discovery/start-failure.ts'
import type { Started } from '../discovery/started.ts'
import { createStateDirectory } from '../discovery/state-directory.ts'
import type { Environment } from '../parsing/environment.ts'
import { printWarning } from '../terminal/terminal.ts'

const POLL_MS = 10

/**
 * Starts a background broker and resolves when it is ready. Until then, a stop signal also ends the broker.
 *
 * @param args its command line, without `--background`
 * @param variables added to its environment
 * @throws Error with the broker's own message if it fails to start
 */
export async function launch(
  args: readonly string[],
  environment: Environment,
  variables: Readonly<Record<string, string>> = {},
): Promise<BrokerState> {
  const disk = new NodeDisk()
  let signalExitCode: number | undefined
  const removeListener = onStopSignal((exitCode) => {
    signalExitCode = exitCode
    if (child.exitCode === undefined) terminate(child.pid)
  })
  const directory = createStateDirectory(disk, randomUuid(systemRandom), environment)
  const child = startDetached(args, logFileIn(directory), {
    ...variables,
    [BACKGROUND_VARIABLE]: directory,
    [PARENT_VARIABLE]: `${process.pid}`,
  })
  while (child.exitCode === undefined) {
    const record = BrokerRecord.read(directory)
    if (record !== undefined && signalExitCode === undefined) {
      removeListener()
      child.release()
      for (const warning of record.state.warnings ?? []) printWarning(warning)
      return record.state
    }
    await pause(systemClock, POLL_MS)
  }
  const failure = readStartFailure(directory)
  const log = disk.readFile(logFileIn(directory))?.toString('utf8').trim()
  disk.remove(directory)
  if (signalExitCode !== undefined) exitProcess(signalExitCode)
  throw failure ?? new Error(log || 'the broker exited during startup')
}

/** Converts a published state for the startup message. */
export const startedOf = (state: BrokerState): Started => ({
  addresses: localAddressOf(state),
  directories: state.directories?.map((path) => resolve(state.workingDirectory ?? '', path)),
  controlUrl: state.controlUrl ?? undefined,
  hasControlPort: state.hasControlPort,
  controlToken: state.controlToken,
  consoleUrl: state.consoleUrl,
  schemaRegistryUrl: state.schemaRegistryUrl ?? undefined,
  logins: state.logins ?? undefined,
  joinFile: state.joinFile,
  profile: state.profile,
  servesClients: true,
})
