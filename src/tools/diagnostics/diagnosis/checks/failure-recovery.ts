// Decides whether later requests show that the cause of a failure has ended.

import { ApiKey, type ApiName } from '../../../../protocol/api-keys.ts'
import type { ConnectionHistory } from '../../history/connection-history.ts'
import { type Failure, SERIES_GAP_MS } from '../../history/failures.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { COMMAND_CLIENT_ID, isDefaultClientId } from '../evidence/history-view.ts'
import type { RuleName } from '../rules/rules.ts'
import { isAdminApi, isTransient, ruleOf } from './error-rules.ts'

const CONNECTING: readonly ApiName[] = ['Metadata']
const JOINING: readonly ApiName[] = ['SyncGroup', 'ConsumerGroupHeartbeat']
const TRANSFERRING: readonly ApiName[] = ['Produce', 'Fetch']

/**
 * The rules whose clients cannot be recognized after the remedy, because it changes a name or because they
 * had none. The success of one of these requests shows that a new client works.
 */
const REPLACEMENT_APIS: Readonly<Partial<Record<RuleName, readonly ApiName[]>>> = {
  'authentication-failed': CONNECTING,
  'commit-rejected': ['OffsetCommit'],
  'inconsistent-protocol': JOINING,
  'invalid-request': CONNECTING,
  'invalid-topic': [...TRANSFERRING, 'CreateTopics'],
  'missing-topic': TRANSFERRING,
  'sasl-mechanism': CONNECTING,
  'sasl-not-enabled': CONNECTING,
  'sasl-required': CONNECTING,
  'tls-handshake-failed': CONNECTING,
  'tls-not-enabled': CONNECTING,
  'tls-required': CONNECTING,
  'unsupported-version': TRANSFERRING,
}

export const topicOf = ({ topic }: Failure, { history }: Evidence): string | undefined =>
  topic && history.topicName(topic)

export const topicExists = (failure: Failure, evidence: Evidence): boolean =>
  evidence.metadata.topics.some(({ name }) => name === topicOf(failure, evidence))

export const groupExists = ({ groupId }: Failure, { groups }: Evidence): boolean =>
  groups.some((each) => each.groupId === groupId && each.state !== 'Dead')

/** Whether the broker has recorded that the group of a GROUP_ID_NOT_FOUND exists. */
export const hasOtherGroupType = ({ rejection }: Failure): boolean =>
  rejection?.reason?.kind === 'other'

/** A connection has no client id if its first request is refused. The client's other connections can have one. */
export function namedTwins(
  { connection, error, detail, lastMs }: Failure,
  { history }: Evidence,
): readonly Failure[] {
  if (connection.clientId !== '' || error !== undefined) return []
  return history.failures.filter(
    (other) =>
      other.connection.clientId !== '' &&
      other.connection.address === connection.address &&
      other.detail === detail &&
      Math.abs(other.lastMs - lastMs) < SERIES_GAP_MS,
  )
}

/** Looks for a later success, and stores the result, because the connection that shows it can be evicted. */
export function resolve(failure: Failure, evidence: Evidence): boolean {
  const { api, error } = failure
  const clientIds = [failure, ...namedTwins(failure, evidence)].map(
    ({ connection }) => connection.clientId,
  )
  const isLookup = api === 'Metadata' && error !== undefined && isTransient(error)
  failure.isResolved ||=
    (isLookup && topicExists(failure, evidence)) ||
    hasStartedOver(failure, evidence) ||
    evidence.history.connections.some(
      (other) => clientIds.includes(other.clientId) && hasRecovered(other, failure, evidence),
    )
  return failure.isResolved
}

