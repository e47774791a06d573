import { hasCode } from '../../../client/retry.ts'
import { OFFSETS_TOPIC } from '../../../coordinator/group/offsets-topic.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import { listed } from '../../../util/format.ts'
import { mapInBatches } from '../../../util/map-in-batches.ts'
import { committedOffsets, groupIds } from '../../admin/inspect/groups.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import type { ClonedGroup } from '../seed/clone/description.ts'

/** The default of `offset.metadata.max.bytes`, which the broker that loads the clone applies. */
const MAX_METADATA_LENGTH = 4096

export interface SourceGroups {
  readonly readable: readonly ClonedGroup[]
  /** The ids of the groups on which the user lacks the Describe permission. */
  readonly denied: readonly string[]
}

/** Reads the committed offsets of groups. @throws Error if a group has none */
export async function readGroups(
  brokers: ClusterClient,
  names: readonly string[],
): Promise<SourceGroups> {
  if (names.length === 0) return { readable: [], denied: [] }
  // FindCoordinator would create the offsets topic.
  const [topic] = await brokers.withFailover(() => brokers.topics([OFFSETS_TOPIC]))
  const isAbsent = topic!.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  const existing = isAbsent ? await groupIds(brokers) : names
  const groups = await mapInBatches(names, async (groupId) => {
    if (!existing.includes(groupId)) throw noOffsetsError(groupId)
    try {
      return await readGroup(brokers, groupId)
    } catch (error) {
      if (hasCode(error, ErrorCode.GROUP_AUTHORIZATION_FAILED)) return undefined
      throw error
    }
  })
  return {
    readable: groups.filter((group) => group !== undefined),
    denied: names.filter((_, index) => groups[index] === undefined),
  }
}

async function readGroup(brokers: ClusterClient, groupId: string): Promise<ClonedGroup> {
  const offsets = (await committedOffsets(brokers, groupId))
    .filter(({ offset }) => offset >= 0)
    .map(({ topic, partition, offset, metadata }) => {
      return { topic, partition, offset, metadata: metadata ?? '' }
    })
  if (offsets.length === 0) throw noOffsetsError(groupId)
  return { groupId, offsets }
}

const noOffsetsError = (groupId: string): Error =>
  new Error(
    `group ${groupId} has no committed offsets in the topics that this user can describe. Check its name with samsa groups, or remove it from --groups`,
  )

/**
 * Removes a group's offsets in topics that are not copied, and the metadata that a broker would reject.
 * @param partitionCounts by copied topic
 * @throws Error if no offset remains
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
  const isTooLong = (each: { metadata: string }) => each.metadata.length > MAX_METADATA_LENGTH
  if (kept.some(isTooLong))
    note(`omitted offset metadata of group ${groupId} that exceeds offset.metadata.max.bytes`)
  return {
    groupId,
    offsets: kept.map((each) => (isTooLong(each) ? { ...each, metadata: '' } : each)),
  }
}
