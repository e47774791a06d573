import type { CaptureGap, Exchange } from '../../capture/exchange.ts'
import type { Background } from '../../capture/explain/story/sentence.ts'
import {
  clientNameOf,
  describeExchange,
  type ExchangeDescription,
} from '../../capture/explain/story/story.ts'
import { attribute, possibleSenders, rivalsOf } from '../../diagnostics/attribution.ts'
import type { ActivityLine } from '../../diagnostics/diagnosis/activity/model.ts'
import {
  type ClusterState,
  diagnoseIdleConsumer,
} from '../../diagnostics/diagnosis/checks/idle-consumer.ts'
import {
  fetchPositions,
  isCommittedOnly,
  lastFetches,
  lastGroups,
  RECENT_MS,
  type RecentClient,
  recentClients,
} from '../../diagnostics/diagnosis/checks/recent-clients.ts'
import type { Evidence } from '../../diagnostics/diagnosis/evidence/evidence.ts'
import type { GroupDetail } from '../../diagnostics/diagnosis/evidence/group-detail.ts'
import { assignedMembers } from '../../diagnostics/diagnosis/evidence/group-traffic.ts'
import {
  endOf,
  type HistoryView,
  isOpen,
} from '../../diagnostics/diagnosis/evidence/history-view.ts'
import { AbortedPartitions } from '../../diagnostics/diagnosis/evidence/topic-state.ts'
import {
  type TransactionsOverview,
  transactionsOverview,
} from '../../diagnostics/diagnosis/evidence/transactions.ts'
import { type Diagnosis, findingsOf } from '../../diagnostics/diagnosis/report/diagnose.ts'
import { isProblem } from '../../diagnostics/diagnosis/report/problems.ts'
import { bySeverity, type Finding } from '../../diagnostics/diagnosis/rules/finding.ts'
import { type ClientColumns, columnsOf, DATA_APIS } from './columns.ts'
import { type ClientInstance, instancesOf, STANDALONE, UNATTRIBUTED } from './instances.ts'
import { isWithoutGroup, sentencesFor } from './sentences.ts'

/** Maximum number of clients listed. Those with failed requests have priority. */
const MAX_CLIENTS = 200

export interface ClientSummary extends ClientColumns {
  /** The client ID, or the address if it has none. */
  readonly name: string
  /** Distinguishes clients that share an ID, as in `in billing`; otherwise null. */
  readonly label: string | null
  readonly hasProblem: boolean
  readonly hasNote: boolean
  /** The same sentences as in `samsa doctor`. */
  readonly sentences: readonly ActivityLine[]
  /** Inspector filter for the client's requests; null if none were captured. */
  readonly filter: string | null
  /** IDs of the groups that the client belongs to or recently left. */
  readonly groups: readonly string[]
  /** Summary of the latest significant request; null if the findings already cover it. */
  readonly story: ExchangeDescription | null
  /** Number of that request. */
  readonly exchange: number | null
  /** Observations about the client, most severe first. */
  readonly findings: readonly Finding[]
}

export interface ClientsOverview extends Diagnosis {
  /** Those with a problem first, then by name. */
  readonly clients: readonly ClientSummary[]
  /** The recent clients that have no row. */
  readonly otherClients: readonly ActivityLine[]
  /** The client IDs with which brokers and controllers recently sent requests. */
  readonly brokers: readonly string[]
  /** The gaps in the capture that affect this overview. */
  readonly gaps: readonly CaptureGap[]
  /** Whether a group coordinator is unreachable, so that groups may be missing. */
  readonly isCoordinatorMissing: boolean
  /** Whether the list is truncated. */
  readonly isCut: boolean
}

export interface ClientsInput extends Evidence {
  readonly diagnosis: Diagnosis
  readonly gaps: readonly CaptureGap[]
  readonly background: Background
}

interface ClusterSnapshot extends ClientsInput {
  /** All captured exchanges since the last gap, by client name. */
  readonly captured: ReadonlyMap<string, readonly Exchange[]>
  /** Fetched on first use. */
  readonly transactions: () => Promise<TransactionsOverview>
}

interface GroupWithFindings extends GroupDetail {
  readonly findings: readonly Finding[]
}

