import type { CoordinatorRecord } from '../../runtime/record.ts'
import { ClassicGroup } from '../classic/classic-group.ts'
import { NO_EXPIRATION, offsetTombstone, tombstonesOf } from '../group-records.ts'
import type { GroupWithOffsets } from '../group-store.ts'
import type { CommittedOffset, OffsetState } from './offset-state.ts'

/**
 * Returns when an offset's retention began. Undefined if none of the group's offsets may expire.
 */
type RetentionStart = ((offset: CommittedOffset) => number) | undefined

/**
 * Returns tombstones for expired offsets, and for the group once it has none left (KIP-211).
 *
 * @param retentionMs `offsets.retention.minutes`, in ms
 * @param max the maximum number of offset tombstones; the rest expire in a later run
 */
export function expirationTombstones(
  group: GroupWithOffsets,
  state: OffsetState,
  nowMs: number,
  retentionMs: number,
  max: number,
): CoordinatorRecord[] {
  const { groupId } = group
  const records: CoordinatorRecord[] = []
  const start = retentionStart(group)
  let kept = 0
  for (const [topic, partitions] of state.committed.topicsOf(groupId)) {
    for (const [partition, offset] of partitions) {
      const expires =
        records.length < max &&
        start !== undefined &&
        !group.isSubscribedTo(topic) &&
        isExpired(offset, start, nowMs, retentionMs) &&
        state.pendingProducer(groupId, topic, partition) === undefined
      if (expires) records.push(offsetTombstone(groupId, topic, partition))
      else kept++
    }
  }
  const isDone = kept === 0 && !state.hasPending(groupId)
  if (isDone && group.state === 'Empty' && !hasPendingMembers(group))
    records.push(...tombstonesOf(group))
  return records
}

/** Checks whether a member has been assigned an id and has yet to rejoin with it. */
function hasPendingMembers(group: GroupWithOffsets): boolean {
  return group instanceof ClassicGroup && group.pendingJoins.size > 0
}

function retentionStart(group: GroupWithOffsets): RetentionStart {
  // Offsets of subscribed topics are excluded separately.
  if (!(group instanceof ClassicGroup)) return (offset) => offset.commitTimestampMs
  // A simple group, which only stores offsets.
  if (group.protocolType === undefined) return (offset) => offset.commitTimestampMs
  if (group.state === 'Empty') {
    return (offset) => group.stateTimestampMs ?? offset.commitTimestampMs
  }
  // Offsets of topics that the active consumers no longer subscribe to may expire.
  if (group.usesConsumerProtocol && group.knowsSubscription && group.state === 'Stable') {
    return (offset) => offset.commitTimestampMs
  }
  return undefined
}

function isExpired(
  offset: CommittedOffset,
  start: NonNullable<RetentionStart>,
  nowMs: number,
  retentionMs: number,
): boolean {
  if (offset.expireTimestampMs !== NO_EXPIRATION) return nowMs >= offset.expireTimestampMs
  return nowMs - start(offset) >= retentionMs
}
