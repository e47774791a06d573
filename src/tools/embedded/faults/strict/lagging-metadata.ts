import { TopicView } from '../../../../broker/cluster/metadata-view.ts'
import type { Clock } from '../../../../env/time/clock.ts'
import type { TopicImage } from '../../../../metadata/topic.ts'
import type { Proceed } from '../../../../network/interceptor.ts'
import { ApiKey } from '../../../../protocol/api-keys.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import type { CreateTopicsResponse } from '../../../../protocol/schema/create-topics.ts'
import type {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../../../protocol/schema/delete-topics.ts'
import {
  DescribeConfigsRequest,
  DescribeConfigsResponse,
} from '../../../../protocol/schema/describe-configs.ts'
import type {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '../../../../protocol/schema/incremental-alter-configs.ts'
import type { MetadataRequest, MetadataResponse } from '../../../../protocol/schema/metadata.ts'
import { UNKNOWN_TOPIC } from './auto-created-topics.ts'
import { ExpiringStates } from './lifetimes.ts'
import {
  mapResponse,
  type Result,
  type StrictCall,
  type TransientState,
  topicNameOf,
} from './strict-call.ts'

const CAUSE = 'the broker had not received the change to the topic yet'
const TOPIC_RESOURCE = 2
const DESCRIBE_CONFIGS_VERSION = 4
const VIEW_OPTIONS = { errorUnavailableEndpoints: false, errorUnavailableListeners: false }

type ConfigResult = DescribeConfigsResponse['results'][number]

/** A topic's state before a change. */
interface Change<Before> {
  /** The principal and client id that made the change. */
  readonly author: string
  readonly before: Before
}

/**
 * Hides a change to a topic from its author's next lookup, if the cluster has several brokers. Apache Kafka
 * responds when the controller has committed a change, and the brokers apply it later.
 */
export class LaggingMetadata implements TransientState {
  readonly #created: ExpiringStates<Change<undefined>>
  readonly #deleted: ExpiringStates<Change<TopicImage>>
  readonly #altered: ExpiringStates<Change<ConfigResult['configs']>>

  constructor(clock: Clock) {
    this.#created = new ExpiringStates(clock)
    this.#deleted = new ExpiringStates(clock)
    this.#altered = new ExpiringStates(clock)
  }

  /** Makes the creation of a topic visible. */
  reveal(topic: string): void {
    this.#created.take(topic)
  }

  intercept(call: StrictCall, proceed: Proceed): Result {
    const { validateOnly } = call.request as { readonly validateOnly?: boolean }
    if (call.metadata.brokers.size < 2 || validateOnly) return proceed()
    switch (call.context.apiKey) {
      case ApiKey.CreateTopics:
        return this.#create(call, proceed)
      case ApiKey.DeleteTopics:
        return this.#delete(call, proceed)
      case ApiKey.AlterConfigs:
      case ApiKey.IncrementalAlterConfigs:
        return this.#alter(call, proceed)
      case ApiKey.Metadata:
      case ApiKey.DescribeTopicPartitions:
        return mapResponse(proceed(), (response: MetadataResponse) => ({
          ...response,
          topics: this.#staleTopics(call, response.topics),
        }))
      case ApiKey.DescribeConfigs:
        return mapResponse(proceed(), (response: DescribeConfigsResponse) => ({
          ...response,
          results: response.results.map((each) => this.#staleConfigs(call, each)),
        }))
      default:
        return proceed()
    }
  }

  #create(call: StrictCall, proceed: Proceed): Result {
    return mapResponse(proceed(), (response: CreateTopicsResponse) => {
      for (const { name, errorCode } of response.topics) {
        if (!errorCode) this.#record(call, this.#created, name, undefined)
      }
      return response
    })
  }

  #delete(call: StrictCall, proceed: Proceed): Result {
    const { topics, topicNames } = call.request as DeleteTopicsRequest
    const names = [...topicNames, ...topics.map((each) => topicNameOf(call, each))]
    const images = new Map(names.map((name) => [name, call.metadata.topicsByName.get(name)]))
    return mapResponse(proceed(), (response: DeleteTopicsResponse) => {
      for (const { name, errorCode } of response.responses) {
        const image = images.get(name ?? '')
        if (!errorCode && image) this.#record(call, this.#deleted, image.name, image)
      }
      return response
    })
  }

  async #alter(call: StrictCall, proceed: Proceed): Promise<unknown> {
    const resources = (call.request as IncrementalAlterConfigsRequest).resources
      .filter(({ resourceType }) => resourceType === TOPIC_RESOURCE)
      .map(({ resourceType, resourceName }) => ({
        resourceType,
        resourceName,
        configurationKeys: null,
      }))
    const { results } = await call.broker.client.send(
      DescribeConfigsRequest,
      DescribeConfigsResponse,
      DESCRIBE_CONFIGS_VERSION,
      { resources, includeSynonyms: true },
    )
    const configs = new Map(results.map((each) => [each.resourceName, each.configs]))
    return mapResponse(proceed(), (response: IncrementalAlterConfigsResponse) => {
      for (const { errorCode, resourceType, resourceName } of response.responses) {
        if (errorCode || resourceType !== TOPIC_RESOURCE) continue
        this.#record(call, this.#altered, resourceName, configs.get(resourceName) ?? [])
      }
      return response
    })
  }

  /** Records a change, and makes the topic's previous one visible. */
  #record<T>(call: StrictCall, changes: ExpiringStates<Change<T>>, topic: string, before: T): void {
    for (const each of [this.#created, this.#deleted, this.#altered]) each.take(topic)
    changes.set(topic, { author: authorOf(call), before })
  }

  #staleTopics(call: StrictCall, topics: MetadataResponse['topics']): readonly object[] {
    // A client that has seen a deletion must not see the topic again.
    for (const { name } of topics) this.#deleted.take(name ?? '')
    const isHidden = ({ errorCode, name }: (typeof topics)[number]): boolean =>
      !errorCode && takeOwn(call, this.#created, name!) !== undefined
    if (call.context.apiKey === ApiKey.DescribeTopicPartitions) {
      return topics.map((topic) => (isHidden(topic) ? { ...topic, ...UNKNOWN_TOPIC } : topic))
    }
    if ((call.request as MetadataRequest).topics !== null) {
      // kafkajs confirms each creation in this way, on the same broker, which rarely lags.
      for (const { name } of topics) this.#created.take(name ?? '')
      return topics
    }
    const view = new TopicView(call.metadata, call.context.listener, VIEW_OPTIONS)
    const deleted = this.#deleted
      .entries()
      .flatMap(([name]) => takeOwn(call, this.#deleted, name) ?? [])
    return [
      ...topics.filter((each) => !isHidden(each)),
      ...deleted.map(({ before }) => view.metadataOf(before)),
    ]
  }

  #staleConfigs(call: StrictCall, result: ConfigResult): ConfigResult {
    const { errorCode, resourceType, resourceName } = result
    if (resourceType === TOPIC_RESOURCE) this.#deleted.take(resourceName)
    if (errorCode || resourceType !== TOPIC_RESOURCE) return result
    if (takeOwn(call, this.#created, resourceName)) {
      return { ...result, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, configs: [] }
    }
    const before = new Map(
      takeOwn(call, this.#altered, resourceName)?.before.map((each) => [each.name, each]),
    )
    const { includeSynonyms } = call.request as DescribeConfigsRequest
    const configs = result.configs.map((each) => {
      const { value, configSource, synonyms } = before.get(each.name) ?? each
      return { ...each, value, configSource, synonyms: includeSynonyms ? synonyms : [] }
    })
    return { ...result, configs }
  }
}

const authorOf = ({ context }: StrictCall): string =>
  JSON.stringify([context.principal, context.clientId])

/** Makes a change to a topic visible to later requests, and returns it if it is the caller's own. */
function takeOwn<T>(
  call: StrictCall,
  changes: ExpiringStates<Change<T>>,
  topic: string,
): Change<T> | undefined {
  const change = changes.take(topic)
  if (change?.author !== authorOf(call)) return undefined
  call.explain(CAUSE, topic)
  return change
}
