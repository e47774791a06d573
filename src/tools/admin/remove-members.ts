import type { RequestClient } from '../../client/node-client.ts'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../protocol/schema/consumer-group-heartbeat.ts'
import { LeaveGroupRequest, LeaveGroupResponse } from '../../protocol/schema/leave-group.ts'
import {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '../../protocol/schema/share-group-heartbeat.ts'
import {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '../../protocol/schema/streams-group-heartbeat.ts'
import type { GroupDescription, GroupMemberView } from './views.ts'

const LEAVE_GROUP_VERSION = 5
/** Member epoch of a leave request (KIP-848). */
const LEAVING = -1

/** Removes each member with the leave request of its group protocol. */
export async function removeMembers(
  client: RequestClient,
  { groupId, type, members }: GroupDescription,
): Promise<void> {
  const leave = LEAVE[type]
  if (leave !== undefined) for (const member of members) await leave(client, groupId, member)
  if (type === 'share' || type === 'streams') return
  // A consumer group may also have classic members, which leave with LeaveGroup.
  await client.send(LeaveGroupRequest, LeaveGroupResponse, LEAVE_GROUP_VERSION, {
    groupId,
    members: members.map(({ memberId, instanceId }) => ({ memberId, groupInstanceId: instanceId })),
  })
}

type Leave = (client: RequestClient, groupId: string, member: GroupMemberView) => Promise<unknown>

const LEAVE: { readonly [T in GroupDescription['type']]?: Leave } = {
  consumer: (client, groupId, { memberId, instanceId }) =>
    client.send(ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, 0, {
      groupId,
      memberId,
      instanceId,
      memberEpoch: LEAVING,
    }),
  share: (client, groupId, { memberId }) =>
    client.send(ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse, 1, {
      groupId,
      memberId,
      memberEpoch: LEAVING,
    }),
  streams: (client, groupId, { memberId, instanceId }) =>
    client.send(StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse, 0, {
      groupId,
      memberId,
      instanceId,
      memberEpoch: LEAVING,
      endpointInformationEpoch: 0,
    }),
}
