import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { PartitionAssignor } from '../modern/assignor.ts'
import type { GroupSettings } from '../modern/group-settings.ts'
import type { GroupKind, TargetAssignments } from '../modern/target-assignment.ts'
import { preferredAssignorAfter } from './assignors.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerGroupMember } from './consumer-group-member.ts'
import {
  groupEpochRecord,
  subscriptionMetadataTombstone,
  targetAssignmentMetadataRecord,
  targetAssignmentRecord,
} from './records.ts'

export type ConsumerGroupTargets = TargetAssignments<ConsumerGroup, ConsumerGroupMember>

/** The assignors and records of consumer groups. */
export class ConsumerGroupKind implements GroupKind<ConsumerGroup, ConsumerGroupMember> {
  readonly groupEpochRecord = groupEpochRecord
  readonly targetAssignmentRecord = targetAssignmentRecord
  readonly targetAssignmentMetadataRecord = targetAssignmentMetadataRecord
  private readonly settings: GroupSettings
  private readonly assignors: ReadonlyMap<string, PartitionAssignor>

  /** @param assignors the configured assignors by name; the first is the default */
  constructor(settings: GroupSettings, assignors: ReadonlyMap<string, PartitionAssignor>) {
    this.settings = settings
    this.assignors = assignors
  }

  assignorAfter(
    group: ConsumerGroup,
    before: ConsumerGroupMember,
    updated: ConsumerGroupMember,
  ): PartitionAssignor {
    const preferred = preferredAssignorAfter(group, before, updated)
    const [first] = this.assignors.values()
    return (preferred === undefined ? undefined : this.assignors.get(preferred)) ?? first!
  }

  isAssignable(): boolean {
    return true
  }

  assignmentIntervalMs(groupId: string): number {
    return this.settings.assignmentIntervalMs(groupId)
  }

  outdatedRecords({ groupId, hasSubscriptionMetadataRecord }: ConsumerGroup): CoordinatorRecord[] {
    return hasSubscriptionMetadataRecord ? [subscriptionMetadataTombstone(groupId)] : []
  }
}
