import type { Logger } from '../../env/logger.js'
import type { Clock, Timer } from '../../env/time/clock.js'
import { Admin, type TopicToCreate } from '../../observe/admin/admin.js'
import type { RunningServer } from '../../observe/running-server.js'
import { ErrorCode, KafkaError } from '../../protocol/errors.js'
import type { Seed } from '../../runtime/seed/seed.js'
import type { Environment } from '../environment.js'

const RETRY_MS = 500
/** Maximum age in ms of a cluster whose brokers count as starting together. */
const NEW_CLUSTER_MS = 300_000
const TRANSIENT: readonly ErrorCode[] = [
  ErrorCode.INVALID_REPLICATION_FACTOR,
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.REQUEST_TIMED_OUT,
  // Another broker has changed the topic, and the local metadata does not show it yet.
  ErrorCode.TOPIC_ALREADY_EXISTS,
  ErrorCode.INVALID_PARTITIONS,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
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

/** Converts the topics to a seed, which a reset restores. Seeds have the default replication factor. */
export function seedOfTopics(topics: readonly TopicToCreate[]): Seed {
  const entries = topics.map(({ name, partitions, configs }) => [
    name,
    { partitions, configs: Object.fromEntries(configs) },
  ])
  return { topics: Object.fromEntries(entries) }
}

/**
 * Creates topics unless they exist. A topic with more replicas than brokers is retried in the background.
 *
 * A broker without the declaration may create such a topic automatically. It is then adjusted.
 */
export class StartupTopics {
  /** The names of the topics that are not complete yet. */
  readonly pending: Set<string>
  /** Topics from before this startup, which are never changed. */
  #existing: ReadonlySet<string> = new Set()
  readonly #waitingForBrokers = new Set<string>()
  #timer: Timer | undefined
  #isClosed = false

  constructor(
    private readonly topics: readonly TopicToCreate[],
    private readonly running: () => RunningServer,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {
    this.pending = new Set(topics.map(({ name }) => name))
  }

  /**
   * Resolves after the first attempt for each topic.
   *
   * @param isNewNode whether the node started without data
   */
  async create(isNewNode: boolean): Promise<void> {
    const { topicsByName } = this.running().services.metadata
    const existing = [...this.pending].filter((name) => topicsByName.has(name))
    if (existing.length > 0 && !(isNewNode && (await this.#isNewCluster()))) {
      this.#existing = new Set(existing)
    }
    await this.#attempt()
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  async #isNewCluster(): Promise<boolean> {
    const first = await this.running().server.metadataLog.offsetForTimestamp(0)
    return first?.offset === 0 && Math.abs(this.clock.now() - first.timestamp) < NEW_CLUSTER_MS
  }

  async #attempt(): Promise<void> {
    for (const topic of this.topics) {
      if (this.pending.has(topic.name) && (await this.#tryToCreate(topic)))
        this.pending.delete(topic.name)
    }
    if (this.pending.size > 0 && !this.#isClosed) {
      this.#timer = this.clock.after(RETRY_MS, () => void this.#attempt())
    }
  }

  /** @returns false if a later attempt may succeed */
  async #tryToCreate(topic: TopicToCreate): Promise<boolean> {
    let exists = false
    try {
      exists = this.running().services.metadata.topicsByName.has(topic.name)
      if (exists) await this.#adjust(topic)
      else await new Admin(this.running).createTopics([topic])
    } catch (error) {
      if (!(error instanceof KafkaError)) return false
      if (error.code === ErrorCode.INVALID_REPLICATION_FACTOR)
        this.#reportWaiting(topic, exists ? 'reassigned' : 'created')
      if (TRANSIENT.includes(error.code)) return false
      this.logger.error(
        { topic: topic.name },
        `KAFKA_CREATE_TOPICS: cannot create ${error.message}`,
      )
    }
    return true
  }

  #reportWaiting({ name, replicationFactor }: TopicToCreate, action: string): void {
    if (this.#waitingForBrokers.has(name)) return
    this.#waitingForBrokers.add(name)
    this.logger.warn(
      { topic: name, replicationFactor },
      `KAFKA_CREATE_TOPICS: topic ${name} will be ${action} when the cluster has enough brokers for its replicas`,
    )
  }

  async #adjust(topic: TopicToCreate): Promise<void> {
    const { adjustTopic, matchesDeclaration } = await import('./topic-adjustment.js')
    const { name } = topic
    const running = this.running()
    if (matchesDeclaration(running.services.metadata, topic)) return
    const isKept = this.#existing.has(name)
    if (!isKept) await adjustTopic(running, topic)
    const outcome = isKept
      ? 'left it unchanged'
      : 'added any missing partitions, replicas and configs'
    this.logger.warn(
      { topic: name },
      `KAFKA_CREATE_TOPICS: topic ${name} already exists and differs from its declaration; ${outcome}`,
    )
  }
}
