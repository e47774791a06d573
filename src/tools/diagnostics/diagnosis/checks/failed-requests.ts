// Decides which of the recent failures are problems.

import { nearestName } from '../../../../metadata/config/nearest-name.ts'
import { ApiKey, apiName } from '../../../../protocol/api-keys.ts'
import { ZERO_UUID } from '../../../../protocol/codec/index.ts'
import { isMemoryFull } from '../../../../protocol/memory-full.ts'
import { describeReason } from '../../../../protocol/rejection.ts'
import { aclName } from '../../../../security/acl/acl-codes.ts'
import { counted, listed } from '../../../../util/format.ts'
import { SESSION_ERRORS } from '../../../capture/routine.ts'
import { errorReferences } from '../../../protocol-reference/errors.ts'
import type { ConnectionHistory } from '../../history/connection-history.ts'
import { type Failure, SERIES_GAP_MS } from '../../history/failures.ts'
import { ago, type Evidence, PROBLEM_MS } from '../evidence/evidence.ts'
import {
  COMMAND_CLIENT_ID,
  clientName,
  isDefaultClientId,
  isOpen,
} from '../evidence/history-view.ts'
import { libraryOf } from '../evidence/libraries.ts'
import { isMisspelling } from '../evidence/spelling.ts'
import { namesById, requestedTopics, unusedTopics } from '../evidence/topic-ids.ts'
import {
  about,
  finding,
  possiblyFixed,
  type Subject,
  type SubjectFinding,
} from '../rules/finding.ts'
import type { RemedyFacts } from '../rules/remedies/remedy.ts'
import type { RuleName } from '../rules/rules.ts'
import { isAdminApi, isExpectedByCommand, isTransient, ruleOf } from './error-rules.ts'
import {
  groupExists,
  hasOtherGroupType,
  hasReplacement,
  isRecognizable,
  namedTwins,
  resolve,
  topicExists,
  topicOf,
} from './failure-recovery.ts'
import { deniedResource, missingAcls } from './missing-acls.ts'
import {
  adviceForReason,
  DISABLED_PROTOCOL,
  ENDED_EPOCH,
  FORMER_LEADER_EPOCH,
  REPEATED_NONCE,
  UNKNOWN_ID,
  UNRELEASED_INSTANCE,
} from './rejection-advice.ts'

/** A transient error is a problem once it has recurred for this time, in ms. */
export const PERSISTENT_MS = 5000
/** Time in ms in which a client reacts to an error, for example by creating a topic. */
export const REACTION_MS = 2000
/** Fewer attempts can come from a client that only checks for a topic, or that exits. */
const MIN_ATTEMPTS = 3
const RECORDED_CAUSE = 'The broker rejected the request for the reason that the evidence names.'
const REPLACED = 'A later client from that address works, which can be the same application.'
const UNRECOGNIZED = `A later client from that address works, but it can be another application. The problem ends ${PROBLEM_MS / 60_000} minutes after the last failure.`

export interface ListedFailure {
  /** The client id, or `at ADDRESS`. */
  readonly client: string
  /** Null if the connection failed outside a request. */
  readonly api: string | null
  /** Null if the broker closed the connection. */
  readonly error: string | null
  /** Such as `topic orders`. */
  readonly resource: string | null
  readonly detail: string | null
  readonly count: number
  /** The time since the last occurrence. */
  readonly ageMs: number
  readonly isConnected: boolean
  /** Whether a later request has succeeded. */
  readonly isResolved: boolean
}

export function listFailures(evidence: Evidence): readonly ListedFailure[] {
  return evidence.history.failures.flatMap((failure) => {
    const { connection, api = null, error = null, count, lastMs, sinceMs } = failure
    if (isExpectedByCommand(connection.clientId, api, error)) return []
    const isResolved = resolve(failure, evidence)
    // Most clients get such errors at their start, while topics and coordinators are created.
    if (isResolved && error !== null && isTransient(error) && lastMs - sinceMs < PERSISTENT_MS)
      return []
    return {
      client: clientName(connection),
      api,
      error,
      resource: resourceOf(failure, evidence) ?? null,
      detail: deletedTopicText(failure, evidence) ?? detailOf(failure) ?? null,
      count,
      ageMs: Math.max(0, Math.round(evidence.nowMs - lastMs)),
      isConnected: isOpen(connection),
      isResolved,
    }
  })
}

