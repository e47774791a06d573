import type { CaptureGap, CaptureWindow, Exchange } from '../../capture/exchange.ts'
import type { Background } from '../../capture/explain/story/sentence.ts'
import { describeExchange, type ExchangeDescription } from '../../capture/explain/story/story.ts'
import { isBrokerClientId } from '../../capture/inter-broker.ts'
import type { DescribedClient } from '../../diagnostics/diagnosis/activity/activity.ts'
import { type ActivityLine, mergeActivity } from '../../diagnostics/diagnosis/activity/model.ts'
import { RECENT_MS } from '../../diagnostics/diagnosis/checks/captured-requests.ts'
import { diagnoseIdleConsumer } from '../../diagnostics/diagnosis/checks/idle-consumer.ts'
import { AbortedPartitions } from '../../diagnostics/diagnosis/evidence/topic-state.ts'
import {
  type TransactionsOverview,
  transactionsOverview,
} from '../../diagnostics/diagnosis/evidence/transactions.ts'
import {
  type Diagnosis,
  findingsOf,
  type Observation,
} from '../../diagnostics/diagnosis/report/diagnose.ts'
import { isProblem } from '../../diagnostics/diagnosis/report/problems.ts'
import { bySeverity, type Finding } from '../../diagnostics/diagnosis/rules/finding.ts'
import { type ClientColumns, columnsOf } from './columns.ts'
import { type ClientRow, clientRows, connectionsOf, STANDALONE, UNATTRIBUTED } from './rows.ts'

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
  /** The client IDs with which brokers recently sent requests. */
  readonly brokers: readonly string[]
  /** The gaps in the capture that affect this overview. */
  readonly gaps: readonly CaptureGap[]
  /** Whether a group coordinator is unreachable, so that groups may be missing. */
  readonly isCoordinatorMissing: boolean
  /** Whether the list is truncated. */
  readonly isCut: boolean
}

export interface ClientsInput extends Observation {
  readonly gaps: readonly CaptureGap[]
  readonly background: Background
}

interface ClusterSnapshot extends ClientsInput {
  /** The captured exchanges, by connection id. */
  readonly captured: ReadonlyMap<string, readonly Exchange[]>
  /** The evidence of the problems that are not about a group, by client id. */
  readonly failures: ReadonlyMap<string | undefined, readonly Finding[]>
  /** Fetched on first use. */
  readonly transactions: () => Promise<TransactionsOverview>
}

/** Summarizes each client's activity and diagnoses why it receives no records. */
export class ClientsView {
  readonly #aborted = new AbortedPartitions()

