import { randomUuid } from '../../../env/random.ts'
import { DecodeError } from '../../../protocol/codec/index.ts'
import { decodeSubscription } from '../../../protocol/consumer-protocol.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { ConsumerProtocolSubscription } from '../../../protocol/schema/consumer-protocol.ts'
import type { JoinGroupRequest } from '../../../protocol/schema/join-group.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import { CONSUMER_PROTOCOL_TYPE } from '../classic/classic-group.ts'
import {
  type JoinResponse,
  joinError,
  UNKNOWN_MEMBER_ID,
  VERSION_WITH_REQUIRED_MEMBER_ID,
} from '../classic/responses.ts'
import type { GroupRequestContext, GroupServices } from '../group-services.ts'
import { sameSet } from '../modern/collections.ts'
import { requireCapacity } from '../modern/modern-group.ts'
import { inconsistent } from './classic-members.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerGroupTargets } from './consumer-group-kind.ts'
import { type ConsumerGroupMember, sameMember } from './consumer-group-member.ts'
import type { Downgrade } from './downgrade.ts'
import { ownedPartitions } from './embedded-protocol.ts'
import { joiningMember } from './membership.ts'
import { forbidsMigration, migrationPolicy } from './migration-policy.ts'
import type { MemberReconciliation, MemberReport } from './reconciliation.ts'
import { memberSubscriptionRecord } from './records.ts'
import type { MayDescribe, RegexSubscriptions } from './regex-subscriptions.ts'
import type { MemberTimeouts } from './timeouts.ts'

/** The state of a classic member's join to a consumer group. */
interface JoinState {
  readonly group: ConsumerGroup
  /** The member before the update. */
  readonly member: ConsumerGroupMember
  readonly updated: ConsumerGroupMember
  readonly subscription: ConsumerProtocolSubscription
  readonly records: CoordinatorRecord[]
}

/**
 * JoinGroup from a classic member of a consumer group (Kafka's
 * `GroupMetadataManager.classicGroupJoinToConsumerGroup`). It plays the role of
 * ConsumerGroupHeartbeat, and does not wait for other members.
 */
export class ClassicJoin {
  private readonly services: GroupServices
  private readonly timeouts: MemberTimeouts
  private readonly regexes: RegexSubscriptions
  private readonly targets: ConsumerGroupTargets
  private readonly reconciliation: MemberReconciliation
  private readonly downgrade: Downgrade

  constructor(
    services: GroupServices,
    timeouts: MemberTimeouts,
    regexes: RegexSubscriptions,
    targets: ConsumerGroupTargets,
    reconciliation: MemberReconciliation,
    downgrade: Downgrade,
  ) {
    this.services = services
    this.timeouts = timeouts
    this.regexes = regexes
    this.targets = targets
    this.reconciliation = reconciliation
    this.downgrade = downgrade
  }

  /**
   * @throws KafkaError INCONSISTENT_GROUP_PROTOCOL, GROUP_MAX_SIZE_REACHED, UNKNOWN_MEMBER_ID,
   *   FENCED_INSTANCE_ID, UNKNOWN_SERVER_ERROR
   */
  run(
    context: GroupRequestContext,
    group: ConsumerGroup,
    request: JoinGroupRequest,
    mayDescribe: MayDescribe,
  ): Outcome<JoinResponse> {
    const { config, random } = this.services
    this.#requireMigration(group)
    const isUnknown = request.memberId === UNKNOWN_MEMBER_ID
    const memberId = isUnknown ? randomUuid(random) : request.memberId
    requireCapacity(group, memberId, config.consumer.maxSize, 'consumer', request.groupInstanceId)
    if (!supportsProtocols(group, request)) {
      const protocols = [...group.classicProtocols].flatMap(([name, count]) =>
        count === group.classicMemberCount ? { name } : [],
      )
      const supported = { protocolType: CONSUMER_PROTOCOL_TYPE, protocols }
      this.services.connections.incidents.rejectedProtocols(
        group,
        context.clientId,
        request,
        supported,
      )
      throw inconsistent(`Member ${memberId}'s protocols are not supported.`)
    }
    if (
      isUnknown &&
      request.groupInstanceId === null &&
      context.apiVersion >= VERSION_WITH_REQUIRED_MEMBER_ID
    ) {
      return { records: [], response: joinError(ErrorCode.MEMBER_ID_REQUIRED, memberId) }
    }
    const records: CoordinatorRecord[] = []
    const member = memberOf(group, memberId, request, isUnknown, records)
    const subscription = subscriptionOf(request)
    const updated = updatedMember(member, request, subscription, context)
    return this.#join({ group, member, updated, subscription, records }, request, mayDescribe)
  }

