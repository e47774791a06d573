import { type ControllerRequestContext, OWN_REQUEST } from '../../controller/channel.ts'
import { groupCoordinatorConfig } from '../../coordinator/group/group-config.ts'
import { OFFSETS_TOPIC, offsetsTopicConfigs } from '../../coordinator/group/offsets-topic.ts'
import { SHARE_STATE_TOPIC } from '../../coordinator/share/share-coordinator-config.ts'
import { TRANSACTION_STATE_TOPIC } from '../../coordinator/transaction/transaction-config.ts'
import type { Logger } from '../../env/logger.ts'
import type { BrokerConfig } from '../../metadata/config/broker-config.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { isCaseCollision } from '../../metadata/topic-name.ts'
import { failureFields } from '../../network/failure-fields.ts'
import type { RequestContext } from '../../network/handler.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import type {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../protocol/schema/create-topics.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import { type ForwardingContext, type ForwardingServices, forward } from './forwarding.ts'

const CREATE_TOPICS_VERSION = 7
/** Maximum time in ms that the responses of a broker in a cluster wait for a creation. */
const MAX_WAIT_MS = 2000
/** Maximum number of creations that continue after their wait. Clients request further topics again. */
export const MAX_BACKGROUND_CREATIONS = 1000

type CreatableTopic = CreateTopicsRequest['topics'][number]

export interface AutoTopicCreationServices extends ForwardingServices {
  readonly config: DynamicBrokerConfig
  readonly metadata: MetadataImage
  readonly logger: Logger
}

/** Creates topics automatically when clients first use them (Kafka's `AutoTopicCreationManager`). */
export class AutoTopicCreation {
  /** The wait for each creation in flight, by topic name. Concurrent requests for a topic share one. */
  readonly #inFlight = new Map<string, Promise<string[]>>()
  readonly #background = new Set<Promise<string[]>>()
  private readonly services: AutoTopicCreationServices

  constructor(services: AutoTopicCreationServices) {
    this.services = services
  }

  /**
   * Creates topics with the configured defaults and logs failures. The created topics are usable
   * when the promise resolves, unless the controller of a cluster is missing or slow.
   *
   * @param isInternal the broker itself needs the topics, regardless of the client's permissions
   * @returns the names that were rejected because they differ from another only in case
   */
  async create(
    names: readonly string[],
    context: RequestContext,
    isInternal = false,
  ): Promise<string[]> {
    const waits = names.flatMap((name) => this.#inFlight.get(name) ?? [])
    const missing = names.filter((name) => !this.#inFlight.has(name))
    if (missing.length > 0 && this.#background.size < MAX_BACKGROUND_CREATIONS) {
      const wait = this.#start(missing, isInternal ? OWN_REQUEST : context)
      for (const name of missing) this.#inFlight.set(name, wait)
      waits.push(wait)
    }
    return (await Promise.all(new Set(waits))).flat()
  }

  /**
   * Starts a creation, and waits for it. Kafka does not wait, and the wait delays the client's other
   * requests, so it ends early in a cluster. A single broker can only be slow, so it keeps waiting.
   */
  #start(names: readonly string[], requester: ControllerRequestContext): Promise<string[]> {
    const { clocks, metadata } = this.services
    return new Promise((resolve, reject) => {
      const endWait = (): void => {
        if (metadata.brokers.size <= 1) return
        this.#background.add(creation)
        resolve([])
      }
      const timer = clocks.pacing.after(MAX_WAIT_MS, endWait)
      const creation = this.#create(names, { ...requester, peer: undefined, onRetry: endWait })
      creation
        .finally(() => {
          timer.cancel()
          this.#background.delete(creation)
          for (const name of names) this.#inFlight.delete(name)
        })
        .then(resolve, reject)
    })
  }

  /** @param requester a copy of the client's context, because automatic creations throttle no client */
  async #create(names: readonly string[], requester: ForwardingContext): Promise<string[]> {
    const { config, logger } = this.services
    const topics = names.map((name) => creatableTopic(name, config.current))
    try {
      const results = await createTopics(this.services, topics, requester)
      logFailures(results, logger)
      return results.filter((each) => isCaseCollision(each.errorMessage)).map(({ name }) => name)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      logger.warn({ topics: names, reason: error.message }, 'Automatic topic creation failed')
      return []
    }
  }
}

/**
 * Sends CreateTopics to the controller on behalf of another request. Rejects with KafkaError.
 *
 * @returns the result for each topic
 */
