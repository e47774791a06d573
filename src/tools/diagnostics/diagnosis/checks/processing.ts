// Distinguishes a slow handler from a consumer that is stuck.

import type { MemberHistory } from '../../history/member-history.ts'
import { NEVER } from '../../history/read-history.ts'
import { ago, type Evidence } from '../evidence/evidence.ts'
import { libraryOfMember } from '../evidence/libraries.ts'
import { finding, type SubjectFinding } from '../rules/finding.ts'
import { INACTIVE_MS } from './progress.ts'

/** Replaces a `not-fetching` note if its member is still working on the records that it has. */
export function unlessProcessing(found: SubjectFinding, evidence: Evidence): SubjectFinding {
  const { rule, subject, members = [] } = found
  const member = rule === 'not-fetching' && evidence.history.member(subject.name, members[0]!)
  const sign = member && signOfWork(member, evidence)
  if (!sign) return found
  const text = `${member.connection.clientId} has not finished its fetched records. ${sign}`
  return { ...finding('still-processing', text, { members }), subject }
}

function signOfWork(member: MemberHistory, evidence: Evidence): string | undefined {
  const { nowMs, consumed, history } = evidence
  const { progressMs, connection } = member
  const hasUnfinishedBatch = consumed
    .filter(({ owners }) => owners.at(-1) === member)
    .some((place) =>
      history
        .readersFor(member, place)
        .some(
          ({ read }) =>
            read.deliveredOffset !== NEVER && (place.committed ?? NEVER) < read.nextOffset,
        ),
    )
  if (!hasUnfinishedBatch) return undefined
  if (progressMs !== NEVER && nowMs - progressMs < INACTIVE_MS)
    return `It committed progress ${ago(evidence, progressMs)}.`
  const library = libraryOfMember(member)
  if (library !== 'kafkajs' && library !== 'NestJS') return undefined
  // kafkajs commits when it ends a batch, also if it pauses or fails there.
  const hasEndedBatch = consumed.some(
    (place) =>
      place.owners.at(-1) === member &&
      history
        .readersFor(member, place)
        .every(
          ({ read }) =>
            (place.committed ?? NEVER) > read.deliveredOffset && place.committed! < read.nextOffset,
        ),
  )
  if (hasEndedBatch || nowMs - connection.lastMs >= INACTIVE_MS) return undefined
  return `Its last heartbeat was ${ago(evidence, connection.lastMs)}, and a blocked ${library} handler sends none.`
}
