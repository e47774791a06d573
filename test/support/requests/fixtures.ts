import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  type BatchInput,
  buildBatch,
  type RecordInput,
} from '../../../src/protocol/records/index.ts'
import type { Body, Session } from './session.ts'

/** An id that no topic has. */
export const NO_TOPIC_ID = 'ESIzRFVmd4iZqrvM3e7_EA'

/** An id that no group, member, user or transaction has. */
export const UNKNOWN_ID = 'no-such'

/** The fixed timestamp of the scripts' records, far in the past. */
export const RECORD_TIMESTAMP_MS = 1_700_000_000_000

/** Keeps the records of {@link RECORD_TIMESTAMP_MS}, which retention would delete 30 s after the start. */
export const WITHOUT_RETENTION = { 'log.initial.task.delay.ms': '3600000' }

/**
 * The topic config that lets one fetch return records and transaction markers. Otherwise a marker, which is
 * years newer than {@link RECORD_TIMESTAMP_MS}, starts a new segment, and the fetch ends before it.
 */
export const ONE_SEGMENT = { 'segment.ms': `${Number.MAX_SAFE_INTEGER}` }

/** Creates a topic, waits until it is usable, and returns its id. */
export async function createTopic(
  t: Session,
  name: string,
  numPartitions = 1,
  configs: Readonly<Record<string, string>> = {},
): Promise<string> {
  const response = await t.requestUnrecorded(ApiKey.CreateTopics, 7, {
    topics: [
      {
        name,
        numPartitions,
        replicationFactor: 1,
        assignments: [],
        configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
      },
    ],
    timeoutMs: 10_000,
    validateOnly: false,
  })
  if (response.topics[0].errorCode !== 0)
    throw new Error(`${name}: ${response.topics[0].errorMessage}`)
  await awaitTopic(t, name, numPartitions)
  t.topicIds.set(name, response.topics[0].topicId)
  return response.topics[0].topicId
}

/** Adds the ids to a request's topics, so that it suits the versions with names and those with ids. */
export function withTopicIds(t: Session, body: Body): Body {
  const topics = body.topics.map((topic: Body) => ({
    ...topic,
    topicId: t.topicIds.get(topic.name) ?? NO_TOPIC_ID,
  }))
  return { ...body, topics }
}

/** Waits until a topic can be used. */
export async function awaitTopic(t: Session, name: string, numPartitions: number): Promise<void> {
  await t.requestUnrecorded(
    ApiKey.Metadata,
    12,
    { topics: [{ name }], allowAutoTopicCreation: false },
    { until: (body) => body.topics[0].errorCode === 0 },
  )
  // A broker becomes leader shortly after the metadata names it.
  await t.requestUnrecorded(
    ApiKey.ListOffsets,
    1,
    {
      replicaId: -1,
      topics: [
        {
          name,
          partitions: Array.from({ length: numPartitions }, (_, partitionIndex) => ({
            partitionIndex,
            timestamp: -1n,
          })),
        },
      ],
    },
    {
      until: (body) =>
        body.topics[0].partitions.every((each: { errorCode: number }) => each.errorCode === 0),
    },
  )
}

/** Waits until groups are usable. The first coordinator lookup creates the offsets topic. */
export async function prepareGroups(t: Session): Promise<void> {
  await t.requestUnrecorded(
    ApiKey.FindCoordinator,
    3,
    { key: 'any', keyType: 0 },
    { until: (body) => body.errorCode === 0 },
  )
  await t.requestUnrecorded(
    ApiKey.OffsetFetch,
    7,
    { groupId: 'any', topics: [] },
    { until: (body) => body.errorCode === 0 },
  )
}

/** Enough names to cover every partition of a coordinator's topic. */
const PROBE_IDS = Array.from({ length: 600 }, (_, index) => `everywhere-${index}`)
const isLoaded = ({ errorCode }: Body): boolean => !COORDINATOR_ERRORS.includes(errorCode)

/** COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE and NOT_COORDINATOR. */
export const COORDINATOR_ERRORS: readonly number[] = [14, 15, 16]

/** Like {@link prepareGroups}, and waits until every coordinator partition is loaded. */
export async function prepareEveryGroup(t: Session): Promise<void> {
  await prepareGroups(t)
  await t.requestUnrecorded(
    ApiKey.DescribeGroups,
    5,
    { groups: PROBE_IDS, includeAuthorizedOperations: false },
    { until: ({ groups }) => groups.every(isLoaded) },
  )
}

/** Waits until every transactional id is usable. The first lookup creates the state topic. */
export async function prepareTransactions(t: Session): Promise<void> {
  await t.requestUnrecorded(
    ApiKey.FindCoordinator,
    3,
    { key: 'any', keyType: 1 },
    { until: (body) => body.errorCode === 0 },
  )
  await t.requestUnrecorded(
    ApiKey.DescribeTransactions,
    0,
    { transactionalIds: PROBE_IDS },
    { until: ({ transactionStates }) => transactionStates.every(isLoaded) },
  )
  // The first request for a producer id fetches a block from the controller.
  await t.requestUnrecorded(
    ApiKey.InitProducerId,
    4,
    { transactionalId: null, transactionTimeoutMs: 60_000 },
    { until: isLoaded },
  )
}

/** Builds a batch with the given values and timestamps from {@link RECORD_TIMESTAMP_MS}. */
export function batchOf(values: readonly string[], more: Partial<BatchInput> = {}): Buffer {
  const records = values.map(
    (value, index): RecordInput => ({
      key: Buffer.from(`k${index}`),
      value: Buffer.from(value),
      timestamp: RECORD_TIMESTAMP_MS + index,
    }),
  )
  return buildBatch({ records, ...more })
}

/** Produces a batch and throws if it is rejected. */
export async function produceTo(
  t: Session,
  name: string,
  records: Buffer,
  index = 0,
  transactionalId: string | null = null,
): Promise<void> {
  const response = await t.requestUnrecorded(ApiKey.Produce, 9, {
    transactionalId,
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name, partitionData: [{ index, records }] }],
  })
  const { errorCode } = response.responses[0].partitionResponses[0]
  if (errorCode !== 0) throw new Error(`produce to ${name}: ${errorCode}`)
}
