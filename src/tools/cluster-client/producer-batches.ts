// Finds a producer's batches in a log, which still has them when the leader has expired the producer's state.

import { hasCode } from '../../client/retry.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import * as batch from '../../protocol/records/batch.ts'
import { partitionName, type TopicPartition } from '../../protocol/topic-partition.ts'
import type { Brokers } from './brokers.ts'
import { fetchPartition } from './consumer/fetch.ts'
import { EARLIEST, LATEST, listOffset } from './list-offsets.ts'
import { namedError } from './response-errors.ts'

const LIMITS = { isolation: 'read_uncommitted', maxBytes: 1024 * 1024 } as const

/** The identity with which brokers deduplicate retried batches (KIP-98). */
export interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
  /** Set if the records belong to a transaction. */
  readonly transactionalId?: string
}

/** Lower bounds on the position of some records. */
export interface LogPosition extends TopicPartition {
  readonly timestamp: number
  /** Replaces the timestamp, if it is known. */
  readonly offset?: number | undefined
}

export interface LoggedBatch {
  readonly offset: number
  readonly baseSequence: number
  readonly lastSequence: number
}

/**
 * Returns the committed batches of a producer from a position on.
 *
 * @returns undefined if there are records, but they are deleted or the user may not read them
 * @throws KafkaError
 */
export async function findProducerBatches(
  brokers: Brokers,
  from: LogPosition,
  producerId: number,
): Promise<LoggedBatch[] | undefined> {
  const { topic, partition } = from
  const offsetAt = async (timestamp: bigint): Promise<number> => {
    const { errorCode, offset } = await listOffset(brokers, { topic, partition }, timestamp)
    if (errorCode !== ErrorCode.NONE) throw namedError(partitionName(from), errorCode)
    return offset
  }
  let offset = from.offset ?? (await offsetAt(BigInt(Math.max(0, from.timestamp))))
  const [start, end] = await Promise.all([offsetAt(EARLIEST), offsetAt(LATEST)])
  if (offset < 0 || offset >= end) return []
  if (offset < start) return undefined
  const found: LoggedBatch[] = []
  try {
    while (offset < end) {
      const leader = brokers.leader(topic, partition)
      const { records } = await fetchPartition(leader, { topic, partition, offset }, LIMITS)
      const positions = [...batch.batchesOf(records ?? Buffer.alloc(0))]
      if (positions.length === 0) break
      for (const at of positions) {
        if (batch.producerId(records!, at) === producerId) found.push(loggedBatch(records!, at))
      }
      offset = batch.nextOffset(records!, positions.at(-1)!)
    }
  } catch (error) {
    if (hasCode(error, ErrorCode.TOPIC_AUTHORIZATION_FAILED, ErrorCode.OFFSET_OUT_OF_RANGE))
      return undefined
    throw error
  }
  return found
}

const loggedBatch = (records: Buffer, at: number): LoggedBatch => ({
  offset: batch.baseOffset(records, at),
  baseSequence: batch.baseSequence(records, at),
  lastSequence: batch.lastSequence(records, at),
})