  async overview(input: ClientsInput): Promise<ClientsOverview> {
    const { diagnosis, evidence } = input
    const { capture, groups, isCoordinatorMissing } = evidence
    const snapshot = takeSnapshot(input)
    const failing = new Set(snapshot.failures.keys())
    const all = clientRows(input.clients, groups, failing).toSorted(
      (a, b) => Number(failing.has(b.name)) - Number(failing.has(a.name)),
    )
    const rows = all.slice(0, MAX_CLIENTS)
    const clients = await Promise.all(rows.map((row) => this.#summarize(row, snapshot)))
    const shown = new Set(rows.flatMap((row) => row.clients))
    return {
      ...diagnosis,
      clients: clients.sort((a, b) => Number(b.hasProblem) - Number(a.hasProblem)),
      otherClients: sentencesOf(input.clients.filter((each) => !shown.has(each))),
      brokers: brokerClientIds(capture),
      gaps: input.gaps.filter(({ toMs }) => capture.nowMs - toMs < RECENT_MS),
      isCoordinatorMissing,
      isCut: all.length > MAX_CLIENTS,
    }
  }

  /** Explains why the sender of a Fetch receives no records. */
  async whyEmpty({ connection }: Exchange, input: ClientsInput): Promise<readonly Finding[]> {
    const sender = input.clients.find(({ run }) =>
      run.readers.some((reader) => reader.connection.id === connection.id),
    )
    return sender === undefined ? [] : this.#whyIdle(sender, takeSnapshot(input))
  }

  async #summarize(row: ClientRow, snapshot: ClusterSnapshot): Promise<ClientSummary> {
    const { name, label } = row
    const exchanges = connectionsOf(row)
      .flatMap(({ id }) => snapshot.captured.get(id) ?? [])
      .sort((a, b) => a.number - b.number)
    const significant = lastSignificant(exchanges)
    const groups = groupIdsOf(row)
    const membership = groups.flatMap((groupId) => findingsAbout(row, groupId, snapshot))
    const failures = (snapshot.failures.get(name) ?? []).filter(
      ({ exchange }) => label === null || exchanges.some(({ number }) => number === exchange),
    )
    const all = [...new Set([...failures, ...membership, ...ownNotes(row, snapshot)])]
    // Notes about missing records are misleading while requests fail.
    const isFailing = all.some(({ tone }) => tone === 'bad')
    const problems = isFailing ? all.filter(isProblem) : all
    const readers = isFailing ? [] : row.clients.filter(({ run }) => run.isConnected)
    const idle = (await Promise.all(readers.map((each) => this.#whyIdle(each, snapshot)))).flat()
    const findings = [
      ...problems.filter(({ rule }) => idle.every((each) => each.rule !== rule)),
      ...new Map(idle.map((each) => [each.text, each])).values(),
    ].sort(bySeverity)
    const isCovered =
      findings.some(({ exchange }) => exchange === significant?.number) ||
      (findings.length > 0 && HOUSEKEEPING_APIS.has(significant?.api ?? ''))
    // A finding about the whole group does not show which member is at fault.
    const isOwn = (each: Finding): boolean => (each.members ?? each.clientId) !== undefined
    return {
      name,
      label,
      ...columnsOf(row, snapshot.evidence),
      hasProblem: problems.some((each) => isProblem(each) && isOwn(each)),
      hasNote: problems.some((each) => !isProblem(each) && isOwn(each)),
      sentences: sentencesOf(row.clients),
      filter: exchanges.length === 0 ? null : filterOf(row),
      groups,
      story:
        significant === undefined || isCovered
          ? null
          : describeExchange(significant, snapshot.background),
      exchange: significant?.number ?? null,
      findings,
    }
  }

  async #whyIdle(
    { run, reads }: DescribedClient,
    { evidence: { brokers, topics, groups }, transactions }: ClusterSnapshot,
  ): Promise<readonly Finding[]> {
    // Its group decides whether a position is at the end on purpose.
    if (run.possibleGroups.length > 0) return []
    const current = reads.filter(({ now, last }) => now !== undefined && last.read.isFetched)
    const isCommittedOnly = current.some(({ last }) => last.connection.isReadCommitted)
    const partitions = current.map(({ now, last: { read }, startOffset, startKind }) => {
      const hasReceived = read.fetchOffset > startOffset
      const isStart = !hasReceived && startKind === 'end'
      return Object.assign({ fetchOffset: read.fetchOffset, hasReceived, isStart }, now)
    })
    const filtered = isCommittedOnly ? partitions : []
    const isHeld = filtered.some((at) => at.lastStableOffset < at.highWatermark)
    const ended = filtered.filter((at) => at.fetchOffset >= at.highWatermark)
    const areAborted = await Promise.all(ended.map((at) => this.#aborted.has(brokers, at)))
    const aborted = ended.filter((_, i) => areAborted[i])
    const heldBack = isHeld ? (await transactions()).heldBack : []
    const own = groups.filter(({ groupId }) => groupId === run.groupId)
    return diagnoseIdleConsumer(
      { partitions, isCommittedOnly, groups: own },
      { topics, heldBack, aborted },
    )
  }
}

const sentencesOf = (clients: readonly DescribedClient[]): readonly ActivityLine[] =>
  mergeActivity(clients.map(({ activity }) => activity))

/** The history omits the requests between brokers. */
function brokerClientIds({ exchanges, nowMs }: CaptureWindow): readonly string[] {
  const recent = exchanges.filter(({ atMs }) => nowMs - atMs < RECENT_MS)
  return [...new Set(recent.map(({ clientId }) => clientId ?? ''))].filter(isBrokerClientId).sort()
}

/** Returns the notes whose subject is the client, and not a group. */
function ownNotes({ name, label }: ClientRow, { diagnosis }: ClusterSnapshot): readonly Finding[] {
  if (label !== null && label !== STANDALONE) return []
  return diagnosis.notes
    .filter((note) => note.kind === 'Client' && note.name === name)
    .flatMap(({ findings }) => findings)
}

const groupIdsOf = ({ members, clients }: ClientRow): readonly string[] => [
  ...new Set(
    [...members, ...clients.map(({ run }) => run)].flatMap(({ groupId }) => groupId ?? []),
  ),
]

function findingsAbout(
  { name, label, members, clients }: ClientRow,
  groupId: string,
  { diagnosis, evidence }: ClusterSnapshot,
): readonly Finding[] {
  // A client loses its member id when its session expires.
  const former =
    label === null
      ? (evidence.history.members.get(groupId) ?? []).filter(
          (each) => each.connection.clientId === name,
        )
      : clients.flatMap(({ run }) => run.members)
  const own = new Set([...members, ...former].map(({ memberId }) => memberId))
  return findingsOf(diagnosis, groupId).filter(
    (each) => (each.members?.some((id) => own.has(id)) ?? true) && (each.clientId ?? name) === name,
  )
}

function takeSnapshot(input: ClientsInput): ClusterSnapshot {
  const { brokers, capture } = input.evidence
  let pending: Promise<TransactionsOverview> | undefined
  const transactions = () => {
    pending ??= transactionsOverview(brokers)
    return pending
  }
  const findings = input.diagnosis.problems
    .filter(({ kind }) => kind !== 'Group')
    .flatMap((problem) => problem.findings)
  return {
    ...input,
    transactions,
    captured: Map.groupBy(capture.exchanges, ({ connection }) => connection.id),
    failures: Map.groupBy(findings, ({ clientId }) => clientId),
  }
}

const DATA_APIS: ReadonlySet<string> = new Set(['Fetch', 'Produce', 'ShareFetch'])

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

function filterOf(row: ClientRow): string {
  const connections = connectionsOf(row)
  const { clientId } = connections[0]!
  const isWholeId = row.label === null || row.label === UNATTRIBUTED
  if (clientId !== '' && isWholeId) return `client:"${clientId}"`
  return `connection:${connections.map(({ port }) => port).join(',')}`
}
