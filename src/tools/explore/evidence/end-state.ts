import { KafkaError } from '../../../protocol/errors.ts'
import { requireComplete } from '../../admin/inspect/coordinators.ts'
import { committedOffsets } from '../../admin/inspect/groups.ts'
import { transactionListing } from '../../admin/inspect/transactions.ts'
import {
  BrokerFailedError,
  type LocalBrokers,
  NotRunningError,
} from '../../diagnostics/local-broker.ts'
import type { RunningBrokers } from '../../embedded/api/running-broker.ts'
import { type Fields, fieldsOf } from '../comparison/result-matching.ts'
import { hashOf, type Traffic } from './traffic.ts'

/** Beyond this number of records in all topics, there is no end state. */
const MAX_RECORDS = 100_000
/** Beyond this number, keys and values are not split into fields. */
const MAX_SPLIT_RECORDS = 10_000

export interface StoredRecord {
  readonly offset: number
  /** A hash of the topic, key and value. */
  readonly hash: string
  readonly key: string | null
  readonly fields: Fields
}

export interface PartitionState {
  readonly topic: string
  readonly partition: number
  /** The records that a read_committed consumer gets. */
  readonly records: readonly StoredRecord[]
  /** The lowest offset that a group of the disturbed clients has committed. */
  readonly committed?: number | undefined
  /** The number of these groups that have committed an offset. */
  readonly groupCount?: number | undefined
  /** The first fetch offset, unless a client looked up the earliest offset of the topic. */
  readonly start?: number | undefined
  /** The fetch offset of the running service, and the offset after the last record that it received. */
  readonly position?: number | undefined
  readonly received?: number | undefined
}

/** The records and offsets after a test. */
export interface EndState {
  readonly partitions: readonly PartitionState[]
  /** The topics that delivered records to the disturbed clients, in order, and those that they wrote to. */
  readonly inputs: readonly string[]
  readonly outputs: readonly string[]
  readonly hasGroups: boolean
  readonly openTransactions: readonly string[]
}

export type Partitions = readonly PartitionState[]

export const inTopics = ({ partitions }: EndState, topics: readonly string[]): Partitions =>
  partitions.filter(({ topic }) => topics.includes(topic))

export const recordsIn = (partitions: Partitions): readonly StoredRecord[] =>
  partitions.flatMap(({ records }) => records)

/** @returns null if there are too many records, or if the test has made some of them unavailable */
export async function readEndState(
  brokers: RunningBrokers,
  running: () => LocalBrokers,
  traffic: Traffic,
): Promise<EndState | null> {
  try {
    const places = brokers.topics().flatMap((topic) =>
      brokers
        .topic(topic)
        .partitions()
        .map((each) => ({ topic, ...each })),
    )
    const size = places.reduce((sum, each) => sum + each.logEndOffset - each.logStartOffset, 0)
    if (size > MAX_RECORDS || places.some(({ isAvailable }) => !isAvailable)) return null
    const splits = size <= MAX_SPLIT_RECORDS
    // Offsets are read first, so that they never cover a result that is not included.
    const commits = new Map<string, readonly number[]>()
    for (const groupId of traffic.groups) {
      for (const { topic, partition, offset } of await committedOffsets(running(), groupId)) {
        const place = `${topic}/${partition}`
        if (offset >= 0) commits.set(place, [offset, ...(commits.get(place) ?? [])])
      }
    }
    const partitions: PartitionState[] = []
    for (const { topic, partition } of places) {
      const records = await brokers.topic(topic).records({ partition, decode: splits })
      const place = `${topic}/${partition}`
      const offsets = commits.get(place)
      partitions.push({
        topic,
        partition,
        records: records.map((each) => ({
          offset: each.offset,
          key: each.key,
          hash: hashOf(topic, { key: each.keyBytes, value: each.valueBytes }),
          fields: fieldsOf(each, splits),
        })),
        committed: offsets && Math.min(...offsets),
        groupCount: offsets?.length,
        start: traffic.earliestTopics.has(topic) ? undefined : traffic.starts.get(place),
        position: traffic.positions.get(topic)?.get(partition),
        received: traffic.receivedEnds.get(place),
      })
    }
    const open = requireComplete(await transactionListing(running())).filter(
      ({ state }) => state === 'Ongoing',
    )
    return {
      partitions,
      inputs: [...traffic.inputs.keys()],
      outputs: [...traffic.outputs],
      hasGroups: traffic.groups.size > 0,
      openTransactions: open.map(({ transactionalId }) => transactionalId),
    }
  } catch (error) {
    if ([KafkaError, NotRunningError, BrokerFailedError].some((type) => error instanceof type))
      return null
    throw error
  }
}
