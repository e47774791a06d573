import { DecodeError } from '../../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import { ClassicGroup } from '../classic/classic-group.ts'
import { ClassicMember } from '../classic/classic-member.ts'
import { groupRecord } from '../group-records.ts'
import type { GroupServices } from '../group-services.ts'
import { NO_TARGET } from '../modern/assignor.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerGroupMember, usesClassicProtocol } from './consumer-group-member.ts'
import { encodeAssignment } from './embedded-protocol.ts'
import { migrationPolicy } from './migration-policy.ts'
import { groupTombstones } from './records.ts'

/** A static member that rejoins in place of its previous incarnation. */
export interface Replacement {
  readonly former: ConsumerGroupMember
  readonly joining: ConsumerGroupMember
}

/**
 * Converts a consumer group to a classic group after its last consumer protocol member is gone
 * (KIP-848, Kafka's `GroupMetadataManager.convertToClassicGroup`). The classic group takes over
 * when its record is replayed.
 */
export class Downgrade {
  private readonly services: GroupServices

  constructor(services: GroupServices) {
    this.services = services
  }

  /** Checks whether only classic members, at least one, remain after these members leave. */
  isDueWithout(group: ConsumerGroup, leaving: readonly ConsumerGroupMember[]): boolean {
    const classicLeaving = leaving.filter(usesClassicProtocol).length
    const remaining = group.size - leaving.length
    if (group.classicMemberCount - classicLeaving !== remaining || remaining <= 0) return false
    return this.#isAllowed(remaining)
  }

  /** Checks whether a classic member is replacing the only consumer protocol member. */
  isDueReplacing(group: ConsumerGroup, replaced: ConsumerGroupMember): boolean {
    if (usesClassicProtocol(replaced) || group.classicMemberCount !== group.size - 1) return false
    return this.#isAllowed(group.size)
  }

  /**
   * Returns the records that downgrade the group, which then starts with a rebalance.
   *
   * @throws KafkaError GROUP_ID_NOT_FOUND
   */
  withoutMembers(
    group: ConsumerGroup,
    leaving: readonly ConsumerGroupMember[],
    rebalanceReason: string,
  ): CoordinatorRecord[] {
    const leavingIds = new Set(leaving.map(({ memberId }) => memberId))
    const members = group.membersInOrder().filter(({ memberId }) => !leavingIds.has(memberId))
    return this.#convert(group, members, undefined, rebalanceReason)
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND */
  withReplacement(
    group: ConsumerGroup,
    replacement: Replacement,
    rebalanceReason: string | undefined,
  ): CoordinatorRecord[] {
    const { former, joining } = replacement
    const others = group.membersInOrder().filter(({ memberId }) => memberId !== former.memberId)
    return this.#convert(group, [...others, joining], replacement, rebalanceReason)
  }

  #isAllowed(members: number): boolean {
    const { consumerGroupMigrationPolicy, groupMaxSize } = this.services.config
    return migrationPolicy(consumerGroupMigrationPolicy).allowsDowngrade && members <= groupMaxSize
  }

  /** @param members the first becomes the leader, as in Kafka */
  #convert(
    group: ConsumerGroup,
    members: readonly ConsumerGroupMember[],
    replacement: Replacement | undefined,
    rebalanceReason: string | undefined,
  ): CoordinatorRecord[] {
    const { clocks, groups } = this.services
    const classic = new ClassicGroup(group.groupId, clocks.logical.now())
    classic.adopt(group.groupEpoch, members.map(classicMember), clocks.logical.now())
    try {
      for (const member of classic.members()) {
        member.assignment = this.#assignmentOf(group, classic, member, replacement)
      }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      throw new KafkaError(
        ErrorCode.GROUP_ID_NOT_FOUND,
        `Cannot downgrade the classic group ${group.groupId}: ${error.message}.`,
      )
    }
    const assignments = new Map(
      [...classic.members()].map((each) => [each.memberId, each.assignment]),
    )
    const record = groupRecord(classic, assignments)
    groups.downgraded.set(record.value as object, { group: classic, rebalanceReason })
    return [...groupTombstones(group, tombstoneIds(group, replacement)), record]
  }

  #assignmentOf(
    group: ConsumerGroup,
    classic: ClassicGroup,
    { memberId, protocols }: ClassicMember,
    replacement: Replacement | undefined,
  ): Buffer {
    const holder =
      replacement?.joining.memberId === memberId ? replacement.former.memberId : memberId
    const target = group.targetAssignment.get(holder) ?? NO_TARGET
    const subscription = protocols.find(({ name }) => name === classic.protocolName)!.metadata
    return encodeAssignment(target, subscription, this.services.metadata)
  }
}

/** When the tombstones are replayed, the joining member has already replaced the former one. */
function tombstoneIds(group: ConsumerGroup, replacement: Replacement | undefined): string[] {
  return [...group.members.keys()].map((memberId) =>
    memberId === replacement?.former.memberId ? replacement.joining.memberId : memberId,
  )
}

function classicMember(member: ConsumerGroupMember): ClassicMember {
  const { sessionTimeoutMs, supportedProtocols } = member.classicMemberMetadata!
  return new ClassicMember({
    memberId: member.memberId,
    groupInstanceId: member.instanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    sessionTimeoutMs,
    protocols: supportedProtocols,
  })
}
