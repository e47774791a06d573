// States what each recent client did. The sentences report facts, and never a problem.

import { isMemoryFull } from '../../../../protocol/memory-full.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, formatDuration, listed } from '../../../../util/format.ts'
import { NEVER } from '../../history/read-history.ts'
import { isTransient } from '../checks/error-rules.ts'
import { COMMAND_CLIENT_ID, clientName } from '../evidence/history-view.ts'
import type { ClientRun } from './client-run.ts'
import { topicsOf } from './client-runs.ts'
import { consumerClauses, joinClauses, receivedBy } from './consumer-sentence.ts'
import type { ActivityContext, ObservedClient } from './context.ts'
import type { ClientActivity } from './model.ts'
import { adminApisOf, apisOf, otherSentence } from './other-sentence.ts'
import type { PartitionRead } from './partition-reads.ts'
import {
  describeWrites,
  hasUncertainWrite,
  producerClauses,
  recordsIn,
  writesOf,
} from './producer-sentence.ts'
import type { Clause } from './topic-clauses.ts'

/** Maximum number of described clients, and of lines about the partitions of each. */
export const MAX_CLIENTS = 500
const MAX_DETAILS = 50
/** The cost of one sentence, in the units of the work budget. */
const SENTENCE_UNITS = 50

export interface DescribedClient extends ObservedClient {
  readonly activity: ClientActivity
}

/** Lists the applications that got nothing first, and admin clients and commands last. Otherwise, the newest come first. */
export async function describeClients(
  context: ActivityContext,
): Promise<readonly DescribedClient[]> {
  const all: DescribedClient[] = []
  for (const client of context.clients.filter(isListed).slice(0, MAX_CLIENTS)) {
    all.push({ ...client, activity: await describeClient(client, context) })
    await context.budget.spend(SENTENCE_UNITS + client.reads.length)
  }
  return all.sort((a, b) => rankOf(a.activity) - rankOf(b.activity))
}

function isListed({ run, isIncomplete }: ObservedClient): boolean {
  const isCommand = run.first.clientId === COMMAND_CLIENT_ID
  if (run.role !== 'other') return !isCommand || run.isConnected
  // The connection on which it produced or fetched may have been evicted.
  return !isCommand && (!isIncomplete || run.isConnected)
}

function rankOf({ client, role, records }: ClientActivity): number {
  if (client === COMMAND_CLIENT_ID) return 3
  if (role === 'admin') return 2
  return records === 0 ? 0 : 1
}

async function describeClient(
  client: ObservedClient,
  context: ActivityContext,
): Promise<ClientActivity> {
  const { run, library = null, isIncomplete } = client
  const { history, nowMs } = context.evidence
  const connections = [...run.connections]
  const throttleMs = Math.max(...connections.map(({ maxThrottleMs }) => maxThrottleMs))
  const lastMs = run.isConnected
    ? Math.max(...connections.map((each) => each.lastMs))
    : run.closedMs
  const { mistake } = connections.find((each) => each.mistake && !each.refusalReason) ?? {}
  return {
    client: clientName(run.first),
    library,
    role: run.role === 'other' && adminApisOf(run).length > 0 ? 'admin' : run.role,
    group: run.groupId ?? null,
    possibleGroups: run.role === 'other' ? requestedGroups(run) : run.possibleGroups,
    memberId: run.members.at(-1)?.memberId ?? null,
    transactionalId: run.first.transactionalId || null,
    topics: [...topicsOf(run, history)].sort(),
    records: recordsOf(client, context),
    text: joinClauses([
      ...(await clausesOf(client, context)),
      failureClause(run, context),
      mistake && `it sent a malformed request (${mistake})`,
      throttleMs > 0 && `a quota delayed it by up to ${formatDuration(throttleMs)} per request`,
      isIncomplete && 'its history may be incomplete',
    ]),
    details: detailsOf(client, context),
    isConnected: run.isConnected,
    durationMs: Math.max(0, Math.round(Math.min(run.closedMs, nowMs) - run.openedMs)),
    ageMs: Math.max(0, Math.round(nowMs - lastMs)),
  }
}

const requestedGroups = ({ connections }: ClientRun): readonly string[] => [
  ...new Set([...connections].flatMap(({ lookups }) => [...lookups.groups.keys()])),
]

async function clausesOf(
  client: ObservedClient,
  context: ActivityContext,
): Promise<readonly Clause[]> {
  switch (client.run.role) {
    case 'consumer':
      return consumerClauses(client, context)
    case 'producer':
      return producerClauses(client, context)
    case 'other':
      return [otherSentence(client.run, context)]
  }
}

function recordsOf(client: ObservedClient, context: ActivityContext): number | null {
  const { run, isIncomplete } = client
  if (isIncomplete || run.hasUncertainReaders) return null
  if (run.role !== 'producer') return receivedBy(client)
  const count = recordsIn([...writesOf(run, context).values()].flat())
  return Number.isNaN(count) || hasUncertainWrite(run) ? null : count
}

/** Omits the errors from which clients routinely recover. */
function failureClause(run: ClientRun, { evidence: { history } }: ActivityContext): Clause {
  const texts = history.failures.flatMap(
    ({ connection, api, error, topic, isResolved, detail, refusal }) => {
      if (!run.connections.has(connection) || error === 'OFFSET_OUT_OF_RANGE') return []
      if (refusal === 'incomplete-request') return 'its last request was incomplete'
      if (error === undefined)
        return `the broker closed its connection${detail ? ` (${detail})` : ''}`
      if (isResolved && isTransient(error)) return []
      if (api === 'Produce' && run.role !== 'producer') return []
      return `${api}${topic ? ` for ${history.topicName(topic)}` : ''} failed with ${error}${isMemoryFull(detail) ? `: ${detail}` : ''}`
    },
  )
  return texts.length > 0 && listed([...new Set(texts)])
}

function detailsOf({ run, reads }: ObservedClient, context: ActivityContext): readonly string[] {
  const writes = run.role === 'producer' ? [...writesOf(run, context)] : []
  const apis = apisOf(run)
  const { topics: subscription = [] } = run.join ?? {}
  const omitted = reads.length - MAX_DETAILS
  return [
    `${counted(run.connections.size, 'connection')} from ${run.first.address}; requests: ${apis.join(', ') || 'none'}`,
    subscription.length > 0 && `subscription: ${subscription.join(', ')}`,
    ...reads.slice(0, MAX_DETAILS).map(describePartition),
    omitted > 0 && `and ${counted(omitted, 'more partition')}`,
    ...writes.map(([topic, own]) => describeWrites(topic, own, context)),
  ].filter((line) => line !== false)
}

function describePartition(read: PartitionRead): string {
  const { startOffset, received, last, groupOffset, now } = read
  const facts = [
    startOffset !== NEVER && `start offset ${startOffset}`,
    `received ${counted(received, 'record')}`,
    `position ${last.read.nextOffset}`,
    groupOffset?.committed !== undefined && `committed ${groupOffset.committed}`,
    now && `log start ${now.logStartOffset}, end ${now.highWatermark}`,
  ]
  return `${partitionName(read)}: ${facts.filter(Boolean).join(', ')}`
}
