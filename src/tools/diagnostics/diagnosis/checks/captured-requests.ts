import { nearestName } from '../../../../metadata/config/nearest-name.ts'
import { formatDuration, listText } from '../../../../util/format.ts'
import type { Exchange } from '../../../capture/exchange.ts'
import type { Background } from '../../../capture/explain/story/sentence.ts'
import { describeObserved } from '../../../capture/explain/story/story.ts'
import { isExpectedError } from '../../../capture/routine.ts'
import type { Evidence } from '../evidence/evidence.ts'
import type { TopicStates } from '../evidence/topic-state.ts'
import {
  about,
  clientSubject,
  type Finding,
  finding,
  type SubjectFinding,
} from '../rules/finding.ts'
import type { RuleName } from '../rules/rules.ts'
import { ruleOf } from './error-rules.ts'
import {
  fetchMaxWaitMs,
  latestAttempts,
  type RecentClient,
  recentClients,
} from './recent-clients.ts'

/** APIs that wait for other members. The group's findings cover them. */
const REBALANCE_APIS: ReadonlySet<string> = new Set(['JoinGroup', 'SyncGroup'])
/** A response is overdue this long after the wait that the request allows. */
const SLOW_MS = 3000

/** State needed to explain an error. */
export interface ErrorContext {
  readonly topics: TopicStates
  readonly background: Background
  readonly nowMs: number
  /** Whether the client history reports error responses and closed connections. */
  readonly hasHistory?: boolean
  /** Returns whether an injected fault has fired for this API. */
  readonly hasFault: (api: string) => boolean
}

/** Finds missing responses and malformed requests, and also errors if no client history has them. */
export function* capturedRequests({
  capture,
  topics,
  history,
  hasFault = () => false,
}: Evidence): Iterable<SubjectFinding> {
  const { exchanges, nowMs } = capture
  const context = {
    topics,
    nowMs,
    hasFault,
    background: { topicName: history.topicName },
    hasHistory: history.isRecorded,
  }
  for (const client of recentClients(exchanges, nowMs).clients.values()) {
    for (const found of failedRequestFindings(client, context)) {
      yield about(clientSubject(client.name), { ...found, clientId: client.name })
    }
  }
}

/** Reports requests that failed or got no response, unless a later attempt succeeded. */
export function failedRequestFindings(
  client: RecentClient,
  context: ErrorContext,
): readonly Finding[] {
  const decided = client.exchanges.filter(
    (each) => each.outcome !== 'waiting' || isOverdue(each, context.nowMs),
  )
  return latestAttempts(decided).flatMap((each) => {
    if (isResolvedLookup(each, context)) return []
    if (context.hasHistory && (each.errors.length > 0 || each.refusal !== undefined)) return []
    const found = describeFailure(each, context)
    if (found === undefined) return []
    const { api, number: exchange } = each
    const rule = ruleOfExchange(each)
    if (!context.hasFault(api!)) return [finding(rule, found, { exchange })]
    const text = `${found} An injected fault is active for ${api}.`
    return [finding(rule, text, { exchange, see: ['faults'] })]
  })
}

const errorRules = ({ api, errors }: Exchange): readonly RuleName[] =>
  errors
    .filter((error) => !isExpectedError(api!, error))
    .flatMap((error) => ruleOf({ api: api!, error }) ?? [])

const isMalformed = ({ malformed }: Exchange): boolean =>
  Object.values(malformed).some((each) => each?.severity === 'error')

function ruleOfExchange(exchange: Exchange): RuleName {
  if (exchange.refusal !== undefined) return ruleOf({ refusal: exchange.refusalCode })!
  if (isMalformed(exchange)) return 'invalid-request'
  return errorRules(exchange)[0] ?? 'no-response'
}

/** Clients such as Kafka Streams look up a topic before they create it. */
const isResolvedLookup = (
  { api, errors, topics: named }: Exchange,
  { topics, background, hasFault }: ErrorContext,
): boolean =>
  (api === 'Metadata' || api === 'DescribeTopicPartitions') &&
  !hasFault(api) &&
  String(errors) === 'UNKNOWN_TOPIC_OR_PARTITION' &&
  named.every((topic) => topics.has(background.topicName(topic)))

export function isOverdue(exchange: Exchange, nowMs: number): boolean {
  const { api, atMs, closedMs = nowMs } = exchange
  return !REBALANCE_APIS.has(api!) && closedMs - atMs > fetchMaxWaitMs(exchange) + SLOW_MS
}

function describeFailure(exchange: Exchange, context: ErrorContext): string | undefined {
  const { api, outcome, atMs, refusal } = exchange
  const { text, causes, tone } = describeObserved(exchange, context.background)
  const age = formatDuration(context.nowMs - atMs)
  if (outcome === 'waiting') return `The broker has not responded to its ${api} request for ${age}.`
  // A client that stops closes its connections without waiting for its last Fetch.
  const isLost =
    (outcome === 'silent' && tone === 'bad') ||
    (outcome === 'closed' && (context.hasFault(api!) || isOverdue(exchange, context.nowMs)))
  const hasFailed = tone === 'bad' && errorRules(exchange).length > 0
  if (!isLost && !hasFailed && !isMalformed(exchange) && refusal === undefined) return undefined
  return [
    `${text} (${age} ago).`,
    ...causes,
    ...suggestTopic(exchange, context),
    ...leaders(exchange, context),
  ].join(' ')
}

/** Names the actual leaders after a NOT_LEADER_OR_FOLLOWER error. */
function leaders({ errors, topics: named, connection }: Exchange, context: ErrorContext) {
  if (!errors.includes('NOT_LEADER_OR_FOLLOWER')) return []
  const others = named
    .flatMap((topic) => context.topics.get(context.background.topicName(topic)) ?? [])
    .filter(({ leader }) => leader !== connection.broker)
    .map(
      ({ topic, partition, leader }) =>
        `the leader of \`${topic}-${partition}\` is broker ${leader}`,
    )
  if (others.length === 0) return []
  return [`The request went to broker ${connection.broker}; ${listText(others)}.`]
}

/** Names an existing topic that is similar to an unknown one. */
function suggestTopic(
  { errors, topics: named }: Exchange,
  { topics }: ErrorContext,
): readonly string[] {
  if (!errors.includes('UNKNOWN_TOPIC_OR_PARTITION')) return []
  const similar = named.flatMap((name) =>
    topics.has(name) ? [] : (nearestName(name, topics.keys()) ?? []),
  )
  return similar.length === 0 ? [] : [`The similar topic \`${similar[0]}\` exists.`]
}
