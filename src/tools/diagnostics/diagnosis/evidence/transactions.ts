import { ErrorCode } from '../../../../protocol/errors.ts'
import {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from '../../../../protocol/schema/describe-producers.ts'
import {
  byTopicPartition,
  partitionName,
  type TopicPartition,
} from '../../../../protocol/topic-partition.ts'
import { describeGroup, groupIdListing } from '../../../admin/inspect/groups.ts'
import {
  broadcast,
  offsetsAt,
  type PartitionIndexes,
  partitionIndexes,
  partitionOffsets,
} from '../../../admin/inspect/offsets.ts'
import { transactionListing } from '../../../admin/inspect/transactions.ts'
import type { GroupDescription, TransactionView } from '../../../admin/views.ts'
import type { Brokers } from '../../../cluster-client/brokers.ts'
import { EARLIEST } from '../../../cluster-client/list-offsets.ts'
import { fetchMetadata } from '../../../cluster-client/metadata.ts'

/** Maximum number of partitions whose producers are queried. */
export const MAX_PARTITIONS = 5000
/** Maximum number of groups checked for blocked partitions. */
const MAX_GROUPS = 200

/** A producer's state on a partition leader. */
export interface ActiveProducer extends TopicPartition {
  readonly producerId: number
  readonly producerEpoch: number
  /** Last sequence number of its latest batch; -1 if there is none. */
  readonly lastSequence: number
  /** Milliseconds since the Unix epoch. */
  readonly lastTimestampMs: number
  readonly coordinatorEpoch: number
  /** First offset of its open transaction, or null. */
  readonly transactionStart: number | null
  /** Null for an idempotent producer, or if the transactional id has expired. */
  readonly transactionalId: string | null
  /** Whether the open transaction is unknown to the coordinator, which will never end it. */
  readonly isHanging: boolean
}

/** A partition in which an open transaction blocks `read_committed` consumers. */
export interface BlockedPartition extends TopicPartition {
  readonly lastStableOffset: number
  readonly highWatermark: number
  /** The producer of the earliest open transaction; undefined if that has just ended. */
  readonly by: ActiveProducer | undefined
  /** Ids of the groups that consume the partition. */
  readonly groups: readonly string[]
}

export interface TransactionsOverview {
  readonly transactions: readonly TransactionView[]
  readonly producers: readonly ActiveProducer[]
  readonly heldBack: readonly BlockedPartition[]
  /** Number of partitions without a reachable leader, whose producers are unknown. */
  readonly unavailable: number
  /** Whether a transaction coordinator is unreachable, so that transactions may be missing. */
  readonly isCoordinatorMissing: boolean
  /** Whether the partition limit truncated the result. */
  readonly isCut: boolean
}

/** Returns the state of all idempotent and transactional producers. */
export async function transactionsOverview(brokers: Brokers): Promise<TransactionsOverview> {
  const { topics } = await fetchMetadata(brokers)
  const all = topics
    .filter(({ isInternal }) => !isInternal)
    .flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex }) => ({ topic: name!, partition: partitionIndex })),
    )
  const places = partitionIndexes(all.slice(0, MAX_PARTITIONS))
  const [{ items: transactions, gaps }, found, offsets] = await Promise.all([
    transactionListing(brokers),
    activeProducers(brokers, places),
    partitionOffsets(brokers, places),
  ])
  const isCoordinatorMissing = gaps.length > 0
  const suspects = isCoordinatorMissing ? [] : withoutTransaction(found, transactions)
  const hanging = await confirmHanging(brokers, suspects)
  const ids = new Map(transactions.map((each) => [each.producerId, each.transactionalId]))
  const producers = found.toSorted(byTopicPartition).map((each) => ({
    ...each,
    transactionalId: ids.get(each.producerId) ?? null,
    isHanging: hanging.has(keyOf(each)),
  }))
  const unstable = [...places].flatMap(([topic, partitions]) =>
    partitions.flatMap((partition) => {
      const known = offsets.get(topic, partition)
      if (known === undefined || known.lastStableOffset >= known.highWatermark) return []
      const { lastStableOffset, highWatermark } = known
      const by = firstOpen(producers, { topic, partition })
      return { topic, partition, lastStableOffset, highWatermark, by }
    }),
  )
  const heldBack = await withReaders(brokers, unstable)
  const unavailable = all
    .slice(0, MAX_PARTITIONS)
    .filter(({ topic, partition }) => !offsets.get(topic, partition)).length
  return {
    transactions,
    producers,
    heldBack,
    unavailable,
    isCoordinatorMissing,
    isCut: all.length > MAX_PARTITIONS,
  }
}

