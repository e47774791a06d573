import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  batchesOf,
  batchSize,
  buildBatch,
  nextOffset,
} from '../../../src/protocol/records/index.ts'
import { type AbortedTransaction, dataOf } from '../requests/partition-log.ts'
import type { Body } from '../requests/session.ts'
import { WireClient } from '../wire-client.ts'

/** The topic whose partitions hold consecutive numbers from 0. */
export const LOAD_TOPIC = 'load'
const GROUP = 'group'
export const PARTITIONS = 4
/** The timestamp of the first record. It is fixed so that a retried batch is identical. */
const START_MS = Date.now()
const RETENTION_MS = 'retention.ms'
/** Kafka's default. */
const FIRST_RETENTION_MS = 604_800_000
/** `ConfigResource.Type` */
const TOPIC_RESOURCE = 2
/** `AlterConfigOp.OpType` */
const SET = 0
const MAX_ATTEMPTS = 500
const RETRY_PAUSE_MS = 20
/** The transient errors of a starting broker or a completing transaction. */
const RETRIABLE_ERRORS: readonly number[] = [
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
]

/** Thrown when the broker is gone and a request got no response. */
export class BrokerGoneError extends Error {}

/** A connection that retries transient errors and throws {@link BrokerGoneError} when the broker is gone. */
export class RetryingClient {
  readonly #client: WireClient

  constructor(port: number) {
    this.#client = new WireClient('127.0.0.1', port)
  }

  /** Sends a request. `errorOf` extracts the error code that decides whether to retry. */
  async request(
    apiKey: number,
    version: number,
    body: object,
    errorOf: (body: Body) => number = () => 0,
  ): Promise<Body> {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const response = await this.#client.send(apiKey, version, body).catch((error) => {
        throw new BrokerGoneError(String(error))
      })
      if (response.kind === 'closed') throw new BrokerGoneError('closed')
      if (response.kind === 'silence') throw new Error(`no response to API ${apiKey}`)
      if (!RETRIABLE_ERRORS.includes(errorOf(response.body))) return response.body
      await new Promise((resolve) => setTimeout(resolve, RETRY_PAUSE_MS))
    }
    throw new Error(`API ${apiKey} failed ${MAX_ATTEMPTS} times`)
  }

  close(): void {
    this.#client.close()
  }
}

/**
 * An idempotent producer for one partition. It writes consecutive numbers, and after a crash resends the
 * unacknowledged batch unchanged.
 */
export class Writer {
  acknowledged = 0
  /** The number of records sent, including a last batch with an unknown outcome. */
  sent = 0
  #producerId: number | undefined
  #batchSize = 1
  private readonly partition: number

  constructor(partition: number) {
    this.partition = partition
  }

  /** Writes a batch of `count` records, or resends the pending batch. */
  async write(connection: RetryingClient, count: number): Promise<void> {
    this.#producerId ??= (
      await connection.request(
        ApiKey.InitProducerId,
        4,
        { transactionalId: null, transactionTimeoutMs: 60_000 },
        ({ errorCode }) => errorCode,
      )
    ).producerId
    if (this.sent === this.acknowledged) {
      this.#batchSize = count
      this.sent += count
    }
    const { errorCode } = await this.#produce(connection)
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
      throw new Error(
        `partition ${this.partition} rejected sequence ${this.acknowledged}: ${errorCode}`,
      )
    }
    this.acknowledged = this.sent
  }

  async #produce(connection: RetryingClient): Promise<Body> {
    const records = Array.from({ length: this.#batchSize }, (_, i) => ({
      value: Buffer.from(`${this.acknowledged + i}`),
      timestamp: START_MS + this.acknowledged + i,
    }))
    const batch = buildBatch({
      records,
      producerId: this.#producerId!,
      producerEpoch: 0,
      baseSequence: this.acknowledged,
    })
    const partitionOf = ({ responses }: Body) => responses[0].partitionResponses[0]
    const response = await connection.request(
      ApiKey.Produce,
      9,
      {
        transactionalId: null,
        acks: -1,
        timeoutMs: 10_000,
        topicData: [
          { name: LOAD_TOPIC, partitionData: [{ index: this.partition, records: batch }] },
        ],
      },
      (body) => partitionOf(body).errorCode,
    )
    return partitionOf(response)
  }
}

/** Commits increasing offsets for a group. */
export class Committer {
  acknowledged = -1
  sent = -1

  async commit(connection: RetryingClient): Promise<void> {
    this.sent++
    const { topics } = await connection.request(
      ApiKey.OffsetCommit,
      8,
      {
        groupId: GROUP,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        topics: [
          {
            name: LOAD_TOPIC,
            partitions: [
              { partitionIndex: 0, committedOffset: BigInt(this.sent), committedMetadata: '' },
            ],
          },
        ],
      },
      ({ topics }) => topics[0].partitions[0].errorCode,
    )
    const { errorCode } = topics[0].partitions[0]
    if (errorCode !== ErrorCode.NONE) throw new Error(`commit ${this.sent}: ${errorCode}`)
    this.acknowledged = this.sent
  }
}

/** Creates numbered topics. */
export class TopicCreator {
  /** The number of acknowledged creations. */
  acknowledged = 0

  async create(connection: RetryingClient): Promise<void> {
    const code = await createTopic(connection, `topic-${this.acknowledged}`, 1)
    // An earlier request whose response was lost may have created the topic.
    if (code !== ErrorCode.NONE && code !== ErrorCode.TOPIC_ALREADY_EXISTS) {
      throw new Error(`topic-${this.acknowledged}: ${code}`)
    }
    this.acknowledged++
  }
}

