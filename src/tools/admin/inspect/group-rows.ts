import { WorkBudget } from '../../../env/time/scheduler.ts'
import type { TopicPartition } from '../../../protocol/topic-partition.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import type { CommittedOffset, GroupDescription, GroupMemberView } from '../views.ts'
import { type LagSearch, lagsAt, type PartitionBounds, type Position } from './lag.ts'
import { PartitionMap } from './offsets.ts'

/** The number of rows after which a computation yields to the event loop. */
export const ROWS_PER_SLICE = 1000

/** For share groups, the coordinator also reports the lag, or null if it cannot. */
export type KnownOffset = CommittedOffset & { readonly lag?: number | null }

/** A partition without a leader has no offsets. */
type Place = TopicPartition & Partial<PartitionBounds>

/** Returns the offset of a member's first fetch since it joined, if it has fetched. */
export type StartOffsetLookup = (
  owner: GroupMemberView,
  place: TopicPartition,
) => number | undefined

export interface GroupInput<P extends Place> {
  readonly description: Pick<GroupDescription, 'type' | 'members'>
  readonly committed: readonly KnownOffset[]
  readonly places: readonly P[]
  /** Undefined for a broker in another process, because no Kafka API reports a consumer's position. */
  readonly startOffset: StartOffsetLookup | undefined
}

/** A group's progress in one partition. */
export interface GroupRow<P extends Place> {
  readonly place: P
  readonly owner: GroupMemberView | undefined
  readonly commit: KnownOffset | undefined
  /** Counted from the commit, the owner's first fetch or the log start offset. Null if it is unknown. */
  readonly lag: number | null
  /** Whether the lag is only an upper bound, because the owner may have started at a later offset. */
  readonly isStartUnknown: boolean
}

interface PendingRow<P extends Place> extends Omit<GroupRow<P>, 'lag'> {
  /** Undefined if the log does not determine the lag. */
  readonly position: Position | undefined
}

/** Returns each group's rows, in the order of its places. A partition is searched once for all groups. */
export async function groupRows<P extends Place>(
  brokers: Brokers,
  groups: readonly GroupInput<P>[],
  search: LagSearch,
): Promise<readonly (readonly GroupRow<P>[])[]> {
  const work = new WorkBudget(ROWS_PER_SLICE)
  const pending: (readonly PendingRow<P>[])[] = []
  for (const group of groups) {
    pending.push(pendingRows(group))
    await work.spend(group.places.length)
  }
  const positions = pending.flat().flatMap(({ position }) => position ?? [])
  const lags = await lagsAt(brokers, positions, search)
  const lagOf = ({ position, commit, place }: PendingRow<P>): number | null => {
    if (position === undefined) return hasBounds(place) ? (commit?.lag ?? null) : null
    return lags.get(position)!
  }
  return pending.map((rows) =>
    rows.map((row) => ({
      place: row.place,
      owner: row.owner,
      commit: row.commit,
      lag: lagOf(row),
      isStartUnknown: row.isStartUnknown && lagOf(row) !== 0,
    })),
  )
}

function pendingRows<P extends Place>(group: GroupInput<P>): readonly PendingRow<P>[] {
  const { description, committed, places, startOffset } = group
  const { type, members } = description
  const commits = new PartitionMap<KnownOffset>()
  for (const each of committed) commits.set(each.topic, each.partition, each)
  const owners = ownersOf(members)
  return places.map((place) => {
    const commit = commits.get(place.topic, place.partition)
    const owner = owners.get(place.topic, place.partition)
    const offset = commit?.offset ?? (owner && startOffset?.(owner, place)) ?? 0
    const position = type !== 'share' && hasBounds(place) ? { place, offset } : undefined
    // The leader of a classic group can assign a topic to a member that ignores it.
    const isRead =
      owner !== undefined && (type !== 'classic' || owner.subscription.includes(place.topic))
    const isStartUnknown = commit === undefined && isRead && startOffset === undefined
    return { place, owner, commit, position, isStartUnknown }
  })
}

/** Returns the first owner of each partition. In a share group, there can be several. */
function ownersOf(members: readonly GroupMemberView[]): PartitionMap<GroupMemberView> {
  const owners = new PartitionMap<GroupMemberView>()
  for (const member of members.toReversed()) {
    for (const { topic, partitions } of member.assignment) {
      for (const partition of partitions) owners.set(topic, partition, member)
    }
  }
  return owners
}

const hasBounds = (place: Place): place is PartitionBounds => place.highWatermark !== undefined

/** Returns the topics that a member subscribes to or is assigned. */
export const topicsOfMember = ({
  subscription,
  assignment,
}: GroupMemberView): readonly string[] => [...subscription, ...assignment.map(({ topic }) => topic)]