export function* failedRequests(evidence: Evidence): Iterable<SubjectFinding> {
  for (const failure of evidence.history.failures) {
    const { api, error, connection, lastMs } = failure
    const isInjected =
      api !== undefined &&
      evidence.hasFault?.(api, { clientId: connection.clientId, error }) === true
    const rule = isInjected ? 'failed-request' : ruleIn(failure, evidence)
    const isRecent =
      evidence.nowMs - lastMs < PROBLEM_MS || (api === 'Produce' && isOpen(connection))
    if (rule === undefined || !isRecent || connection.clientId === COMMAND_CLIENT_ID) continue
    if (namedTwins(failure, evidence).some(({ isResolved }) => !isResolved)) continue
    if (resolve(failure, evidence) || !(isInjected || isConclusive(rule, failure, evidence)))
      continue
    const hint = isInjected
      ? ` An injected fault is active for ${api}.`
      : hintFor(rule, failure, evidence)
    const exchange = evidence.capture.exchanges.findLast(
      (each) =>
        each.api === api && each.clientId === connection.clientId && each.errors.includes(error!),
    )
    const links = {
      clientId: connection.clientId,
      exchange: exchange?.number,
      ...(isInjected && { see: ['faults'] }),
    }
    const found = finding(rule, `${describe(failure, evidence)}${hint}`, links)
    const problem = {
      ...about(subjectOf(rule, failure, evidence), found),
      advice: adviceFor(rule, failure, evidence),
      facts: factsFor(rule, failure, evidence),
    }
    if (!hasReplacement(failure, evidence)) yield problem
    else if (isRecognizable(failure, evidence)) yield possiblyFixed(problem, REPLACED)
    else yield { ...problem, text: `${problem.text} ${UNRECOGNIZED}` }
  }
}

function ruleIn(failure: Failure, evidence: Evidence): RuleName | undefined {
  const rule = ruleOf(failure)
  const { mistake, connection } = failure
  if (mistake !== undefined) return 'invalid-request'
  // `pendingOffsets` reports the transaction.
  if (failure.rejection?.reason?.kind === 'pending-offset') return undefined
  // `controllerClients` reports a client that requests the APIs of a broker there.
  if (rule === 'unsupported-version' && connection.controllerPort !== undefined) return undefined
  // The same error code reports a group of another type.
  if (rule === 'lost-group' && (hasOtherGroupType(failure) || groupExists(failure, evidence)))
    return 'failed-request'
  if (rule === 'recreated-topic') return ruleForUnknownId(failure, evidence)
  const isNewerEpoch = failure.error === 'UNKNOWN_LEADER_EPOCH' && topicExists(failure, evidence)
  if (isNewerEpoch && evidence.history.wasDeleted(topicOf(failure, evidence)!))
    return 'recreated-topic'
  const { kind = 'not-authorized' } = failure.rejection?.reason ?? {}
  if (rule === 'not-authorized' && kind !== 'not-authorized' && !failure.denial)
    return 'failed-request'
  // The same error code reports an unknown partition.
  return rule === 'missing-topic' && topicExists(failure, evidence) ? 'failed-request' : rule
}

function ruleForUnknownId(failure: Failure, evidence: Evidence): RuleName {
  const { topic = '' } = failure
  if (topic === ZERO_UUID) return 'failed-request'
  const exists = topicExists(failure, evidence)
  if (evidence.history.isFormerId(topic)) return exists ? 'recreated-topic' : 'missing-topic'
  const hasNames = requestedTopics(connectionsOf(failure, evidence)).length > 0
  return hasNames && !exists ? 'recreated-topic' : 'failed-request'
}

