import { isDeepStrictEqual } from 'node:util'
import { currentDirectory } from '../../../env/disk/absolute-path.ts'
import type { DiskLock } from '../../../env/disk/disk.ts'
import { namedPathType } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import type { Logger } from '../../../env/logger.ts'
import { addressText } from '../../../env/net/address-text.ts'
import { HAS_SIGNALS } from '../../../env/process/processes.ts'
import { VERSION } from '../../../env/process/version.ts'
import { randomUuid, systemRandom } from '../../../env/random.ts'
import { pause, systemClock } from '../../../env/time/clock.ts'
import { BROKER_RECORD_FILE } from '../../../storage/file-names.ts'
import { clientVariables } from '../../embedded/nodes/client-variables.ts'
import type { TopicBindings } from '../../record-io/schemas/topic-binding.ts'
import {
  BACKGROUND_VARIABLE,
  BrokerRecord,
  type BrokerState,
  dataDirectoriesOf,
  publishCopy,
  publishState,
  REFRESH_MS,
  stateFileIn,
} from '../discovery/broker-record.ts'
import { DEFAULT_PORT } from '../discovery/default-address.ts'
import { LOOPBACK_HOSTS } from '../discovery/local-brokers.ts'
import type { StartResult } from '../discovery/started.ts'
import {
  createStateDirectory,
  listStateDirectories,
  restoreStateDirectory,
} from '../discovery/state-directory.ts'
import type { Environment } from '../parsing/environment.ts'
import { NODE_VARIABLE } from '../terminal/log.ts'
import { findExposure } from './exposure.ts'
import type { StartArguments } from './options/arguments.ts'
import { hasProjectData } from './project-data.ts'

const STOP_FILE = 'stop'
const STOP_POLL_MS = 200
const REPAIR_MS = 1000

/** The parts of the record that change while the broker runs. */
export type DataState = Partial<BrokerState>

/** Writes the {@link BrokerRecord} of this process. */
export class OwnRecord {
  readonly isBackground: boolean
  /** The warnings that the launcher prints, because the log of a background broker is easily missed. */
  readonly #warnings: string[] = []
  readonly #disk = new NodeDisk()
  #directory: string | undefined
  #lock: DiskLock | undefined
  #published: BrokerState | undefined
  #bindings: DataState = {}
  /** The data directory that has a copy of the record. */
  #data: string | undefined
  private readonly environment: Environment

