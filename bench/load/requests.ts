import { ConfigResourceType } from '../../src/metadata/config/resource.js'
import { apis } from '../../src/protocol/apis.js'
import { decodeResponseFrame, encodeRequestFrame } from '../../src/protocol/codec/headers.js'
import { type Message, ZERO_UUID } from '../../src/protocol/codec/index.js'
import { batchSize, buildBatch, lastOffset } from '../../src/protocol/records/index.js'
import { CreateTopicsRequest } from '../../src/protocol/schema/create-topics.js'
import { DeleteTopicsRequest } from '../../src/protocol/schema/delete-topics.js'
import {
  DescribeQuorumRequest,
  type DescribeQuorumResponse,
} from '../../src/protocol/schema/describe-quorum.js'
import { FetchRequest, FetchResponse } from '../../src/protocol/schema/fetch.js'
import {
  IncrementalAlterConfigsRequest,
  type IncrementalAlterConfigsResponse,
} from '../../src/protocol/schema/incremental-alter-configs.js'
import {
  ListOffsetsRequest,
  type ListOffsetsResponse,
} from '../../src/protocol/schema/list-offsets.js'
import { MetadataRequest, type MetadataResponse } from '../../src/protocol/schema/metadata.js'
import { ProduceRequest, type ProduceResponse } from '../../src/protocol/schema/produce.js'
import { RawConnection } from './raw-connection.js'

export const METADATA_VERSION = 12
export const PRODUCE_VERSION = 11
const FETCH_VERSION = 12

/** A request as it goes to the broker. */
export function requestFrame<V, I>(message: Message<V, I>, version: number, body: I): Buffer {
  const header = { correlationId: 1, clientId: 'bench' }
  return Buffer.concat(encodeRequestFrame(message, version, header, body))
}

/** The body of one answer to one request, on a connection of its own. */
export async function ask<V, I>(
  port: number,
  message: Message<V, I>,
  version: number,
  body: I,
): Promise<Record<string, unknown>> {
  return bodyOf(message, version, await askFrame(port, requestFrame(message, version, body)))
}

async function askFrame(port: number, frame: Buffer): Promise<Buffer> {
  let answered: (answer: Buffer) => void = () => {}
  let failed: (error: Error) => void = () => {}
  const answer = new Promise<Buffer>((resolve, reject) => {
    answered = resolve
    failed = reject
  })
  const connection = await RawConnection.open(port, (_, bytes) => answered(bytes), true)
  connection.onHungUp(() => failed(new Error('the broker hung up')))
  connection.send(frame)
  try {
    return await answer
  } finally {
    connection.close()
  }
}

/** The body of the answer to a request. */
export function bodyOf<V, I>(
  message: Message<V, I>,
  version: number,
  answer: Buffer,
): Record<string, unknown> {
  return decodeResponseFrame(apis.get(message.key)!.response, version, answer).body
}

/** Whether the broker answers Metadata with itself among the nodes. */
export async function answersMetadata(port: number): Promise<boolean> {
  try {
    const body = { topics: [], allowAutoTopicCreation: false }
    const answer = await ask(port, MetadataRequest, METADATA_VERSION, body)
    return (answer as MetadataResponse).brokers.length > 0
  } catch {
    // Nobody listens yet; the next attempt comes a moment later.
    await new Promise((resolve) => setTimeout(resolve, 1))
    return false
  }
}

/**
 * Makes a topic and waits until all its partitions have a leader.
 *
 * @param replicas node ids for its only partition, the first of which is to lead; chosen by the
 *   controller if left out
 */
export async function createTopic(
  port: number,
  name: string,
  partitions: number,
  replicationFactor = 1,
  replicas?: readonly number[],
  configs: Readonly<Record<string, string>> = {},
): Promise<void> {
  const topic = replicas
    ? {
        numPartitions: -1,
        replicationFactor: -1,
        assignments: [{ partitionIndex: 0, brokerIds: [...replicas] }],
      }
    : { numPartitions: partitions, replicationFactor, assignments: [] }
  await ask(port, CreateTopicsRequest, 7, {
    topics: [
      {
        name,
        ...topic,
        configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
      },
    ],
    timeoutMs: 60_000,
    validateOnly: false,
  })
  while ((await leaderCount(port, name)) < partitions) {
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
}

/** A partition as a broker knows it. */
export async function partitionOf(
  port: number,
  name: string,
  index: number,
): Promise<{ readonly leaderId: number; readonly isrNodes: readonly number[] }> {
  const body = { topics: [{ name }], allowAutoTopicCreation: false }
  const { topics } = (await ask(port, MetadataRequest, METADATA_VERSION, body)) as MetadataResponse
  const partition = topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === index)
  return partition ?? { leaderId: -1, isrNodes: [] }
}

/** Node id of the active controller. */
export async function activeController(port: number): Promise<number> {
  const { topics } = (await ask(port, DescribeQuorumRequest, 1, {
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
  })) as DescribeQuorumResponse
  return topics[0]!.partitions[0]!.leaderId
}

/** Whether a record that is written to partition 0 is acknowledged by all in sync. */
export const isAcknowledged = (port: number, topic: string): Promise<boolean> =>
  isTaken(port, produceFrame(topic, 0, 1, 100))

/** Whether a broker takes what a {@link batchFrame} has. */
export async function isTaken(port: number, frame: Buffer): Promise<boolean> {
  const answer = await askFrame(port, frame)
  const { responses } = bodyOf(ProduceRequest, PRODUCE_VERSION, answer) as ProduceResponse
  return responses[0]!.partitionResponses[0]!.errorCode === 0
}