/** Whether a failure is more than a step from which the client is about to recover. */
function isConclusive(rule: RuleName, failure: Failure, evidence: Evidence): boolean {
  const { error, sinceMs, lastMs, api } = failure
  const { nowMs } = evidence
  const hasReacted = nowMs - sinceMs >= REACTION_MS
  switch (rule) {
    case 'missing-topic':
      return hasReacted && needsTopic(failure, evidence)
    case 'recreated-topic':
      if (error === 'UNKNOWN_LEADER_EPOCH') break
      return keepsFormerId(failure, evidence)
    case 'offset-out-of-range':
      // The next Fetch is recorded when its long poll ends.
      return nowMs - sinceMs >= PERSISTENT_MS + REACTION_MS
    case 'commit-rejected':
    case 'lost-group':
    case 'not-enough-replicas':
    case 'out-of-order-sequence':
    case 'unacknowledged-write':
      return hasReacted
    case 'tls-handshake-failed':
      return failure.refusal !== 'tls-handshake-abandoned' || isRetried(failure)
    case 'no-coordinator':
      return lastMs - sinceMs >= PERSISTENT_MS
  }
  // A correct client opens a new session after the first error.
  if (SESSION_ERRORS.includes(error!)) return hasReacted && failure.streak >= MIN_ATTEMPTS
  // An acknowledgement also fails after a leader change or an expired lock, and the next fetch succeeds.
  if (error === 'INVALID_RECORD_STATE') return hasReacted
  if (error === undefined || !isTransient(error)) return true
  if (api === 'Produce') return nowMs - sinceMs >= PERSISTENT_MS
  return lastMs - sinceMs >= PERSISTENT_MS && nowMs - lastMs < SERIES_GAP_MS
}

const isRetried = ({ count, isRetry }: Failure): boolean => isRetry && count >= MIN_ATTEMPTS

/** Whether a client still uses an old id, although it has had time to look up the new one. */
function keepsFormerId(failure: Failure, evidence: Evidence): boolean {
  const { api, connection, firstMs, lastMs } = failure
  if (api !== 'Produce' && evidence.nowMs - lastMs >= SERIES_GAP_MS) return false
  // franz-go never adopts a new id, and its producer stops sending requests.
  const deadlineMs = libraryOf(connection) === 'franz-go' ? Infinity : lastMs - PERSISTENT_MS
  const existed = (topic: string): boolean =>
    evidence.topics.has(topic) &&
    !evidence.history.isCreatedAfter({ topic, partition: 0 }, deadlineMs)
  return firstMs <= deadlineMs && possibleTopics(failure, evidence).some(existed)
}

const hasUnnamedId = (failure: Failure, evidence: Evidence): boolean =>
  failure.error === 'UNKNOWN_TOPIC_ID' && topicOf(failure, evidence) === failure.topic

/** Returns the name of a failure's topic, or the names that its unknown id can have had. */
function possibleTopics(failure: Failure, evidence: Evidence): readonly string[] {
  const topic = topicOf(failure, evidence)
  if (hasUnnamedId(failure, evidence))
    return unusedTopics(connectionsOf(failure, evidence), namesById(evidence.metadata))
  return topic === undefined ? [] : [topic]
}

const connectionsOf = ({ connection }: Failure, { history }: Evidence): ConnectionHistory[] =>
  history.connections.filter(({ clientId }) => clientId === connection.clientId)

/** Distinguishes a producer or consumer of a missing topic from a client that checks for it. */
function needsTopic(failure: Failure, evidence: Evidence): boolean {
  const { api, connection } = failure
  const topic = topicOf(failure, evidence) ?? ''
  if (api === 'Produce' || [...evidence.topics.keys()].some((name) => isMisspelling(topic, name)))
    return true
  // Clients keep refreshing the metadata of a topic that has been deleted.
  if (evidence.history.wasDeletedByClient(topic) || failure.error === 'UNKNOWN_TOPIC_ID')
    return false
  const own = isDefaultClientId(connection.clientId)
    ? [connection]
    : connectionsOf(failure, evidence)
  const apis = own.flatMap(({ succeededApiKeys }) => succeededApiKeys.map((key) => apiName(key)))
  if (apis.some(isAdminApi)) return false
  return apis.includes('FindCoordinator') || isRetried(failure)
}

