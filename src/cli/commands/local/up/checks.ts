// Finds the reasons for which a start would fail or delete records, before a broker is stopped or its data is moved.

import { dirname, resolve } from 'node:path'
import { namedPathType } from '../../../../env/disk/host-files.js'
import { writeDenial } from '../../../../env/disk/mounts.js'
import { NodeDisk } from '../../../../env/disk/node-disk.js'
import { BrokerConfig } from '../../../../metadata/config/broker-config.js'
import { parseLogDirectoryName } from '../../../../storage/file-names.js'
import { withAdvice } from '../../../../util/error-message.js'
import { shellQuote } from '../../../../util/shell-quote.js'
import { LazyConnections } from '../../../context/connections.js'
import { type BrokerRecord, localAddressOf } from '../../../discovery/broker-record.js'
import { NODE_DIRECTORY, readMarker } from '../../../discovery/data-directory.js'
import { findProjectData, hasStandardName } from '../../../discovery/project-discovery.js'
import type { Environment } from '../../../parsing/environment.js'
import { isSecured, type StartArguments } from '../../../start/options/arguments.js'
import { buildConfiguration } from '../../../start/options/configuration.js'
import { resolveDefaultStart } from '../../../start/options/resolve-arguments.js'
import { dataDirectoryOf, requireOnlyData, requireSameNodes } from '../../../start/project-data.js'
import { requireNoUnknownBroker } from '../unknown-broker.js'
import {
  type CleanupCheck,
  checkCleanup,
  describeLosses,
  describeRemedy,
  type StartOffsets,
} from './data-loss.js'
import { requireFreePorts } from './ports.js'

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
  readonly config: BrokerConfig
  readonly data: string
}

/** Checks the project in the working directory. @throws Error with a user-facing message */
export async function checkStart(request: UpRequest): Promise<CheckedStart> {
  const { isFresh, running, environment } = request
  const args = await resolveDefaultStart(environment)
  const start = { args, config: brokerConfigOf(args, environment), data: dataDirectoryOf(args) }
  if (running === undefined) await requireNoUnknownBroker(start.data, environment)
  if (isFresh) requireOnlyData(start.data, args.project!)
  else {
    requireWritableData(start.data)
    if (args.project?.file !== undefined) requireSameNodes(args)
    // A stopped project is checked once, just before its start.
    if (running !== undefined || args.project?.file === undefined)
      await withStartOffsets(request, (offsets) => requireNoLoss(start, request, offsets))
  }
  await requireFreePorts(args, start.config, running, environment)
  if (running !== undefined || isFresh) {
    const { startTrial } = await import('../../../start/trial-start.js')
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

/** Lets a task query the running broker, if there is one. */
async function withStartOffsets<T>(
  { running, environment }: UpRequest,
  task: (offsets: StartOffsets | undefined) => Promise<T>,
): Promise<T> {
  if (running === undefined) return task(undefined)
  const address = localAddressOf(running.state)
  const option = (name: string) => (name === 'bootstrap' ? address : undefined)
  const connections = new LazyConnections(option, environment)
  let hasFailed = false
  const offsets: StartOffsets = async (topic) => {
    try {
      if (hasFailed) return undefined
      const { partitions } = await (await connections.kafka()).topic(topic)
      const known = partitions.filter(({ logStartOffset }) => logStartOffset !== null)
      return new Map(known.map((each) => [each.partition, each.logStartOffset!]))
    } catch {
      // The checkpoints are never ahead of the broker, so they hide no record.
      hasFailed = true
      return undefined
    }
  }
  try {
    return await task(offsets)
  } finally {
    await connections.close()
  }
}

/** @throws Error if the start would delete records or lacks its project file, unless that is confirmed */
export async function requireNoLoss(
  { args, config, data }: CheckedStart,
  { isConfirmed, running }: UpRequest,
  offsets?: StartOffsets,
): Promise<CleanupCheck['unconfirmed']> {
  if (isConfirmed) return {}
  const confirm = `run: samsa up --${CONFIRM_FLAG}`
  const { losses, unconfirmed } = await checkCleanup(args, config, offsets).catch((cause) => {
    throw withAdvice(
      new Error(
        `cannot check whether the start would delete records in ${data}: ${cause.message}.`,
        { cause },
      ),
      `To start without that check, ${confirm}`,
    )
  })
  const hasFile = args.project?.file !== undefined
  const missing = hasFile ? undefined : (running?.state.project?.file ?? managingFile(data))
  if (missing !== undefined) {
    const effect = losses.length === 0 ? '' : `, and delete ${describeLosses(losses)}`
    const isElsewhere = namedPathType(missing) !== undefined
    const problem = isElsewhere
      ? `samsa up does not read ${missing}, which manages the data here`
      : `a project file has managed this data, but there is no ${missing}`
    const flag = hasStandardName(missing) && !isElsewhere ? '' : ` --project ${shellQuote(missing)}`
    const remedy = flag
      ? `use that file, run: samsa start --background${flag}`
      : 'keep the settings, restore the file, or check out a branch that has it'
    throw withAdvice(
      new Error(
        `${problem}. Without it, the broker would use Kafka's defaults, such as a retention of seven days${effect}.`,
      ),
      `To ${remedy}`,
      `To run without the file, ${confirm}`,
    )
  }
  if (losses.length === 0) return unconfirmed
  const place = hasFile ? 'set' : 'run samsa init, and set'
  throw withAdvice(
    new Error(`the start would delete ${describeLosses(losses)}.`),
    `To keep them, ${place} ${describeRemedy(losses)}`,
    `To delete them, ${confirm}`,
  )
}

/** Returns the project file that has managed the data of the working directory, if any. */
function managingFile(data: string): string | undefined {
  const path = readMarker(data) === undefined ? findProjectData(process.cwd()) : data
  const file = path && readMarker(path)?.file
  return file ? resolve(dirname(path), file) : undefined
}
