import { dirname, resolve } from 'node:path'
import { type Disk, DiskError } from '../../../env/disk/disk.ts'
import { isLocked } from '../../../env/disk/disk-lock.ts'
import { isPrivateFile, writePrivateFile } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { parseAddress } from '../../../env/net/address-text.ts'
import { isAlive, terminate } from '../../../env/process/processes.ts'
import { processStartTime } from '../../../env/process/start-time.ts'
import { pause, systemClock } from '../../../env/time/clock.ts'
import { BROKER_RECORD_FILE } from '../../../storage/file-names.ts'
import type { LoginFiles } from '../../embedded/nodes/security/client-files.ts'
import type { ProfileName } from '../../embedded/options/profiles.ts'
import type { StricterSetting } from '../../embedded/seed/cleanup-hold.ts'
import type { SeedDifference } from '../../embedded/seed/seed-comparison.ts'
import type { BindingEntries } from '../../record-io/schemas/topic-binding.ts'
import type { Environment } from '../parsing/environment.ts'
import { findLockedDirectory } from './data-directory.ts'
import type { BrokerProject } from './project-discovery.ts'
import { listStateDirectories, loginDirectoryName } from './state-directory.ts'

/** Holds the state directory of a process that runs as a background broker. */
export const BACKGROUND_VARIABLE = 'SAMSA_BACKGROUND'
/** The interval at which a broker updates the differences in its record. */
export const REFRESH_MS = 2000
const BACKGROUND_FILE = 'state.json'
const FOREGROUND_FILE = 'foreground.json'
const LOG_FILE = 'log'
const STOP_TIMEOUT_MS = 60_000
const STOP_POLL_MS = 20

/** The ports that other machines can reach. */
export interface Exposure {
  readonly ports: readonly number[]
  /** Whether a Kafka listener among them accepts anonymous clients. */
  readonly isAnonymous: boolean
}

/** The state that a local broker publishes once it is ready. */
export interface BrokerState {
  readonly isBackground: boolean
  readonly pid: number
  /** The release of samsa. Releases up to 0.7.0 record neither this nor the profile. */
  readonly version?: string | undefined
  readonly profile?: ProfileName | undefined
  /** Comma-separated `host:port` addresses for clients. */
  readonly addresses: string
  /** The address for commands, if the first listener is not the one for this machine. */
  readonly localAddress?: string | undefined
  /** The advertised ports of all listeners of a single broker. */
  readonly listenerPorts?: readonly number[] | undefined
  /** The value of `--host`. */
  readonly host?: string | undefined
  /** The port of the listener for containers. */
  readonly dockerPort?: number | undefined
  /** The listeners on all interfaces. */
  readonly exposure?: Exposure | undefined
  /** Data directories; null for an in-memory broker. */
  readonly directories: readonly string[] | null
  /** The directory in which it was started. */
  readonly workingDirectory?: string | undefined
  readonly project?: BrokerProject | undefined
  /** The schemas that its seeds have bound to topics. Undefined if other processes run the brokers. */
  readonly bindings?: BindingEntries
  readonly differences?: readonly SeedDifference[]
  /** Whether a topic or a config has changed since the differences were found. */
  readonly isStale?: boolean
  /** The causes for which topics are not cleaned up. */
  readonly heldTopics?: readonly StricterSetting[]
  /** The warnings of a background start that its launcher prints. */
  readonly warnings?: readonly string[]
  /** Null for a broker without an HTTP server. */
  readonly controlUrl: string | null
  /** Whether it was started with `--control-port`. */
  readonly hasControlPort?: boolean
  /** Whether it belongs to a test, and has therefore observed its clients from the start. */
  readonly isForTests?: boolean
  readonly controlToken?: string | undefined
  /** May contain a token. */
  readonly consoleUrl?: string | undefined
  readonly schemaRegistryUrl: string | null
  /** Client configuration files; null for a broker without TLS or users. */
  readonly logins: readonly LoginFiles[] | null
  /** The output of `samsa env`, which can include a password. Null marks a variable that does not apply. */
  readonly variables?: Readonly<Record<string, string | null>>
  /** Whether ACLs can hide resources from the first login. */
  readonly isLoginRestricted?: boolean | undefined
  /** Path of the security settings for joining nodes. */
  readonly joinFile?: string | undefined
  /** The broker shuts down when this file is created. Set on Windows, which has no SIGTERM. */
  readonly stopFile?: string | undefined
  /** Milliseconds since the Unix epoch. */
  readonly startedMs: number
}

export const logFileIn = (directory: string): string => `${directory}/${LOG_FILE}`

export const stateFileIn = (directory: string, { isBackground }: BrokerState): string =>
  `${directory}/${isBackground ? BACKGROUND_FILE : FOREGROUND_FILE}`

/** The copy of a record in the broker's data directory. */
interface RecordCopy {
  readonly state: BrokerState
  readonly stateDirectory: string
  readonly processStartTime: string | undefined
}

export function publishState(directory: string, state: BrokerState): void {
  writePrivateFile(stateFileIn(directory, state), JSON.stringify(state))
}

/** Lets commands find this process through its data, if they have another state directory or none. */
export function publishCopy(data: string, stateDirectory: string, state: BrokerState): void {
  const copy: RecordCopy = { state, stateDirectory, processStartTime: processStartTime(state.pid) }
  writePrivateFile(`${data}/${BROKER_RECORD_FILE}`, JSON.stringify(copy))
}

/**
 * The state directory of a local broker, which also holds the log of a background broker. The broker locks the
 * directory while it runs, so a reused process ID or port is never mistaken for it. The data directory of a
 * project has a copy of the record.
 */