const withoutTransaction = (
  producers: readonly Found[],
  transactions: readonly TransactionView[],
) =>
  producers.filter(
    (each) => each.transactionStart !== null && !transactions.some((one) => covers(one, each)),
  )

const keyOf = ({ topic, partition, producerId, transactionStart }: Found): string =>
  `${topic} ${partition} ${producerId} ${transactionStart}`

/**
 * Returns the keys of the transactions that are open both before and after all coordinators report
 * that they do not know them. Others have just started or ended, or their coordinator is unavailable.
 */
async function confirmHanging(
  brokers: Brokers,
  suspects: readonly Found[],
): Promise<ReadonlySet<string>> {
  if (suspects.length === 0) return new Set()
  const { items, gaps } = await transactionListing(brokers)
  if (gaps.length > 0) return new Set()
  const unknown = withoutTransaction(suspects, items)
  const stillOpen = new Set((await activeProducers(brokers, partitionIndexes(unknown))).map(keyOf))
  return new Set(unknown.map(keyOf).filter((key) => stillOpen.has(key)))
}

async function withReaders(
  brokers: Brokers,
  unstable: readonly Omit<BlockedPartition, 'groups'>[],
): Promise<readonly BlockedPartition[]> {
  if (unstable.length === 0) return []
  const ids = (await groupIdListing(brokers)).items.slice(0, MAX_GROUPS)
  const groups = await Promise.all(ids.map((groupId) => describeGroup(brokers, groupId)))
  return unstable.map((held) => {
    const reads = ({ members }: GroupDescription) =>
      members.some(({ assignment }) =>
        assignment.some(
          ({ topic, partitions }) => topic === held.topic && partitions.includes(held.partition),
        ),
      )
    return { ...held, groups: groups.filter(reads).map(({ groupId }) => groupId) }
  })
}

const covers = (transaction: TransactionView, { producerId, topic, partition }: Found): boolean =>
  transaction.producerId === producerId &&
  transaction.partitions.some((each) => each.topic === topic && each.partitions.includes(partition))

function firstOpen(
  producers: readonly ActiveProducer[],
  { topic, partition }: TopicPartition,
): ActiveProducer | undefined {
  return producers
    .filter((each) => each.topic === topic && each.partition === partition)
    .filter(({ transactionStart }) => transactionStart !== null)
    .sort((a, b) => a.transactionStart! - b.transactionStart!)[0]
}

/** The fields that partition leaders report. */
type Found = Omit<ActiveProducer, 'transactionalId' | 'isHanging'>

async function activeProducers(
  brokers: Brokers,
  places: PartitionIndexes,
): Promise<readonly Found[]> {
  if (places.size === 0) return []
  const responses = await broadcast(brokers.clients, async (client) => {
    // Every replica responds to DescribeProducers, but only the leader responds to ListOffsets.
    const led = await offsetsAt({ clients: [client] }, places, EARLIEST)
    const topics = [...places].map(([name, partitions]) => ({
      name,
      partitionIndexes: partitions.filter(
        (each) => led.get(partitionName({ topic: name, partition: each })) !== undefined,
      ),
    }))
    return client.send(DescribeProducersRequest, DescribeProducersResponse, 0, { topics })
  })
  return responses
    .flatMap((response) => response.topics)
    .flatMap(({ name: topic, partitions }) =>
      partitions
        .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
        .flatMap(({ partitionIndex: partition, activeProducers }) =>
          activeProducers.map((each) => ({
            topic,
            partition,
            producerId: each.producerId,
            producerEpoch: each.producerEpoch,
            lastSequence: each.lastSequence,
            lastTimestampMs: each.lastTimestamp,
            coordinatorEpoch: each.coordinatorEpoch,
            transactionStart: each.currentTxnStartOffset < 0 ? null : each.currentTxnStartOffset,
          })),
        ),
    )
}
