import { hasVersion } from '../../../protocol/codec/message.ts'
import { fetchingReplica } from '../../../protocol/fetch-replica.ts'
import { EnvelopeRequest } from '../../../protocol/schema/envelope.ts'
import { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import type { TopicPartition } from '../../../protocol/topic-partition.ts'
import type { Exchange } from '../../capture/exchange.ts'
import { forwardedApi } from '../../capture/explain/story/controllers.ts'
import { readExchange, readRequest } from '../../capture/explain/story/reading.ts'
import type { Background } from '../../capture/explain/story/sentence.ts'
import { describeObserved } from '../../capture/explain/story/story.ts'
import { isFromBroker, isToController } from '../../capture/inter-broker.ts'
import type { MemberIdentity } from '../../diagnostics/attribution.ts'
import { anchorOf, type DiagramGroup, type DiagramRequest, type DiagramState } from './model.ts'

const ROUTINE_APIS =
  /^(ApiVersions|Sasl.*|Heartbeat|BrokerHeartbeat|DescribeQuorum|UpdateRaftVoter|.*Telemetry.*)$/
/** APIs that are routine if their summary reports no change. */
const POLLING_APIS = /^(.*GroupHeartbeat|ShareFetch)$/
const PRODUCER_APIS = /^(Produce|InitProducerId|Add.*ToTxn|EndTxn|TxnOffsetCommit)$/
const CONSUMER_APIS = /^(Fetch|ListOffsets|OffsetForLeaderEpoch)$/

/** A captured request, classified for the diagram. */
export interface Flow extends Pick<DiagramRequest, 'api' | 'kind' | 'isRoutine' | 'atMs'> {
  readonly exchange: Exchange
  /** The node that sent the request; undefined for a client. */
  readonly nodeId: number | undefined
  /** The topics that it concerns. For a Fetch with results, only the topics that have them. */
  readonly topics: readonly string[]
  /** The partitions for which a Fetch returned records. */
  readonly fetched: readonly TopicPartition[]
}

/** Returns a request's API or, for an Envelope, the API of the request that it forwards. */
export function apiOf({ api, version = 0, request }: Exchange): string {
  if (api !== 'Envelope' || !hasVersion(EnvelopeRequest, version)) return api ?? ''
  return forwardedApi(readRequest(EnvelopeRequest, version, request)) ?? api
}

export function classify(exchange: Exchange, background: Background): Flow {
  const { api = '', version = 0, errors } = exchange
  const shownApi = apiOf(exchange)
  const kind = isToController(exchange)
    ? 'quorum'
    : isFromBroker(exchange)
      ? 'replication'
      : 'client'
  const digits = kind === 'client' ? undefined : exchange.clientId?.match(/\d+/)?.[0]
  let nodeId = digits === undefined ? undefined : Number(digits)
  let { topics } = exchange
  let fetched: TopicPartition[] = []
  let isIdle = ROUTINE_APIS.test(shownApi)
  if (api === 'Fetch' && hasVersion(FetchRequest, version)) {
    const { request, response } = readExchange(FetchRequest, FetchResponse, exchange)
    const results = (response?.responses ?? []).filter(({ partitions }) =>
      partitions.some(
        (each) => each.records?.length || each.errorCode !== 0 || each.divergingEpoch.epoch >= 0,
      ),
    )
    fetched = results.flatMap(({ topic, topicId, partitions }) =>
      partitions
        .filter((each) => each.records?.length)
        .map((each) => ({
          topic: topic || background.topicName(topicId),
          partition: each.partitionIndex,
        })),
    )
    // An idle controller keeps appending no-op records.
    isIdle = kind === 'quorum' || results.length === 0
    if (results.length > 0) topics = results.map(({ topic, topicId }) => topic || topicId)
    if (fetchingReplica(request) >= 0) nodeId = fetchingReplica(request)
  } else if (POLLING_APIS.test(api)) {
    isIdle =
      exchange.response === undefined || describeObserved(exchange, background).tone === 'quiet'
  }
  return {
    exchange,
    api: shownApi,
    kind,
    nodeId,
    fetched,
    topics: kind === 'quorum' ? [] : topics.map(background.topicName),
    // During an election, every node's polling of the controllers fails, which would hide the votes.
    isRoutine: isIdle && (errors.length === 0 || kind === 'quorum'),
    atMs: exchange.atMs + (exchange.durationMs ?? 0),
  }
}

export type Boxes = Pick<DiagramState, 'nodes' | 'clients' | 'groups'>

/** The known use of a request's connection. */
interface Origin {
  readonly groupIds: ReadonlySet<string>
  readonly sender?: MemberIdentity | undefined
  /** Whether it belongs to no group member. */
  readonly isStandalone?: boolean
}

export function requestOf(
  flow: Flow,
  boxes: Boxes,
  origin: Origin = { groupIds: new Set() },
): DiagramRequest {
  const { exchange, api, kind, isRoutine, atMs } = flow
  const { broker } = exchange.connection
  return {
    number: exchange.number,
    api,
    from: kind === 'client' ? clientAnchor(flow, boxes, origin) : nodeAnchor(flow, boxes),
    to:
      broker === undefined
        ? undefined
        : anchorOf(kind === 'quorum' ? 'controller' : 'broker', broker),
    kind,
    isRoutine,
    atMs,
    isPending: exchange.outcome === 'waiting',
    hasResponse: exchange.outcome === 'answered',
  }
}

function nodeAnchor({ nodeId, exchange }: Flow, { nodes }: Boxes): string | undefined {
  const roles = nodes.filter((each) => each.nodeId === nodeId)
  const likely = /^(raft|controller)/.test(exchange.clientId ?? '') ? 'controller' : 'broker'
  const node = roles.find(({ role }) => role === likely) ?? roles[0]
  return node && anchorOf(node.role, node.nodeId)
}

/** Client ids need not be unique. If several boxes match, the sender is their group or is unknown. */
function clientAnchor(
  { exchange }: Flow,
  { clients, groups }: Boxes,
  { groupIds, sender, isStandalone }: Origin,
): string | undefined {
  const clientId = exchange.clientId ?? ''
  if (PRODUCER_APIS.test(exchange.api!)) return anchorOf('producer', clientId)
  if (sender !== undefined && (groupIds.size > 0 || CONSUMER_APIS.test(exchange.api!))) {
    const isDrawn = groups.some(({ groupId }) => groupId === sender.groupId)
    return isDrawn ? anchorOf('member', sender.memberId) : undefined
  }
  const membersIn = ({ members }: DiagramGroup) =>
    members.filter((each) => each.clientId === clientId)
  const within = (group: DiagramGroup): string => {
    const members = membersIn(group)
    return members.length === 1
      ? anchorOf('member', members[0]!.memberId)
      : anchorOf('group', group.groupId)
  }
  const named = groups.filter(({ groupId }) => groupIds.has(groupId))
  if (named.length === 1 && /^(JoinGroup|LeaveGroup)$/.test(exchange.api!)) return within(named[0]!)
  const isConsumer = CONSUMER_APIS.test(exchange.api!) || exchange.groups.length > 0
  const candidates = [
    ...(groupIds.size > 0 || isStandalone ? named : groups)
      .filter((group) => membersIn(group).length > 0)
      .map(within),
    ...clients
      .filter((each) => each.clientId === clientId && (!isConsumer || each.role === 'consumer'))
      .map(({ role }) => anchorOf(role, clientId)),
  ]
  return candidates.length === 1 ? candidates[0] : undefined
}