/** Whether the transaction or the membership in which a request failed has been replaced. */
function hasStartedOver(failure: Failure, evidence: Evidence): boolean {
  const { api, error, transactionalId, groupId = '', lastMs } = failure
  const { connections, members } = evidence.history
  if (error === 'INVALID_TXN_STATE' && transactionalId !== undefined) {
    const producers = connections.filter((each) => each.transactionalId === transactionalId)
    return producers.some(({ succeededMs }) => (succeededMs[ApiKey.InitProducerId] ?? 0) > lastMs)
  }
  if (api !== 'OffsetCommit') return false
  if (error === 'GROUP_ID_NOT_FOUND')
    return !hasOtherGroupType(failure) && groupExists(failure, evidence)
  // A consumer that outlasts the broker's data commits before it joins again.
  const own =
    members.get(groupId)?.filter(({ connection }) => connection === failure.connection) ?? []
  return (
    error === 'UNKNOWN_MEMBER_ID' &&
    own.length > 0 &&
    own.every(({ joinedMs }) => joinedMs > lastMs)
  )
}

/** Whether a connection with the client id of a failure shows that its cause has ended. */
function hasRecovered(other: ConnectionHistory, failure: Failure, evidence: Evidence): boolean {
  const { api, error, lastMs, groupId, connection } = failure
  const rule = ruleOf(failure)
  // The instance that has fenced the client succeeds, and so does a producer's next valid record.
  if (rule === 'producer-fenced') return false
  if (rule === 'duplicate-instance-id') return hasJoinedBesideOthers(other, failure, evidence)
  if (rule === 'unacknowledged-write')
    return other.acks !== 0 && hasUsedTopic(other, failure, evidence)
  if (hasRejoined(other, failure)) return true
  if (failure.topic !== undefined && groupId === undefined && !isAdminApi(api))
    return hasUsedTopic(other, failure, evidence)
  const succeededMs =
    other.succeededMs[ApiKey[api === undefined || api.startsWith('Sasl') ? 'Metadata' : api]] ?? 0
  if (succeededMs <= lastMs) return false
  if (error !== undefined && isTransient(error) && rule !== 'commit-rejected') return true
  // An admin client's later request can be about another object.
  if (other === connection) return !isAdminApi(api)
  const hasOwnId = groupId === undefined && !isDefaultClientId(other.clientId)
  return (hasOwnId || hasSameCoordinatorKey(other, failure)) && other.openedMs > lastMs
}

function hasSameCoordinatorKey(
  other: ConnectionHistory,
  { groupId, transactionalId }: Failure,
): boolean {
  if (groupId !== undefined) return other.groupIds.has(groupId)
  return transactionalId !== undefined && other.transactionalId === transactionalId
}

/** Whether a client that could not find its coordinator, or was removed from its group, uses it again. */
function hasRejoined(other: ConnectionHistory, failure: Failure): boolean {
  const { api, error, connection, lastMs } = failure
  const wasRemoved = error === 'UNKNOWN_MEMBER_ID' && connection.memberIds.size > 0
  if (api !== 'FindCoordinator' && !wasRemoved) return false
  return (
    other.openedMs > lastMs &&
    hasSameCoordinatorKey(other, failure) &&
    hasSucceeded(other, [...JOINING, 'InitProducerId'])
  )
}

/** Whether a new member has joined without replacing the one that won the instance id. */
function hasJoinedBesideOthers(
  other: ConnectionHistory,
  { groupId, lastMs }: Failure,
  { groups }: Evidence,
): boolean {
  const members = groups.find((each) => each.groupId === groupId)?.members ?? []
  return (
    other.openedMs > lastMs &&
    members.length > 1 &&
    members.some(({ memberId }) => other.memberIds.has(memberId))
  )
}

function hasUsedTopic(other: ConnectionHistory, failure: Failure, evidence: Evidence): boolean {
  const { api, lastMs, batch, connection } = failure
  const rule = ruleOf(failure)
  const isTopic = (topic: string): boolean =>
    failure.topic === undefined || evidence.history.topicName(topic) === topicOf(failure, evidence)
  const isRestarted = other.openedMs > lastMs
  // Another user can have the same client id.
  if (rule === 'not-authorized' && other.principal !== connection.principal && !isRestarted)
    return false
  if (
    api !== 'Produce' &&
    other.reads.some((read) => read.succeededMs > lastMs && isTopic(read.topic))
  )
    return true
  const write = [...other.writes].find(
    ([topic, each]) => each.lastMs > lastMs && isTopic(topic),
  )?.[1]
  if (write === undefined || api === 'Fetch') return false
  if (rule === 'record-too-large' && batch !== undefined) {
    // A producer can split a batch, but a single record is lost.
    return isRestarted || batch.records > 1 || write.maxBytes >= batch.bytes
  }
  return isRestarted || (rule !== 'invalid-record' && rule !== 'invalid-timestamp')
}

