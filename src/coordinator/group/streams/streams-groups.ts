import type { StreamsGroupHeartbeatRequest } from '../../../protocol/schema/streams-group-heartbeat.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import type { GroupRequestContext, GroupServices } from '../group-services.ts'
import { atEpoch } from '../modern/current-assignment.ts'
import { MemberTimeouts } from '../modern/member-timeouts.ts'
import { LEAVING_MEMBER_EPOCH, LEAVING_STATIC_MEMBER_EPOCH } from '../modern/modern-member.ts'
import { StreamsGroupHeartbeat, type StreamsHeartbeat, streamsLeaveResponse } from './heartbeat.ts'
import { requestingMember } from './membership.ts'
import {
  currentAssignmentRecord,
  groupEpochRecord,
  memberTombstones,
  targetAssignmentMetadataRecord,
} from './records.ts'
import { StreamsSettings } from './settings.ts'
import type { StreamsGroup } from './streams-group.ts'
import { NO_CURRENT_TASKS, type StreamsGroupMember } from './streams-group-member.ts'
import { StreamsTargets } from './targets.ts'

/** Handles the requests and timeouts of one partition's streams groups. */
export class StreamsGroups {
  readonly timeouts: MemberTimeouts<StreamsGroupMember>
  readonly #heartbeat: StreamsGroupHeartbeat
  private readonly services: GroupServices

  constructor(services: GroupServices) {
    this.services = services
    const { metadata, config, groups } = services
    const settings = new StreamsSettings(metadata, config.streams)
    this.timeouts = new MemberTimeouts(services, settings, {
      kind: 'streams',
      member: (groupId, memberId) => groups.streams.get(groupId)?.member(memberId),
      fence: (groupId, member) => fence(groups.requireStreams(groupId), member),
    })
    const targets = new StreamsTargets(services, settings)
    this.#heartbeat = new StreamsGroupHeartbeat(services, settings, targets, this.timeouts)
  }

  /**
   * @param request already checked by `requireValidStreamsHeartbeat`
   * @throws KafkaError the error for the response
   */
  heartbeat(
    context: GroupRequestContext,
    request: StreamsGroupHeartbeatRequest,
  ): Outcome<StreamsHeartbeat> {
    const { groupId, memberId, memberEpoch } = request
    if (memberEpoch > LEAVING_MEMBER_EPOCH) return this.#heartbeat.run(context, request)
    const group = this.services.groups.requireStreams(groupId)
    if (request.shutdownApplication) group.shutdownRequestedBy ??= memberId
    const member = requestingMember(group, request)
    const isTemporary = memberEpoch === LEAVING_STATIC_MEMBER_EPOCH
    return {
      records: isTemporary
        ? [currentAssignmentRecord(groupId, asLeftStaticMember(member))]
        : fence(group, member),
      response: { response: streamsLeaveResponse(memberId, memberEpoch), missingTopics: [] },
    }
  }

  onMetadataUpdate(changedTopics: ReadonlySet<string>): void {
    for (const group of this.services.groups.streams.values()) {
      if (group.needsAny(changedTopics)) group.requestMetadataRefresh()
    }
  }
}

/** The records that remove a member (Kafka's `GroupMetadataManager.streamsGroupFenceMember`). */
function fence(group: StreamsGroup, { memberId }: StreamsGroupMember): CoordinatorRecord[] {
  const { groupId, groupEpoch } = group
  return [
    ...memberTombstones(groupId, memberId),
    groupEpochRecord(group, { ...epochOf(group), epoch: groupEpoch + 1 }),
    ...(group.size > 1 ? [] : [targetAssignmentMetadataRecord(groupId, groupEpoch + 1, 0)]),
  ]
}

/** Keeps the tasks until the session expires, at assignment epoch 0, which is valid for any successor. */
function asLeftStaticMember(member: StreamsGroupMember): StreamsGroupMember {
  const { assignedTasks } = member
  return {
    ...member,
    memberEpoch: LEAVING_STATIC_MEMBER_EPOCH,
    assignedTasks: { ...assignedTasks, active: atEpoch(assignedTasks.active, 0) },
    tasksPendingRevocation: NO_CURRENT_TASKS,
  }
}

function epochOf({ metadataHash, validatedTopologyEpoch, assignmentConfigs }: StreamsGroup) {
  return { metadataHash, validatedTopologyEpoch, assignmentConfigs }
}
