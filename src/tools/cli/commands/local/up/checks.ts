// Finds the reasons for which a start would fail, before a broker is stopped or its data is moved.

import { namedPathType } from '../../../../../env/disk/host-files.ts'
import { writeDenial } from '../../../../../env/disk/mounts.ts'
import { NodeDisk } from '../../../../../env/disk/node-disk.ts'
import { BrokerConfig } from '../../../../../metadata/config/broker-config.ts'
import { parseLogDirectoryName } from '../../../../../storage/file-names.ts'
import { withAdvice } from '../../../../../util/error-message.ts'
import { shellQuote } from '../../../../../util/shell-quote.ts'
import type { BrokerRecord } from '../../../discovery/broker-record.ts'
import { NODE_DIRECTORY } from '../../../discovery/data-directory.ts'
import type { Environment } from '../../../parsing/environment.ts'
import { isSecured, type StartArguments } from '../../../start/options/arguments.ts'
import { buildConfiguration } from '../../../start/options/configuration.ts'
import { resolveDefaultStart } from '../../../start/options/resolve-arguments.ts'
import {
  dataDirectoryOf,
  requireCredentials,
  requireOnlyData,
  requireSameNodes,
} from '../../../start/project-data.ts'
import { requireNoUnknownBroker } from '../unknown-broker.ts'
import { requireFreePorts } from './ports.ts'

export const CONFIRM_FLAG = 'accept-data-loss'

/** The options and the context of one `samsa up`. */
export interface UpRequest {
  readonly isFresh: boolean
  /** Whether the start may delete records. */
  readonly isConfirmed: boolean
  readonly running: BrokerRecord | undefined
  readonly environment: Environment
}

export interface CheckedStart {
  readonly args: StartArguments
  readonly data: string
}

/** Checks the project in the working directory. @throws Error with a user-facing message */
export async function checkStart(request: UpRequest): Promise<CheckedStart> {
  const { isFresh, running, environment } = request
  const args = await resolveDefaultStart(environment)
  const start = { args, data: dataDirectoryOf(args) }
  if (running === undefined) await requireNoUnknownBroker(start.data, environment)
  if (isFresh) requireOnlyData(start.data, args.project!)
  else {
    requireWritableData(start.data)
    requireCredentials(args)
    if (args.project?.file !== undefined) requireSameNodes(args)
  }
  await requireFreePorts(args, brokerConfigOf(args, environment), running, environment)
  if (running !== undefined || isFresh) {
    const { startTrial } = await import('../../../start/trial-start.ts')
    await (await startTrial(args)).close()
  }
  return start
}

/** The configuration of a secured node is complete only with its credentials, so this omits its security. */
function brokerConfigOf(args: StartArguments, environment: Environment): BrokerConfig {
  const disk = new NodeDisk()
  const isPartial = isSecured(args) || args.brokers !== undefined
  const settings = Object.entries(args.config ?? {})
  const { users, iamUsers, tls, ...open } = args
  const logSettings = Object.fromEntries(settings.filter(([name]) => /^(log|samsa)\./.test(name)))
  const effective = isPartial ? { ...open, config: logSettings } : args
  return new BrokerConfig(buildConfiguration(effective, disk, disk, environment).properties)
}

/** Reports the files that another user's broker has left, such as one that ran under sudo. */
function requireWritableData(data: string): void {
  if (namedPathType(data) === undefined) return
  const denied = (path: string) => writeDenial(path)
  const children = () => (new NodeDisk().list(data) ?? []).filter(({ isDirectory }) => isDirectory)
  const denial =
    denied(data) ??
    children()
      .filter(({ name }) => NODE_DIRECTORY.test(name) || parseLogDirectoryName(name))
      .map(({ name }) => denied(`${data}/${name}`))
      .find((each) => each !== undefined)
  if (denial === undefined) return
  if (denial.isReadOnly) throw new Error(`${denial.path} is on a read-only file system`)
  const problem = `${denial.path} is not writable (EACCES)`
  if (denial.owner === denial.user) throw new Error(problem)
  throw withAdvice(
    new Error(`${problem}, because it belongs to user ${denial.owner}.`),
    `To take over the data, run: sudo chown -R ${denial.user} ${shellQuote(data)}`,
  )
}