const hasSucceeded = ({ succeededMs }: ConnectionHistory, apis: readonly ApiName[]): boolean =>
  apis.some((api) => succeededMs[ApiKey[api]] !== undefined)

/** Whether a connection has looked up the failed client's group, or that group is unknown. */
function mayShareGroup(other: ConnectionHistory, failed: ConnectionHistory): boolean {
  const groupIds = [...failed.lookups.groups.keys()]
  return groupIds.length === 0 || groupIds.some((groupId) => other.lookups.groups.has(groupId))
}

/** Whether a failed client has disconnected, and one that may be its corrected version works. */
export function hasReplacement(failure: Failure, { history }: Evidence): boolean {
  const { connection: failed, lastMs } = failure
  const rule = ruleOf(failure)
  if (failed.closedMs === undefined || rule === undefined) return false
  const similar = history.connections.filter(
    ({ clientId, address }) =>
      address === failed.address &&
      (failed.clientId === '' ? clientId !== COMMAND_CLIENT_ID : clientId === failed.clientId),
  )
  const later = similar.filter(({ openedMs }) => openedMs > lastMs)
  if (rule === 'producer-fenced')
    return later.some((each) => hasSucceeded(each, ['InitProducerId']) && each.commits > 0)
  if (isTopicError(failure) && !later.some((each) => mayShareGroup(each, failed))) return false
  // A client that was running before can also open a new connection.
  const runningUntilMs = new Map<string, number>()
  for (const { clientId, openedMs, closedMs = Infinity } of similar) {
    if (openedMs <= lastMs)
      runningUntilMs.set(clientId, Math.max(closedMs, runningUntilMs.get(clientId) ?? 0))
  }
  const isRestarted = ({ clientId, openedMs }: ConnectionHistory): boolean =>
    openedMs >= (runningUntilMs.get(clientId) ?? 0)
  // A producer is no replacement for a consumer.
  const apis = (REPLACEMENT_APIS[rule] ?? []).filter(
    (api) => api !== 'Produce' || !hasSucceeded(failed, ['FindCoordinator']),
  )
  return later.some((each) => hasSucceeded(each, apis) && isRestarted(each))
}

/** Whether a client id, a group or a transactional id distinguishes the replacement of a failed client from other applications. */
export function isRecognizable(failure: Failure, evidence: Evidence): boolean {
  const { clientId, lookups } = failure.connection
  if (!isDefaultClientId(clientId)) return true
  if (ruleOf(failure) === 'producer-fenced') return hasRestartedAlone(failure, evidence)
  return isTopicError(failure) && lookups.groups.size > 0
}

/** Whether a producer has committed with the same transactional id, after all earlier ones had disconnected. */
function hasRestartedAlone({ transactionalId, lastMs }: Failure, { history }: Evidence): boolean {
  if (transactionalId === undefined) return false
  const producers = history.connections.filter((each) => each.transactionalId === transactionalId)
  const earlier = producers.filter(({ openedMs }) => openedMs <= lastMs)
  const endedMs = Math.max(lastMs, ...earlier.map(({ closedMs = Infinity }) => closedMs))
  return producers.some(
    ({ commits, succeededMs }) =>
      commits > 0 && (succeededMs[ApiKey.InitProducerId] ?? 0) > endedMs,
  )
}

function isTopicError(failure: Failure): boolean {
  const rule = ruleOf(failure)
  return rule === 'missing-topic' || rule === 'invalid-topic'
}
