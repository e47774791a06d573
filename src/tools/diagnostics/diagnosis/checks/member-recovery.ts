// Decides whether later members show that a past fault of a group has ended.

import type { MemberHistory } from '../../history/member-history.ts'
import { NEVER } from '../../history/read-history.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { endOf, isOpen } from '../evidence/history-view.ts'
import { possiblyFixed, type SubjectFinding } from '../rules/finding.ts'
import { hasReplacement, isRecognizable, resolve } from './failure-recovery.ts'

type Timeout = 'sessionTimeoutMs' | 'rebalanceTimeoutMs'

/** Returns a finding about a member's timeout, a note if a restarted client works, or nothing if the timeout was raised. */
export function unlessRestarted(
  found: SubjectFinding,
  failed: MemberHistory,
  timeout: Timeout,
  evidence: Evidence,
): readonly SubjectFinding[] {
  const successors = evidence.history.members
    .get(failed.groupId)!
    .filter(
      ({ connection, joinedMs }) => connection !== failed.connection && joinedMs > endOf(failed),
    )
  if (successors.some((each) => each[timeout] > failed[timeout])) return []
  const isWorking = (member: MemberHistory): boolean =>
    member.progressMs !== NEVER &&
    (member.progressMs - member.assignedMs > member[timeout] || hasCaughtUp(member, evidence))
  if (!successors.some(isWorking)) return [found]
  return [possiblyFixed(found, 'A later member has committed offsets without exceeding that time.')]
}

const hasCaughtUp = (member: MemberHistory, { consumed }: Evidence): boolean =>
  consumed.every(({ owners, lag }) => !lag || !owners.includes(member))

/** Omits an incident of the coordinator whose remedy has worked. Other findings are unchanged. */
export function unlessRecovered(
  found: SubjectFinding,
  evidence: Evidence,
): readonly SubjectFinding[] {
  const { rule, subject, ageMs } = found
  const { history, nowMs } = evidence
  if (ageMs === undefined) return [found]
  switch (rule) {
    case 'session-expired': {
      const expired = history.member(subject.name, found.members?.[0] ?? null)
      return expired ? unlessRestarted(found, expired, 'sessionTimeoutMs', evidence) : [found]
    }
    case 'disconnected-member': {
      const members = history.members.get(subject.name) ?? []
      const hasClosed = members.some(({ leftMs }) => leftMs !== undefined && nowMs - leftMs < ageMs)
      return hasClosed
        ? []
        : [{ ...found, advice: { title: 'Group waited for a disconnected member' } }]
    }
    case 'absent-member': {
      const { members } = evidence.groups.find(({ groupId }) => groupId === subject.name)!
      const member = members.find(({ memberId }) => found.members!.includes(memberId))
      if (member === undefined) return []
      const { connection } = history.member(subject.name, member.memberId) ?? {}
      return connection !== undefined && isOpen(connection) ? [] : [found]
    }
    case 'inconsistent-protocol': {
      const failures = history.failures.filter(
        ({ groupId, error }) => groupId === subject.name && error === 'INCONSISTENT_GROUP_PROTOCOL',
      )
      const hasEnded =
        failures.length > 0 &&
        failures.every(
          (each) =>
            resolve(each, evidence) ||
            (isRecognizable(each, evidence) && hasReplacement(each, evidence)),
        )
      return hasEnded ? [] : [found]
    }
    default:
      return [found]
  }
}
