import { currentDirectory } from '../../env/disk/absolute-path.js'
import { type Disk, DiskError, type DiskLock } from '../../env/disk/disk.js'
import { NodeDisk } from '../../env/disk/node-disk.js'
import { HAS_SIGNALS, terminate } from '../../env/process/processes.js'
import { pause, systemClock } from '../../env/time/clock.js'
import type { Environment } from '../parsing/environment.js'
import type { LoginFiles, Started } from './started.js'
import { listStateDirectories } from './state-directory.js'

/** Holds the state directory of a process that runs as a background broker. */
export const BACKGROUND_VARIABLE = 'SAMSA_BACKGROUND'
const STATE_FILE = 'state.json'
const LOG_FILE = 'log'
const STOP_FILE = 'stop'
const STOP_POLL_MS = 200

/** The state that a background broker publishes once it is ready. */
export interface BackgroundState {
  readonly pid: number
  /** Comma-separated `host:port` addresses for clients. */
  readonly addresses: string
  /** Data directories; null for an in-memory broker. */
  readonly directories: readonly string[] | null
  /** The directory in which it was started. Releases up to 0.5 do not record it. */
  readonly workingDirectory?: string | undefined
  readonly controlUrl: string | null
  readonly schemaRegistryUrl: string | null
  /** Client configuration files; null for a broker without TLS or users. */
  readonly logins: readonly LoginFiles[] | null
  /** Path of the security settings for joining nodes. */
  readonly joinFile?: string | undefined
  /** The broker shuts down when this file is created. Set on Windows, which has no SIGTERM. */
  readonly stopFile?: string | undefined
  /** Milliseconds since the Unix epoch. */
  readonly startedMs: number
}

/**
 * The state directory of a background broker, which holds its state file and log. The broker locks the
 * directory while it runs, so a reused process ID is never mistaken for it.
 */
export class BackgroundBroker {
  #state: BackgroundState | undefined

  constructor(
    readonly disk: Disk,
    readonly directory: string,
  ) {}

  /** Lists this user's background brokers, oldest first, including crashed ones. */
  static all(disk: Disk, environment: Environment): readonly BackgroundBroker[] {
    return listStateDirectories(disk, environment)
      .map((directory) => new BackgroundBroker(disk, directory))
      .filter(({ state }) => state !== undefined)
      .sort((a, b) => a.state!.startedMs - b.state!.startedMs)
  }

  /** Undefined until the broker is ready. It is cached, so it stays available after the broker exits. */
  get state(): BackgroundState | undefined {
    if (this.#state !== undefined) return this.#state
    const text = this.disk.readFile(`${this.directory}/${STATE_FILE}`)
    this.#state = text && JSON.parse(text.toString('utf8'))
    return this.#state
  }

  get logFile(): string {
    return `${this.directory}/${LOG_FILE}`
  }

  async isRunning(): Promise<boolean> {
    try {
      const lock = await this.disk.lock(this.directory)
      lock.release()
      return false
    } catch (error) {
      if (error instanceof DiskError && error.code === 'ELOCKED') return true
      // An exiting broker may have just removed the directory.
      if (this.disk.stat(this.directory) === undefined) return false
      throw error
    }
  }

  /** Locks the directory. The broker calls this first. */
  lock(): Promise<DiskLock> {
    return this.disk.lock(this.directory)
  }

  publish(state: BackgroundState): void {
    this.disk.replaceFileSync(`${this.directory}/${STATE_FILE}`, Buffer.from(JSON.stringify(state)))
  }

  /** Starts a clean shutdown of the running broker. */
  requestStop(): void {
    const { pid, stopFile } = this.state!
    if (stopFile === undefined) terminate(pid)
    else this.disk.writeFile(stopFile, Buffer.alloc(0))
  }

  remove(): void {
    this.disk.remove(this.directory)
  }
}

/** A background broker's handle on its own state directory. */
export interface BackgroundHandle {
  /** Publishes the state once the broker is ready. */
  publish(started: Started): void
  /** Resolves when `samsa stop` has created the stop file. */
  stopRequested(): Promise<void>
  /** Removes the directory after a clean shutdown. */
  remove(): void
}

/** Locks this process's state directory. Returns undefined unless it is a background broker. */
export async function openBackgroundHandle(
  environment: Environment,
): Promise<BackgroundHandle | undefined> {
  const directory = environment[BACKGROUND_VARIABLE]
  if (directory === undefined) return undefined
  const broker = new BackgroundBroker(new NodeDisk(), directory)
  const lock = await broker.lock()
  const stopFile = HAS_SIGNALS ? undefined : `${directory}/${STOP_FILE}`
  return {
    publish: (started) => {
      const { directories = null, controlUrl = null, logins = null } = started
      const { schemaRegistryUrl = null } = started
      broker.publish({
        pid: process.pid,
        addresses: started.addresses,
        directories,
        workingDirectory: currentDirectory(),
        controlUrl,
        schemaRegistryUrl,
        logins,
        joinFile: started.joinFile,
        stopFile,
        startedMs: systemClock.now(),
      })
    },
    stopRequested: async () => {
      if (stopFile === undefined) return new Promise(() => {})
      while (broker.disk.stat(stopFile) === undefined) await pause(systemClock, STOP_POLL_MS)
    },
    remove: () => {
      // Windows cannot remove the directory while the log is open, so `samsa stop` does it.
      if (stopFile !== undefined) return
      lock.release()
      broker.remove()
    },
  }
}
