import {
  bucketsOfCopiedMap,
  inHashOrder,
  inTimelineOrder,
  javaHashCode,
} from '../../../protocol/java/hash.ts'
import { matchesName, type PartitionAssignor } from '../modern/assignor.ts'
import { count } from '../modern/collections.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerGroupMember } from './consumer-group-member.ts'
import { rangeAssignor } from './range-assignor.ts'
import { uniformAssignor } from './uniform-assignor.ts'

const ASSIGNORS: readonly PartitionAssignor[] = [uniformAssignor, rangeAssignor]

/** Returns the assignors in `group.consumer.assignors`, in the configured order. */
export function assignorsByName(names: readonly string[]): ReadonlyMap<string, PartitionAssignor> {
  const assignors = new Map<string, PartitionAssignor>()
  for (const configured of names) {
    const assignor = assignorOf(configured)
    if (assignor !== undefined) assignors.set(assignor.name, assignor)
  }
  return assignors
}

/** Finds a built-in assignor by its name or Java class name. */
export function assignorOf(configured: string): PartitionAssignor | undefined {
  return ASSIGNORS.find((assignor) => matchesName(assignor, configured))
}

/** Returns the assignor that most members request. */
export function preferredAssignor(group: ConsumerGroup): string | undefined {
  return mostVoted(group.serverAssignors, inOrder(group))
}

/** Returns the assignor that most members will request after a member update. */
export function preferredAssignorAfter(
  group: ConsumerGroup,
  before: ConsumerGroupMember,
  after: ConsumerGroupMember,
): string | undefined {
  if (group.serverAssignors.size === 0) return after.serverAssignorName ?? undefined
  const votes = new Map(group.serverAssignors)
  if (before.serverAssignorName !== null) count(votes, before.serverAssignorName, -1)
  const known = inOrder(group).filter((name) => votes.has(name))
  const { serverAssignorName: vote } = after
  if (vote !== null) count(votes, vote, 1)
  // Java's `HashMap.compute` inserts a new key at the head of its bucket.
  const names = vote === null || known.includes(vote) ? known : [vote, ...known]
  const buckets = bucketsOfCopiedMap(group.serverAssignors.size)
  return mostVoted(votes, inHashOrder(names, javaHashCode, buckets))
}

/** Returns Kafka's iteration order. Its table reserves a slot even when replacing an entry. */
function inOrder({ serverAssignors }: ConsumerGroup): string[] {
  return inTimelineOrder(serverAssignors.keys(), javaHashCode, serverAssignors.size + 1)
}

/** @param names in Kafka's iteration order, where the first wins a tie */
function mostVoted(
  votes: ReadonlyMap<string, number>,
  names: readonly string[],
): string | undefined {
  const maxVotes = Math.max(...votes.values())
  return names.find((name) => votes.get(name) === maxVotes)
}