/** Sets the topic's `retention.ms` to increasing values. */
export class ConfigUpdater {
  acknowledged = FIRST_RETENTION_MS
  sent = FIRST_RETENTION_MS

  async alter(connection: RetryingClient): Promise<void> {
    this.sent++
    const configs = [{ name: RETENTION_MS, configOperation: SET, value: String(this.sent) }]
    const { responses } = await connection.request(ApiKey.IncrementalAlterConfigs, 1, {
      resources: [{ resourceType: TOPIC_RESOURCE, resourceName: LOAD_TOPIC, configs }],
      validateOnly: false,
    })
    const { errorCode } = responses[0]
    if (errorCode !== ErrorCode.NONE) throw new Error(`${RETENTION_MS} ${this.sent}: ${errorCode}`)
    this.acknowledged = this.sent
  }
}

/** Creates a topic and returns the error code. */
export async function createTopic(
  connection: RetryingClient,
  name: string,
  numPartitions: number,
): Promise<number> {
  const { topics } = await connection.request(ApiKey.CreateTopics, 7, {
    topics: [{ name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }],
    timeoutMs: 10_000,
    validateOnly: false,
  })
  return topics[0].errorCode
}

/** Creates the load topic. */
export async function prepare(connection: RetryingClient): Promise<void> {
  const code = await createTopic(connection, LOAD_TOPIC, PARTITIONS)
  if (code !== ErrorCode.NONE) throw new Error(`${LOAD_TOPIC}: ${code}`)
  await findGroupCoordinator(connection, GROUP)
}

/** Finds a group's coordinator, which creates the offsets topic if necessary. */
export async function findGroupCoordinator(
  connection: RetryingClient,
  groupId: string,
): Promise<void> {
  const body = { key: groupId, keyType: 0 }
  await connection.request(ApiKey.FindCoordinator, 3, body, ({ errorCode }) => errorCode)
}

/** The content of a partition as consumers see it. */
export interface Read {
  readonly values: string[]
  readonly highWatermark: number
  readonly lastStableOffset: number
}

/** Reads the values of a partition from an offset, skipping aborted transactions. */
export async function readFrom(
  connection: RetryingClient,
  topic: string,
  partition: number,
  from: number,
  isolation: 'read_uncommitted' | 'read_committed' = 'read_uncommitted',
): Promise<Read> {
  const isolationLevel = isolation === 'read_committed' ? 1 : 0
  const batches: Buffer[] = []
  const aborted = new Map<string, AbortedTransaction>()
  for (let fetchOffset = from; ;) {
    const { responses } = await connection.request(
      ApiKey.Fetch,
      12,
      {
        maxWaitMs: 0,
        isolationLevel,
        topics: [
          {
            topic,
            partitions: [{ partition, fetchOffset, partitionMaxBytes: 1_000_000 }],
          },
        ],
        forgottenTopicsData: [],
      },
      ({ responses }) => responses[0].partitions[0].errorCode,
    )
    const { errorCode, records, ...response } = responses[0].partitions[0]
    if (errorCode !== ErrorCode.NONE)
      throw new Error(`fetch of ${topic}-${partition}: ${errorCode}`)
    for (const each of response.abortedTransactions ?? []) {
      aborted.set(`${each.producerId} ${each.firstOffset}`, each)
    }
    for (const at of batchesOf(records ?? Buffer.alloc(0))) {
      batches.push(records.subarray(at, at + batchSize(records, at)))
      fetchOffset = nextOffset(records, at)
    }
    const { highWatermark, lastStableOffset } = response
    if (fetchOffset < (isolationLevel === 1 ? lastStableOffset : highWatermark)) continue
    const inOrder = [...aborted.values()].sort((a, b) => a.firstOffset - b.firstOffset)
    // A fetch returns whole batches, even for an offset inside one.
    const values = [...dataOf({ batches, aborted: inOrder })]
      .filter(({ offset }) => offset >= from)
      .map(({ value }) => String(value))
    return { values, highWatermark, lastStableOffset }
  }
}

/** All values of a partition of {@link LOAD_TOPIC}, in order. */
export async function readPartition(
  connection: RetryingClient,
  partition: number,
): Promise<string[]> {
  return (await readFrom(connection, LOAD_TOPIC, partition, 0)).values
}

/** Returns a group's committed offset for a partition, or -1. */
export async function readCommittedOffset(
  connection: RetryingClient,
  groupId: string,
  name: string,
  partition: number,
): Promise<number> {
  await findGroupCoordinator(connection, groupId)
  const { topics } = await connection.request(
    ApiKey.OffsetFetch,
    7,
    { groupId, topics: [{ name, partitionIndexes: [partition] }], requireStable: true },
    ({ errorCode, topics }) => errorCode || topics[0].partitions[0].errorCode,
  )
  const { errorCode, committedOffset } = topics[0].partitions[0]
  if (errorCode !== ErrorCode.NONE) throw new Error(`offset of ${groupId}: ${errorCode}`)
  return Number(committedOffset)
}

/** Returns the committed offset of {@link Committer}'s group, or -1. */
export function readCommitted(connection: RetryingClient): Promise<number> {
  return readCommittedOffset(connection, GROUP, LOAD_TOPIC, 0)
}

export async function readTopics(connection: RetryingClient): Promise<string[]> {
  const { topics } = await connection.request(ApiKey.Metadata, 9, { topics: null })
  return topics.map(({ name }: { name: string }) => name)
}

export async function readRetentionMs(connection: RetryingClient): Promise<number> {
  const { results } = await connection.request(ApiKey.DescribeConfigs, 4, {
    resources: [
      { resourceType: TOPIC_RESOURCE, resourceName: LOAD_TOPIC, configurationKeys: [RETENTION_MS] },
    ],
  })
  return Number(results[0].configs[0].value)
}
