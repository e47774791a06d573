import type { Logger } from '../../../../env/logger.ts'
import type { Clock, Timer } from '../../../../env/time/clock.ts'
import { ConfigResourceType } from '../../../../metadata/config/resource.ts'
import { isAlone, type NodeConfiguration } from '../../../../node/node-properties.ts'
import { ErrorCode, isRetriableCode, KafkaError } from '../../../../protocol/errors.ts'
import { Admin, type TopicToCreate } from '../../../admin/admin.ts'
import type { LocalBroker } from '../../../diagnostics/local-broker.ts'
import type { LoadedSeed } from '../../../embedded/seed/loaded-seed.ts'
import type { Environment } from '../../parsing/environment.ts'

const RETRY_MS = 500
/** The errors that also pass while a cluster starts, although they are not retriable. */
const TRANSIENT: readonly ErrorCode[] = [
  ErrorCode.INVALID_REPLICATION_FACTOR,
  // Another broker has created the topic, and the local metadata does not show it yet.
  ErrorCode.TOPIC_ALREADY_EXISTS,
]

/**
 * Parses `KAFKA_CREATE_TOPICS`, a list of `name:partitions:replicas[:cleanup.policy]`. Each character of
 * `KAFKA_CREATE_TOPICS_SEPARATOR` separates entries, as in the shell's `IFS`.
 *
 * @throws TypeError
 */
export function parseStartupTopics(environment: Environment): TopicToCreate[] {
  const { KAFKA_CREATE_TOPICS: text = '', KAFKA_CREATE_TOPICS_SEPARATOR: separator } = environment
  // The image's documentation specifies a line feed as $'\n'.
  const separators = separator?.replace(/^\$+'\\n'$/, '\n') || ','
  const entries = [...text].map((char) => (separators.includes(char) ? '\n' : char)).join('')
  return entries.split('\n').flatMap((entry) => (entry.trim() ? parseTopic(entry.trim()) : []))
}

function parseTopic(entry: string): TopicToCreate {
  const fields = entry.replace(/^["']|["']$/g, '').split(':')
  const [name = '', partitions, replicas, policy, ...rest] = fields.map((field) => field.trim())
  const counts = [partitions || '1', replicas || '1']
  if (!counts.every((count) => /^[1-9]\d*$/.test(count)) || rest.length > 0) {
    throw new TypeError(
      `KAFKA_CREATE_TOPICS: invalid entry ${entry}: expected name:partitions:replicas[:cleanup.policy]`,
    )
  }
  return {
    name,
    partitions: Number(counts[0]),
    replicationFactor: replicas ? Number(replicas) : undefined,
    configs: new Map(policy ? [['cleanup.policy', policy]] : []),
  }
}

/** Reduces the topics to one replica, with a warning, if no other broker can join the node. */
export function limitReplicas(
  topics: readonly TopicToCreate[],
  { properties, opensControllerListeners }: NodeConfiguration,
  logger: Logger,
): readonly TopicToCreate[] {
  if (opensControllerListeners || !isAlone(properties)) return topics
  return topics.map((topic) => {
    const { name, replicationFactor = 1 } = topic
    if (replicationFactor === 1) return topic
    logger.warn(
      { topic: name, replicationFactor },
      `KAFKA_CREATE_TOPICS: using one replica instead of ${replicationFactor} for topic ${name}, because this is a single broker`,
    )
    // Topic rules may reject one replica, but accept the default.
    return { ...topic, replicationFactor: properties.get('samsa.topic.rules') ? undefined : 1 }
  })
}

/** Converts the topics to a seed, which a reset restores. Seeds have the default replication factor. */
export function seedOfTopics(topics: readonly TopicToCreate[]): LoadedSeed {
  const entries = topics.map(({ name, partitions, configs }) => [
    name,
    { partitions, configs: Object.fromEntries(configs) },
  ])
  return { topics: Object.fromEntries(entries), skipsExistingTopics: true }
}

/**
 * Creates missing topics, and never changes an existing one. A topic with more replicas than brokers is
 * retried in the background.
 */
export class StartupTopics {
  readonly #pending: Set<TopicToCreate>
  readonly #waitingForBrokers = new Set<string>()
  #timer: Timer | undefined
  #isClosed = false
  private readonly running: () => LocalBroker
  private readonly clock: Clock
  private readonly logger: Logger

  constructor(
    topics: readonly TopicToCreate[],
    running: () => LocalBroker,
    clock: Clock,
    logger: Logger,
  ) {
    this.running = running
    this.clock = clock
    this.logger = logger
    this.#pending = new Set(topics)
  }

  /** Resolves after the first attempt for each topic. */
  async create(): Promise<void> {
    for (const topic of this.#pending) {
      if (await this.#tryToCreate(topic)) this.#pending.delete(topic)
    }
    if (this.#pending.size > 0 && !this.#isClosed) {
      this.#timer = this.clock.after(RETRY_MS, () => void this.create())
    }
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  /** @returns false if a later attempt may succeed */
  async #tryToCreate(topic: TopicToCreate): Promise<boolean> {
    try {
      if (this.running().services.metadata.topicsByName.has(topic.name))
        this.#reportDifferences(topic)
      else await new Admin(this.running).createTopics([topic])
    } catch (error) {
      if (!(error instanceof KafkaError)) return false
      if (error.code === ErrorCode.INVALID_REPLICATION_FACTOR) this.#reportWaiting(topic)
      if (isRetriableCode(error.code) || TRANSIENT.includes(error.code)) return false
      this.logger.error(
        { topic: topic.name },
        `KAFKA_CREATE_TOPICS: cannot create ${error.message}`,
      )
    }
    return true
  }

  #reportWaiting({ name, replicationFactor }: TopicToCreate): void {
    if (this.#waitingForBrokers.has(name)) return
    this.#waitingForBrokers.add(name)
    this.logger.warn(
      { topic: name, replicationFactor },
      `KAFKA_CREATE_TOPICS: topic ${name} will be created when the cluster has enough brokers for its replicas, unless a client creates it first`,
    )
  }

  #reportDifferences({ name, partitions, replicationFactor, configs }: TopicToCreate): void {
    const { metadata, config } = this.running().services
    const existing = metadata.topicsByName.get(name)!.partitions
    const effective = config.topicConfig(metadata.configs(ConfigResourceType.TOPIC, name))
    const differences = [
      ['partition count', existing.size, partitions],
      ['replication factor', existing.get(0)?.replicas.length, replicationFactor],
      ['cleanup.policy', effective.text('cleanup.policy'), configs.get('cleanup.policy')],
    ]
      .filter(([, actual, declared]) => declared !== undefined && declared !== actual)
      .map(([property, actual, declared]) => `${property} ${actual} instead of ${declared}`)
    if (differences.length === 0) return
    this.logger.warn(
      { topic: name },
      `KAFKA_CREATE_TOPICS: topic ${name} already exists and differs from its declaration (${differences.join(', ')}); left it unchanged`,
    )
  }
}
