import { ApiKey } from '../../../protocol/api-keys.ts'
import { hasVersion } from '../../../protocol/codec/message.ts'
import { ProduceRequest } from '../../../protocol/schema/produce.ts'
import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import type { Capture } from '../../capture/capture.ts'
import { readRequest } from '../../capture/explain/story/reading.ts'
import type { Background } from '../../capture/explain/story/sentence.ts'
import { describeObserved } from '../../capture/explain/story/story.ts'
import {
  type AssignedMember,
  attribute,
  type FetchingConnection,
  rivalsOf,
} from '../../diagnostics/attribution.ts'
import { HistoryView, isOpen } from '../../diagnostics/diagnosis/evidence/history-view.ts'
import type { ConnectionHistory } from '../../diagnostics/history/connection-history.ts'
import type { ConsoleContext } from '../context.ts'
import { type Boxes, classify, type Flow, requestOf } from './flows.ts'
import type { DiagramClient, DiagramRequest } from './model.ts'
import { RecentMap } from './recent-map.ts'

/** Maximum number of exchanges that one update decodes, for each connection and API, and in total. */
const MAX_PER_SERIES = 6
const MAX_PER_UPDATE = 300
const MAX_FLOWS = 200
const MAX_LISTED = 30
const MAX_CONNECTIONS = 200
const MAX_PARTITIONS = 2000
/** Time in ms for which a client is drawn after its last request. */
const VISIBLE_MS = { producer: 120_000, consumer: 10_000 }
/** Half-life in ms of a topic's activity. */
const HALF_LIFE_MS = 10_000
const COMMITS = [ApiKey.OffsetCommit, ApiKey.TxnOffsetCommit]
/** The repeated requests of group members, which are drawn for each connection. */
const MEMBER_APIS = /Fetch$|Heartbeat$|^OffsetCommit$/

/** The current use of one client connection. */
interface Usage extends FetchingConnection {
  readonly connection: ConnectionHistory
  /** The fetch offsets, by partition name. */
  readonly offsets: ReadonlyMap<string, number>
  readonly fetchedTopics: ReadonlySet<string>
  sender?: AssignedMember | undefined
  isStandalone?: boolean
  /** Whether its partitions have more readers than owners with its client id. */
  isSurplus?: boolean
}

/** Takes the clients and their positions from the history, and the latest requests from the capture. */
export class Traffic {
  readonly #flows = new RecentMap<string, Flow>(MAX_FLOWS)
  readonly #summaries = new WeakMap<Flow, NonNullable<DiagramRequest['summary']>>()
  /** By connection id. */
  #connections = new Map<string, Usage>()
  /** By `TOPIC:` and by `TOPIC:PARTITION`. */
  readonly #activity = new RecentMap<string, { score: number; atMs: number }>(2 * MAX_PARTITIONS)
  /** The client ids that have been group members. Their last fetches outlast the membership. */
  readonly #members = new RecentMap<string, number>(MAX_CONNECTIONS)
  /** Each member's assignment, and the time at which it was first seen. */
  #assignments = new Map<string, { readonly names: string; readonly sinceMs: number }>()
  #revision = 0
  private readonly capture: Capture
  private readonly context: ConsoleContext

  constructor(context: ConsoleContext) {
    this.context = context
    this.capture = context.recording.capture
  }