function subjectOf(rule: RuleName, failure: Failure, evidence: Evidence): Subject {
  const { groupId, transactionalId, connection } = failure
  const topic = topicOf(failure, evidence)
  const groups = groupId === undefined ? subscribedGroups(failure, evidence) : [groupId]
  const client: Subject = { kind: 'Client', name: clientName(connection), groups }
  if (rule === 'no-coordinator') return { kind: 'Cluster', name: '', groups }
  if (rule === 'not-authorized') return client
  if (rule === 'recreated-topic' && hasUnnamedId(failure, evidence)) return client
  const isAboutTopic = rule === 'missing-topic' || rule === 'recreated-topic'
  if (isAboutTopic && topic !== undefined) return { kind: 'Topic', name: topic, groups }
  if (transactionalId !== undefined) return { kind: 'Transaction', name: transactionalId, groups }
  if (groupId !== undefined) return { kind: 'Group', name: groupId, groups }
  return topic === undefined ? client : { kind: 'Topic', name: topic, groups }
}

/** Returns the groups for which a client may have sent a request about a topic. */
function subscribedGroups(failure: Failure, evidence: Evidence): readonly string[] {
  if (failure.api === 'Produce') return []
  const { clientId } = failure.connection
  const topics = possibleTopics(failure, evidence)
  const subscribed = evidence.groups.filter(({ members }) =>
    members.some(
      (each) =>
        each.clientId === clientId && topics.some((topic) => each.subscription.includes(topic)),
    ),
  )
  const lost = evidence.history.failures.filter(
    (each) => each.connection.clientId === clientId && ruleIn(each, evidence) === 'lost-group',
  )
  return [...subscribed, ...lost].map(({ groupId }) => groupId!)
}

function resourceOf(failure: Failure, evidence: Evidence): string | undefined {
  const { groupId, transactionalId, topic, denial, error = '' } = failure
  if (denial !== undefined) return deniedResource(denial)
  if (transactionalId && ruleOf(failure) === 'producer-fenced')
    return `transactional id ${transactionalId}`
  if (groupId !== undefined && !error.includes('TOPIC')) return `group ${groupId}`
  if (topic !== undefined && !error.startsWith('TRANSACTIONAL_ID'))
    return `topic ${topicOf(failure, evidence)}`
  return transactionalId && `transactional id ${transactionalId}`
}

/** Explains a topic id whose deletion a broker has recorded. */
function deletedTopicText(failure: Failure, evidence: Evidence): string | undefined {
  const { error, topic: id = '' } = failure
  if (error !== 'UNKNOWN_TOPIC_ID' || !evidence.history.isDeletedId(id)) return undefined
  const current = evidence.metadata.topics.find(({ name }) => name === topicOf(failure, evidence))
  return `the topic with the id ${id} was deleted${current ? `, and created again with the id ${current.topicId}` : ''}`
}

function detailOf({
  error,
  detail,
  batch,
  principal,
  hasRepeatedNonce,
  rejection,
  mistake,
  denial,
}: Failure): string | undefined {
  if (mistake !== undefined) return mistake.replace(/\.$/, '')
  if (hasRepeatedNonce) return 'the client repeats its nonce'
  if (error === 'MESSAGE_TOO_LARGE' && batch && rejection?.reason?.kind !== 'expansion-too-large')
    return `${counted(batch.records, 'record')} in ${batch.bytes} bytes`
  // The text of the failure already has the topic, and a denial follows below.
  const isRedundant =
    rejection?.reason?.kind === 'unknown-topic' || denial !== undefined || isMemoryFull(detail)
  if (rejection?.reason && !(isRedundant && error !== undefined)) {
    const parts = [detail, describeReason(rejection.reason), rejection.mistake]
    return parts
      .filter((part) => part !== undefined)
      .join('; ')
      .replace(/\.$/, '')
  }
  if (denial) return `${principal} is denied ${aclName('operation', denial.operation)}`
  if (principal && error?.endsWith('AUTHORIZATION_FAILED')) return `the principal is ${principal}`
  return detail?.replace(/\.$/, '')
}

