// Combines connections into runs of clients. A client id is not enough for that: default clients
// share one, and a restarted client keeps its own.

import type { WorkBudget } from '../../../../env/time/scheduler.ts'
import { ApiKey } from '../../../../protocol/api-keys.ts'
import type { ConnectionHistory } from '../../history/connection-history.ts'
import { clientName, type HistoryView } from '../evidence/history-view.ts'
import { libraryOf } from '../evidence/libraries.ts'
import { ClientRun, closedMsOf } from './client-run.ts'
import { consumerRuns } from './consumer-runs.ts'

/** Time in ms in which a client replaces a connection with the next, or closes all of them. */
const HANDOVER_MS = 500
/** Time in ms in which a consumer connects to the coordinator that it has looked up. */
const COORDINATOR_MS = 5000
const BOOTSTRAP_APIS: ReadonlySet<number> = new Set([
  ApiKey.ApiVersions,
  ApiKey.Metadata,
  ApiKey.SaslAuthenticate,
  ApiKey.SaslHandshake,
])

export async function clientRuns(
  history: HistoryView,
  budget: WorkBudget,
): Promise<readonly ClientRun[]> {
  const members = Map.groupBy([...history.members.values()].flat(), ({ connection }) =>
    clientName(connection),
  )
  const oldestFirst = history.connections.toSorted((a, b) => a.openedMs - b.openedMs)
  const all: ClientRun[] = []
  for (const [name, connections] of Map.groupBy(oldestFirst, clientName)) {
    const runs = [
      ...(await consumerRuns(connections, members.get(name) ?? [], history, budget)),
      ...(await producerRuns(connections, budget)),
    ]
    await addRemaining(connections, runs, history, budget)
    all.push(...runs)
  }
  return all
}

async function producerRuns(
  connections: readonly ConnectionHistory[],
  budget: WorkBudget,
): Promise<readonly ClientRun[]> {
  const runs: ClientRun[] = []
  for (const connection of connections) {
    if (!connection.hasProduced && !connection.transactionalId) continue
    const known = runs.findLast(
      (run) => run.overlaps(connection) && isSameProducer(connection, run),
    )
    if (known === undefined) runs.push(new ClientRun('producer', connection))
    else known.add(connection)
    await budget.spend(runs.length)
  }
  return runs
}

/** A producer writes to each broker on one connection. */
function isSameProducer(connection: ConnectionHistory, { first, connections }: ClientRun): boolean {
  const { transactionalId, hasProduced, broker, writes } = connection
  const isSame =
    transactionalId || first.transactionalId
      ? transactionalId === first.transactionalId
      : broker !== first.broker && [...writes.keys()].some((topic) => first.writes.has(topic))
  if (!isSame || !hasProduced) return isSame
  return ![...connections].some((each) => each.hasProduced && each.broker === broker)
}

/** Adds the connections that neither produced nor fetched, such as those for bootstrapping. */
async function addRemaining(
  connections: readonly ConnectionHistory[],
  runs: ClientRun[],
  history: HistoryView,
  budget: WorkBudget,
): Promise<void> {
  const used = new Set(runs.flatMap((run) => [...run.connections]))
  const topics = new Map(runs.map((run) => [run, topicsOf(run, history)]))
  // A connection leads to a later one, whose run is then known.
  for (const connection of connections.filter((each) => !used.has(each)).reverse()) {
    const distance = ({ openedMs }: ClientRun): number => Math.abs(openedMs - connection.openedMs)
    const [nearest] = runs
      .filter((run) => accompanies(connection, run) && fits(connection, run, topics.get(run)!))
      .sort((a, b) => distance(a) - distance(b))
    const run = nearest ?? new ClientRun('other', connection)
    if (nearest === undefined) runs.push(run)
    if (run.openedMs - closedMsOf(connection) <= COORDINATOR_MS) run.addHelper(connection)
    else run.hasBootstrap = true
    if (run.role === 'other') topics.set(run, topicsOf(run, history))
    await budget.spend(runs.length)
  }
}