interface ListedClient extends ClientInstance {
  readonly failures: readonly Finding[]
}

/** Summarizes each client's activity and diagnoses why it receives no records. */
export class ClientsView {
  readonly #aborted = new AbortedPartitions()

  async overview(input: ClientsInput): Promise<ClientsOverview> {
    const { capture, diagnosis, isCoordinatorMissing } = input
    const snapshot = takeSnapshot(input)
    const { clients: recent, brokers } = recentClients(capture.exchanges, capture.nowMs)
    const groups = input.groups.map((group) => ({
      ...group,
      findings: findingsOf(diagnosis, group.groupId),
    }))
    const all = listClients(recent, snapshot)
    const rows = all.slice(0, MAX_CLIENTS)
    const { byRow, others: otherClients } = sentencesFor(rows, diagnosis.activity)
    const clients = await Promise.all(
      rows.map((each) => this.#summarize(each, byRow.get(each) ?? [], groups, snapshot)),
    )
    clients.sort((a, b) => Number(b.hasProblem) - Number(a.hasProblem))
    const gaps = input.gaps.filter(({ toMs }) => capture.nowMs - toMs < RECENT_MS)
    const isCut = all.length > MAX_CLIENTS
    return { ...diagnosis, clients, otherClients, brokers, gaps, isCoordinatorMissing, isCut }
  }

  /** Explains why one Fetch returned no records or is still waiting. */
  async whyEmpty(fetch: Exchange, input: ClientsInput): Promise<readonly Finding[]> {
    const snapshot = takeSnapshot(input)
    const own = snapshot.groups.filter(({ members }) =>
      members.some((each) => each.clientId === fetch.clientId),
    )
    const earlier = input.capture.exchanges.filter(
      ({ clientId, number }) => clientId === fetch.clientId && number <= fetch.number,
    )
    return this.#diagnoseEmptyFetch([fetch], earlier, own, snapshot)
  }

  async #summarize(
    client: ListedClient,
    sentences: readonly ActivityLine[],
    allGroups: readonly GroupWithFindings[],
    snapshot: ClusterSnapshot,
  ): Promise<ClientSummary> {
    const { name, label, exchanges } = client
    const significant = lastSignificant(exchanges)
    const groups = groupsOf(client, allGroups, snapshot.history)
    const membership = groups.flatMap((group) => findingsAbout(client, group, snapshot.history))
    const all = [...new Set([...client.failures, ...membership, ...ownNotes(client, snapshot)])]
    // Notes about missing records are misleading while requests fail.
    const isFailing = all.some(({ tone }) => tone === 'bad')
    const problems = isFailing ? all.filter(isProblem) : all
    // The explanation of an empty Fetch depends on its group.
    const fetches =
      label === UNATTRIBUTED
        ? lastFetches(client).filter((each) => isStandalone(each, snapshot))
        : lastFetches(client)
    const emptyFetchFindings =
      isFailing || fetches.length === 0
        ? []
        : await this.#diagnoseEmptyFetch(fetches, historyOf(client, snapshot), groups, snapshot)
    const others = problems.filter(({ rule }) =>
      emptyFetchFindings.every((each) => each.rule !== rule),
    )
    const findings = [...others, ...emptyFetchFindings].sort(bySeverity)
    const isCovered =
      findings.some(({ exchange }) => exchange === significant?.number) ||
      (findings.length > 0 && HOUSEKEEPING_APIS.has(significant?.api ?? ''))
    return {
      name,
      label,
      ...columnsOf(client, groups, snapshot),
      // A finding about the whole group does not show which member is at fault.
      hasProblem: problems.some(
        (each) =>
          isProblem(each) &&
          ((each.members ?? each.clientId) !== undefined || !membership.includes(each)),
      ),
      hasNote: problems.some(
        (each) => !isProblem(each) && (each.members ?? each.clientId) !== undefined,
      ),
      sentences,
      filter: exchanges.length === 0 ? null : filterOf(client),
      groups: groups.map(({ groupId }) => groupId),
      story:
        significant === undefined || isCovered
          ? null
          : describeExchange(significant, snapshot.background),
      exchange: significant?.number ?? null,
      findings,
    }
  }

