import { encodeVersioned, versionOf } from '../../../protocol/consumer-protocol.ts'
import { bucketsOfGrownMap, inHashOrder } from '../../../protocol/java/hash.ts'
import { uuidHashCode } from '../../../protocol/java/uuid.ts'
import {
  ConsumerProtocolAssignment,
  type ConsumerProtocolSubscription,
} from '../../../protocol/schema/consumer-protocol.ts'
import type { GroupMetadata } from '../group-metadata.ts'
import type { MemberAssignment } from '../modern/assignor.ts'
import type { OwnedPartitions } from '../modern/current-assignment.ts'

/**
 * Conversions between the embedded consumer protocol and the coordinator's types, for classic
 * members of consumer groups.
 */

/**
 * Encodes an assignment in the version of the member's subscription, with the topics in Kafka's
 * order.
 *
 * @throws DecodeError if the subscription has no version
 */
export function encodeAssignment(
  assignment: MemberAssignment | ReadonlyMap<string, ReadonlyMap<number, number>>,
  subscription: Buffer,
  metadata: GroupMetadata,
): Buffer {
  const buckets = bucketsOfGrownMap(assignment.size)
  const topicIds = inHashOrder(assignment.keys(), uuidHashCode, buckets)
  const assignedPartitions = topicIds.flatMap((topicId) => {
    const topic = metadata.topicById(topicId)
    const partitions = [...assignment.get(topicId)!.keys()]
    return topic === undefined ? [] : [{ topic: topic.name, partitions }]
  })
  const version = versionOf(subscription)
  return encodeVersioned(ConsumerProtocolAssignment, { assignedPartitions }, version)
}

/** Groups partitions by topic id, omitting topics that do not exist. */
export function byTopicId(
  topics: ConsumerProtocolAssignment['assignedPartitions'],
  metadata: GroupMetadata,
): MemberAssignment {
  const assignment = new Map<string, ReadonlySet<number>>()
  for (const { topic, partitions } of topics) {
    const id = metadata.topic(topic)?.id
    if (id !== undefined) assignment.set(id, new Set(partitions))
  }
  return assignment
}

/** Converts a subscription's owned partitions to their ConsumerGroupHeartbeat form. */
export function ownedPartitions(
  { ownedPartitions }: ConsumerProtocolSubscription,
  metadata: GroupMetadata,
): NonNullable<OwnedPartitions> {
  return [...byTopicId(ownedPartitions, metadata)].map(([topicId, partitions]) => ({
    topicId,
    partitions: [...partitions],
  }))
}
