import {
  array,
  data,
  decode,
  encodeToBuffer,
  int32,
  string,
} from '../../../protocol/codec/index.ts'
import {
  decodeAssignment,
  decodeSubscription,
  encodeVersioned,
} from '../../../protocol/consumer-protocol.ts'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../protocol/schema/consumer-protocol.ts'
import { type Partitions, split } from './assignors.ts'

/**
 * `StickyAssignor` carries the previous assignment in user data, because eager members own nothing when they
 * join.
 */
const StickyUserData = data('StickyAssignorUserData', '1', 'none', () => ({
  previousAssignment: array({ topic: string, partitions: array(int32) }),
  generation: int32,
}))

/** A member's JoinGroup metadata. */
export interface Subscription {
  readonly topics: readonly string[]
  readonly owned: Partitions
  readonly generation: number
  /** Whether the member has already revoked `owned`, which is then its previous assignment. */
  readonly isEager: boolean
}

export function encodeSubscription({ topics, owned, generation, isEager }: Subscription): Buffer {
  const previousAssignment = toTopicPartitions(owned)
  const userData = encodeToBuffer(StickyUserData, 1, { previousAssignment, generation })
  return encodeVersioned(ConsumerProtocolSubscription, {
    topics: [...topics],
    userData: isEager ? userData : null,
    ownedPartitions: isEager ? [] : previousAssignment,
    generationId: generation,
  })
}

/** Decodes a member's current or previous partitions. */
export function ownedIn(subscription: Buffer): Partitions {
  const { userData, ownedPartitions } = decodeSubscription(subscription)
  if (userData === null) return flat(ownedPartitions)
  return flat(decode(StickyUserData, 1, userData).value.previousAssignment)
}

export const encodeAssignment = (partitions: Partitions): Buffer =>
  encodeVersioned(ConsumerProtocolAssignment, { assignedPartitions: toTopicPartitions(partitions) })

export const assignedIn = (assignment: Buffer): Partitions =>
  flat(decodeAssignment(assignment).assignedPartitions)

interface TopicPartitions {
  readonly topic: string
  readonly partitions: readonly number[]
}

function toTopicPartitions(partitions: Partitions): { topic: string; partitions: number[] }[] {
  const topics = Map.groupBy(partitions.map(split), ([topic]) => topic)
  return [...topics].map(([topic, own]) => ({ topic, partitions: own.map(([, index]) => index) }))
}

const flat = (topics: readonly TopicPartitions[]): Partitions =>
  topics.flatMap(({ topic, partitions }) => partitions.map((each) => `${topic}-${each}`))
