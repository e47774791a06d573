import { ConfigResourceType } from '../../../../src/metadata/config/resource.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../../../src/protocol/schema/create-topics.ts'
import {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from '../../../../src/protocol/schema/delete-records.ts'
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../../../src/protocol/schema/delete-topics.ts'
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '../../../../src/protocol/schema/incremental-alter-configs.ts'
import type { ModelClient } from '../model-client.ts'
import { RECREATED_TOPIC, TOPICS } from '../topics.ts'

const SET = 0
const CONFIG_VALUES: Readonly<Record<string, readonly (string | number)[]>> = {
  'cleanup.policy': ['delete', 'delete', 'compact', 'compact', 'compact,delete'],
  // Broker clocks are up to 10 s ahead of the clients' clock.
  'retention.ms': [-1, -1, -1, 1, 10_000],
  'retention.bytes': [-1, -1, 500, 2_000],
  // As in Kafka, a follower rejects a fetch response (500 bytes here) that is larger than a segment.
  'internal.segment.bytes': [500, 500, 2_000, 100_000],
  'index.interval.bytes': [100, 4_096],
  'flush.messages': [1, 10, 1_000_000, 1_000_000],
  'file.delete.delay.ms': [0, 200, 60_000],
  'min.cleanable.dirty.ratio': [0.01, 0.5],
}

/** Creates, reconfigures and deletes topics, and deletes records. */
export class TopicAdmin {
  private readonly client: ModelClient
  /** Leaves `flush.messages` at the broker's default. */
  private readonly flushesEveryAppend: boolean

  constructor(client: ModelClient, flushesEveryAppend: boolean) {
    this.client = client
    this.flushesEveryAppend = flushesEveryAppend
  }

  async createTopic(name: string): Promise<void> {
    const { client } = this
    const { TOPIC_ALREADY_EXISTS, INVALID_REPLICATION_FACTOR } = ErrorCode
    await client.until(async () => {
      const configs = this.#randomConfigs()
      const replicationFactor = client.pick([2, 3])
      const response = await client.requestAny(CreateTopicsRequest, CreateTopicsResponse, {
        topics: [{ name, numPartitions: 1, replicationFactor, assignments: [], configs }],
      })
      const errorCode = response?.topics[0]?.errorCode
      if (errorCode === TOPIC_ALREADY_EXISTS) return true
      const request = `CreateTopics ${name} ${describe(configs)}`
      return client.succeeded(request, errorCode, [INVALID_REPLICATION_FACTOR]) || undefined
    })
  }

  async recreateTopic(): Promise<void> {
    const { client } = this
    const name = RECREATED_TOPIC
    client.evictMetadata(name)
    const topic = await client.tryTopic(name)
    if (topic !== undefined) {
      const response = await client.requestAny(DeleteTopicsRequest, DeleteTopicsResponse, {
        topics: [{ topicId: topic.id }],
        topicNames: [],
        timeoutMs: client.timeoutMs / 2,
      })
      const errorCode = response?.responses[0]?.errorCode
      if (client.succeeded(`DeleteTopics ${name}`, errorCode)) client.counters['topic deletions']++
    }
    await this.createTopic(name)
  }

  async alterConfigs(): Promise<void> {
    const { client } = this
    const resourceName = client.pick(TOPICS)
    const configs = this.#randomConfigs()
      .filter(() => client.random.int(2) === 0)
      .map((config) => ({ ...config, configOperation: SET }))
    const response = await client.requestAny(
      IncrementalAlterConfigsRequest,
      IncrementalAlterConfigsResponse,
      {
        resources: [{ resourceType: ConfigResourceType.TOPIC, resourceName, configs }],
        validateOnly: false,
      },
    )
    const request = `IncrementalAlterConfigs ${resourceName} ${describe(configs)}`
    if (client.succeeded(request, response?.responses[0]?.errorCode))
      client.counters['config changes']++
  }

  /** Deletes up to a random committed offset, which can be inside a batch or a transaction. */
  async deleteRecords(): Promise<void> {
    const { client } = this
    const target = await client.target(client.pick(TOPICS))
    if (target === undefined) return
    const { topic, leader, history } = target
    const { deletableEnd, endOffset } = history
    if (deletableEnd === endOffset) return
    const offset = endOffset - client.random.int(endOffset - deletableEnd)
    history.requestedStarts.add(offset)
    const response = await client.request(leader, DeleteRecordsRequest, DeleteRecordsResponse, {
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, offset }] }],
      timeoutMs: client.timeoutMs / 2,
    })
    const errorCode = response?.topics[0]?.partitions[0]?.errorCode
    const expected = [ErrorCode.POLICY_VIOLATION, ErrorCode.OFFSET_OUT_OF_RANGE]
    client.succeeded(`DeleteRecords ${topic} before ${offset} on ${leader}`, errorCode, expected)
    client.evictMetadata(topic)
  }

  #randomConfigs(): Config[] {
    return Object.entries(CONFIG_VALUES)
      .filter(([name]) => name !== 'flush.messages' || !this.flushesEveryAppend)
      .map(([name, values]) => ({ name, value: `${this.client.pick(values)}` }))
  }
}

interface Config {
  readonly name: string
  readonly value: string
}

const describe = (configs: readonly Config[]): string =>
  configs.map(({ name, value }) => `${name}=${value}`).join(' ')
