import { WorkBudget, yieldToEventLoop } from '../../../../env/time/scheduler.ts'
import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import type { MetadataResponse } from '../../../../protocol/schema/metadata.ts'
import {
  byTopicPartition,
  partitionName,
  type TopicPartition,
} from '../../../../protocol/topic-partition.ts'
import { type GroupRow, groupRows, ROWS_PER_SLICE } from '../../../admin/inspect/group-rows.ts'
import {
  type PartitionMap,
  type PartitionOffsets,
  partitionIndexes,
  partitionOffsets,
} from '../../../admin/inspect/offsets.ts'
import {
  GROUPS_PER_SLICE,
  type GroupReads,
  groupReads,
} from '../../../admin/inspect/topic-groups.ts'
import type { GroupDescription, GroupMemberView } from '../../../admin/views.ts'
import type { Brokers } from '../../../cluster-client/brokers.ts'
import { fetchMetadata } from '../../../cluster-client/metadata.ts'
import type { LocalGroupState, LocalStateLookup } from './local-group-state.ts'

const NO_LEADER = -1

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
  /** Present if that lag is unknown, because the broker is in another process. */
  readonly isStartUnknown?: boolean
  /** Present if a share group's coordinator cannot report the lag. The start offset may also be missing. */
  readonly isLagUnreported?: boolean
  /** -1 if no leader can report the partition's offsets. */
  readonly leader: number
}

export interface GroupDetail extends GroupDescription, LocalGroupState {
  /** All partitions of the subscribed, assigned and committed topics, sorted. */
  readonly partitions: readonly ReadPartition[]
}

type Place = Pick<
  ReadPartition,
  'topic' | 'topicId' | 'partition' | 'leader' | keyof PartitionOffsets
>

interface QueriedGroup extends GroupReads {
  readonly description: GroupDescription & LocalGroupState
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
  return (await groupsWithOffsets(brokers, groupIds, lookUpLocalState)).groups
}

/**
 * Like {@link groupDetails}, and also returns the offsets of the groups' partitions.
 *
 * @param metadata of all topics, if the caller has just fetched it
 */
export async function groupsWithOffsets(
  brokers: Brokers,
  groupIds: readonly string[],
  lookUpLocalState: LocalStateLookup | undefined,
  metadata?: MetadataResponse,
): Promise<{
  readonly groups: readonly GroupDetail[]
  readonly offsets: PartitionMap<PartitionOffsets>
}> {
  const groups: QueriedGroup[] = []
  for (let start = 0; start < groupIds.length; start += GROUPS_PER_SLICE) {
    if (start > 0) await yieldToEventLoop()
    const some = groupIds.slice(start, start + GROUPS_PER_SLICE)
    groups.push(...(await Promise.all(some.map((id) => queryGroup(brokers, id, lookUpLocalState)))))
  }
  const all = await placesOf(brokers, new Set(groups.flatMap(({ topics }) => topics)), metadata)
  const offsets = await partitionOffsets(brokers, partitionIndexes(all))
  const byTopic = Map.groupBy(
    all.map((each) => withOffsets(each, offsets)),
    ({ topic }) => topic,
  )
  const inputs = groups.map(({ description, committed, topics }) => {
    const { startOffsets } = description
    return {
      description,
      committed,
      places: topics.flatMap((topic) => byTopic.get(topic) ?? []).sort(byTopicPartition),
      startOffset:
        startOffsets &&
        ((_: GroupMemberView, place: TopicPartition) => startOffsets[partitionName(place)]),
    }
  })
  const work = new WorkBudget(ROWS_PER_SLICE)
  const details: GroupDetail[] = []
  for (const [i, rows] of (await groupRows(brokers, inputs, 'bounded')).entries()) {
    const { description } = groups[i]!
    details.push({ ...description, partitions: rows.map((row) => readPartition(row, description)) })
    await work.spend(rows.length)
  }
  return { groups: details, offsets }
}

async function queryGroup(
  brokers: Brokers,
  groupId: string,
  lookUpLocalState: LocalStateLookup | undefined,
): Promise<QueriedGroup> {
  const reads = await groupReads(brokers, groupId)
  const { description } = reads
  return { ...reads, description: { ...description, ...(await lookUpLocalState?.(description)) } }
}

/** Returns the partitions of each topic that exists. */
async function placesOf(
  brokers: Brokers,
  names: ReadonlySet<string>,
  metadata: MetadataResponse | undefined,
): Promise<readonly Place[]> {
  if (names.size === 0) return []
  const { topics } = metadata ?? (await fetchMetadata(brokers, [...names]))
  return topics
    .filter(({ name }) => names.has(name!))
    .flatMap(({ name, topicId, partitions }) =>
      partitions.map((each) => {
        return { topic: name!, topicId, partition: each.partitionIndex, leader: each.leaderId }
      }),
    )
}

function withOffsets(place: Place, offsets: PartitionMap<PartitionOffsets>): Place {
  const known = offsets.get(place.topic, place.partition)
  return known === undefined ? { ...place, leader: NO_LEADER } : Object.assign({}, place, known)
}

function readPartition(
  { place, owner, commit, lag, isStartUnknown }: GroupRow<Place>,
  { type }: GroupDescription,
): ReadPartition {
  const read = {
    owner: owner?.memberId ?? null,
    committed: commit?.offset ?? null,
    metadata: commit?.metadata ?? null,
    lag: commit === undefined ? null : lag,
    ...place,
  }
  if (commit?.lag === null) {
    const hasStartOffset = commit.offset >= 0
    return { ...read, committed: hasStartOffset ? commit.offset : null, isLagUnreported: true }
  }
  if (commit !== undefined || type === 'share' || place.highWatermark === undefined) return read
  return isStartUnknown ? { isStartUnknown, ...read } : { uncommittedLag: lag!, ...read }
}
