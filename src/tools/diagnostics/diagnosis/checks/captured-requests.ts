// Reports the exchanges that the client history lacks, because they have no valid request or no response.

import { FetchRequest } from '../../../../protocol/schema/fetch.ts'
import { ShareFetchRequest } from '../../../../protocol/schema/share-fetch.ts'
import { formatDuration } from '../../../../util/format.ts'
import type { Exchange } from '../../../capture/exchange.ts'
import { readRequest } from '../../../capture/explain/story/reading.ts'
import { clientNameOf, describeObserved } from '../../../capture/explain/story/story.ts'
import { isFromBroker } from '../../../capture/inter-broker.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { about, clientSubject, finding, type SubjectFinding } from '../rules/finding.ts'
import type { RuleName } from '../rules/rules.ts'
import { ruleOf } from './error-rules.ts'

/** Older requests say nothing about a client's current state. */
export const RECENT_MS = 30_000
/** Maximum number of recent exchanges to scan. */
const MAX_SCANNED = 5000
/** APIs that wait for other members. The group's findings cover them. */
const REBALANCE_APIS: ReadonlySet<string> = new Set(['JoinGroup', 'SyncGroup'])
/** A response is overdue this long after the wait that the request allows. */
const SLOW_MS = 3000
const ANY_SUBJECT = ''

type Context = Pick<Evidence, 'capture' | 'history' | 'hasFault'>

/** Finds missing responses and malformed frames, unless a later attempt succeeded. */
export function* capturedRequests(context: Context): Iterable<SubjectFinding> {
  const { exchanges, nowMs } = context.capture
  const decided = exchanges
    .slice(-MAX_SCANNED)
    .filter(({ content }) => content === 'request')
    .filter((each) =>
      each.outcome === 'waiting' ? isOverdue(each, nowMs) : nowMs - each.atMs <= RECENT_MS,
    )
  for (const each of latestAttempts(decided)) {
    const isInHistory = each.refusal !== undefined && context.history.isRecorded
    if (isInHistory || each.errors.length > 0 || isFromBroker(each)) continue
    const text = describeFailure(each, context)
    if (text === undefined) continue
    const { api, number: exchange } = each
    const clientId = clientNameOf(each)
    const isInjected = context.hasFault?.(api!) === true
    const fault = isInjected ? ` An injected fault is active for ${api}.` : ''
    const links = { exchange, clientId, ...(isInjected && { see: ['faults'] }) }
    yield about(clientSubject(clientId), finding(ruleOfExchange(each), text + fault, links))
  }
}

/** Omits each request that its client followed with one of the same API for the same group or topic. */
function latestAttempts(exchanges: readonly Exchange[]): readonly Exchange[] {
  const laterSubjects = new Map<string, Set<string>>()
  const latest: Exchange[] = []
  for (const each of exchanges.toReversed()) {
    const subjects = each.groups.length > 0 ? each.groups : each.topics
    const later = laterSubjects.getOrInsert(`${each.api} ${clientNameOf(each)}`, new Set())
    // A request without a subject, such as an incremental Fetch, can concern any.
    const isRepeated =
      subjects.length === 0
        ? later.size > 0
        : [ANY_SUBJECT, ...subjects].some((name) => later.has(name))
    if (!isRepeated) latest.push(each)
    for (const name of subjects.length === 0 ? [ANY_SUBJECT] : subjects) later.add(name)
  }
  return latest.reverse()
}

const isMalformed = ({ malformed }: Exchange): boolean =>
  Object.values(malformed).some((each) => each?.severity === 'error')

function ruleOfExchange(exchange: Exchange): RuleName {
  if (exchange.refusalCode !== undefined) return ruleOf({ refusal: exchange.refusalCode })!
  return isMalformed(exchange) ? 'invalid-request' : 'no-response'
}

export function isOverdue(exchange: Exchange, nowMs: number): boolean {
  const { api, atMs, closedMs = nowMs } = exchange
  if (REBALANCE_APIS.has(api!) || closedMs - atMs <= SLOW_MS) return false
  return closedMs - atMs > fetchMaxWaitMs(exchange) + SLOW_MS
}

/** Returns how long the broker may delay a request while waiting for records. */
function fetchMaxWaitMs({ api, version, request, refusal }: Exchange): number {
  // A refused request may have a version that cannot be decoded.
  if (refusal !== undefined) return 0
  if (api === 'Fetch') return readRequest(FetchRequest, version!, request).maxWaitMs
  return api === 'ShareFetch' ? readRequest(ShareFetchRequest, version!, request).maxWaitMs : 0
}

function describeFailure(exchange: Exchange, context: Context): string | undefined {
  const { api, outcome, atMs, refusal } = exchange
  const { capture, history, hasFault } = context
  const age = formatDuration(capture.nowMs - atMs)
  if (outcome === 'waiting') return `The broker has not responded to its ${api} request for ${age}.`
  const { text, causes, tone } = describeObserved(exchange, { topicName: history.topicName })
  // A client that stops closes its connections without waiting for its last Fetch.
  const isLost =
    (outcome === 'silent' && tone === 'bad') ||
    (outcome === 'closed' && (hasFault?.(api!) || isOverdue(exchange, capture.nowMs)))
  if (!isLost && !isMalformed(exchange) && refusal === undefined) return undefined
  return [`${text} (${age} ago).`, ...causes].join(' ')
}
