import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { decodeResponseFrame, encodeRequestFrame } from '../../../src/protocol/codec/headers.ts'
import { type Message, ZERO_UUID } from '../../../src/protocol/codec/index.ts'
import { batchSize, buildBatch, lastOffset } from '../../../src/protocol/records/index.ts'
import { CreateTopicsRequest } from '../../../src/protocol/schema/create-topics.ts'
import { DeleteTopicsRequest } from '../../../src/protocol/schema/delete-topics.ts'
import {
  DescribeQuorumRequest,
  type DescribeQuorumResponse,
} from '../../../src/protocol/schema/describe-quorum.ts'
import { FetchRequest, FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import {
  IncrementalAlterConfigsRequest,
  type IncrementalAlterConfigsResponse,
} from '../../../src/protocol/schema/incremental-alter-configs.ts'
import {
  ListOffsetsRequest,
  type ListOffsetsResponse,
} from '../../../src/protocol/schema/list-offsets.ts'
import { MetadataRequest, type MetadataResponse } from '../../../src/protocol/schema/metadata.ts'
import { ProduceRequest, type ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { errorsIn } from '../../../src/tools/cluster-client/response-errors.ts'
import { RawConnection } from './raw-connection.ts'

export const METADATA_VERSION = 12
export const PRODUCE_VERSION = 11
export const FETCH_VERSION = 12

export function requestFrame<V, I>(message: Message<V, I>, version: number, body: I): Buffer {
  const header = { correlationId: 1, clientId: 'bench' }
  return Buffer.concat(encodeRequestFrame(message, version, header, body))
}

/** Sends one request on a new connection and returns the response body. */
export async function call<V, I>(
  port: number,
  message: Message<V, I>,
  version: number,
  body: I,
): Promise<Record<string, unknown>> {
  return bodyOf(message, version, await callFrame(port, requestFrame(message, version, body)))
}

async function callFrame(port: number, frame: Buffer): Promise<Buffer> {
  const { promise: response, resolve, reject } = Promise.withResolvers<Buffer>()
  const connection = await RawConnection.open(port, (_, bytes) => resolve(bytes), true)
  connection.onDisconnect(() => reject(new Error('The broker closed the connection')))
  connection.send(frame)
  try {
    return await response
  } finally {
    connection.close()
  }
}

function requireSuccess(response: Record<string, unknown>): void {
  const errors = errorsIn(response)
  if (errors.length > 0) throw new Error(`The request failed with ${errors.join(', ')}`)
}

/** Decodes a response body. */
export function bodyOf<V, I>(
  message: Message<V, I>,
  version: number,
  response: Buffer,
): Record<string, unknown> {
  return decodeResponseFrame(apis.get(message.key)!.response, version, response).body
}

/** Whether the broker responds to Metadata with at least one broker. */
export async function respondsToMetadata(port: number): Promise<boolean> {
  try {
    const body = { topics: [], allowAutoTopicCreation: false }
    const response = await call(port, MetadataRequest, METADATA_VERSION, body)
    return (response as MetadataResponse).brokers.length > 0
  } catch {
    // The broker is not listening yet. Back off before the caller retries.
    await new Promise((resolve) => setTimeout(resolve, 1))
    return false
  }
}

/**
 * Creates a topic and waits until all its partitions have a leader.
 *
 * @param replicas the replica assignment of a single partition, leader first (default: chosen by the
 *   controller)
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
  await call(port, CreateTopicsRequest, 7, {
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

/** Returns a partition's metadata from one broker. */
export async function partitionOf(
  port: number,
  name: string,
  index: number,
): Promise<{ readonly leaderId: number; readonly isrNodes: readonly number[] }> {
  const body = { topics: [{ name }], allowAutoTopicCreation: false }
  const { topics } = (await call(port, MetadataRequest, METADATA_VERSION, body)) as MetadataResponse
  const partition = topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === index)
  return partition ?? { leaderId: -1, isrNodes: [] }
}

/** Node id of the active controller. */
export async function activeController(port: number): Promise<number> {
  const { topics } = (await call(port, DescribeQuorumRequest, 1, {
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
  })) as DescribeQuorumResponse
  return topics[0]!.partitions[0]!.leaderId
}

/** Whether a record produced to partition 0 with acks=all is acknowledged. */
export const isAcknowledged = (port: number, topic: string): Promise<boolean> =>
  isAccepted(port, produceFrame(topic, 0, 1, 100))

/** Whether the broker accepts a {@link batchFrame}. */
async function isAccepted(port: number, frame: Buffer): Promise<boolean> {
  const response = await callFrame(port, frame)
  const { responses } = bodyOf(ProduceRequest, PRODUCE_VERSION, response) as ProduceResponse
  return responses[0]!.partitionResponses[0]!.errorCode === 0
}

/** Counts the partitions that have a leader, in one topic or in all. */
export async function leaderCount(port: number, name?: string): Promise<number> {
  const body = { topics: name === undefined ? null : [{ name }], allowAutoTopicCreation: false }
  const { topics } = (await call(port, MetadataRequest, METADATA_VERSION, body)) as MetadataResponse
  return topics.flatMap(({ partitions }) => partitions).filter(({ errorCode }) => errorCode === 0)
    .length
}

/** Returns the offset for a timestamp in partition 0. */
export async function offsetAt(port: number, name: string, timestamp: bigint): Promise<number> {
  const { topics } = (await call(port, ListOffsetsRequest, 7, {
    replicaId: -1,
    topics: [{ name, partitions: [{ partitionIndex: 0, timestamp }] }],
  })) as ListOffsetsResponse
  return topics[0]!.partitions[0]!.offset
}

/** Requests the end offsets of all partitions of these topics in one request. */
export function listEndOffsets(port: number, names: string[], count: number): Promise<unknown> {
  const partitions = Array.from({ length: count }, (_, partitionIndex) => {
    return { partitionIndex, timestamp: -1n }
  })
  const topics = names.map((name) => ({ name, partitions }))
  return call(port, ListOffsetsRequest, 7, { replicaId: -1, topics }).then(requireSuccess)
}

/** Fetches from the beginning of all partitions of these topics in one request. */
export function fetchAll(port: number, names: string[], count: number): Promise<unknown> {
  const partitions = Array.from({ length: count }, (_, partition) => {
    return { partition, fetchOffset: 0, partitionMaxBytes: 1024 }
  })
  const topics = names.map((topic) => ({ topic, partitions }))
  const body = { maxWaitMs: 0, minBytes: 1, topics, forgottenTopicsData: [] }
  return call(port, FetchRequest, FETCH_VERSION, body).then(requireSuccess)
}

/** Writes a record to each partition of a topic in one request. */
export function produceToAll(port: number, name: string, count: number): Promise<unknown> {
  const records = batchOf(1, 100, Date.now())
  const partitionData = Array.from({ length: count }, (_, index) => ({ index, records }))
  const body = { transactionalId: null, acks: -1, timeoutMs: 30_000 }
  return call(port, ProduceRequest, PRODUCE_VERSION, {
    ...body,
    topicData: [{ name, partitionData }],
  }).then(requireSuccess)
}

export async function deleteTopic(port: number, name: string): Promise<void> {
  await call(port, DeleteTopicsRequest, 6, {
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

/** A Fetch request for all partitions of a topic from offset 0, with the default consumer limits. */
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

/** Returns the offset after the last record in the response to a {@link fetchFrame}, or 0 if it is empty. */
export function endOfFetched(response: Buffer): number {
  const { body } = decodeResponseFrame(FetchResponse, FETCH_VERSION, response)
  if (body.responses[0]?.partitions[0]?.errorCode) requireSuccess(body)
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
  const { responses } = (await call(port, IncrementalAlterConfigsRequest, 1, {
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