export async function createTopics(
  services: AutoTopicCreationServices,
  topics: CreatableTopic[],
  context: ForwardingContext,
): Promise<CreateTopicsResponse['topics']> {
  const timeoutMs = services.config.current.get('request.timeout.ms')
  const request = { topics, timeoutMs, validateOnly: false }
  const version = CREATE_TOPICS_VERSION
  return (await forward(services, 'CreateTopics', version, request, context, timeoutMs)).topics
}

/**
 * Creates an internal topic without a client request and logs any failure. The topic is usable when
 * the promise resolves.
 */
export async function createInternalTopic(
  {
    controller,
    config,
    logger,
  }: Pick<AutoTopicCreationServices, 'controller' | 'config' | 'logger'>,
  name: string,
): Promise<void> {
  const timeoutMs = config.current.get('request.timeout.ms')
  const request = {
    topics: [creatableTopic(name, config.current)],
    timeoutMs,
    validateOnly: false,
  }
  try {
    const response = await controller.request(
      'CreateTopics',
      CREATE_TOPICS_VERSION,
      request,
      OWN_REQUEST,
    )
    logFailures(response.topics, logger)
  } catch (error) {
    logger.warn({ topic: name, ...failureFields(error) }, 'Failed to create internal topic')
  }
}

function logFailures(topics: CreateTopicsResponse['topics'], logger: Logger): void {
  for (const { name, errorCode, errorMessage } of topics) {
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) continue
    const reason = errorName(errorCode)
    logger.warn({ topic: name, reason, errorMessage }, 'Automatic topic creation failed')
  }
}

/** Returns the default settings for an automatically created topic. */
export function creatableTopic(name: string, config: BrokerConfig): CreatableTopic {
  switch (name) {
    case OFFSETS_TOPIC:
      return topicOf(
        name,
        config.get('offsets.topic.num.partitions'),
        config.get('offsets.topic.replication.factor'),
        offsetsTopicConfigs(groupCoordinatorConfig(() => config)),
      )
    case TRANSACTION_STATE_TOPIC:
      return topicOf(
        name,
        config.get('transaction.state.log.num.partitions'),
        config.get('transaction.state.log.replication.factor'),
        transactionStateConfigs(config),
      )
    case SHARE_STATE_TOPIC:
      return topicOf(
        name,
        config.get('share.coordinator.state.topic.num.partitions'),
        config.get('share.coordinator.state.topic.replication.factor'),
        shareStateConfigs(config),
      )
    default:
      return topicOf(
        name,
        explicitValue(config, 'num.partitions'),
        // Topic rules accept the default only if it is requested as such.
        config.own.get('samsa.topic.rules')
          ? -1
          : explicitValue(config, 'default.replication.factor'),
      )
  }
}

/** Returns the value if this broker sets it explicitly, or -1 to use the controller's default. */
const explicitValue = (
  config: BrokerConfig,
  name: 'num.partitions' | 'default.replication.factor',
): number => (config.originals.has(name) ? config.get(name) : -1)

/** Kafka's `TransactionCoordinator.transactionTopicConfigs`. */
function transactionStateConfigs(config: BrokerConfig): ReadonlyMap<string, string> {
  return new Map([
    ['unclean.leader.election.enable', 'false'],
    ['compression.type', 'uncompressed'],
    ['cleanup.policy', 'compact'],
    ['min.insync.replicas', `${config.get('transaction.state.log.min.isr')}`],
    ['segment.bytes', `${config.get('transaction.state.log.segment.bytes')}`],
  ])
}

/** Kafka's `ShareCoordinatorService.shareGroupStateTopicConfigs`. */
function shareStateConfigs(config: BrokerConfig): ReadonlyMap<string, string> {
  return new Map([
    ['cleanup.policy', 'delete'],
    ['compression.type', 'producer'],
    ['segment.bytes', `${config.get('share.coordinator.state.topic.segment.bytes')}`],
    ['min.insync.replicas', `${config.get('share.coordinator.state.topic.min.isr')}`],
    ['retention.ms', '-1'],
  ])
}

export function topicOf(
  name: string,
  numPartitions: number,
  replicationFactor: number,
  configs: ReadonlyMap<string, string> = new Map(),
): CreatableTopic {
  return {
    name,
    numPartitions,
    replicationFactor,
    assignments: [],
    configs: [...configs].map(([key, value]) => ({ name: key, value })),
  }
}
