// Sentences about group members for the test report.
import { listText } from '../../../../util/format.ts'
import type { LocalBrokers } from '../../local-broker.ts'
import type { GroupDetail } from '../evidence/group-detail.ts'
import { namesOf } from '../evidence/rebalance.ts'

type Members = GroupDetail['members']

/** Names the members that were connected before the test, if their group also has newer ones. */
export function olderMembers(
  { groupId, members }: GroupDetail,
  predatesTest: (memberId: string) => boolean,
): readonly string[] {
  const older = members.filter(({ memberId }) => predatesTest(memberId))
  const newer = members.filter((each) => !older.includes(each))
  if (older.length === 0 || newer.length === 0) return []
  return [
    `${groupId}: ${named(older, members)} connected before this test began, and ${named(newer, members)} during it. A consumer that an earlier test left running takes a share of the records.`,
  ]
}

/** Names the groups in which a virtual clock, which only an advance moves, has expired a connected member. */
export function evictedByClock(running: LocalBrokers, sinceMs: number): readonly string[] {
  const groupIds = running.each
    .flatMap(({ groups }) => [...groups.partitions.loaded()])
    .flatMap(({ machine }) => machine.connections.expired.recent)
    .filter(({ atMs }) => atMs >= sinceMs)
    .map(({ groupId }) => groupId)
  return [...new Set(groupIds)].map(
    (groupId) =>
      `${groupId}: an advance of the clock expired the session of a connected member. Until it rejoins, it can fetch records but not commit them, so they are delivered again. After the advance, wait for the group's assignment before you produce.`,
  )
}

function named(some: Members, all: Members): string {
  const names = namesOf(new Map(all.map(({ memberId, clientId }) => [memberId, clientId])))
  return listText(some.map(({ memberId }) => names.get(memberId)!))
}
