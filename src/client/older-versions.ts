// Callers build a request in its current form. These functions send it in an older form, and convert the response.

import { ApiKey } from '../protocol/api-keys.ts'
import type { DescribeConfigsRequest } from '../protocol/schema/describe-configs.ts'
import type {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from '../protocol/schema/find-coordinator.ts'
import type { LeaveGroupRequest, LeaveGroupResponse } from '../protocol/schema/leave-group.ts'
import type { OffsetFetchRequest, OffsetFetchResponse } from '../protocol/schema/offset-fetch.ts'

/** Sends a body in the negotiated version. */
type Send<Response> = (body: object) => Promise<Response>
type Conversion = (body: never, version: number, send: Send<never>) => Promise<unknown> | undefined

/** Before version 4, a request has one key (KIP-699). */
function findCoordinator(
  { keyType, coordinatorKeys = [] }: FindCoordinatorRequest,
  version: number,
  send: Send<FindCoordinatorResponse>,
): Promise<unknown> | undefined {
  if (version >= 4 || coordinatorKeys.length === 0) return undefined
  const lookups = coordinatorKeys.map(async (key) => {
    const { throttleTimeMs, coordinators: _, ...found } = await send({ key, keyType })
    return { throttleTimeMs, coordinators: [{ key, ...found }] }
  })
  return Promise.all(lookups).then((all) => ({
    ...all[0],
    coordinators: all.flatMap(({ coordinators }) => coordinators),
  }))
}

/** Before version 8, a request has one group (KIP-709). Before 7, it cannot wait for transactions. */
function offsetFetch(
  { groups = [], requireStable = false }: OffsetFetchRequest,
  version: number,
  send: Send<OffsetFetchResponse>,
): Promise<unknown> | undefined {
  if (version >= 8 || groups.length === 0) return undefined
  const lookups = groups.map(async ({ groupId, topics: wanted }) => {
    const request = { groupId, topics: wanted, requireStable: requireStable && version >= 7 }
    const { throttleTimeMs, topics, errorCode } = await send(request)
    return { throttleTimeMs, groups: [{ groupId, topics, errorCode }] }
  })
  return Promise.all(lookups).then((all) => ({
    ...all[0],
    groups: all.flatMap((each) => each.groups),
  }))
}

/** Before version 3, a request has one member (KIP-345). */
function leaveGroup(
  { groupId, members = [] }: LeaveGroupRequest,
  version: number,
  send: Send<LeaveGroupResponse>,
): Promise<unknown> | undefined {
  if (version >= 3 || members.length === 0) return undefined
  const results = members.map(async ({ memberId }) => {
    const { errorCode } = await send({ groupId, memberId })
    return { memberId, groupInstanceId: null, errorCode }
  })
  return Promise.all(results).then((all) => ({ throttleTimeMs: 0, errorCode: 0, members: all }))
}

/** Before version 3, a response has no documentation. */
const describeConfigs = (body: DescribeConfigsRequest, version: number, send: Send<unknown>) =>
  version >= 3 ? undefined : send({ ...body, includeDocumentation: false })

const CONVERSIONS: ReadonlyMap<number, Conversion> = new Map<number, Conversion>([
  [ApiKey.FindCoordinator, findCoordinator],
  [ApiKey.OffsetFetch, offsetFetch],
  [ApiKey.LeaveGroup, leaveGroup],
  [ApiKey.DescribeConfigs, describeConfigs],
])

/** Sends a request in the form that its negotiated version has. */
export function sendInVersion<Body, Response>(
  apiKey: number,
  version: number,
  body: Body,
  send: (body: Body) => Promise<Response>,
): Promise<Response> {
  const converted = CONVERSIONS.get(apiKey)?.(body as never, version, send as Send<never>)
  return (converted as Promise<Response> | undefined) ?? send(body)
}
