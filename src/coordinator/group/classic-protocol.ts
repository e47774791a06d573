import type { ErrorCode } from '../../protocol/errors.ts'
import type { HeartbeatRequest } from '../../protocol/schema/heartbeat.ts'
import type { JoinGroupRequest } from '../../protocol/schema/join-group.ts'
import type { LeaveGroupRequest } from '../../protocol/schema/leave-group.ts'
import type { SyncGroupRequest } from '../../protocol/schema/sync-group.ts'
import type { Outcome } from '../runtime/state-machine.ts'
import type { ClassicGroups } from './classic/classic-groups.ts'
import type { LeaveResponse } from './classic/leave.ts'
import type { JoinResponse, SyncResponse } from './classic/responses.ts'
import { ConsumerGroup } from './consumer/consumer-group.ts'
import type { ConsumerGroups } from './consumer/consumer-groups.ts'
import type { MayDescribe } from './consumer/regex-subscriptions.ts'
import type { GroupRequestContext } from './group-services.ts'
import type { GroupStore } from './group-store.ts'

/** Routes classic protocol requests, which classic and consumer groups both accept (KIP-848). */
export class ClassicProtocol {
  private readonly groups: GroupStore
  private readonly classic: ClassicGroups
  private readonly consumer: ConsumerGroups

  constructor(groups: GroupStore, classic: ClassicGroups, consumer: ConsumerGroups) {
    this.groups = groups
    this.classic = classic
    this.consumer = consumer
  }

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

  sync(context: GroupRequestContext, request: SyncGroupRequest): Outcome<SyncResponse> {
    const group = this.#consumerGroup(request.groupId)
    return group === undefined
      ? immediate(this.classic.sync.run(context, request))
      : this.consumer.classicMembers.sync(group, request)
  }

  heartbeat(request: HeartbeatRequest): Outcome<ErrorCode> {
    const group = this.#consumerGroup(request.groupId)
    return group === undefined
      ? this.classic.heartbeat(request)
      : this.consumer.classicMembers.heartbeat(group, request)
  }

  leave(
    context: GroupRequestContext,
    groupId: string,
    members: LeaveGroupRequest['members'],
  ): Outcome<LeaveResponse> {
    const group = this.#consumerGroup(groupId)
    return group === undefined
      ? this.classic.leave.run(context, groupId, members)
      : this.consumer.classicMembers.leave(context, group, members)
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
