import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { batchOf } from './fixtures.ts'
import type { Body, RequestOptions, Session } from './session.ts'

const CONCURRENT_TRANSACTIONS = 51

/** The identity that a transactional producer sends in each request. */
export interface Producer {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
}

/** A topic's name and id, for different versions of Produce and Fetch. */
export interface Topic {
  readonly name: string
  readonly topicId: string
}

/** Retries while the markers of the previous transaction are being written. */
export const onceCompleted: RequestOptions = {
  until: ({ errorCode }) => errorCode !== CONCURRENT_TRANSACTIONS,
}

export function initBody(transactionalId: string | null, more: object = {}): object {
  return { transactionalId, transactionTimeoutMs: 60_000, ...more }
}

/** Initializes the producer of a transactional id, retrying until it succeeds. */
export async function initProducer(
  t: Session,
  transactionalId: string,
  more: object = {},
): Promise<Producer> {
  const response = await t.requestUnrecorded(
    ApiKey.InitProducerId,
    5,
    initBody(transactionalId, more),
    {
      until: ({ errorCode }) => errorCode === 0,
    },
  )
  return producerOf(transactionalId, response)
}

export function producerOf(transactionalId: string, response: Body): Producer {
  const { producerId, producerEpoch } = response
  return { transactionalId, producerId, producerEpoch }
}

/** Returns the same producer with another epoch. */
export function atEpoch(producer: Producer, producerEpoch: number): Producer {
  return { ...producer, producerEpoch }
}

export interface AddedPartitions {
  readonly name: string
  readonly partitions: readonly number[]
}

export function addBody(
  version: number,
  producer: Producer,
  topics: readonly AddedPartitions[],
): object {
  if (version >= 4) return { transactions: [{ ...producer, topics }] }
  return {
    v3AndBelowTransactionalId: producer.transactionalId,
    v3AndBelowProducerId: producer.producerId,
    v3AndBelowProducerEpoch: producer.producerEpoch,
    v3AndBelowTopics: topics,
  }
}

/** Adds partitions as a pre-KIP-890 producer does. */
export async function addPartitions(
  t: Session,
  producer: Producer,
  topics: readonly AddedPartitions[],
): Promise<void> {
  const response = await t.requestUnrecorded(
    ApiKey.AddPartitionsToTxn,
    3,
    addBody(3, producer, topics),
    {
      until: ({ resultsByTopicV3AndBelow: [topic] }) =>
        topic.resultsByPartition[0].partitionErrorCode !== CONCURRENT_TRANSACTIONS,
    },
  )
  for (const { resultsByPartition } of response.resultsByTopicV3AndBelow) {
    for (const { partitionErrorCode } of resultsByPartition) {
      if (partitionErrorCode !== 0) throw new Error(`adding partitions: ${partitionErrorCode}`)
    }
  }
}

export function transactionalBatch(
  producer: Producer,
  baseSequence: number,
  values: readonly string[] = ['a', 'b'],
): Buffer {
  const { producerId, producerEpoch } = producer
  return batchOf(values, { producerId, producerEpoch, baseSequence, transactional: true })
}

export function produceBody(
  version: number,
  topic: Topic,
  records: Buffer,
  more: object = {},
  index = 0,
): object {
  return {
    transactionalId: null,
    acks: -1,
    timeoutMs: 10_000,
    topicData: [
      {
        ...(version >= 13 ? { topicId: topic.topicId } : { name: topic.name }),
        partitionData: [{ index, records }],
      },
    ],
    ...more,
  }
}

/** Waits until the id has no ongoing or completing transaction. */
export async function awaitCompleted(t: Session, transactionalId: string): Promise<void> {
  await t.requestUnrecorded(
    ApiKey.DescribeTransactions,
    0,
    { transactionalIds: [transactionalId] },
    {
      until: ({ transactionStates: [{ transactionState }] }) =>
        !/^(Prepare|Ongoing)/.test(transactionState),
    },
  )
}

/** Ends a transaction as a pre-KIP-890 producer does, and waits for its completion. */
export async function endTransaction(
  t: Session,
  producer: Producer,
  committed: boolean,
): Promise<void> {
  const response = await t.requestUnrecorded(ApiKey.EndTxn, 4, { ...producer, committed })
  if (response.errorCode !== 0) throw new Error(`ending a transaction: ${response.errorCode}`)
  await awaitCompleted(t, producer.transactionalId)
}
