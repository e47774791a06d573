import type { JournalEntry } from '../../journal-entry.ts'

export const REBALANCE_DELAY = 'group.initial.rebalance.delay.ms'
const KAFKA_DELAY_MS = 3000

interface FirstGeneration {
  readonly startMs: number
  readonly members: Set<string>
  hasLateMember: boolean
  /** The delay cannot help if the first members never rejoin, because they are no longer polled. */
  hasRejoined: boolean
}

/**
 * Describes the classic groups whose first generation lacked a member that Kafka's default delay would include.
 * @param predatesTest selects the members that the test did not start
 */
export function earlyRebalances(
  requests: readonly JournalEntry[],
  predatesTest: (memberId: string) => boolean,
): readonly string[] {
  const firsts = new Map<unknown, FirstGeneration>()
  const groups = new Set<unknown>()
  for (const { api, request, response, errors, monotonicMs } of requests) {
    const { groupId } = request
    if (api === 'LeaveGroup') firsts.delete(groupId)
    if (api !== 'JoinGroup' || errors.length > 0) continue
    const memberId = String(response?.memberId ?? request.memberId)
    if (predatesTest(memberId)) continue
    const first = firsts.get(groupId)
    if (response?.generationId === 1) {
      const members = new Set(first?.members).add(memberId)
      firsts.set(groupId, {
        startMs: monotonicMs,
        members,
        hasLateMember: false,
        hasRejoined: false,
      })
      continue
    }
    if (first === undefined) continue
    if (first.members.has(memberId)) first.hasRejoined = true
    else first.hasLateMember ||= monotonicMs - first.startMs < KAFKA_DELAY_MS
    if (first.hasLateMember && first.hasRejoined) groups.add(groupId)
  }
  return [...groups].map(
    (group) =>
      `${group}: a member joined just after the first rebalance. If the test expects the members to join together, set ${REBALANCE_DELAY}=${KAFKA_DELAY_MS}, which is Kafka's default.`,
  )
}
