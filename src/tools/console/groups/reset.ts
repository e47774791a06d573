import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import type { Admin } from '../../admin/admin.ts'
import { requireEmpty } from '../../admin/groups.ts'
import { committedOffsets, describeGroup } from '../../admin/inspect/groups.ts'
import { partitionIndexes, partitionOffsets } from '../../admin/inspect/offsets.ts'
import { completedShareOffsets, shareOffsets } from '../../admin/inspect/share-groups.ts'
import {
  type Position,
  previewPosition,
  requireCertain,
  searchWarning,
} from '../../admin/position.ts'
import type { CommittedOffset } from '../../admin/views.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { unknownPartitionError } from '../../cluster-client/cluster-client.ts'
import { noLeaderError, partitionsOf } from '../../cluster-client/metadata.ts'
import { targetChanged } from '../target.ts'

/** The offset change for one partition. */
export interface ResetStep extends TopicPartition {
  /** Null if no offset is committed. */
  readonly from: number | null
  readonly to: number
  /** The timestamp of the record that the group reads next; null if there is none. */
  readonly timestampMs: number | null
  readonly warning?: string
}

export interface ResetPlan {
  readonly topic: string
  readonly topicId: string
  readonly steps: readonly ResetStep[]
}

/**
 * Computes an offset reset without applying it. Out-of-range offsets are clamped, as in
 * `kafka-consumer-groups --reset-offsets`.
 *
 * @param partitions defaults to all partitions of the topic
 * @throws KafkaError UNKNOWN_TOPIC_OR_PARTITION
 */
export async function planReset(
  brokers: Brokers,
  groupId: string,
  topic: string,
  partitions: readonly number[] | undefined,
  target: Position,
): Promise<readonly ResetStep[]> {
  const [committed, selected] = await Promise.all([
    knownOffsets(brokers, groupId),
    partitions ?? partitionsOf(brokers, topic),
  ])
  const places = partitionIndexes(selected.map((partition) => ({ topic, partition })))
  const offsets = await partitionOffsets(brokers, places)
  const steps: ResetStep[] = []
  for (const partition of places.get(topic)!) {
    const known = offsets.get(topic, partition)
    if (known === undefined) {
      const exists = (await partitionsOf(brokers, topic)).includes(partition)
      throw exists ? noLeaderError(topic, partition) : unknownPartitionError(topic, partition)
    }
    const bounds = { topic, partition, from: known.logStartOffset, to: known.highWatermark }
    const found = await previewPosition(brokers, bounds, target)
    requireCertain(bounds, target, found)
    const warning = searchWarning(bounds, target, found)
    const current = committed.find((each) => each.topic === topic && each.partition === partition)
    steps.push({
      topic,
      partition,
      from: current?.offset ?? null,
      to: found.offset,
      timestampMs: found.timestampMs ?? null,
      ...(warning && { warning }),
    })
  }
  return steps
}

/** Returns the committed offsets, or those up to which a share group has completed its records. */
async function knownOffsets(
  brokers: Brokers,
  groupId: string,
): Promise<readonly CommittedOffset[]> {
  const committed = await committedOffsets(brokers, groupId)
  if (committed.length > 0) return committed
  const started = await shareOffsets(brokers, groupId)
  if (started.length === 0) return []
  return (await completedShareOffsets(brokers, groupId, started)).filter(
    ({ offset }) => offset >= 0,
  )
}

/**
 * @throws KafkaError NON_EMPTY_GROUP while the group has members
 * @throws HttpError 409 if a committed offset differs from that of its step
 */
export async function reset(
  brokers: Brokers,
  admin: Admin,
  groupId: string,
  steps: readonly Omit<ResetStep, 'timestampMs'>[],
): Promise<void> {
  const group = await describeGroup(brokers, groupId)
  requireEmpty(group)
  const known = await knownOffsets(brokers, groupId)
  const committed = new Map(known.map((each) => [partitionName(each), each.offset]))
  const moved = steps.find((step) => step.from !== (committed.get(partitionName(step)) ?? null))
  if (moved) throw targetChanged(`The group's offset in ${partitionName(moved)} has changed`)
  const commits = steps.map(({ topic, partition, to }) => {
    return { topic, partition, offset: BigInt(to) }
  })
  await admin.resetOffsets(group, commits)
}
