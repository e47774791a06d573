import { baseOffset, batchesOf, setBaseOffset } from '../../../protocol/records/index.js'
import { BrokerSnapshot, type PartitionSnapshot, type ShareGroupSnapshot } from './snapshot.js'

/** The schema registry's topic. Its records are kept with the topics, because serializers cache schema ids. */
export const SCHEMAS_TOPIC = '_schemas'

/** Returns the distance by which a partition's offsets move, or undefined if it is left out. */
type Shift = (topic: string, partition: number) => number | undefined

/**
 * Returns a snapshot whose records and committed offsets start at the current end of each partition.
 *
 * @param endOffsets the log end offset of each partition, by topic
 * @param activeGroups ids of the groups to leave out, because they have members
 */
export function shiftOffsets(
  snapshot: BrokerSnapshot,
  endOffsets: ReadonlyMap<string, readonly number[]>,
  activeGroups: ReadonlySet<string>,
): BrokerSnapshot {
  const seeded = new Map(
    snapshot.topics.map(({ name, partitions }) => {
      return [name, new Map(partitions.map((each) => [each.partition, each]))]
    }),
  )
  const partitionOf = (topic: string, partition: number): PartitionSnapshot =>
    seeded.get(topic)?.get(partition) ?? { partition, logStartOffset: 0, endOffset: 0, slices: [] }
  const shift: Shift = (topic, partition) => {
    const end = topic === SCHEMAS_TOPIC ? undefined : endOffsets.get(topic)?.[partition]
    const { slices, logStartOffset, endOffset } = partitionOf(topic, partition)
    // The log can start inside its first batch, or in a gap before it.
    const first = slices[0] ? Math.min(baseOffset(slices[0], 0), logStartOffset) : endOffset
    return end === undefined ? end : end - first
  }
  const topics = [...endOffsets].map(([name, ends]) => {
    const partitions = ends.flatMap((_, partition) => {
      const by = shift(name, partition)
      return by === undefined ? [] : shiftPartition(partitionOf(name, partition), by)
    })
    return { name, partitionCount: ends.length, configs: new Map(), partitions }
  })
  const isIdle = ({ groupId }: { readonly groupId: string }) => !activeGroups.has(groupId)
  const groups = snapshot.groups.filter(isIdle).map(({ groupId, offsets }) => ({
    groupId,
    offsets: offsets.flatMap((each) => {
      const by = shift(each.topic, each.partition)
      return by === undefined ? [] : { ...each, offset: Math.max(0, each.offset + by) }
    }),
  }))
  const shareGroups = snapshot.shareGroups.filter(isIdle).map((each) => shiftShares(each, shift))
  return new BrokerSnapshot(topics, groups, [], shareGroups)
}

function shiftPartition(snapshot: PartitionSnapshot, by: number): PartitionSnapshot {
  const slices = snapshot.slices.map((slice) => {
    const copy = Buffer.from(slice)
    for (const at of batchesOf(copy)) setBaseOffset(copy, at, baseOffset(copy, at) + by)
    return copy
  })
  const endOffset = snapshot.endOffset + by
  const logStartOffset = slices.length === 0 ? endOffset : snapshot.logStartOffset + by
  return { partition: snapshot.partition, logStartOffset, endOffset, slices }
}

function shiftShares(
  { groupId, partitions }: ShareGroupSnapshot,
  shift: Shift,
): ShareGroupSnapshot {
  const shifted = partitions.flatMap((each) => {
    const by = shift(each.topic, each.partition)
    if (by === undefined) return []
    const batches = each.batches.map((batch) => {
      return { ...batch, firstOffset: batch.firstOffset + by, lastOffset: batch.lastOffset + by }
    })
    return { ...each, startOffset: Math.max(0, each.startOffset + by), batches }
  })
  return { groupId, partitions: shifted }
}
