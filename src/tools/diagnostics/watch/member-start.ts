// Finds a member's first fetch of a partition. Until then, a consumer without a committed offset may still look up
// the log end offset, and skip earlier records.

import type { MemberIdentity } from '../attribution.ts'
import type { FetchRun } from '../history/fetch-position.ts'
import {
  type FetchWatch,
  type Join,
  type Reader,
  readersAmong,
  UNDECIDED_MS,
} from './fetch-watch.ts'
import type { WatchedConnection, WatchedPartition } from './watched-connection.ts'

/** A connection's first fetch after a join. */
interface Start extends Reader {
  readonly run: FetchRun
}

/** Returns the offset of a member's first fetch since it joined, or the lowest if several may be its own. */
export function memberStart(
  watch: FetchWatch,
  member: MemberIdentity,
  partition: WatchedPartition,
): number | undefined {
  if (watch.isJoining(member)) return undefined
  const join = watch.joinOf(member.memberId)
  const readers = readersAmong(watch.connections, partition)
  const candidates = readers.filter(({ connection }) => watch.mayFetchFor(connection, member))
  const decided = decidedStarts(watch, member, partition, candidates)
  if (decided.length > 0) return lowestOffset(decided)
  // Consumers can share a connection, and a paused one never fetches.
  if (watch.options.clock.monotonicMs() - join.atMs < UNDECIDED_MS) return undefined
  // A connection from before the member's first request cannot have its position before it has requested offsets.
  const hasOffsets =
    watch.connections.some(({ offsetsGroupId }) => offsetsGroupId === member.groupId) ||
    watch.coordinatorConnections(member).some(({ assigned }) => assigned.size > 0)
  const plausible = candidates.filter(
    ({ position }) => hasOffsets || position.firstAt > join.connectedAt,
  )
  const start = lowestOffset(startsAfter(join, plausible))
  if (start !== undefined) return start
  // The order of connections can give its reader to another group. Its start is then unknown.
  const isNamesake = ({ connection, position }: Reader): boolean =>
    !watch.mayFetchFor(connection, member) &&
    watch.mayFetchWithoutJoining(connection, member) &&
    position.firstAt > join.connectedAt
  if (hasOffsets && startsAfter(join, readers.filter(isNamesake)).length > 0) return 0
  const own = watch.connections.filter((each) => watch.mayFetchFor(each, member))
  if (own.some(({ fetches }) => fetches.isIncomplete)) return 0
  if (own.some(({ hasFetched }) => hasFetched)) return undefined
  // The member has no recognized connection, so one that began to read after its join may be its own.
  const unmatched = readers.filter(
    ({ connection, position }) =>
      position.firstAt > join.at &&
      watch.clientIds.isUnmatched(connection.clientId, member.groupId),
  )
  return lowestOffset(startsAfter(join, unmatched))
}

/** Returns first fetches, one of which is the member's, or none if the requests do not show that. */
function decidedStarts(
  watch: FetchWatch,
  { groupId, memberId, clientId }: MemberIdentity,
  partition: WatchedPartition,
  candidates: readonly Reader[],
): readonly Start[] {
  const join = watch.joinOf(memberId)
  const possible = startsAfter(join, candidates)
  const certain = possible.find(({ connection }) => connection.memberIds.has(memberId))
  if (certain !== undefined) return [certain]
  // A connection that read the partition before the member appeared is usually another consumer's.
  const isRecent = ({ position }: Reader): boolean => position.firstAt > join.connectedAt
  const recent = possible.filter(isRecent)
  // A member that rejoins keeps its connection, which can be any of those that it has had.
  const assignedAt = Math.min(
    ...watch.connectionsOf(memberId).map((each) => each.assignedAt(partition)),
  )
  const former = candidates.filter(
    ({ position }) => position.firstAt > assignedAt && position.firstAt < join.at,
  )
  if (former.length > 0) {
    const isComplete = startsAfter(join, former).length === former.length
    return isComplete ? possible.filter(({ position }) => position.firstAt > assignedAt) : []
  }
  // The member has fetched once the partition has more readers than other present or former owners.
  const decisive = recent.findIndex(({ connection, run }) => {
    const namesakes = watch.connections.filter(
      (each) =>
        [clientId, connection.clientId].includes(each.clientId) ||
        watch.clientIds.isSecondId(connection.clientId, {
          groupId: each.offsetsGroupId ?? '',
          clientId: each.clientId,
        }),
    )
    const others = namesakes
      .filter((each) => each.assignedAt(partition) < run.at && !each.memberIds.has(memberId))
      .flatMap((each) => ownersOn(each, groupId))
    const readers = readersAmong(namesakes, partition).filter(
      ({ position }) => position.firstAt <= run.at,
    )
    return readers.length > new Set(others).size
  })
  return recent.slice(0, decisive + 1)
}

/** Identifies the consumers that have requested offsets on a connection. franz-go does so before its first heartbeat. */
function ownersOn(
  { members, offsetsGroupId }: WatchedConnection,
  ownGroupId: string,
): readonly string[] {
  if (members.size > 0) return [...members.values()].map(({ memberId }) => memberId)
  return offsetsGroupId === ownGroupId ? [] : [offsetsGroupId!]
}

/** Oldest first. */
function startsAfter(join: Join, readers: readonly Reader[]): readonly Start[] {
  const starts = readers.flatMap((reader) => {
    const run = reader.position.runs.find(({ at }) => at > join.at)
    return run === undefined ? [] : { ...reader, run }
  })
  return starts.sort((a, b) => a.run.at - b.run.at)
}

const lowestOffset = (starts: readonly Start[]): number | undefined =>
  starts.length === 0 ? undefined : Math.min(...starts.map(({ run }) => run.from))
