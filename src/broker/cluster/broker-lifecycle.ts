import {
  type ControllerChannel,
  type ControllerResponse,
  OWN_REQUEST,
} from '../../controller/channel.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clock, Timer } from '../../env/time/clock.ts'
import type { Endpoint, VersionRange } from '../../metadata/cluster.ts'
import { asKafkaError } from '../../network/unexpected-error.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'

const REGISTRATION_VERSION = 4
const HEARTBEAT_VERSION = 2
const FIRST_BACKOFF_MS = 20
const MAX_BACKOFF_MS = 1000

export interface BrokerLifecycleOptions {
  readonly nodeId: number
  readonly clusterId: string
  /** UUID of this run of the broker. */
  readonly incarnationId: string
  /** The advertised listeners. */
  readonly listeners: readonly Endpoint[]
  readonly features: ReadonlyMap<string, VersionRange>
  readonly rack: string | null
  /** UUIDs of the log directories. */
  readonly directories: readonly string[]
  /** Returns the UUIDs of directories that accept no new partitions. Called for each heartbeat. */
  readonly cordonedDirectories: () => readonly string[]
  /** Broker epoch of the previous run if it shut down cleanly, otherwise -1 (KIP-966). */
  readonly previousEpoch: number
  readonly channel: ControllerChannel
  /** The pacing clock. */
  readonly clock: Clock
  readonly logger: Logger
  /** `broker.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number
  /** `initial.broker.registration.timeout.ms` */
  readonly registrationTimeoutMs: number
  /** Returns the offset of the last metadata record that the broker has applied. */
  readonly metadataOffset: () => number
}

/**
 * Manages a broker's cluster membership (Kafka's `BrokerLifecycleManager`, KIP-631). The broker
 * registers, stays fenced until it has caught up and is ready, sends heartbeats, and leaves by
 * controlled shutdown.
 */
export class BrokerLifecycle {
  #epoch = -1
  /** Metadata offset sent in the last heartbeat. */
  #reportedOffset = -1
  #reportedCordoned: string[] = []
  #wantFence = true
  #wantShutDown = false
  #isFenced = true
  #closed = false
  #backoffMs = FIRST_BACKOFF_MS
  #pause: { readonly timer: Timer; readonly end: () => void } | undefined
  readonly #offlineDirectories = new Set<string>()
  /** Number of offline directories that the controller has acknowledged. */
  #reportedOfflineCount = 0
  #heartbeats: Promise<void> | undefined
  /** Error of the last heartbeat. */
  #heartbeatError: number = ErrorCode.NONE
  #whenUnfenced: (() => void) | undefined
  /** Called when the controller fences or unfences the broker. */
  readonly #fencingListeners = new Set<() => void>()
  private readonly options: BrokerLifecycleOptions

  constructor(options: BrokerLifecycleOptions) {
    this.options = options
  }

  /** Offset of the registration record, or -1 before registration. */
  get brokerEpoch(): number {
    return this.#epoch
  }

  get isClosed(): boolean {
    return this.#closed
  }

  get isFenced(): boolean {
    return this.#isFenced
  }

  /**
   * Registers with the controller, retrying until it succeeds.
   *
   * @throws KafkaError the controller's last error, after the registration timeout
   */
  async register(): Promise<void> {
    const { clock, registrationTimeoutMs, logger, nodeId } = this.options
    const deadlineMs = clock.monotonicMs() + registrationTimeoutMs
    let loggedError: ErrorCode = ErrorCode.NONE
    for (;;) {
      const error = await this.#tryToRegister()
      if (error === ErrorCode.NONE) return
      if (this.#closed || clock.monotonicMs() >= deadlineMs) {
        throw new KafkaError(
          error,
          `Controller rejected the registration of broker ${nodeId}: ${errorName(error)}`,
        )
      }
      if (error !== loggedError) {
        // It is normal to have no active controller while a cluster starts.
        const level = error === ErrorCode.NOT_CONTROLLER ? 'info' : 'warn'
        logger[level](
          { nodeId, reason: errorName(error) },
          'Unable to register the broker; retrying',
        )
        loggedError = error
      }
      await this.#backOff()
    }
  }