  /** Diagnoses each connection separately if several consumers read a partition with one client id. */
  async #diagnoseEmptyFetch(
    fetches: readonly Exchange[],
    earlier: readonly Exchange[],
    groups: readonly GroupDetail[],
    snapshot: ClusterSnapshot,
  ): Promise<readonly Finding[]> {
    const open = snapshot.traffic.readers.filter((each) => !each.fetches[0]!.connection.isClosed)
    const own = fetches.flatMap((fetch) =>
      open.filter((each) => each.fetches.includes(fetch)).map((reader) => ({ fetch, reader })),
    )
    if (own.every(({ reader }) => rivalsOf(reader, open).length === 0)) {
      const current = own.length > 0 ? own.map(({ fetch }) => fetch) : fetches
      return this.#diagnoseReader(current, earlier, groups, snapshot)
    }
    const members = groups.flatMap(assignedMembers)
    const found = own.map(({ fetch, reader }) => {
      const sender = attribute(reader, open, members).certain
      return this.#diagnoseReader(
        [fetch],
        earlier.filter(({ connection }) => connection.id === fetch.connection.id),
        groups.filter(({ groupId }) => groupId === sender?.groupId),
        snapshot,
      )
    })
    return [...new Map((await Promise.all(found)).flat().map((each) => [each.text, each])).values()]
  }

  async #diagnoseReader(
    fetches: readonly Exchange[],
    earlier: readonly Exchange[],
    groups: readonly GroupDetail[],
    { brokers, background, topics, transactions }: ClusterSnapshot,
  ): Promise<readonly Finding[]> {
    const committedOnly = fetches.some(isCommittedOnly)
    const partitions = fetchPositions(fetches, earlier, background) ?? []
    const all = partitions.flatMap((at) => {
      const now = topics.get(at.topic)?.find(({ partition }) => partition === at.partition)
      return now === undefined ? [] : [{ ...at, ...now }]
    })
    const isHeld = committedOnly && all.some((at) => at.lastStableOffset < at.highWatermark)
    const ended = all.filter((at) => at.fetchOffset >= at.highWatermark)
    const [held, aborted] = await Promise.all([
      isHeld ? transactions() : undefined,
      Promise.all(
        ended.map(async (at) =>
          committedOnly && (await this.#aborted.has(brokers, at)) ? [at] : [],
        ),
      ),
    ])
    const supply: ClusterState = {
      topics,
      heldBack: held?.heldBack ?? [],
      aborted: aborted.flat(),
    }
    return diagnoseIdleConsumer({ partitions, isCommittedOnly: committedOnly, groups }, supply)
  }
}

/** Lists the members and the senders of recent requests, those with failures first. */
function listClients(
  recent: ReadonlyMap<string, RecentClient>,
  snapshot: ClusterSnapshot,
): readonly ListedClient[] {
  const { groups, traffic, background, history, diagnosis } = snapshot
  const members = Map.groupBy(groups.flatMap(assignedMembers), ({ clientId }) => clientId)
  const readers = traffic.readers.filter(({ fetches }) => !fetches[0]!.connection.isClosed)
  const connected = history.connections.filter(isOpen).flatMap(({ clientId }) => clientId || [])
  const evidence = diagnosis.problems
    .filter(({ kind }) => kind !== 'Group')
    .flatMap(({ findings }) => findings)
  const standalone = new Set(
    diagnosis.activity
      .filter((each) => each.isConnected && isWithoutGroup(each))
      .map(({ client }) => client),
  )
  const names = [...new Set([...recent.keys(), ...members.keys(), ...connected])].sort()
  const all = names.flatMap((name) => {
    const client = recent.get(name) ?? { name, clientId: name, exchanges: [] }
    const failures = evidence.filter(({ clientId }) => clientId === name)
    const attribution = {
      members: members.get(name) ?? [],
      readers,
      hasStandalone: standalone.has(name),
      topicName: background.topicName,
    }
    return instancesOf(client, attribution).map((each) => ({
      ...each,
      failures: failures.filter(
        ({ exchange }) =>
          each.label === null || each.exchanges.some(({ number }) => number === exchange),
      ),
    }))
  })
  return all.sort((a, b) => Math.sign(b.failures.length) - Math.sign(a.failures.length))
}