  /** The time on the clock of the histories. */
  get #nowMs(): number {
    return this.context.recording.clock.monotonicMs()
  }

  /** Reads the history, and the exchanges that changed since the last call. */
  update(background: Background): void {
    const { topicName } = background
    const recent = new HistoryView(this.context.histories(), topicName).connections
      .filter(({ lastMs }) => this.#nowMs - lastMs < VISIBLE_MS.producer)
      .sort((a, b) => b.lastMs - a.lastMs)
      .slice(0, MAX_CONNECTIONS)
    this.#connections = new Map(recent.map((each) => [each.id, usageOf(each, topicName)]))
    const lastGap = this.capture.gaps.at(-1)?.after ?? 0
    const changed = this.capture.exchanges.filter(
      (each) => each.number > lastGap && each.revision > this.#revision && each.api !== undefined,
    )
    this.#revision = this.capture.revision
    const series = [
      ...Map.groupBy(changed, ({ connection, api }) => `${connection.id}/${api}`).values(),
    ]
    const sample = series
      .flatMap((each) => each.slice(-MAX_PER_SERIES))
      .sort((a, b) => a.revision - b.revision)
    for (const exchange of sample.slice(-MAX_PER_UPDATE)) {
      const flow = classify(exchange, background)
      const sender =
        flow.kind === 'client' && MEMBER_APIS.test(exchange.api!)
          ? exchange.connection.id
          : exchange.clientId
      const key = [sender, exchange.connection.broker, exchange.api].join()
      // A pending request is routine until its response shows otherwise.
      if (this.#flows.get(key)?.exchange === exchange) this.#flows.delete(key)
      this.#flows.set(flow.isRoutine ? key : `${key}/${flow.topics[0]}/${exchange.groups[0]}`, flow)
      if (flow.kind === 'client') this.#countActivity(flow, background)
    }
  }

  /** Returns the number of recent requests that moved a topic's or partition's records, weighted by age. */
  activityOf(topic: string, partition?: number): number {
    const found = this.#activity.get(`${topic}:${partition ?? ''}`)
    return found ? found.score * 2 ** ((found.atMs - this.capture.nowMs()) / HALF_LIFE_MS) : 0
  }

  get groupIds(): ReadonlySet<string> {
    return new Set([...this.#connections.values()].flatMap(({ groupIds }) => [...groupIds]))
  }

  /** Attributes the connections to the current members of the groups. */
  attribute(groups: Boxes['groups'], partitions: readonly TopicPartition[]): void {
    const nowMs = this.#nowMs
    const drawn = partitions.map(partitionName)
    const members = groups.flatMap(({ groupId, state, members }) =>
      members.map(({ memberId, clientId, assignment }) => {
        const partitions = new Set(assignment.map(partitionName))
        const names = [...partitions].join()
        const known = this.#assignments.get(memberId)
        const sinceMs = known?.names === names && state === 'Stable' ? known.sinceMs : nowMs
        this.#members.set(clientId, nowMs)
        return { groupId, memberId, clientId, partitions, names, sinceMs }
      }),
    )
    this.#assignments = new Map(members.map((each) => [each.memberId, each]))
    for (const [clientId, all] of Map.groupBy(
      [...this.#connections.values()],
      (each) => each.clientId,
    )) {
      const named = members.filter((each) => each.clientId === clientId)
      const changedMs = Math.max(...named.map(({ sinceMs }) => sinceMs))
      const open = all.filter(({ connection }) => isOpen(connection))
      // An earlier Fetch can be the last one of a partition's previous owner.
      const current = open.filter(
        ({ connection }) => named.length > 0 && connection.fetchedMs > changedMs,
      )
      for (const usage of all) {
        const isCurrent = current.includes(usage)
        const competing = isCurrent && named.length > 1 ? current : open
        const { certain, possible } = attribute(usage, competing, named)
        usage.sender = certain
        usage.isStandalone = isCurrent && possible.length === 0
        const rivals = isCurrent ? rivalsOf(usage, current) : []
        usage.isSurplus =
          isCurrent &&
          drawn.some((name) => {
            const hasIt = ({ partitions }: Usage | AssignedMember) => partitions.has(name)
            return hasIt(usage) && rivals.filter(hasIt).length >= named.filter(hasIt).length
          })
      }
    }
  }

  /** Lists the recent producers and the consumers outside the groups, most recent first. */
  clients(topics: readonly string[], { topicName }: Background): DiagramClient[] {
    const all: DiagramClient[] = []
    for (const { connection, fetchedTopics, isSurplus } of this.#connections.values()) {
      const { clientId, writes, acks, fetchedMs } = connection
      const written = [...writes].filter(([topic]) => topics.includes(topicName(topic)))
      const writtenMs = Math.max(...written.map(([, { lastMs }]) => lastMs))
      const wasMember = fetchedMs - (this.#members.get(clientId) ?? -Infinity) < VISIBLE_MS.consumer
      const activeMs = Math.max(fetchedMs, connection.succeededMs[ApiKey.Fetch] ?? -Infinity)
      all.push({ clientId, role: 'producer', acks, atMs: writtenMs })
      if ((isSurplus || !wasMember) && topics.some((topic) => fetchedTopics.has(topic)))
        all.push({ clientId, role: 'consumer', atMs: activeMs })
    }
    const visible = all
      .filter(({ role, atMs }) => this.#nowMs - atMs < VISIBLE_MS[role])
      .sort((a, b) => b.atMs - a.atMs)
    return [...Map.groupBy(visible, ({ role, clientId }) => `${role}/${clientId}`).values()].map(
      ([last]) => ({ ...last!, atMs: this.capture.nowMs() - (this.#nowMs - last!.atMs) }),
    )
  }

  /**
   * Returns a member's last fetch offset, or undefined if no Fetch can be attributed to it.
   * @param committed replaces a lower fetch offset from before the group's last commit
   */
  position(
    groupId: string,
    memberId: string,
    partition: TopicPartition,
    committed: number | undefined,
  ): number | undefined {
    const name = partitionName(partition)
    const all = [...this.#connections.values()]
    const [last] = all
      .filter(({ sender }) => sender?.groupId === groupId && sender.memberId === memberId)
      .filter(({ offsets }) => offsets.has(name))
      .sort((a, b) => b.connection.fetchedMs - a.connection.fetchedMs)
    if (last === undefined) return undefined
    const isOvertaken = all.some(
      ({ groupIds, connection: { succeededMs } }) =>
        groupIds.has(groupId) &&
        COMMITS.some((key) => (succeededMs[key] ?? 0) > last.connection.fetchedMs),
    )
    return Math.max(last.offsets.get(name)!, (isOvertaken && committed) || 0)
  }

  /** @param listsRoutine whether routine requests also get a summary */
  requests(
    boxes: Boxes,
    topics: readonly string[],
    background: Background,
    listsRoutine: boolean,
  ): DiagramRequest[] {
    let listed = 0
    return [...this.#flows.values()]
      .reverse()
      .filter(
        (flow) => flow.topics.length === 0 || topics.some((topic) => flow.topics.includes(topic)),
      )
      .map((flow) => {
        const { exchange } = flow
        const request = requestOf(flow, boxes, this.#connections.get(exchange.connection.id))
        if ((flow.isRoutine && !listsRoutine) || ++listed > MAX_LISTED) return request
        const { text, tone } = this.#summaries.get(flow) ?? describeObserved(exchange, background)
        const summary = { text, tone }
        this.#summaries.set(flow, summary)
        return { ...request, summary }
      })
  }

  #countActivity(
    { exchange, topics, fetched, isRoutine, atMs }: Flow,
    { topicName }: Background,
  ): void {
    const { api, version = 0, request } = exchange
    if (isRoutine || (api !== 'Produce' && api !== 'Fetch')) return
    const count = (topic: string, partition?: number) =>
      this.#activity.set(`${topic}:${partition ?? ''}`, {
        score: this.activityOf(topic, partition) + 1,
        atMs,
      })
    for (const topic of topics) count(topic)
    for (const { topic, partition } of fetched) count(topic, partition)
    if (api !== 'Produce' || !hasVersion(ProduceRequest, version)) return
    for (const { name, topicId, partitionData } of readRequest(ProduceRequest, version, request)
      .topicData)
      for (const { index } of partitionData) count(name || topicName(topicId), index)
  }
}

function usageOf(connection: ConnectionHistory, topicName: Background['topicName']): Usage {
  const { clientId, broker, lookups, fetches } = connection
  const positions = fetches.positions.map(({ topic, partition, offset, isFetched }) => {
    return { topic: topicName(topic), partition, offset, isFetched }
  })
  const joins = [...lookups.groups].filter(([, { join, offsets }]) => join || offsets.size > 0)
  return {
    connection,
    clientId,
    broker,
    groupIds: new Set([...connection.groupIds, ...joins.map(([groupId]) => groupId)]),
    memberIds: new Set([
      ...connection.memberIds,
      ...joins.flatMap(([, { join }]) => join?.shareMemberId ?? []),
    ]),
    partitions: new Set(positions.filter(({ isFetched }) => isFetched).map(partitionName)),
    offsets: new Map(positions.map((each) => [partitionName(each), each.offset])),
    fetchedTopics: new Set(positions.map(({ topic }) => topic)),
  }
}
