import { ErrorCode } from '../../../protocol/errors.ts'
import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/schema/consumer-group-heartbeat.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import type { GroupMetadataChange } from '../group-metadata.ts'
import type { GroupRequestContext, GroupServices } from '../group-services.ts'
import { GroupSettings } from '../modern/group-settings.ts'
import { LEAVING_MEMBER_EPOCH, LEAVING_STATIC_MEMBER_EPOCH } from '../modern/modern-member.ts'
import { TargetAssignments } from '../modern/target-assignment.ts'
import { assignorsByName } from './assignors.ts'
import { ClassicJoin } from './classic-join.ts'
import { ClassicProtocolMembers } from './classic-members.ts'
import { ConsumerGroupKind } from './consumer-group-kind.ts'
import { Downgrade } from './downgrade.ts'
import { Fencing, leave } from './fencing.ts'
import { ConsumerGroupHeartbeat, type ConsumerHeartbeatResponse } from './heartbeat.ts'
import { MemberReconciliation } from './reconciliation.ts'
import { type MayDescribe, RegexSubscriptions } from './regex-subscriptions.ts'
import { MemberTimeouts } from './timeouts.ts'
import { Upgrade } from './upgrade.ts'

/** Handles the requests and timeouts of one partition's consumer groups. */
export class ConsumerGroups {
  /** Handlers for members that use the classic protocol. */
  readonly classicJoin: ClassicJoin
  readonly classicMembers: ClassicProtocolMembers
  readonly timeouts: MemberTimeouts
  readonly #fencing: Fencing
  readonly #regexes: RegexSubscriptions
  readonly #heartbeat: ConsumerGroupHeartbeat
  private readonly services: GroupServices

  constructor(services: GroupServices) {
    this.services = services
    const { metadata, config } = services
    const settings = new GroupSettings('consumer', metadata, config.consumer)
    const assignors = assignorsByName(config.consumerGroupAssignors)
    const downgrade = new Downgrade(services)
    this.#fencing = new Fencing(services, downgrade)
    this.timeouts = new MemberTimeouts(services, settings, this.#fencing)
    this.#regexes = new RegexSubscriptions(services)
    const targets = new TargetAssignments(services, new ConsumerGroupKind(settings, assignors))
    const reconciliation = new MemberReconciliation(services, this.timeouts)
    this.#heartbeat = new ConsumerGroupHeartbeat(
      services,
      settings,
      this.timeouts,
      this.#regexes,
      targets,
      reconciliation,
      new Upgrade(services, this.timeouts),
    )
    this.classicJoin = new ClassicJoin(
      services,
      this.timeouts,
      this.#regexes,
      targets,
      reconciliation,
      downgrade,
    )
    this.classicMembers = new ClassicProtocolMembers(services, this.timeouts, this.#fencing)
  }

  /**
   * @param request already checked by `requireValidHeartbeat`
   * @throws KafkaError the error for the response
   */
  heartbeat(
    context: GroupRequestContext,
    request: ConsumerGroupHeartbeatRequest,
    mayDescribe: MayDescribe,
  ): Outcome<ConsumerHeartbeatResponse> {
    const { groupId, memberEpoch } = request
    if (memberEpoch !== LEAVING_MEMBER_EPOCH && memberEpoch !== LEAVING_STATIC_MEMBER_EPOCH) {
      return this.#heartbeat.run(context, request, mayDescribe)
    }
    const records = leave(this.services.groups.requireConsumer(groupId), request, this.#fencing)
    return {
      records,
      response: {
        errorCode: ErrorCode.NONE,
        memberId: request.memberId,
        memberEpoch,
        heartbeatIntervalMs: 0,
        assignment: null,
      },
    }
  }

  onMetadataUpdate(change: GroupMetadataChange): void {
    this.#regexes.onMetadataUpdate(change)
    for (const group of this.services.groups.consumer.values()) {
      if (group.isSubscribedToAny(change.changedTopics)) group.requestMetadataRefresh()
    }
  }
}
