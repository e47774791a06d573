import type { ErrorCode } from '../../protocol/errors.js'
import type { HeartbeatRequest } from '../../protocol/schema/heartbeat.js'
import type { JoinGroupRequest } from '../../protocol/schema/join-group.js'
import type { LeaveGroupRequest } from '../../protocol/schema/leave-group.js'
import type { SyncGroupRequest } from '../../protocol/schema/sync-group.js'
import type { Outcome } from '../runtime/state-machine.js'
import type { ClassicGroups } from './classic/classic-groups.js'
import type { LeaveResponse } from './classic/leave.js'
import type { JoinResponse, SyncResponse } from './classic/responses.js'
import { ConsumerGroup } from './consumer/consumer-group.js'
import type { ConsumerGroups } from './consumer/consumer-groups.js'
import type { MayDescribe } from './consumer/regex-subscriptions.js'
import type { GroupRequestContext } from './group-services.js'
import type { GroupStore } from './group-store.js'

/** Routes classic protocol requests, which classic and consumer groups both accept (KIP-848). */
export class ClassicProtocol {
  constructor(
    private readonly groups: GroupStore,
    private readonly classic: ClassicGroups,
    private readonly consumer: ConsumerGroups,
  ) {}

  /** @param mayDescribe checks whether the client is authorized to describe a topic */
  join(
    context: GroupRequestContext,
    request: JoinGroupRequest,
    mayDescribe: MayDescribe,
  ): Outcome<JoinResponse> {
    const group = this.#consumerGroup(request.groupId)
    return group === undefined
      ? immediate(this.classic.join.run(context, request))
      : this.consumer.classicJoin.run(context, group, request, mayDescribe)
  }

  sync(request: SyncGroupRequest): Outcome<SyncResponse> {
    const group = this.#consumerGroup(request.groupId)
    return group === undefined
      ? immediate(this.classic.sync.run(request))
      : this.consumer.classicMembers.sync(group, request)
  }

  heartbeat(request: HeartbeatRequest): Outcome<ErrorCode> {
    const group = this.#consumerGroup(request.groupId)
    return group === undefined
      ? this.classic.heartbeat(request)
      : this.consumer.classicMembers.heartbeat(group, request)
  }

  leave(groupId: string, members: LeaveGroupRequest['members']): Outcome<LeaveResponse> {
    const group = this.#consumerGroup(groupId)
    return group === undefined
      ? this.classic.leave.run(groupId, members)
      : this.consumer.classicMembers.leave(group, members)
  }

  /** Ignores an empty consumer group, because a classic group may replace it. */
  #consumerGroup(groupId: string): ConsumerGroup | undefined {
    const group = this.groups.find(groupId)
    return group instanceof ConsumerGroup && !group.isEmpty ? group : undefined
  }
}

/** As in Kafka, a classic group itself holds the join and sync responses that depend on a record. */
function immediate<Response>(outcome: Outcome<Response>): Outcome<Response> {
  return { ...outcome, isImmediate: true }
}
