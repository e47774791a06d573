import type { FrameListener } from '../../../network/frame-listener.ts'
import type { ControllerServer } from '../../../node/controller-server.ts'
import { Mutex } from '../../../util/mutex.ts'
import type { CaptureSource } from '../../capture/recording.ts'
import type { ClusterNetwork } from './cluster-network.ts'
import { machineOf } from './cluster-settings.ts'

/** One dedicated controller across restarts. Its operations run one at a time. */
export class ControllerNode implements CaptureSource {
  /** Undefined while it is stopped. */
  server: ControllerServer | undefined
  /** Whether it was killed and has not started since. */
  isKilled = false
  #listener: (() => FrameListener) | undefined
  readonly #lock = new Mutex()
  readonly nodeId: number
  private readonly network: ClusterNetwork
  private readonly startServer: () => Promise<ControllerServer>

  constructor(
    nodeId: number,
    network: ClusterNetwork,
    startServer: () => Promise<ControllerServer>,
  ) {
    this.nodeId = nodeId
    this.network = network
    this.startServer = startServer
  }

  setFrameListener(listener: (() => FrameListener) | undefined): void {
    this.#listener = listener
    this.server?.setFrameListener(listener?.())
  }

  /** Starts the controller with its data, unless it is running. */
  start(): Promise<void> {
    return this.#lock.run(async () => {
      if (this.server !== undefined) return
      this.server = await this.startServer()
      this.server.setFrameListener(this.#listener?.())
      this.isKilled = false
    })
  }

  /** Stops the controller. A leader resigns first. */
  stop(): Promise<void> {
    return this.#close(false)
  }

  /** Stops the controller without notifying the other nodes. */
  kill(): Promise<void> {
    return this.#close(true)
  }

  #close(isKill: boolean): Promise<void> {
    return this.#lock.run(async () => {
      const { server } = this
      if (server === undefined) return
      this.server = undefined
      this.isKilled = isKill
      if (isKill) this.network.kill(machineOf(this.nodeId))
      await server.close()
    })
  }
}
