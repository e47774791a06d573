import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from '../../protocol/schema/offset-for-leader-epoch.ts'
import { groupByTopic } from '../../protocol/topic-partition.ts'
import type { ClusterClient } from '../cluster-client/cluster-client.ts'
import {
  EARLIEST,
  LATEST,
  type OffsetQuery,
  type Offsets,
  offsetIn,
  queryLeaders,
  READ_COMMITTED,
  timestampQuery,
} from '../cluster-client/list-offsets.ts'
import { type LedPartition, partitionsIn, requireKnown } from '../cluster-client/metadata.ts'
import { ifSupported } from './if-supported.ts'
import type { PartitionView } from './views.ts'

const OFFSET_FOR_LEADER_EPOCH_VERSION = 4
const CONSUMER = -1
const NO_LEADER = -1

/**
 * Returns the offsets of each partition, by topic. Leaderless partitions are marked as unavailable.
 *
 * @throws KafkaError
 */
export function partitionViews(
  brokers: ClusterClient,
  names?: readonly string[],
): Promise<ReadonlyMap<string, readonly PartitionView[]>> {
  return brokers.withRetries(async () => {
    const topics = await brokers.topics(names)
    if (names !== undefined) topics.forEach(requireKnown)
    const all = partitionsIn(topics)
    const [starts, highs, stables, ends] = await Promise.all([
      queryLeaders(brokers, all, timestampQuery(EARLIEST)),
      queryLeaders(brokers, all, timestampQuery(LATEST)),
      queryLeaders(brokers, all, timestampQuery(LATEST, READ_COMMITTED)),
      // A broker whose metadata has no leader epochs cannot look one up.
      all.every(hasEpoch) ? ifSupported(queryLeaders(brokers, all, logEnds)) : undefined,
    ])
    return new Map(
      topics.map(({ name, partitions }) => {
        const views = partitions.map((partition) => {
          const { partitionIndex, leaderId, leaderEpoch, replicaNodes, isrNodes } = partition
          const at = (offsets: Offsets) =>
            leaderId === NO_LEADER ? 0 : offsetIn(offsets, name!, partitionIndex)
          return {
            partition: partitionIndex,
            leader: leaderId,
            leaderEpoch,
            replicas: replicaNodes,
            isr: isrNodes,
            isAvailable: leaderId !== NO_LEADER,
            logStartOffset: at(starts),
            highWatermark: at(highs),
            lastStableOffset: at(stables),
            logEndOffset: at(ends ?? highs),
            ...(ends === undefined && { isEndUnknown: true }),
          }
        })
        return [name!, views.sort((a, b) => a.partition - b.partition)]
      }),
    )
  })
}

const hasEpoch = ({ leader, currentLeaderEpoch }: LedPartition): boolean =>
  leader === NO_LEADER || currentLeaderEpoch >= 0

/** The end offset of the current leader epoch is the log end offset. */
const logEnds: OffsetQuery<LedPartition> = async (leader, wanted) => {
  const response = await leader.send(
    OffsetForLeaderEpochRequest,
    OffsetForLeaderEpochResponse,
    OFFSET_FOR_LEADER_EPOCH_VERSION,
    {
      replicaId: CONSUMER,
      topics: groupByTopic(wanted).map(([topic, items]) => ({
        topic,
        partitions: items.map(({ partition, currentLeaderEpoch: leaderEpoch }) => ({
          partition,
          leaderEpoch,
        })),
      })),
    },
  )
  return response.topics.flatMap(({ topic, partitions }) =>
    partitions.map(({ errorCode, partition, endOffset }) => {
      return { errorCode, topic, partition, offset: endOffset }
    }),
  )
}