  #join(
    joining: JoinState,
    request: JoinGroupRequest,
    mayDescribe: MayDescribe,
  ): Outcome<JoinResponse> {
    const { group, member, updated, subscription, records } = joining
    const former = group.staticMember(request.groupInstanceId)
    const isDowngrade = former !== undefined && this.downgrade.isDueReplacing(group, former)
    if (!sameMember(updated, member)) records.push(memberSubscriptionRecord(group.groupId, updated))
    const regex = this.regexes.update(group, member, updated, mayDescribe)
    records.push(...regex.records)
    const hasSubscriptionChanged =
      regex.change !== 'none' || !sameSet(updated.subscribedTopicNames, member.subscribedTopicNames)
    const owned = ownedPartitions(subscription, this.services.metadata)
    const report = { owned, hasSubscriptionChanged }
    if (isDowngrade) {
      const joined = this.#downgrade(joining, former, report)
      return { records, response: joinResponse(joined, request) }
    }
    const target = this.targets.update(group, member, updated, hasSubscriptionChanged)
    records.push(...target.records)
    const reconciled = this.reconciliation.run(group, updated, target, report)
    records.push(...reconciled.records)
    return {
      records,
      response: joinResponse(reconciled.member, request),
      completed: (error) => {
        if (error === null) this.#onJoined(group, reconciled.member, request)
      },
    }
  }

  /** Downgrades the group when its last consumer protocol member rejoins as a classic member. */
  #downgrade(
    { group, member, updated, records }: JoinState,
    former: ConsumerGroupMember,
    report: MemberReport,
  ): ConsumerGroupMember {
    const epoch = this.targets.bumpEpoch(group, member, updated, report.hasSubscriptionChanged)
    records.push(...epoch.records)
    let joined = updated
    let reason: string | undefined
    if (group.assignmentEpoch < epoch.groupEpoch) {
      reason = `downgrade of group ${group.groupId} to classic with a stale assignment`
    } else {
      const target = { epoch: group.assignmentEpoch, assignment: group.targetOf(updated) }
      const reconciled = this.reconciliation.run(group, updated, target, report)
      records.push(...reconciled.records)
      joined = reconciled.member
    }
    records.push(...this.downgrade.withReplacement(group, { former, joining: joined }, reason))
    return joined
  }

  #onJoined(
    { groupId }: ConsumerGroup,
    member: ConsumerGroupMember,
    request: JoinGroupRequest,
  ): void {
    const { memberId } = member
    this.timeouts.cancelJoin(groupId, memberId)
    this.timeouts.restartSession(groupId, memberId, request.sessionTimeoutMs)
    this.timeouts.scheduleSync(groupId, member)
  }

  #requireMigration({ groupId }: ConsumerGroup): void {
    const { consumerGroupMigrationPolicy } = this.services.config
    if (!forbidsMigration(migrationPolicy(consumerGroupMigrationPolicy))) return
    throw inconsistent(
      `Cannot join the consumer group ${groupId} with the classic protocol because the group ` +
        'migration is disabled.',
    )
  }
}

/** Whether a request has an embedded protocol that all classic members of the group support. */
function supportsProtocols(
  group: ConsumerGroup,
  { protocolType, protocols }: JoinGroupRequest,
): boolean {
  const isSupported = protocols.some(
    ({ name }) => (group.classicProtocols.get(name) ?? 0) === group.classicMemberCount,
  )
  return protocolType === CONSUMER_PROTOCOL_TYPE && isSupported
}

function memberOf(
  group: ConsumerGroup,
  memberId: string,
  { groupInstanceId }: JoinGroupRequest,
  isUnknown: boolean,
  records: CoordinatorRecord[],
): ConsumerGroupMember {
  if (groupInstanceId === null) return group.memberOrNew(memberId)
  return isUnknown
    ? joiningMember(group, memberId, groupInstanceId, records, 'classic')
    : group.requireStaticMember(memberId, groupInstanceId)
}

/** Decodes the subscription from the member's first protocol. */
function subscriptionOf({ protocols }: JoinGroupRequest): ConsumerProtocolSubscription {
  try {
    return decodeSubscription(protocols[0]!.metadata)
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    throw new KafkaError(
      ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
      'Malformed embedded consumer protocol in subscription deserialization.',
    )
  }
}

function updatedMember(
  member: ConsumerGroupMember,
  request: JoinGroupRequest,
  { topics, rackId }: ConsumerProtocolSubscription,
  { apiVersion, clientId, clientAddress }: GroupRequestContext,
): ConsumerGroupMember {
  return {
    ...member,
    instanceId: request.groupInstanceId ?? member.instanceId,
    rackId: rackId || member.rackId,
    // Version 0 uses the session timeout as the rebalance timeout.
    rebalanceTimeoutMs: apiVersion === 0 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs,
    subscribedTopicNames: new Set(topics),
    subscribedTopicRegex: '',
    clientId: clientId ?? '',
    clientHost: `/${clientAddress}`,
    classicMemberMetadata: {
      sessionTimeoutMs: request.sessionTimeoutMs,
      supportedProtocols: supportedProtocols(request),
    },
  }
}

/** Deduplicates by name, keeping the first, and copies so as not to retain the request buffer. */
function supportedProtocols({ protocols }: JoinGroupRequest) {
  const byName = new Map<string, Buffer>()
  for (const { name, metadata } of protocols) {
    byName.getOrInsertComputed(name, () => Buffer.from(metadata))
  }
  return [...byName].map(([name, metadata]) => ({ name, metadata }))
}

/** The member is never made leader, because the coordinator computes the assignment. */
function joinResponse(member: ConsumerGroupMember, { protocols }: JoinGroupRequest): JoinResponse {
  return {
    errorCode: ErrorCode.NONE,
    generationId: member.memberEpoch,
    protocolType: CONSUMER_PROTOCOL_TYPE,
    protocolName: protocols[0]!.name,
    leader: '',
    skipAssignment: false,
    memberId: member.memberId,
    members: [],
  }
}
