import { baseOffset, batchesOf, setBaseOffset } from '../../../protocol/records/index.ts'
import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Image, ImagePartition, ImageShareGroup, ImageTopic } from '../image/image.ts'

/** Returns the distance by which a partition's offsets move, or undefined if it is left out. */
type Shift = (partition: TopicPartition) => number | undefined

/**
 * Returns an image whose records and committed offsets start at the current end of each partition. Writing it
 * deletes the earlier records.
 *
 * @param names the existing topics to include, also if the image lacks them
 */
export async function shiftToLogEnds(
  running: LocalBrokers,
  image: Image,
  names: readonly string[],
): Promise<Image> {
  const given = new Map(image.topics.map((topic) => [topic.name, topic.partitions]))
  const shifts = new Map<string, number>()
  const topics: ImageTopic[] = []
  for (const name of names) {
    const own = new Map(given.get(name)?.map((each) => [each.partition, each]))
    const partitionCount = running.services.metadata.topicsByName.get(name)!.partitions.size
    const partitions: ImagePartition[] = []
    for (let partition = 0; partition < partitionCount; partition++) {
      const original = own.get(partition) ?? emptyPartition(partition)
      const { logEndOffset } = running.partition(name, partition).log
      const by = logEndOffset - (await firstOffsetOf(original))
      shifts.set(partitionName({ topic: name, partition }), by)
      partitions.push(shiftPartition(original, by))
    }
    topics.push({ name, partitionCount, configs: new Map(), partitions })
  }
  const shift: Shift = (partition) => shifts.get(partitionName(partition))
  const groups = image.groups.map(({ groupId, offsets }) => ({
    groupId,
    offsets: offsets.flatMap((each) => {
      const by = shift(each)
      return by === undefined ? [] : { ...each, offset: Math.max(0, each.offset + by) }
    }),
  }))
  const shareGroups = image.shareGroups.map((each) => shiftShares(each, shift))
  return { ...image, topics, groups, shareGroups }
}

function emptyPartition(partition: number): ImagePartition {
  return { partition, logStartOffset: 0, endOffset: 0, slices: [] }
}

/** A log can start inside its first batch, or in a gap before it. */
async function firstOffsetOf(partition: ImagePartition): Promise<number> {
  for await (const slice of partition.slices) {
    return Math.min(baseOffset(slice, 0), partition.logStartOffset)
  }
  return partition.endOffset
}

function shiftPartition(original: ImagePartition, by: number): ImagePartition {
  async function* slices(): AsyncGenerator<Buffer> {
    for await (const slice of original.slices) {
      const copy = Buffer.from(slice)
      for (const at of batchesOf(copy)) setBaseOffset(copy, at, baseOffset(copy, at) + by)
      yield copy
    }
  }
  return {
    partition: original.partition,
    logStartOffset: original.logStartOffset + by,
    endOffset: original.endOffset + by,
    slices: { [Symbol.asyncIterator]: slices },
  }
}

function shiftShares({ groupId, partitions }: ImageShareGroup, shift: Shift): ImageShareGroup {
  const shifted = partitions.flatMap((each) => {
    const by = shift(each)
    if (by === undefined) return []
    const batches = each.batches.map((batch) => {
      return { ...batch, firstOffset: batch.firstOffset + by, lastOffset: batch.lastOffset + by }
    })
    return { ...each, startOffset: Math.max(0, each.startOffset + by), batches }
  })
  return { groupId, partitions: shifted }
}
