import { hasVersion } from '../../../protocol/codec/message.ts'
import { FetchRequest } from '../../../protocol/schema/fetch.ts'
import { ProduceRequest } from '../../../protocol/schema/produce.ts'
import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import type { Capture } from '../../capture/capture.ts'
import type { Exchange } from '../../capture/exchange.ts'
import type { KnownSession } from '../../capture/explain/story/fetch-sessions.ts'
import { readRequest } from '../../capture/explain/story/reading.ts'
import type { Background } from '../../capture/explain/story/sentence.ts'
import { describeObserved } from '../../capture/explain/story/story.ts'
import {
  type AssignedMember,
  attribute,
  type FetchingConnection,
  rivalsOf,
} from '../../diagnostics/attribution.ts'
import { memberIdOf } from '../../diagnostics/diagnosis/evidence/group-exchanges.ts'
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
/** The repeated requests of group members, which are drawn for each connection. */
const MEMBER_APIS = /Fetch$|Heartbeat$|^OffsetCommit$/

/** The observed use of one client connection. */
interface Usage extends FetchingConnection {
  readonly connection: Exchange['connection']
  groupIds: ReadonlySet<string>
  readonly memberIds: RecentMap<string, true>
  partitions: ReadonlySet<string>
  /** Arrival time of its last Fetch. */
  fetchedMs: number
  sender?: AssignedMember | undefined
  isStandalone?: boolean
  /** Whether its partitions have more readers than owners with its client id. */
  isSurplus?: boolean
  readonly roles: Map<DiagramClient['role'], DiagramClient>
  readonly topics: RecentMap<string, true>
  /** The last fetch offset, by partition name. */
  readonly positions: RecentMap<string, { readonly offset: number; readonly number: number }>
}

/** Derives the clients, their positions and the latest requests from the capture. */
export class Traffic {
  readonly #flows = new RecentMap<string, Flow>(MAX_FLOWS)
  readonly #summaries = new WeakMap<Flow, NonNullable<DiagramRequest['summary']>>()
  readonly #connections = new RecentMap<string, Usage>(MAX_CONNECTIONS)
  /** By `TOPIC:` and by `TOPIC:PARTITION`. */
  readonly #activity = new RecentMap<string, { score: number; atMs: number }>(2 * MAX_PARTITIONS)
  /** The client ids that have been group members. Their last fetches outlast the membership. */
  readonly #members = new RecentMap<string, number>(MAX_CONNECTIONS)
  /** The number of each group's last commit request. */
  readonly #commits = new RecentMap<string, number>(MAX_CONNECTIONS)
  /** Each member's assignment, and the time at which it was first seen. */
  #assignments = new Map<string, { readonly names: string; readonly sinceMs: number }>()
  #revision = 0
  private readonly capture: Capture
  private readonly session: KnownSession | undefined

  constructor(capture: Capture, session: KnownSession | undefined) {
    this.capture = capture
    this.session = session
  }

