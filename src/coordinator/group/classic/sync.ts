import { addRejection, type Rejections } from '../../../network/rejections.ts'
import { ErrorCode, type KafkaError } from '../../../protocol/errors.ts'
import { explained, invalidField } from '../../../protocol/rejection.ts'
import type { SyncGroupRequest } from '../../../protocol/schema/sync-group.ts'
import { asResponseError } from '../../response-error.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import { groupRecord } from '../group-records.ts'
import type { GroupServices } from '../group-services.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import type { Rebalance } from './rebalance.ts'
import { type SyncResponse, syncError } from './responses.ts'
import type { MemberSessions } from './sessions.ts'

const NO_BYTES = Buffer.alloc(0)

/**
 * SyncGroup (Kafka's `GroupMetadataManager.classicGroupSync`). All members wait until the leader's
 * assignment is committed. If that fails, they get the error and the group rebalances.
 */
export class SyncGroup {
  private readonly services: GroupServices
  private readonly sessions: MemberSessions
  private readonly rebalance: Rebalance

  constructor(services: GroupServices, sessions: MemberSessions, rebalance: Rebalance) {
    this.services = services
    this.sessions = sessions
    this.rebalance = rebalance
  }

  run(context: Rejections, request: SyncGroupRequest): Outcome<SyncResponse> {
    const group = this.services.groups.get(request.groupId)
    if (group === undefined) throw this.services.groups.notClassic(request.groupId)
    if (group.state === 'Empty') {
      throw explained(ErrorCode.UNKNOWN_MEMBER_ID, `group ${group.groupId} has no members`)
    }
    const { memberId } = request
    const member = this.#validate(group, request)
    switch (group.state) {
      case 'PreparingRebalance':
        return reject(ErrorCode.REBALANCE_IN_PROGRESS)
      case 'CompletingRebalance': {
        const response = member.awaitSync()
        this.#markSynced(group, memberId)
        if (!group.isLeader(memberId)) return { records: [], response }
        return this.#assign(context, group, request, response)
      }
      case 'Stable':
        this.#markSynced(group, memberId)
        return { records: [], response: syncResponse(group, member) }
    }
  }

  /** @throws KafkaError */
  #validate(group: ClassicGroup, request: SyncGroupRequest): ClassicMember {
    const member = group.requireMember(request.memberId, request.groupInstanceId)
    group.requireGeneration(request.generationId)
    // Since version 5, clients send the protocol that they expect (KIP-559).
    const { protocolType, protocolName } = request
    const code = ErrorCode.INCONSISTENT_GROUP_PROTOCOL
    if (protocolType !== null && protocolType !== group.protocolType) {
      throw invalidField(code, 'protocolType', `"${group.protocolType}"`, protocolType)
    }
    if (protocolName !== null && protocolName !== group.protocolName) {
      throw invalidField(code, 'protocolName', `"${group.protocolName}"`, protocolName)
    }
    return member
  }

  #markSynced(group: ClassicGroup, memberId: string): void {
    group.pendingSyncs.delete(memberId)
    if (group.pendingSyncs.size === 0) this.rebalance.endSyncPhase(group)
  }

  #assign(
    context: Rejections,
    group: ClassicGroup,
    request: SyncGroupRequest,
    response: Promise<SyncResponse>,
  ): Outcome<SyncResponse> {
    const assignments = new Map<string, Buffer>()
    for (const { memberId, assignment } of request.assignments) {
      assignments.set(memberId, Buffer.from(assignment))
    }
    const { generationId } = request
    group.isAssigning = true
    return {
      records: [groupRecord(group, assignments)],
      response,
      completed: (error) => {
        group.isAssigning = false
        // Another rebalance may have started, which already failed the pending requests.
        if (group.state !== 'CompletingRebalance' || group.generationId !== generationId) return
        if (error === null) this.#propagate(group, assignments)
        else {
          addRejection(context, asResponseError(error))
          this.#abandon(group, error)
        }
      },
    }
  }

  #propagate(group: ClassicGroup, assignments: ReadonlyMap<string, Buffer>): void {
    for (const member of group.members()) {
      member.assignment = assignments.get(member.memberId) ?? NO_BYTES
      if (member.completeSync(syncResponse(group, member))) this.sessions.restart(group, member)
    }
    group.transitionTo('Stable', this.services.clocks.logical.now())
  }

  #abandon(group: ClassicGroup, error: KafkaError): void {
    const { groups, context } = this.services
    const { code } = asResponseError(error)
    this.rebalance.failSyncs(group, code)
    void context.schedule(group.groupId, 'rebalance after a failed sync', () => ({
      records:
        groups.get(group.groupId) === group && group.state === 'CompletingRebalance'
          ? this.rebalance.prepareOrCompleteJoin(group, 'failed to write the group assignment')
          : [],
      response: undefined,
    }))
  }
}

function syncResponse(group: ClassicGroup, member: ClassicMember): SyncResponse {
  return {
    errorCode: ErrorCode.NONE,
    protocolType: group.protocolType ?? null,
    protocolName: group.protocolName ?? null,
    assignment: member.assignment,
  }
}

function reject(errorCode: ErrorCode): Outcome<SyncResponse> {
  return { records: [], response: syncError(errorCode) }
}
