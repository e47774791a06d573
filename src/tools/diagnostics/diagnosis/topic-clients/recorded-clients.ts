// Indexes the client history by topic. `clientRuns` decides which group a fetch belongs to.

import { WorkBudget } from '../../../../env/time/scheduler.ts'
import { listed } from '../../../../util/format.ts'
import type { ClientHistory } from '../../history/client-history.ts'
import { NEVER } from '../../history/read-history.ts'
import type { ClientRun } from '../activity/client-run.ts'
import { clientRuns } from '../activity/client-runs.ts'
import { isGroupCommand } from '../activity/context.ts'
import { COMMAND_CLIENT_ID, clientName, HistoryView, isOpen } from '../evidence/history-view.ts'
import type { HistoryPeriod, TopicReader, TopicWriter } from './model.ts'

/** The number of topics or partitions that are examined before the event loop continues. */
const UNITS_PER_SLICE = 2000

export interface RecordedClients {
  /** By topic name, and then by client. */
  readonly writers: ReadonlyMap<string, ReadonlyMap<string, TopicWriter>>
  /** By topic name, one for each run of a consumer. */
  readonly readers: ReadonlyMap<string, readonly TopicReader[]>
  readonly period: HistoryPeriod
  readonly limitations: readonly string[]
}

/**
 * @param topicName converts a topic id to its name, and returns any other text unchanged
 * @param nowMs the monotonic time on the clock of the histories
 */
export async function recordedClients(
  histories: readonly ClientHistory[],
  topicName: (topic: string) => string,
  nowMs: number,
): Promise<RecordedClients> {
  const history = new HistoryView(histories, topicName)
  const budget = new WorkBudget(UNITS_PER_SLICE)
  return {
    period: periodOf(histories, nowMs),
    limitations: limitationsOf(history),
    writers: await writersByTopic(history, nowMs, budget),
    readers: await readersByTopic(history, budget),
  }
}

function periodOf(histories: readonly ClientHistory[], nowMs: number): HistoryPeriod {
  const evictedMs = Math.max(...histories.flatMap((each) => [...each.evictedMs.values()]))
  if (Number.isFinite(evictedMs))
    return { since: 'eviction', durationMs: Math.round(nowMs - evictedMs) }
  const [oldest] = histories.map(({ origin }) => origin).sort((a, b) => a.atMs - b.atMs)
  return { since: oldest!.event, durationMs: Math.round(nowMs - oldest!.atMs) }
}

function limitationsOf({ connections }: HistoryView): readonly string[] {
  const incomplete = connections.filter(({ isIncomplete }) => isIncomplete)
  if (incomplete.length === 0) return []
  const names = listed([...new Set(incomplete.map(clientName))].sort())
  return [`${names} used more topics or partitions than the history records, and may be missing.`]
}

/** Whether an event concerns a deleted topic with the same name. */
const predatesTopic = (history: HistoryView, topic: string, atMs: number): boolean =>
  history.isCreatedAfter({ topic, partition: 0 }, atMs)

async function writersByTopic(
  history: HistoryView,
  nowMs: number,
  budget: WorkBudget,
): Promise<RecordedClients['writers']> {
  const byTopic = new Map<string, Map<string, TopicWriter>>()
  for (const connection of history.connections) {
    const client = clientName(connection)
    for (const [nameOrId, { lastMs }] of connection.writes) {
      const topic = history.topicName(nameOrId)
      if (predatesTopic(history, topic, lastMs)) continue
      const writers = byTopic.getOrInsertComputed(topic, () => new Map())
      const ageMs = Math.max(0, Math.round(nowMs - lastMs))
      if (ageMs < (writers.get(client)?.ageMs ?? Infinity)) writers.set(client, { client, ageMs })
    }
    await budget.spend(1 + connection.writes.size)
  }
  return byTopic
}

async function readersByTopic(
  history: HistoryView,
  budget: WorkBudget,
): Promise<RecordedClients['readers']> {
  const byTopic = new Map<string, TopicReader[]>()
  for (const run of (await clientRuns(history, budget)).filter(isReader)) {
    const { groupId: group = null, possibleGroups } = run
    const clients = [clientName(run.first)]
    for (const [topic, isActive] of fetchedTopics(run, history)) {
      byTopic.getOrInsert(topic, []).push({ group, clients, possibleGroups, isActive })
    }
    await budget.spend(1 + run.readers.length)
  }
  return byTopic
}

/** Omits the finished commands without a group, because one search would make samsa a reader of every topic. */
function isReader(run: ClientRun): boolean {
  if (run.role !== 'consumer' || isGroupCommand(run)) return false
  return run.first.clientId !== COMMAND_CLIENT_ID || run.groupId !== undefined || run.isConnected
}

/** Returns the topics that a consumer has fetched without an error, and whether it still fetches them. */
function fetchedTopics(run: ClientRun, history: HistoryView): ReadonlyMap<string, boolean> {
  const topics = new Map<string, boolean>()
  for (const { connection, read } of run.readers) {
    const topic = history.topicName(read.topic)
    if (read.succeededMs === NEVER || predatesTopic(history, topic, read.succeededMs)) continue
    topics.set(topic, topics.get(topic) || (read.isFetched && isOpen(connection)))
  }
  // The coordinator reports whether a share consumer is active.
  for (const { acquired } of run.connections) {
    for (const topicId of acquired.keys()) topics.set(history.topicName(topicId), false)
  }
  return topics
}
