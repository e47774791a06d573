import type { Logger } from '../../env/logger.js'
import type { Clock, Timer } from '../../env/time/clock.js'
import type { Admin, TopicToCreate } from '../../observe/admin/admin.js'
import { ErrorCode, KafkaError } from '../../protocol/errors.js'
import type { Seed } from '../../runtime/seed/seed.js'
import type { Environment } from '../environment.js'

const RETRY_MS = 500
const TRANSIENT: readonly ErrorCode[] = [
  ErrorCode.INVALID_REPLICATION_FACTOR,
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.REQUEST_TIMED_OUT,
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

/** Creates topics unless they exist. A topic with more replicas than brokers is retried in the background. */
export class StartupTopics {
  #timer: Timer | undefined
  #isClosed = false

  constructor(
    private readonly admin: Pick<Admin, 'createTopics'>,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  /** Resolves after the first attempt for each topic. */
  async create(topics: readonly TopicToCreate[]): Promise<void> {
    for (const { name, replicationFactor } of await this.#attempt(topics)) {
      this.logger.warn(
        { topic: name, replicationFactor },
        `KAFKA_CREATE_TOPICS: topic ${name} will be created when the cluster has enough brokers for its replicas`,
      )
    }
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  /** @returns the topics that will be retried */
  async #attempt(topics: readonly TopicToCreate[]): Promise<readonly TopicToCreate[]> {
    const pending: TopicToCreate[] = []
    for (const topic of topics) if (!(await this.#tryToCreate(topic))) pending.push(topic)
    if (pending.length > 0 && !this.#isClosed) {
      this.#timer = this.clock.after(RETRY_MS, () => void this.#attempt(pending))
    }
    return pending
  }

  /** @returns false if a later attempt may succeed */
  async #tryToCreate(topic: TopicToCreate): Promise<boolean> {
    try {
      await this.admin.createTopics([topic])
    } catch (error) {
      const code = error instanceof KafkaError ? error.code : undefined
      if (code === undefined || TRANSIENT.includes(code)) return false
      if (code === ErrorCode.TOPIC_ALREADY_EXISTS) return true
      const reason = (error as Error).message
      this.logger.error({ topic: topic.name }, `KAFKA_CREATE_TOPICS: cannot create ${reason}`)
    }
    return true
  }
}