/** Whether a connection was open when a run started, or is within the run's lifetime. */
function accompanies(connection: ConnectionHistory, run: ClientRun): boolean {
  const closedMs = closedMsOf(connection)
  if (connection.openedMs > run.closedMs || run.openedMs - closedMs > maxGapMs(connection, run))
    return false
  if (isEarlierClient(connection, run)) return false
  // A producer can close an idle connection, and keep the one for its metadata.
  if (connection.openedMs <= run.openedMs + HANDOVER_MS)
    return run.role === 'producer' || closedMs <= run.closedMs + HANDOVER_MS
  // kafka-go looks up each leader on a new connection.
  const isLookupFor = ({ openedMs }: ConnectionHistory): boolean =>
    openedMs >= connection.openedMs && Math.abs(openedMs - closedMs) <= HANDOVER_MS
  if ([...run.connections].some(isLookupFor)) return true
  const { lookups } = connection
  // Otherwise, it can be a producer that sends nothing to the topic of a running client.
  return lookups.topics.size === 0 || lookups.listed.size + lookups.groups.size > 0
}

/** A producer with an open connection would have requested its topics there, instead of bootstrapping again. */
const isEarlierClient = (connection: ConnectionHistory, run: ClientRun): boolean =>
  run.role === 'producer' &&
  run.hasBootstrap &&
  connection.lookups.topics.size === 0 &&
  !connection.lookups.hasListedAllTopics &&
  connection.openedMs < run.openedMs - HANDOVER_MS &&
  closedMsOf(connection) >= run.closedMs

/** Returns the longest time between the end of a bootstrap connection and the start of its run. */
function maxGapMs({ lookups, address, succeededMs }: ConnectionHistory, run: ClientRun): number {
  if (run.role === 'other' || address !== run.first.address) return HANDOVER_MS
  if (lookups.groups.has(run.groupId!)) return COORDINATOR_MS
  const hasOnlyFoundBrokers =
    lookups.topics.size === 0 &&
    !lookups.hasListedAllTopics &&
    succeededMs[ApiKey.Metadata] !== undefined &&
    succeededMs.every((_, key) => BOOTSTRAP_APIS.has(key))
  if (!hasOnlyFoundBrokers || run.hasBootstrap) return HANDOVER_MS
  if (run.role === 'consumer') return COORDINATOR_MS
  // aiokafka then has no connection until its first record.
  const mayConnectLate = (libraryOf(run.first) ?? 'aiokafka') === 'aiokafka'
  return mayConnectLate ? Number.POSITIVE_INFINITY : HANDOVER_MS
}

/** Whether the requests of a connection are consistent with a run. */
function fits(connection: ConnectionHistory, run: ClientRun, topics: ReadonlySet<string>): boolean {
  const { lookups, succeededMs } = connection
  const { role, groupId, possibleGroups } = run
  if (role === 'consumer' && succeededMs[ApiKey.InitProducerId] !== undefined) return false
  if (role === 'producer' && lookups.groups.size > 0 && !run.first.transactionalId) return false
  if (possibleGroups.length > 0) return false
  const groups = groupId === undefined ? [...run.first.lookups.groups.keys()] : [groupId]
  if (groups.length > 0 && lookups.groups.size > 0)
    return groups.some((id) => lookups.groups.has(id))
  if (lookups.topics.size === 0) return true
  if (topics.size === 0) return run.join?.topics === undefined
  for (const topic of lookups.topics) if (topics.has(topic)) return true
  return false
}

/** Returns the topics that a client has used or requested. */
export function topicsOf(run: ClientRun, { topicName }: HistoryView): ReadonlySet<string> {
  const topics = new Set(run.join?.topics)
  for (const { read } of run.readers) topics.add(topicName(read.topic))
  for (const { topic } of run.members.at(-1)?.assignment ?? []) topics.add(topicName(topic))
  if (topics.size > 0) return topics
  for (const { writes, lookups, acquired } of run.connections) {
    for (const topic of [...writes.keys(), ...acquired.keys(), ...lookups.topics])
      topics.add(topicName(topic))
  }
  return topics
}