  constructor(environment: Environment) {
    this.environment = environment
    const directory = environment[BACKGROUND_VARIABLE]
    // The directory is deleted at exit, so it must be one that the launcher has created.
    this.isBackground =
      directory !== undefined && listStateDirectories(this.#disk, environment).includes(directory)
    if (this.isBackground) this.#directory = directory
  }

  /**
   * Returns a locked, private directory for files that are needed only while the broker runs.
   * @throws Error with a user-facing message
   */
  async open(): Promise<string> {
    this.#directory ??= createStateDirectory(this.#disk, randomUuid(systemRandom), this.environment)
    this.#lock ??= await this.#disk.lock(this.#directory)
    return this.#directory
  }

  /** Selects the warnings about seeds and about the start itself, which often ask for an action. */
  addWarning({ seed, startup }: Readonly<Record<string, unknown>>, message: string): void {
    if (this.isBackground && this.#published === undefined && (seed || startup))
      this.#warnings.push(message)
  }

  stateOf(args: StartArguments, started: StartResult): BrokerState {
    const { addresses, consoleUrl, joinFile, isLoginRestricted } = started
    const {
      directories = null,
      controlUrl = null,
      logins = null,
      schemaRegistryUrl = null,
    } = started
    const { host, project, isForTests } = args
    const localAddress = selectLocalAddress(started, args)
    const bootstrapServers = localAddress ?? addresses
    const variables = Object.entries(
      clientVariables({ ...started, bootstrapServers }, started.firstLogin),
    )
    return {
      isBackground: this.isBackground,
      pid: process.pid,
      version: VERSION,
      profile: args.profile,
      addresses,
      localAddress,
      listenerPorts: started.listeners?.map(({ port }) => port),
      host,
      dockerPort: started.dockerPort,
      exposure: findExposure(args, started),
      directories,
      workingDirectory: currentDirectory(),
      project,
      controlUrl,
      hasControlPort: args.controlPort !== undefined,
      isForTests,
      controlToken: started.controlToken,
      consoleUrl,
      schemaRegistryUrl,
      logins,
      variables: Object.fromEntries(variables.map(([name, value]) => [name, value ?? null])),
      isLoginRestricted,
      joinFile,
      stopFile: this.#stopFile,
      startedMs: systemClock.now(),
    }
  }

  /** Sets the bindings of the record, also before it is published. */
  setBindings(bindings: TopicBindings, logger: Logger): void {
    this.#bindings = { bindings: [...bindings] }
    void this.refresh(async () => this.#bindings, logger)
  }

  /** Lets this user's commands find the broker. */
  async publish(state: BrokerState, args: StartArguments): Promise<void> {
    // The parent of a multi-process cluster has the record.
    if (this.environment[NODE_VARIABLE] !== undefined) return
    // Tests start many brokers on ephemeral ports, and commands do not look those up.
    const hasSecrets = state.logins !== null || state.controlToken !== undefined
    const isAnonymous = args.port === 0 && !hasSecrets && state.project?.file === undefined
    if (isAnonymous && !this.isBackground) return
    try {
      await this.#removeCrashed(state)
      await this.open()
      if (hasProjectData(args)) [this.#data] = dataDirectoriesOf(state)
      this.#write({ ...state, ...this.#bindings, warnings: this.#warnings })
      if (this.#data !== undefined) void this.#repair()
    } catch (error) {
      // The state directory may be unwritable, as in a container. Explicit options still reach the broker.
      if (this.isBackground) throw error
    }
  }

  /** Keeps the published differences current, because clients can add to them. */
  async keepRefreshing(inspect: () => Promise<DataState>, logger: Logger): Promise<void> {
    for (;;) {
      await pause(systemClock, REFRESH_MS)
      if (this.#published === undefined) return
      await this.refresh(inspect, logger)
    }
  }

  async refresh(inspect: () => Promise<DataState>, logger: Logger): Promise<void> {
    try {
      const data = await inspect()
      if (this.#published === undefined) return
      const state = { ...this.#published, ...data }
      if (!isDeepStrictEqual(state, this.#published)) this.#write(state)
    } catch (error) {
      // The control API can stop the broker, or make its disk fail.
      logger.debug({ err: error }, 'Failed to compare the data with the seed')
    }
  }

  /** Resolves when `samsa stop` has created the stop file. */
  async stopRequested(): Promise<void> {
    const path = this.#stopFile
    if (path === undefined) return new Promise(() => {})
    while (this.#disk.stat(path) === undefined) await pause(systemClock, STOP_POLL_MS)
  }

  remove(): void {
    this.#published = undefined
    this.#removeCopy()
    // Windows cannot remove the directory while the log is open, so `samsa stop` does it.
    if (this.#directory === undefined || this.#stopFile !== undefined) return
    try {
      this.#lock?.release()
      this.#disk.remove(this.#directory)
    } catch {
      // Commands ignore a record that is not locked.
    }
  }

  /** The state directory comes last, because a launcher returns as soon as that has the record. */
  #write(state: BrokerState): void {
    try {
      if (this.#data !== undefined) publishCopy(this.#data, this.#directory!, state)
    } catch {
      // The disk is full, or the data directory was deleted. The state directory still finds the broker.
    }
    publishState(this.#directory!, state)
    this.#published = state
  }

  /** Recreates a deleted state directory, so that the commands of other projects recognize this broker. */
  async #repair(): Promise<void> {
    const directory = this.#directory!
    for (;;) {
      await pause(systemClock, REPAIR_MS)
      const state = this.#published
      if (state === undefined) return
      const isLost = namedPathType(stateFileIn(directory, state)) === undefined
      // Without the copy, the user has deleted the project's data too.
      if (!isLost || BrokerRecord.inDataDirectory(this.#data!)?.directory !== directory) continue
      try {
        restoreStateDirectory(this.#disk, directory)
        this.#lock?.release()
        this.#lock = undefined
        await this.open()
        if (this.#published !== undefined) publishState(directory, this.#published)
      } catch {
        // The next attempt may succeed. Until then, commands in the project read the copy.
      }
    }
  }

  #removeCopy(): void {
    try {
      if (this.#data && BrokerRecord.inDataDirectory(this.#data)?.directory === this.#directory)
        this.#disk.remove(`${this.#data}/${BROKER_RECORD_FILE}`)
    } catch {
      // Commands ignore the copy of a process that has exited.
    }
  }

  get #stopFile(): string | undefined {
    return this.isBackground && !HAS_SIGNALS ? `${this.#directory}/${STOP_FILE}` : undefined
  }

  /** A crashed background broker keeps its log until another one takes its address. */
  async #removeCrashed({ addresses }: BrokerState): Promise<void> {
    for (const record of BrokerRecord.all(this.environment)) {
      const isReplaced = this.isBackground && record.state.addresses === addresses
      if (record.state.isBackground && !isReplaced) continue
      try {
        if (!(await record.isRunning())) await record.remove()
      } catch {
        // Another broker may be removing it too.
      }
    }
  }
}

/** Selects a loopback listener, because settings from a Compose file often begin with the one for containers. */
export function selectLocalAddress(
  { listeners = [] }: Pick<StartResult, 'listeners'>,
  { port = DEFAULT_PORT }: StartArguments,
): string | undefined {
  const local = listeners.filter(({ host }) => LOOPBACK_HOSTS.includes(host))
  const selected = local.find((each) => each.port === port) ?? local[0]
  return selected === undefined || selected === listeners[0] ? undefined : addressText(selected)
}
