// Collects the values for a problem's remedy from its findings and the evidence.

import { addressText } from '../../../../../env/net/address-text.ts'
import type { Evidence } from '../../evidence/evidence.ts'
import { type Library, libraryOf, libraryOfMember } from '../../evidence/libraries.ts'
import type { SubjectFinding } from '../finding.ts'
import type { RemedyFacts } from './remedy.ts'

/** Returns the options with which a samsa command reaches the diagnosed cluster. */
export function targetOptionsOf({ target = {}, metadata }: Evidence): readonly string[] {
  const [broker] = metadata.brokers
  const { bootstrap = broker && addressText(broker), commandConfig } = target
  return [
    ...(bootstrap === undefined ? [] : ['-b', bootstrap]),
    ...(commandConfig === undefined ? [] : ['--command-config', commandConfig]),
  ]
}

/** @param findings those of one rule and subject */
export function factsOf(findings: readonly SubjectFinding[], evidence?: Evidence): RemedyFacts {
  const { subject, record, facts } = findings[0]!
  const topics = [...new Set(findings.flatMap(topicsOf))]
  const libraries = new Set(
    findings.flatMap((each) => each.facts?.library ?? (evidence && librariesOf(each, evidence))),
  )
  const { type = 'classic' } =
    evidence?.groups.find(({ groupId }) => groupId === subject.groups[0]) ?? {}
  return {
    sessionConfig: ['consumer', 'share', 'streams'].includes(type)
      ? `${type}.session.timeout.ms`
      : undefined,
    groupId: subject.groups.length === 1 ? subject.groups[0] : undefined,
    transactionalId: subject.kind === 'Transaction' ? subject.name : undefined,
    partition: record && String(record.partition),
    offset: record && String(record.offset),
    nextOffset: record && String(record.offset + 1),
    ...facts,
    topics: topics.length > 0 ? topics : undefined,
    unreadPartitions: findings.flatMap((each) => each.facts?.unreadPartitions ?? []),
    acls: findings.flatMap((each) => each.facts?.acls ?? []),
    library: libraries.size === 1 ? [...libraries][0] : undefined,
  }
}

function topicsOf({ facts, record, subject }: SubjectFinding): readonly string[] {
  if (facts?.topics !== undefined) return facts.topics
  if (record !== undefined) return [record.topic]
  return subject.kind === 'Topic' ? [subject.name] : []
}

/** Returns the library of each client that a finding may be about. */
function librariesOf(
  { subject, members: memberIds, clientId }: SubjectFinding,
  { history, groups }: Evidence,
): readonly (Library | undefined)[] {
  const { kind, name } = subject
  if (kind === 'Transaction')
    return history.connections.filter((each) => each.transactionalId === name).map(libraryOf)
  if (kind === 'Client')
    return history.connections.filter((each) => each.clientId === name).map(libraryOf)
  const isAffected = (memberId: string, ownClientId: string): boolean =>
    (memberIds?.includes(memberId) ?? true) && (clientId ?? ownClientId) === ownClientId
  if (history.isRecorded || subject.groups.some((id) => history.members.has(id))) {
    return subject.groups
      .flatMap((groupId) => history.members.get(groupId) ?? [])
      .filter(({ memberId, connection }) => isAffected(memberId, connection.clientId))
      .map(libraryOfMember)
  }
  return groups
    .filter(({ groupId }) => subject.groups.includes(groupId))
    .flatMap(({ members }) => members)
    .filter((member) => isAffected(member.memberId, member.clientId))
    .map(libraryOf)
}
