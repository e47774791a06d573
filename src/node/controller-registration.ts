import { type ControllerChannel, OWN_REQUEST } from '../controller/channel.ts'
import type { Logger } from '../env/logger.ts'
import { type Random, randomUuid } from '../env/random.ts'
import type { Clock, Timer } from '../env/time/clock.ts'
import type { Endpoint } from '../metadata/cluster.ts'
import type { BrokerConfig } from '../metadata/config/broker-config.ts'
import { SecurityProtocol } from '../metadata/config/listeners.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import { supportedFeatures } from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { MetadataPublisher } from '../metadata/loader.ts'
import { recordVersions } from '../metadata/record-versions.ts'
import { requireNone } from '../protocol/errors.ts'
import { type LeaderAndEpoch, NO_LEADER } from '../raft/client.ts'

const VERSION = 0
const FIRST_BACKOFF_MS = 20
const MAX_BACKOFF_MS = 5000

export interface ControllerIdentity {
  readonly nodeId: number
  /** The advertised controller endpoints. */
  readonly endpoints: readonly Endpoint[]
}

export interface ControllerRegistrationOptions {
  readonly self: ControllerIdentity
  readonly channel: ControllerChannel
  /** The pacing clock. */
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

/** Registers a controller once the quorum has a leader and `metadata.version` is at least 3.7-IV0. */
export class ControllerRegistration implements MetadataPublisher {
  readonly #options: ControllerRegistrationOptions
  readonly #incarnationId: string
  #backoffMs = FIRST_BACKOFF_MS
  #timer: Timer | undefined
  #leaderId = NO_LEADER
  #isSupported = false
  #isStarted = false
  /** The registration has succeeded, or this object is closed. */
  #isDone = false

  constructor(options: ControllerRegistrationOptions) {
    this.#options = options
    this.#incarnationId = randomUuid(options.random)
  }

  onMetadataUpdate(_: MetadataDelta, { features }: MetadataImage): void {
    if (this.#isSupported || !recordVersions(features).registerController) return
    this.#isSupported = true
    this.#startIfReady()
  }

  onControllerChange({ leaderId }: LeaderAndEpoch): void {
    this.#leaderId = leaderId
    this.#startIfReady()
  }

  close(): void {
    this.#isDone = true
    this.#timer?.cancel()
  }

  #startIfReady(): void {
    if (this.#isStarted || !this.#isSupported || this.#leaderId === NO_LEADER) return
    this.#isStarted = true
    this.#register()
  }

  #register(): void {
    if (this.#isDone) return
    const { self, channel, clock, logger } = this.#options
    registerController(self, channel, this.#incarnationId).then(
      () => this.close(),
      (error: unknown) => {
        if (this.#isDone) return
        logger.debug({ reason: String(error) }, 'Controller registration failed; retrying')
        this.#timer = clock.after(this.#backoffMs, () => this.#register())
        this.#backoffMs = Math.min(2 * this.#backoffMs, MAX_BACKOFF_MS)
      },
    )
  }
}

/**
 * Sends the registration with the supported features (KIP-919, Kafka's `ControllerRegistrationManager`).
 *
 * @throws KafkaError if it is rejected
 */
async function registerController(
  { nodeId, endpoints }: ControllerIdentity,
  channel: ControllerChannel,
  incarnationId: string,
): Promise<void> {
  const { errorCode, errorMessage } = await channel.request(
    'ControllerRegistration',
    VERSION,
    {
      controllerId: nodeId,
      incarnationId,
      zkMigrationReady: false,
      listeners: [...endpoints],
      features: [...supportedFeatures].map(([name, { min, max }]) => ({
        name,
        minSupportedVersion: min,
        maxSupportedVersion: max,
      })),
    },
    OWN_REQUEST,
  )
  requireNone(errorCode, errorMessage)
}

/** Returns the advertised endpoints of a controller whose listeners are not open. */
export function configuredEndpoints(config: BrokerConfig): Endpoint[] {
  return config.advertisedControllerListeners.map(({ name, host, port, securityProtocol }) => ({
    name,
    host: host ?? 'localhost',
    port,
    securityProtocol: SecurityProtocol[securityProtocol],
  }))
}