  /**
   * Sends the registration again while the broker is running. The metadata log shows whether it
   * succeeded.
   */
  async registerAgain(): Promise<void> {
    if (!this.#closed) await this.#tryToRegister()
  }

  /** Starts the heartbeats. Resolves when the controller unfences the broker. */
  async unfence(): Promise<void> {
    this.#wantFence = false
    await new Promise<void>((resolve) => {
      this.#whenUnfenced = resolve
      this.#heartbeats = this.#runHeartbeats()
    })
  }

  /** Asks the controller to fence or unfence the broker. Resolves when it has done so. */
  async setFenced(isFenced: boolean): Promise<void> {
    this.#wantFence = isFenced
    this.#pause?.end()
    if (this.#isFenced === isFenced || this.#closed) return
    await new Promise<void>((resolve) => {
      const settle = (): void => {
        const isSuperseded = this.#closed || this.#wantFence !== isFenced
        if (!isSuperseded && this.#isFenced !== isFenced) return
        this.#fencingListeners.delete(settle)
        resolve()
      }
      this.#fencingListeners.add(settle)
    })
  }

  /**
   * Sends a heartbeat early if the controller may be waiting for this metadata offset, or if the
   * cordoned directories changed.
   */
  metadataUpdated(): void {
    const cordoned = this.options.cordonedDirectories()
    if (this.#isTransitionPending || `${cordoned}` !== `${this.#reportedCordoned}`)
      this.#pause?.end()
  }

  /**
   * Sends a heartbeat early, because a new controller starts the session timeout when it takes
   * over.
   */
  controllerChanged(): void {
    this.#backoffMs = FIRST_BACKOFF_MS
    this.#pause?.end()
  }

  /** Reports a failed log directory in an immediate heartbeat. */
  directoryFailed(directoryId: string): void {
    this.#offlineDirectories.add(directoryId)
    this.#pause?.end()
  }

  /**
   * Performs a controlled shutdown, which moves leadership to other brokers. Resolves and stops the
   * heartbeats when the controller approves it, or after `timeoutMs`.
   */
  async shutdown(timeoutMs: number): Promise<void> {
    const { clock, logger } = this.options
    const heartbeats = this.#heartbeats
    if (heartbeats === undefined || this.#closed) return
    this.#wantShutDown = true
    this.#pause?.end()
    await new Promise<void>((resolve) => {
      const timer = clock.after(timeoutMs, () => {
        logger.warn({ timeoutMs }, `Controlled shutdown timed out after ${timeoutMs} ms`)
        resolve()
      })
      void heartbeats.then(() => {
        timer.cancel()
        resolve()
      })
    })
    this.close()
  }

  /** Stops the heartbeats immediately. */
  close(): void {
    this.#closed = true
    this.#pause?.end()
    this.#whenUnfenced?.()
    for (const listener of [...this.#fencingListeners]) listener()
  }

  /** Whether the controller needs our next heartbeat to complete a fencing change or shutdown. */
  get #isTransitionPending(): boolean {
    return this.#isFenced !== this.#wantFence || this.#wantShutDown
  }

  async #tryToRegister(): Promise<ErrorCode> {
    const { options } = this
    try {
      const { errorCode, brokerEpoch } = await options.channel.request(
        'BrokerRegistration',
        REGISTRATION_VERSION,
        {
          brokerId: options.nodeId,
          clusterId: options.clusterId,
          incarnationId: options.incarnationId,
          listeners: [...options.listeners],
          features: [...options.features].map(([name, { min, max }]) => ({
            name,
            minSupportedVersion: min,
            maxSupportedVersion: max,
          })),
          rack: options.rack,
          isMigratingZkBroker: false,
          logDirs: [...options.directories].sort(),
          previousBrokerEpoch: options.previousEpoch,
        },
        OWN_REQUEST,
      )
      if (errorCode === ErrorCode.NONE) this.#epoch = brokerEpoch
      return errorCode as ErrorCode
    } catch (error) {
      return this.#codeOf(error)
    }
  }

  async #runHeartbeats(): Promise<void> {
    while (!this.#closed) {
      const response = await this.#sendHeartbeat()
      if (this.#closed || response?.shouldShutDown) return
      if (response === undefined) {
        await this.#backOff()
        continue
      }
      this.#backoffMs = FIRST_BACKOFF_MS
      this.#onHeartbeatResponse(response)
      const { heartbeatIntervalMs, metadataOffset } = this.options
      if (!this.#isTransitionPending) await this.#wait(heartbeatIntervalMs)
      // If the metadata advanced meanwhile, report it immediately: the controller may be waiting
      // for that.
      else if (metadataOffset() === this.#reportedOffset) await this.#wait(FIRST_BACKOFF_MS)
    }
  }

  #onHeartbeatResponse({ isFenced }: ControllerResponse<'BrokerHeartbeat'>): void {
    if (isFenced !== this.#isFenced) {
      const { logger, nodeId } = this.options
      if (isFenced) logger.warn({ nodeId }, 'The broker has been fenced')
      else logger.debug({ nodeId }, 'The broker has been unfenced')
    }
    const isChange = isFenced !== this.#isFenced
    this.#isFenced = isFenced
    if (isChange) for (const listener of [...this.#fencingListeners]) listener()
    if (isFenced) return
    this.#whenUnfenced?.()
    this.#whenUnfenced = undefined
  }

  /** @returns undefined if the heartbeat failed */
  async #sendHeartbeat(): Promise<ControllerResponse<'BrokerHeartbeat'> | undefined> {
    const { options } = this
    this.#reportedOffset = options.metadataOffset()
    this.#reportedCordoned = [...options.cordonedDirectories()]
    const offlineLogDirs = [...this.#offlineDirectories]
    // A heartbeat that also unfenced the broker would elect the replicas in the failed directory.
    const staysFenced = this.#isFenced && offlineLogDirs.length > this.#reportedOfflineCount
    try {
      const response = await options.channel.request(
        'BrokerHeartbeat',
        HEARTBEAT_VERSION,
        {
          brokerId: options.nodeId,
          brokerEpoch: this.#epoch,
          currentMetadataOffset: this.#reportedOffset,
          wantFence: this.#wantFence || staysFenced,
          wantShutDown: this.#wantShutDown,
          offlineLogDirs,
          cordonedLogDirs: this.#reportedCordoned,
        },
        OWN_REQUEST,
      )
      if (response.errorCode === ErrorCode.NONE) {
        this.#heartbeatError = ErrorCode.NONE
        this.#reportedOfflineCount = offlineLogDirs.length
        return response
      }
      this.#logHeartbeatError(response.errorCode, 'Controller rejected the broker heartbeat')
    } catch (error) {
      this.#logHeartbeatError(this.#codeOf(error), 'Unable to send a broker heartbeat')
    }
    return undefined
  }

  /** Warns once per error, because without a controller every heartbeat fails the same way. */
  #logHeartbeatError(code: number, text: string): void {
    const level = code === this.#heartbeatError ? 'debug' : 'warn'
    this.#heartbeatError = code
    this.options.logger[level]({ reason: errorName(code) }, text)
  }

  #codeOf(error: unknown): ErrorCode {
    return asKafkaError(error, this.options.logger, 'Request to the controller failed').code
  }

  async #backOff(): Promise<void> {
    await this.#wait(this.#backoffMs)
    this.#backoffMs = Math.min(2 * this.#backoffMs, MAX_BACKOFF_MS)
  }

  /** Waits for `delayMs`, or until there is something to report to the controller. */
  async #wait(delayMs: number): Promise<void> {
    if (this.#closed) return
    await new Promise<void>((resolve) => {
      const end = (): void => {
        timer.cancel()
        this.#pause = undefined
        resolve()
      }
      const timer = this.options.clock.after(delayMs, end)
      this.#pause = { timer, end }
    })
  }
}
