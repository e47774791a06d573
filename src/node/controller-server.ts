import type { Endpoint } from '../metadata/cluster.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { FrameListener } from '../network/frame-listener.ts'
import type { RaftDriver } from '../raft/driver.ts'
import type { Log } from '../storage/log/log.ts'
import { reportConfig } from './config-report.ts'
import { ControllerRole } from './controller-role.ts'
import { type ClusterLog, type ServerOptions, SharedServer } from './shared-server.ts'
import { requireSupported } from './supported-config.ts'

/**
 * A node with only the controller role. It takes part in elections as soon as it starts, without waiting for the
 * other voters.
 */
export class ControllerServer {
  readonly #shared: SharedServer
  #endpoints: readonly Endpoint[] = []
  #log: ClusterLog | undefined

  private constructor(options: ServerOptions) {
    this.#shared = new SharedServer({ ...options, opensControllerListeners: true })
  }

  /** @throws ConfigException, ListenerError, or Error with a message for the user, after releasing everything */
  static async start(options: ServerOptions): Promise<ControllerServer> {
    const server = new ControllerServer(options)
    try {
      await server.#start()
      return server
    } catch (error) {
      await server.close()
      throw error
    }
  }

  get nodeId(): number {
    return this.#shared.nodeId
  }

  get clusterId(): string {
    return this.#shared.clusterId
  }

  /** The advertised controller endpoints. */
  get endpoints(): readonly Endpoint[] {
    return this.#endpoints
  }

  /** This node's replica of the metadata log. */
  get raft(): RaftDriver {
    return this.#log!.quorum.raft
  }

  get metadataLog(): Log {
    return this.#log!.quorum.log
  }

  get metadata(): MetadataImage {
    return this.#log!.loader.image
  }

  setFrameListener(listener: FrameListener | undefined): void {
    this.#shared.setFrameListener(listener)
  }

  /** Resigns leadership and closes everything. */
  close(): Promise<void> {
    return this.#shared.shutdownHooks.run()
  }

  async #start(): Promise<void> {
    const shared = this.#shared
    const { options, startConfig } = shared
    requireSupported(startConfig)
    shared.requireClusterId()
    reportConfig(startConfig, options.logger)
    await shared.security.open()
    const role = await ControllerRole.open(shared)
    this.#endpoints = role.endpoints
    const log = await shared.open(role)
    this.#log = log
    role.start(log)
    shared.isStarted = true
  }
}