/** Returns the notes whose subject is the client, and not a group. */
function ownNotes(
  { name, label }: ClientInstance,
  { diagnosis }: ClusterSnapshot,
): readonly Finding[] {
  if (label !== null && label !== STANDALONE) return []
  return diagnosis.notes
    .filter((note) => note.kind === 'Client' && note.name === name)
    .flatMap(({ findings }) => findings)
}

function groupsOf(
  client: ClientInstance,
  all: readonly GroupWithFindings[],
  history: HistoryView,
): readonly GroupWithFindings[] {
  if (client.label !== null) return all.filter(({ groupId }) => groupId === client.groupId)
  const last = lastGroups(client)
  return all.filter(
    ({ groupId, members }) =>
      members.some(({ clientId }) => clientId === client.name) ||
      last.includes(groupId) ||
      // A client whose session has expired may have sent no request since the capture started.
      history.members
        .get(groupId)
        ?.some((each) => each.connection.clientId === client.name && endOf(each) === Infinity),
  )
}

function findingsAbout(
  { name, label, memberId }: ClientInstance,
  group: GroupWithFindings,
  history: HistoryView,
): readonly Finding[] {
  const own = group.members
    .filter((each) => (label === null ? each.clientId === name : each.memberId === memberId))
    .map((each) => each.memberId)
  // A client loses its member id when its session expires.
  const connection = history.member(group.groupId, memberId ?? null)?.connection
  for (const former of history.members.get(group.groupId) ?? []) {
    if (group.members.some((each) => each.memberId === former.memberId)) continue
    const isOwn =
      memberId === undefined
        ? former.connection.clientId === name
        : former.connection === connection
    if (isOwn) own.push(former.memberId)
  }
  return group.findings.filter(
    ({ members, clientId }) =>
      (members?.some((id) => own.includes(id)) ?? true) && (clientId ?? name) === name,
  )
}

/** Whether a Fetch is from a consumer that is still connected and cannot be a group member. */
function isStandalone(fetch: Exchange, { traffic, groups }: ClusterSnapshot): boolean {
  const reader = traffic.readers.find(({ fetches }) => fetches.includes(fetch))
  if (reader === undefined || fetch.connection.isClosed) return false
  return possibleSenders(reader, groups.flatMap(assignedMembers)).length === 0
}

/** Returns the earlier requests that can show where a consumer started. */
function historyOf(
  { name, label, exchanges }: ClientInstance,
  { captured }: ClusterSnapshot,
): readonly Exchange[] {
  const all = captured.get(name)!
  if (label === null) return all
  const own = new Set(exchanges.map(({ connection }) => connection.id))
  return all.filter((each) => own.has(each.connection.id) || each.api === 'ListOffsets')
}

function takeSnapshot(input: ClientsInput): ClusterSnapshot {
  let pending: Promise<TransactionsOverview> | undefined
  const transactions = () => {
    pending ??= transactionsOverview(input.brokers)
    return pending
  }
  return { ...input, transactions, captured: Map.groupBy(input.capture.exchanges, clientNameOf) }
}

/** Returns the latest significant request, preferring produce and fetch to heartbeats and metadata. */
const lastSignificant = (exchanges: readonly Exchange[]): Exchange | undefined =>
  exchanges.findLast(({ api, outcome }) => DATA_APIS.has(api!) && outcome !== 'waiting') ??
  exchanges.findLast(({ api }) => !HOUSEKEEPING_APIS.has(api!)) ??
  exchanges.at(-1)

const HOUSEKEEPING_APIS: ReadonlySet<string> = new Set([
  'ApiVersions',
  'ConsumerGroupHeartbeat',
  'FindCoordinator',
  'Heartbeat',
  'Metadata',
  'ShareGroupHeartbeat',
])

function filterOf({ clientId, label, exchanges }: ClientInstance): string {
  const isWholeId = label === null || label === UNATTRIBUTED
  if (clientId !== undefined && isWholeId) return `client:"${clientId}"`
  const ports = new Set(exchanges.map(({ connection }) => connection.clientPort))
  return `connection:${[...ports].join(',')}`
}
