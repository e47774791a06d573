import { ErrorCode } from '../../../protocol/errors.js'
import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/schema/consumer-group-heartbeat.js'
import type { Outcome } from '../../runtime/state-machine.js'
import type { GroupMetadataChange } from '../group-metadata.js'
import type { GroupRequestContext, GroupServices } from '../group-services.js'
import { GroupSettings } from '../modern/group-settings.js'
import { LEAVING_MEMBER_EPOCH, LEAVING_STATIC_MEMBER_EPOCH } from '../modern/modern-member.js'
import { TargetAssignments } from '../modern/target-assignment.js'
import { assignorsByName } from './assignors.js'
import { ClassicJoin } from './classic-join.js'
import { ClassicProtocolMembers } from './classic-members.js'
import { ConsumerGroupKind } from './consumer-group-kind.js'
import { Downgrade } from './downgrade.js'
import { Fencing, leave } from './fencing.js'
import { ConsumerGroupHeartbeat, type ConsumerHeartbeatResponse } from './heartbeat.js'
import { MemberReconciliation } from './reconciliation.js'
import { type MayDescribe, RegexSubscriptions } from './regex-subscriptions.js'
import { MemberTimeouts } from './timeouts.js'
import { Upgrade } from './upgrade.js'

/** Handles the requests and timeouts of one partition's consumer groups. */
export class ConsumerGroups {
  /** Handlers for members that use the classic protocol. */
  readonly classicJoin: ClassicJoin
  readonly classicMembers: ClassicProtocolMembers
  readonly timeouts: MemberTimeouts
  readonly #fencing: Fencing
  readonly #regexes: RegexSubscriptions
  readonly #heartbeat: ConsumerGroupHeartbeat

  constructor(private readonly services: GroupServices) {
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
