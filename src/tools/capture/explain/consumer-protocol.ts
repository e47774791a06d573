import { DecodeError } from '../../../protocol/codec/index.ts'
import {
  decodeAssignment,
  decodeSubscribedTopics,
  decodeSubscription,
} from '../../../protocol/consumer-protocol.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'

/** Returns a classic group member's subscribed topics; undefined if it does not use the consumer protocol. */
export const subscribedIn = (metadata: Buffer): readonly string[] | undefined =>
  read(decodeSubscribedTopics, metadata)

/** Returns the partitions that a member reports as owned when it joins (KIP-429). */
export const ownedIn = (metadata: Buffer): readonly string[] | undefined =>
  read(decodeSubscription, metadata)?.ownedPartitions.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => partitionName({ topic, partition })),
  )

/** Returns a member's assigned partitions as `topic-0`; undefined if it does not use the consumer protocol. */
export function assignedIn(assignment: Buffer): readonly string[] | undefined {
  if (assignment.length === 0) return []
  return read(decodeAssignment, assignment)?.assignedPartitions.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => partitionName({ topic, partition })),
  )
}

/** Groups with other protocol types use their own formats. */
function read<T>(decode: (bytes: Buffer) => T, bytes: Buffer): T | undefined {
  try {
    return decode(bytes)
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}
