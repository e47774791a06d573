import { ErrorCode } from '../../../protocol/errors.ts'
import type { ShareGroupHeartbeatRequest } from '../../../protocol/schema/share-group-heartbeat.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import type { GroupRequestContext, GroupServices } from '../group-services.ts'
import { GroupSettings } from '../modern/group-settings.ts'
import { MemberTimers } from '../modern/member-timeouts.ts'
import { LEAVING_MEMBER_EPOCH } from '../modern/modern-member.ts'
import { topicsWithout } from '../modern/subscriptions.ts'
import { type GroupKind, TargetAssignments } from '../modern/target-assignment.ts'
import { ShareGroupHeartbeat, type ShareHeartbeatResponse } from './heartbeat.ts'
import { ShareGroupOffsets } from './offsets.ts'
import {
  groupEpochRecord,
  memberTombstones,
  targetAssignmentMetadataRecord,
  targetAssignmentRecord,
} from './records.ts'
import type { ShareGroup, ShareGroupMember } from './share-group.ts'
import { simpleAssignor } from './simple-assignor.ts'
import { StateInitialization } from './state-initialization.ts'

/** Handles the requests and timeouts of one partition's share groups. */
export class ShareGroups {
  readonly offsets: ShareGroupOffsets
  readonly #settings: GroupSettings
  readonly #timers: MemberTimers
  readonly #heartbeat: ShareGroupHeartbeat
  private readonly services: GroupServices

  constructor(services: GroupServices) {
    this.services = services
    const { metadata, config, groups } = services
    this.#settings = new GroupSettings('share', metadata, config.share)
    this.#timers = new MemberTimers(services, 'share', (groupId, memberId) => {
      const group = groups.share.get(groupId)
      const member = group?.member(memberId)
      return group && member && this.#fence(group, member)
    })
    const initialization = new StateInitialization(services)
    this.offsets = new ShareGroupOffsets(services, initialization)
    this.#heartbeat = new ShareGroupHeartbeat(
      services,
      this.#settings,
      new TargetAssignments(services, kindOf(this.#settings)),
      initialization,
      (groupId, memberId) => this.#restartSession(groupId, memberId),
    )
  }

  /**
   * @param request already checked by `requireValidShareHeartbeat`
   * @throws KafkaError the error for the response
   */
  heartbeat(
    context: GroupRequestContext,
    request: ShareGroupHeartbeatRequest,
  ): Outcome<ShareHeartbeatResponse> {
    const { groupId, memberId, memberEpoch } = request
    if (memberEpoch !== LEAVING_MEMBER_EPOCH) return this.#heartbeat.run(context, request)
    const group = this.services.groups.requireShare(groupId)
    return {
      records: this.#fence(group, group.requireMember(memberId)),
      response: {
        errorCode: ErrorCode.NONE,
        memberId,
        memberEpoch,
        heartbeatIntervalMs: 0,
        assignment: null,
      },
    }
  }

  /** Starts the sessions of a newly loaded group's members. */
  onLoaded({ groupId, members }: ShareGroup): void {
    for (const memberId of members.keys()) this.#restartSession(groupId, memberId)
  }

  /** Cancels the session of a removed member. */
  cancelSession(groupId: string, memberId: string): void {
    this.#timers.cancelSession(groupId, memberId)
  }

  #restartSession(groupId: string, memberId: string): void {
    this.#timers.restartSession(groupId, memberId, this.#settings.sessionTimeoutMs(groupId))
  }

  /** The records that remove a member (Kafka's `GroupMetadataManager.shareGroupFenceMember`). */
  #fence(group: ShareGroup, member: ShareGroupMember): CoordinatorRecord[] {
    const { groupId, groupEpoch } = group
    const topics = topicsWithout(group, [member], [])
    const metadataHash = this.services.topicHashes.ofGroup(topics.keys())
    return [
      ...memberTombstones(groupId, member.memberId),
      groupEpochRecord(groupId, groupEpoch + 1, metadataHash),
      ...(group.size > 1 ? [] : [targetAssignmentMetadataRecord(groupId, groupEpoch + 1, 0)]),
    ]
  }
}

/** Returns the assignor and records of share groups. */
function kindOf(settings: GroupSettings): GroupKind<ShareGroup, ShareGroupMember> {
  return {
    assignorAfter: () => simpleAssignor,
    isAssignable: ({ statePartitions }, topicId, partition) =>
      statePartitions.initialized.get(topicId)?.partitions.has(partition) === true,
    assignmentIntervalMs: (groupId) => settings.assignmentIntervalMs(groupId),
    groupEpochRecord,
    outdatedRecords: () => [],
    targetAssignmentRecord,
    targetAssignmentMetadataRecord,
  }
}