  /** Reads the exchanges that changed since the last call. */
  update(background: Background): void {
    const lastGap = this.capture.gaps.at(-1)?.after ?? 0
    const changed = this.capture.exchanges.filter(
      (each) => each.number > lastGap && each.revision > this.#revision && each.api !== undefined,
    )
    this.#revision = this.capture.revision
    const series = [
      ...Map.groupBy(changed, ({ connection, api }) => `${connection.id}/${api}`).values(),
    ]
    const newest = new Set(series.map((each) => each.at(-1)))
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
      if (flow.kind === 'client') this.#noteUsage(flow, background, newest.has(exchange))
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
    const nowMs = this.capture.nowMs()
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
      const open = all.filter(({ connection }) => !connection.isClosed)
      // An earlier Fetch can be the last one of a partition's previous owner.
      const current = open.filter(({ fetchedMs }) => named.length > 0 && fetchedMs > changedMs)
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
  clients(topics: readonly string[]): DiagramClient[] {
    const nowMs = this.capture.nowMs()
    const wasMember = ({ clientId, atMs }: DiagramClient) =>
      atMs - (this.#members.get(clientId) ?? -Infinity) < VISIBLE_MS.consumer
    const all = [...this.#connections.values()]
      .filter((usage) => topics.some((topic) => usage.topics.has(topic)))
      .flatMap(({ roles, isSurplus }) =>
        [...roles.values()].filter(
          (each) => each.role === 'producer' || isSurplus || !wasMember(each),
        ),
      )
      .filter((each) => nowMs - each.atMs < VISIBLE_MS[each.role])
      .sort((a, b) => b.atMs - a.atMs)
    return [...Map.groupBy(all, ({ role, clientId }) => `${role}/${clientId}`).values()].map(
      ([last]) => last!,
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
    const [last] = [...this.#connections.values()]
      .filter(({ sender }) => sender?.groupId === groupId && sender.memberId === memberId)
      .flatMap(({ positions }) => positions.get(partitionName(partition)) ?? [])
      .sort((a, b) => b.number - a.number)
    if (last === undefined) return undefined
    const isOvertaken = last.number < (this.#commits.get(groupId) ?? 0)
    return isOvertaken ? Math.max(last.offset, committed ?? 0) : last.offset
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

  #noteUsage(
    { exchange, topics, fetched, isRoutine, atMs }: Flow,
    background: Background,
    isNewest: boolean,
  ): void {
    const { api, version = 0, connection, groups, request } = exchange
    const clientId = exchange.clientId ?? ''
    const usage: Usage = this.#connections.get(connection.id) ?? {
      clientId,
      connection,
      broker: connection.broker,
      groupIds: new Set(),
      memberIds: new RecentMap(MAX_CONNECTIONS),
      partitions: new Set(),
      fetchedMs: 0,
      roles: new Map(),
      topics: new RecentMap(MAX_PARTITIONS),
      positions: new RecentMap(MAX_PARTITIONS),
    }
    this.#connections.set(connection.id, usage)
    if (groups.length > 0) usage.groupIds = new Set(groups)
    const memberId = groups.length > 0 && api !== 'TxnOffsetCommit' && memberIdOf(exchange)
    if (memberId) usage.memberIds.set(memberId, true)
    if (api?.endsWith('OffsetCommit'))
      for (const id of groups) this.#commits.set(id, exchange.number)
    const count = (topic: string, partition?: number) =>
      this.#activity.set(`${topic}:${partition ?? ''}`, {
        score: this.activityOf(topic, partition) + 1,
        atMs,
      })
    if (api === 'Produce' && hasVersion(ProduceRequest, version)) {
      const { acks, topicData } = readRequest(ProduceRequest, version, request)
      for (const { name, topicId, partitionData } of topicData)
        for (const { index } of partitionData) count(name || background.topicName(topicId), index)
      usage.roles.set('producer', { clientId, role: 'producer', acks, atMs })
    } else if (api === 'Fetch' && hasVersion(FetchRequest, version)) {
      usage.roles.set('consumer', { clientId, role: 'consumer', atMs })
      for (const { topic, partition } of fetched) count(topic, partition)
      this.#notePositions(usage, exchange, background, isNewest)
    } else return
    for (const topic of topics) {
      usage.topics.set(topic, true)
      if (!isRoutine) count(topic)
    }
  }

  /** An incremental Fetch lists only changes, so the newest one is completed from its session. */
  #notePositions(
    usage: Usage,
    exchange: Exchange,
    { topicName }: Background,
    isNewest: boolean,
  ): void {
    const { sessionId, topics } = readRequest(FetchRequest, exchange.version!, exchange.request)
    const session = isNewest ? this.session?.(exchange.connection.broker, sessionId) : undefined
    const requested = topics.flatMap(({ topic, topicId, partitions }) =>
      partitions.map(({ partition, fetchOffset }) => ({ topic, topicId, partition, fetchOffset })),
    )
    const names = [...(session ?? []), ...requested].map((each) => {
      const topic = each.topic || topicName(each.topicId)
      const name = partitionName({ topic, partition: each.partition })
      usage.topics.set(topic, true)
      usage.positions.set(name, { offset: each.fetchOffset, number: exchange.number })
      return name
    })
    if (names.length > 0) usage.partitions = new Set(names)
    usage.fetchedMs = exchange.atMs
  }
}