/** How many partitions of a topic have a leader, or of all topics. */
export async function leaderCount(port: number, name?: string): Promise<number> {
  const body = { topics: name === undefined ? null : [{ name }], allowAutoTopicCreation: false }
  const { topics } = (await ask(port, MetadataRequest, METADATA_VERSION, body)) as MetadataResponse
  return topics.flatMap(({ partitions }) => partitions).filter(({ errorCode }) => errorCode === 0)
    .length
}

/** The offset that ListOffsets answers for a timestamp of partition 0. */
export async function offsetAt(port: number, name: string, timestamp: bigint): Promise<number> {
  const { topics } = (await ask(port, ListOffsetsRequest, 7, {
    replicaId: -1,
    topics: [{ name, partitions: [{ partitionIndex: 0, timestamp }] }],
  })) as ListOffsetsResponse
  return topics[0]!.partitions[0]!.offset
}

/** Asks for the end offsets of all partitions of these topics in one request. */
export function listEndOffsets(port: number, names: string[], count: number): Promise<unknown> {
  const partitions = Array.from({ length: count }, (_, partitionIndex) => {
    return { partitionIndex, timestamp: -1n }
  })
  const topics = names.map((name) => ({ name, partitions }))
  return ask(port, ListOffsetsRequest, 7, { replicaId: -1, topics })
}

/** Fetches from the beginning of all partitions of these topics in one request. */
export function fetchAll(port: number, names: string[], count: number): Promise<unknown> {
  const partitions = Array.from({ length: count }, (_, partition) => {
    return { partition, fetchOffset: 0, partitionMaxBytes: 1024 }
  })
  const topics = names.map((topic) => ({ topic, partitions }))
  const body = { maxWaitMs: 0, minBytes: 1, topics, forgottenTopicsData: [] }
  return ask(port, FetchRequest, FETCH_VERSION, body)
}

/** Writes a record to each partition of a topic in one request. */
export function produceToAll(port: number, name: string, count: number): Promise<unknown> {
  const records = batchOf(1, 100, Date.now())
  const partitionData = Array.from({ length: count }, (_, index) => ({ index, records }))
  const body = { transactionalId: null, acks: -1, timeoutMs: 30_000 }
  return ask(port, ProduceRequest, PRODUCE_VERSION, {
    ...body,
    topicData: [{ name, partitionData }],
  })
}

export async function deleteTopic(port: number, name: string): Promise<void> {
  await ask(port, DeleteTopicsRequest, 6, {
    topics: [{ name, topicId: ZERO_UUID }],
    timeoutMs: 10_000,
  })
}

/** `count` records of `bytes` each. */
export function batchOf(count: number, bytes: number, timestamp = Date.now()): Buffer {
  const value = Buffer.alloc(bytes, 'samsa ')
  return buildBatch({ records: Array.from({ length: count }, () => ({ value })), timestamp })
}

/** A Produce request with one batch of `count` records of `bytes` each. */
export function produceFrame(
  topic: string,
  partition: number,
  count: number,
  bytes: number,
  {
    timestamp = Date.now(),
    acks = -1,
  }: { readonly timestamp?: number; readonly acks?: number } = {},
): Buffer {
  return batchFrame(topic, partition, batchOf(count, bytes, timestamp), acks)
}

/** A Produce request with a batch. */
export function batchFrame(topic: string, partition: number, records: Buffer, acks = -1): Buffer {
  return requestFrame(ProduceRequest, PRODUCE_VERSION, {
    transactionalId: null,
    acks,
    timeoutMs: 30_000,
    topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
  })
}

/** A Metadata request for one topic. */
export function metadataFrame(topic: string): Buffer {
  const body = { topics: [{ name: topic }], allowAutoTopicCreation: false }
  return requestFrame(MetadataRequest, METADATA_VERSION, body)
}

/** A Fetch request for one partition, without a session. */
export function fetchFrame(
  topic: string,
  partition: number,
  fetchOffset: number,
  maxBytes: number,
): Buffer {
  return requestFrame(FetchRequest, FETCH_VERSION, {
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes,
    topics: [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: maxBytes }] }],
    forgottenTopicsData: [],
  })
}

/** A Fetch request for all partitions of a topic from their start, with the limits of a consumer that has set none. */
export function fetchAllFrame(topic: string, count: number): Buffer {
  const partitions = Array.from({ length: count }, (_, partition) => ({
    partition,
    fetchOffset: 0,
    partitionMaxBytes: 1024 * 1024,
  }))
  return requestFrame(FetchRequest, FETCH_VERSION, {
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: 50 * 1024 * 1024,
    topics: [{ topic, partitions }],
    forgottenTopicsData: [],
  })
}

/** The offset after the last record in the answer to a {@link fetchFrame}, 0 when there is none. */
export function endOfFetched(answer: Buffer): number {
  const { body } = decodeResponseFrame(FetchResponse, FETCH_VERSION, answer)
  const records = body.responses[0]?.partitions[0]?.records ?? Buffer.alloc(0)
  let endOffset = 0
  for (let at = 0; at < records.length; at += batchSize(records, at)) {
    endOffset = lastOffset(records, at) + 1
  }
  return endOffset
}

/** Sets one configuration of a topic. */
export async function configureTopic(
  port: number,
  topic: string,
  name: string,
  value: string,
): Promise<void> {
  const { responses } = (await ask(port, IncrementalAlterConfigsRequest, 1, {
    resources: [
      {
        resourceType: ConfigResourceType.TOPIC,
        resourceName: topic,
        configs: [{ name, configOperation: 0, value }],
      },
    ],
    validateOnly: false,
  })) as IncrementalAlterConfigsResponse
  const { errorCode, errorMessage } = responses[0]!
  if (errorCode !== 0) throw new Error(`${name} of ${topic}: ${errorMessage}`)
}
