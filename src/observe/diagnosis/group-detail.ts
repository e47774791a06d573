import type { CommittedOffset, GroupDescription, GroupMemberView } from '../../admin/views.js'
import type { Brokers } from '../../client/brokers.js'
import { fetchMetadata } from '../../client/metadata.js'
import { ErrorCode, KafkaError } from '../../protocol/errors.js'
import {
  byTopicPartition,
  partitionName,
  type TopicPartition,
} from '../../protocol/topic-partition.js'
import { committedOffsets, describeGroup } from '../inspect/groups.js'
import { lagAt } from '../inspect/lag.js'
import {
  type PartitionMap,
  type PartitionOffsets,
  partitionIndexes,
  partitionOffsets,
} from '../inspect/offsets.js'
import { startedShareOffsets } from '../inspect/share-groups.js'
import type { LocalGroupState, LocalStateLookup } from './local-group-state.js'

/** A lag up to this size may consist only of transaction markers, so it is checked with a fetch. */
const MAX_MARKERS = 8
const NO_LEADER = -1

/** For share groups, the coordinator also reports the lag, or null if it cannot. */
type KnownOffset = CommittedOffset & { readonly lag?: number | null }

/** A group's position in one partition. */
export interface ReadPartition extends TopicPartition, Partial<PartitionOffsets> {
  readonly topicId?: string
  /** Id of the assigned member, or null. */
  readonly owner: string | null
  /** Null without a committed offset. */
  readonly committed: number | null
  readonly metadata: string | null
  /** Null without a committed offset or a leader, or if it is unreported. */
  readonly lag: number | null
  /** Without a committed offset: the lag from the owner's first fetch, or else from the log start. */
  readonly uncommittedLag?: number
  /** Present if a share group's coordinator cannot report the lag. The start offset may also be missing. */
  readonly isLagUnreported?: boolean
  /** -1 if no leader can report the partition's offsets. */
  readonly leader: number
}

export interface GroupDetail extends GroupDescription, LocalGroupState {
  /** All partitions of the subscribed, assigned and committed topics, sorted. */
  readonly partitions: readonly ReadPartition[]
}

/** @throws KafkaError GROUP_ID_NOT_FOUND */
export async function groupDetail(
  brokers: Brokers,
  groupId: string,
  lookUpLocalState?: LocalStateLookup,
): Promise<GroupDetail> {
  const [detail] = await groupDetails(brokers, [groupId], lookUpLocalState)
  const { state, partitions } = detail!
  if (state !== 'Dead' || partitions.length > 0) return detail!
  throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, `there is no group ${groupId}`)
}

/** Missing groups are reported as Dead. Each partition is queried once for all groups. */
export async function groupDetails(
  brokers: Brokers,
  groupIds: readonly string[],
  lookUpLocalState?: LocalStateLookup,
): Promise<readonly GroupDetail[]> {
  const groups = await Promise.all(
    groupIds.map(async (groupId) => {
      const [description, consumed] = await Promise.all([
        describeGroup(brokers, groupId),
        committedOffsets(brokers, groupId),
      ])
      const isShare = description.type === 'share'
      const committed: readonly KnownOffset[] = isShare
        ? await startedShareOffsets(brokers, groupId)
        : consumed
      const wanted = [committed.map(({ topic }) => topic), description.members.flatMap(topicsOf)]
      const detail = { ...description, ...(await lookUpLocalState?.(description)) }
      return { description: detail, committed, topics: new Set(wanted.flat()) }
    }),
  )
  const names = new Set(groups.flatMap(({ topics }) => [...topics]))
  const { topics } = names.size === 0 ? { topics: [] } : await fetchMetadata(brokers, [...names])
  const places = topics
    .flatMap(({ name, topicId, partitions }) =>
      partitions.map((each) => {
        return { topic: name!, topicId, partition: each.partitionIndex, leader: each.leaderId }
      }),
    )
    .sort(byTopicPartition)
  const offsets = await partitionOffsets(brokers, partitionIndexes(places))
  return Promise.all(
    groups.map(async ({ description, committed, topics }) => {
      const own = places.filter(({ topic }) => topics.has(topic))
      const partitions = own.map(async ({ topic, topicId, partition, leader }) => {
        const isSamePartition = (each: TopicPartition) =>
          each.topic === topic && each.partition === partition
        const commit = committed.find(isSamePartition)
        const owner = ownerOf(description.members, topic, partition)
        const read = await readPartition(
          brokers,
          { topic, topicId, partition, leader, owner },
          commit,
          offsets,
        )
        return commit === undefined ? withUncommittedLag(brokers, read, description) : read
      })
      return { ...description, partitions: await Promise.all(partitions) }
    }),
  )
}

async function readPartition(
  brokers: Brokers,
  place: Pick<ReadPartition, 'topic' | 'topicId' | 'partition' | 'leader' | 'owner'>,
  commit: KnownOffset | undefined,
  offsets: PartitionMap<PartitionOffsets>,
): Promise<ReadPartition> {
  const known = offsets.get(place.topic, place.partition)
  const leader = known === undefined ? NO_LEADER : place.leader
  return { ...place, ...known, leader, ...(await progressOf(brokers, commit, known)) }
}

/** @param offsets undefined if the partition has no leader */
async function progressOf(
  brokers: Brokers,
  commit: KnownOffset | undefined,
  offsets: PartitionOffsets | undefined,
): Promise<Pick<ReadPartition, 'committed' | 'metadata' | 'lag' | 'isLagUnreported'>> {
  if (commit === undefined) return { committed: null, metadata: null, lag: null }
  const { offset, metadata, lag: reportedLag } = commit
  if (reportedLag === null) {
    const hasStartOffset = offset >= 0
    return { committed: hasStartOffset ? offset : null, metadata, lag: null, isLagUnreported: true }
  }
  if (offsets === undefined) return { committed: offset, metadata, lag: null }
  const lag = reportedLag ?? (await lagAt(brokers, commit, offsets, MAX_MARKERS))
  return { committed: offset, metadata, lag }
}

async function withUncommittedLag(
  brokers: Brokers,
  place: ReadPartition,
  { type, startOffsets }: GroupDescription & LocalGroupState,
): Promise<ReadPartition> {
  const { logStartOffset = 0, highWatermark } = place
  if (type === 'share' || highWatermark === undefined) return place
  const start = { ...place, offset: startOffsets?.[partitionName(place)] ?? 0 }
  return {
    ...place,
    uncommittedLag: await lagAt(brokers, start, { logStartOffset, highWatermark }, MAX_MARKERS),
  }
}

const topicsOf = ({ subscription, assignment }: GroupMemberView): readonly string[] => [
  ...subscription,
  ...assignment.map(({ topic }) => topic),
]

const ownerOf = (members: readonly GroupMemberView[], topic: string, partition: number) =>
  members.find(({ assignment }) =>
    assignment.some((each) => each.topic === topic && each.partitions.includes(partition)),
  )?.memberId ?? null