function describe(failure: Failure, evidence: Evidence): string {
  const { api, error, connection, count, lastMs } = failure
  const resource = resourceOf(failure, evidence)
  const detail = detailOf(failure)
  const client = `client ${clientName(connection)}${resource ? ` for ${resource}` : ''}`
  const closing =
    failure.refusal === 'incomplete-request'
      ? 'An incomplete request ended the connection'
      : 'The broker closed the connection'
  const event =
    error === undefined ? `${closing} of ${client}` : `${api} from ${client} failed with ${error}`
  const when = `${count > 1 ? `${count} times, last ` : ''}${ago(evidence, lastMs)}`
  return `${event} (${when})${detail ? `: ${detail}` : ''}.`
}

function hintFor(rule: RuleName, failure: Failure, evidence: Evidence): string {
  const topic = topicOf(failure, evidence)
  if (rule === 'recreated-topic' && hasUnnamedId(failure, evidence))
    return ` It has not used the current id of ${listed(possibleTopics(failure, evidence))}.`
  if (failure.error !== 'UNKNOWN_TOPIC_OR_PARTITION' || topic === undefined) return ''
  if (rule !== 'missing-topic') return ''
  const names = [...evidence.topics.keys()]
  const similar = names.find((name) => isMisspelling(topic, name)) ?? nearestName(topic, names)
  return similar === undefined ? '' : ` The similar topic \`${similar}\` exists.`
}

function adviceFor(
  rule: RuleName,
  failure: Failure,
  { history }: Evidence,
): SubjectFinding['advice'] {
  const { api, error, hasRepeatedNonce, rejection, producer, lastMs } = failure
  if (hasRepeatedNonce) return REPEATED_NONCE
  if (error === undefined) return undefined
  if (error === 'UNRELEASED_INSTANCE_ID') return UNRELEASED_INSTANCE
  if (api === 'ConsumerGroupHeartbeat' && error === 'UNSUPPORTED_VERSION') return DISABLED_PROTOCOL
  if (rule === 'recreated-topic' && error === 'UNKNOWN_LEADER_EPOCH') return FORMER_LEADER_EPOCH
  if (rule === 'recreated-topic' && !history.isDeletedId(failure.topic ?? '')) return UNKNOWN_ID
  // After a timeout, the producer aborts with the epoch that has just failed.
  const hasEndedEarlier = ({ endedProducer, succeededMs }: ConnectionHistory): boolean =>
    endedProducer === producer && succeededMs[ApiKey.EndTxn]! <= lastMs
  if (rule === 'producer-fenced' && history.connections.some(hasEndedEarlier)) return ENDED_EPOCH
  const advice = rejection?.reason && adviceForReason(rejection.reason)
  if (rule !== 'failed-request') return advice
  // Kafka uses many error codes for several causes, so their general meaning can contradict the reason.
  const meaning = rejection?.reason ? RECORDED_CAUSE : errorReferences[error]?.meaning
  const cause = isMemoryFull(failure.detail) ? failure.detail : meaning
  return { title: `Request failed with ${error}`, ...(cause && { cause }), ...advice }
}

function factsFor(rule: RuleName, failure: Failure, evidence: Evidence): RemedyFacts {
  const { batch, connection } = failure
  const library = libraryOf(connection)
  if (rule === 'not-authorized') {
    const hasDeclaredAcls = evidence.histories?.some((each) => each.hasDeclaredAcls)
    return { library, acls: missingAcls(failure), hasDeclaredAcls }
  }
  if (rule !== 'record-too-large' || batch === undefined) return { library }
  return { library, configValue: String(2 ** Math.ceil(Math.log2(batch.bytes))) }
}
