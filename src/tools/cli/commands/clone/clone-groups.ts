import { OFFSETS_TOPIC } from '../../../../coordinator/group/offsets-topic.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import { listed } from '../../../../util/format.ts'
import { mapInBatches } from '../../../../util/map-in-batches.ts'
import { committedOffsets, groupIds } from '../../../admin/inspect/groups.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import type { ClonedGroup } from '../../../embedded/seed/clone/description.ts'

/** Reads the committed offsets of groups. @throws Error if a group has none */
export async function readGroups(
  brokers: ClusterClient,
  names: readonly string[],
): Promise<ClonedGroup[]> {
  if (names.length === 0) return []
  // FindCoordinator would create the offsets topic.
  const [topic] = await brokers.topics([OFFSETS_TOPIC])
  const isAbsent = topic!.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  const existing = isAbsent ? await groupIds(brokers) : names
  return mapInBatches(names, async (groupId) => {
    const all = existing.includes(groupId) ? await committedOffsets(brokers, groupId) : []
    const offsets = all
      .filter(({ offset }) => offset >= 0)
      .map(({ topic, partition, offset, metadata }) => {
        return { topic, partition, offset, metadata: metadata ?? '' }
      })
    if (offsets.length > 0) return { groupId, offsets }
    throw new Error(
      `group ${groupId} has no committed offsets. Check its name with samsa groups, or remove it from --groups`,
    )
  })
}

/**
 * Removes a group's offsets in topics that are not copied.
 * @param partitionCounts by copied topic
 * @throws Error if none remains
 */
export function withinTopics(
  { groupId, offsets }: ClonedGroup,
  partitionCounts: ReadonlyMap<string, number>,
  note: (message: string) => void,
): ClonedGroup {
  const topics = new Set(offsets.map(({ topic }) => topic))
  const others = listed([...topics.difference(partitionCounts)])
  const kept = offsets.filter(
    ({ topic, partition }) => partition < (partitionCounts.get(topic) ?? 0),
  )
  if (kept.length === 0) {
    throw new Error(
      `group ${groupId} has committed offsets only in ${others}. Change --topics, or remove the group from --groups`,
    )
  }
  if (others !== listed([])) note(`omitted the offsets of group ${groupId} in ${others}`)
  return { groupId, offsets: kept }
}
