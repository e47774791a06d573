import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { GroupServices } from '../group-services.ts'
import { type OwnedPartitions, reconcile } from '../modern/current-assignment.ts'
import { subscribedTopicIds } from '../modern/subscriptions.ts'
import type { Target } from '../modern/target-assignment.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import {
  type ConsumerGroupMember,
  isReconciledTo,
  sameMember,
  usesClassicProtocol,
} from './consumer-group-member.ts'
import { currentAssignmentRecord } from './records.ts'
import type { MemberTimeouts } from './timeouts.ts'

/** The state that a member reports in the request that reconciles it. */
export interface MemberReport {
  readonly owned: OwnedPartitions
  readonly hasSubscriptionChanged: boolean
}

export interface Reconciled {
  readonly member: ConsumerGroupMember
  readonly records: readonly CoordinatorRecord[]
}

/** Reconciles each member with its target assignment independently. */
export class MemberReconciliation {
  private readonly services: GroupServices
  private readonly timeouts: MemberTimeouts

  constructor(services: GroupServices, timeouts: MemberTimeouts) {
    this.services = services
    this.timeouts = timeouts
  }

  /** Moves the member as close to its target as is currently possible. */
  run(
    group: ConsumerGroup,
    member: ConsumerGroupMember,
    { epoch, assignment }: Target,
    report: MemberReport,
  ): Reconciled {
    if (!report.hasSubscriptionChanged && isReconciledTo(member, epoch)) {
      return { member, records: [] }
    }
    const { resolvedRegularExpressions, groupId } = group
    const { metadata } = this.services
    const next = reconcile(member, {
      owned: report.owned,
      hasSubscriptionChanged: report.hasSubscriptionChanged,
      targetAssignmentEpoch: epoch,
      targetAssignment: assignment,
      subscribedTopicIds: subscribedTopicIds(member, resolvedRegularExpressions, metadata),
      partitionEpoch: (topicId, partition) => group.partitionEpoch(topicId, partition),
    })
    if (sameMember(next, member)) return { member, records: [] }
    // Classic members have their own timeouts.
    if (!usesClassicProtocol(next)) this.timeouts.afterReconciliation(groupId, next, member)
    return { member: next, records: [currentAssignmentRecord(groupId, next)] }
  }
}
