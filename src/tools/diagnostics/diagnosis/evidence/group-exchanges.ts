import { ApiKey, type ApiName } from '../../../../protocol/api-keys.ts'
import { apis } from '../../../../protocol/apis.ts'
import { hasVersion } from '../../../../protocol/codec/message.ts'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../../protocol/schema/consumer-group-heartbeat.ts'
import type { HeartbeatRequest, HeartbeatResponse } from '../../../../protocol/schema/heartbeat.ts'
import type { JoinGroupRequest, JoinGroupResponse } from '../../../../protocol/schema/join-group.ts'
import type {
  LeaveGroupRequest,
  LeaveGroupResponse,
} from '../../../../protocol/schema/leave-group.ts'
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../../protocol/schema/offset-commit.ts'
import type { SyncGroupRequest, SyncGroupResponse } from '../../../../protocol/schema/sync-group.ts'
import type { Exchange, Frame } from '../../../capture/exchange.ts'
import { readExchange, readRequest } from '../../../capture/explain/story/reading.ts'

/** The APIs with which members and the coordinator negotiate assignments. */
interface GroupMessages {
  readonly JoinGroup: readonly [JoinGroupRequest, JoinGroupResponse]
  readonly SyncGroup: readonly [SyncGroupRequest, SyncGroupResponse]
  readonly Heartbeat: readonly [HeartbeatRequest, HeartbeatResponse]
  readonly LeaveGroup: readonly [LeaveGroupRequest, LeaveGroupResponse]
  readonly OffsetCommit: readonly [OffsetCommitRequest, OffsetCommitResponse]
  readonly ConsumerGroupHeartbeat: readonly [
    ConsumerGroupHeartbeatRequest,
    ConsumerGroupHeartbeatResponse,
  ]
}
export type GroupApi = keyof GroupMessages
const GROUP_APIS: ReadonlySet<ApiName | undefined> = new Set<GroupApi>([
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'LeaveGroup',
  'OffsetCommit',
  'ConsumerGroupHeartbeat',
])

export interface GroupExchangeOf<A extends GroupApi> {
  readonly api: A
  /** Number of the captured exchange. */
  readonly exchange: number
  readonly clientId: string
  readonly atMs: number
  /** Undefined while the request is in flight. */
  readonly responseMs: number | undefined
  readonly request: GroupMessages[A][0]
  readonly response: GroupMessages[A][1] | undefined
}
export type GroupExchange = { [A in GroupApi]: GroupExchangeOf<A> }[GroupApi]

/** Decodes a group's exchanges in request order, skipping truncated requests. */
export function groupExchanges(
  exchanges: readonly Exchange[],
  groupId: string,
): readonly GroupExchange[] {
  return exchanges
    .filter(({ api }) => GROUP_APIS.has(api))
    .flatMap((exchange) => read(exchange) ?? [])
    .filter(({ request }) => request.groupId === groupId)
}

function read(exchange: Exchange): GroupExchange | undefined {
  const { api, version, request, response, atMs, durationMs } = exchange
  const messages = apis.get(ApiKey[api!])!
  if (!isReadable(exchange)) return undefined
  const completeResponse = response !== undefined && isComplete(response) ? response : undefined
  return {
    api,
    exchange: exchange.number,
    clientId: exchange.clientId ?? '',
    atMs,
    responseMs: durationMs === undefined ? undefined : atMs + durationMs,
    ...readExchange(messages.request, messages.response, {
      version,
      request,
      response: completeResponse,
    }),
  } as GroupExchange
}

const isComplete = ({ bytes, length }: Frame): boolean => bytes.length === length

export const isReadable = ({ api, version, request }: Exchange): boolean =>
  hasVersion(apis.get(ApiKey[api!])!.request, version!) && isComplete(request)

/** Returns the member id in a request, if it has one. */
export function memberIdOf(exchange: Exchange): string | undefined {
  if (!isReadable(exchange)) return undefined
  const { api, version, request } = exchange
  const { memberId } = readRequest(apis.get(ApiKey[api!])!.request, version!, request)
  return (memberId as string | null | undefined) || undefined
}