export class BrokerRecord {
  private readonly disk: Disk
  readonly directory: string
  readonly state: BrokerState
  /** Set if the record was read from a data directory. */
  private readonly source: { readonly data: string; readonly copy: RecordCopy } | undefined

  private constructor(
    disk: Disk,
    directory: string,
    state: BrokerState,
    source?: { readonly data: string; readonly copy: RecordCopy },
  ) {
    this.disk = disk
    this.directory = directory
    this.state = state
    this.source = source
  }

  /** Returns the record in a data directory, which a crashed broker leaves behind. */
  static inDataDirectory(data: string): BrokerRecord | undefined {
    const path = `${data}/${BROKER_RECORD_FILE}`
    // Another user or a checkout could supply the file, to redirect this user's commands.
    if (!isPrivateFile(path)) return undefined
    const disk = new NodeDisk()
    try {
      const copy: RecordCopy = JSON.parse(disk.readFile(path)?.toString('utf8') ?? '')
      // A copied data directory has the record of the original's broker.
      if (!copy?.state || !dataDirectoriesOf(copy.state).includes(resolve(data))) return undefined
      return new BrokerRecord(disk, copy.stateDirectory, copy.state, { data, copy })
    } catch (error) {
      if (error instanceof DiskError || error instanceof SyntaxError) return undefined
      throw error
    }
  }

  /** Returns undefined until the broker is ready. */
  static read(directory: string, disk: Disk = new NodeDisk()): BrokerRecord | undefined {
    try {
      const text =
        disk.readFile(`${directory}/${BACKGROUND_FILE}`) ??
        disk.readFile(`${directory}/${FOREGROUND_FILE}`)
      if (text === undefined) return undefined
      return new BrokerRecord(disk, directory, JSON.parse(text.toString('utf8')))
    } catch (error) {
      // The record belongs to another user, or a power failure has truncated it.
      if (error instanceof DiskError || error instanceof SyntaxError) return undefined
      throw error
    }
  }

  /** Lists this user's local brokers, oldest first, including crashed ones. */
  static all(environment: Environment, disk: Disk = new NodeDisk()): readonly BrokerRecord[] {
    return listStateDirectories(disk, environment)
      .flatMap((directory) => BrokerRecord.read(directory, disk) ?? [])
      .sort((a, b) => a.state.startedMs - b.state.startedMs)
  }

  get logFile(): string {
    return logFileIn(this.directory)
  }

  get clientPorts(): readonly number[] {
    return [...new Set([...portsOf(this.state), ...(this.state.listenerPorts ?? [])])]
  }

  /** Tests whether it has a Kafka or HTTP listener on a port. */
  usesPort(port: number): boolean {
    const { controlUrl, consoleUrl, schemaRegistryUrl, dockerPort } = this.state
    const httpPorts = [controlUrl, consoleUrl, schemaRegistryUrl].map(
      (url) => url && Number(new URL(url).port),
    )
    return [...this.clientPorts, dockerPort, ...httpPorts].includes(port)
  }

  async isRunning(): Promise<boolean> {
    if (this.source === undefined) return isLocked(this.directory)
    const { pid } = this.state
    // The lock alone could be that of a later broker, or of one in a container.
    if (!isAlive(pid) || processStartTime(pid) !== this.source.copy.processStartTime) return false
    return (await findLockedDirectory(this.source.data)) !== undefined
  }

  /**
   * Shuts a background broker down cleanly, and removes its record.
   * @returns whether it was running
   */
  async stop(): Promise<boolean> {
    const { pid, stopFile } = this.state
    const wasRunning = await this.isRunning()
    if (wasRunning) {
      if (stopFile === undefined) terminate(pid)
      else {
        this.disk.makeDirectory(dirname(stopFile))
        this.disk.writeFile(stopFile, Buffer.alloc(0))
      }
      const deadlineMs = systemClock.monotonicMs() + STOP_TIMEOUT_MS
      while ((await this.isRunning()) || isAlive(pid)) {
        if (systemClock.monotonicMs() > deadlineMs)
          throw new Error(`process ${pid} did not exit within ${STOP_TIMEOUT_MS} ms`)
        await pause(systemClock, STOP_POLL_MS)
      }
    }
    await this.remove()
    return wasRunning
  }

  /** Removes the record of a broker that has exited, with its secrets. */
  async remove(): Promise<void> {
    for (const data of this.source ? [this.source.data] : dataDirectoriesOf(this.state)) {
      if (BrokerRecord.inDataDirectory(data)?.directory === this.directory)
        this.disk.remove(`${data}/${BROKER_RECORD_FILE}`)
    }
    // A copy can name a path that has another meaning here, as in a container.
    const isOwn = BrokerRecord.read(this.directory)?.state.startedMs === this.state.startedMs
    if (this.source !== undefined && !isOwn) return
    this.disk.remove(this.directory)
    for (const port of this.clientPorts) {
      const logins = `${dirname(this.directory)}/${loginDirectoryName(port)}`
      if (!(await isLocked(logins))) this.disk.remove(logins)
    }
  }
}

const portsOf = ({ addresses }: BrokerState): number[] =>
  addresses.split(',').map((text) => parseAddress(text).port)

/** Returns the addresses that clients on this machine use. */
export const localAddressOf = ({ localAddress, addresses }: BrokerState): string =>
  localAddress ?? addresses

/** Returns absolute paths; none for an in-memory broker. */
export const dataDirectoriesOf = (state: BrokerState): readonly string[] =>
  (state.directories ?? []).map((path) => resolve(state.workingDirectory ?? '', path))
