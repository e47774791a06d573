import { encodeAssignment } from '../../../../../src/coordinator/group/consumer/embedded-protocol.ts'
import type { GroupCoordinatorConfig } from '../../../../../src/coordinator/group/group-config.ts'
import type {
  GroupMetadata,
  GroupTopic,
} from '../../../../../src/coordinator/group/group-metadata.ts'
import { encodeToBuffer } from '../../../../../src/protocol/codec/index.ts'
import { decodeAssignment } from '../../../../../src/protocol/consumer-protocol.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import { ConsumerProtocolSubscription } from '../../../../../src/protocol/schema/consumer-protocol.ts'
import type { JoinGroupRequest } from '../../../../../src/protocol/schema/join-group.ts'
import { MemoryCoordinatorLog } from '../../runtime/memory-coordinator-log.ts'
import { settle } from '../../tracked-request.ts'
import {
  GROUP,
  type Member,
  memberOf,
  REBALANCE_MS,
  subscription,
  TestGroups,
} from '../group-fixture.ts'

const { NONE } = ErrorCode

const PARTITIONS = 4
export const TOPIC: GroupTopic = {
  name: 'topic',
  id: 'IA1gCe3gQmW9ZkPvX1jKgA',
  partitionCount: PARTITIONS,
  racksOf: () => [],
}
const METADATA: GroupMetadata = {
  version: 1,
  topicNames: () => [TOPIC.name],
  topic: (name) => (name === TOPIC.name ? TOPIC : undefined),
  topicById: (id) => (id === TOPIC.id ? TOPIC : undefined),
  groupConfigs: () => new Map(),
}

/** A member of the consumer protocol. */
export interface NewMember {
  readonly memberId: string
  readonly instanceId: string | null
  epoch: number
  partitions: readonly number[]
}

export const assignmentOf = (...partitions: number[]) =>
  encodeAssignment(new Map([[TOPIC.id, new Set(partitions)]]), subscription(), METADATA)

export const partitionsOf = (assignment: Buffer | undefined) =>
  decodeAssignment(assignment!).assignedPartitions.flatMap(({ partitions }) => partitions)

export class Migration extends TestGroups {
  constructor(config: Partial<GroupCoordinatorConfig> = {}, log = new MemoryCoordinatorLog()) {
    super(config, log, METADATA)
  }

  /** Creates a stable classic group whose only member owns all partitions. */
  async joinSoleMember(
    more: Partial<JoinGroupRequest> = {},
    share = assignmentOf(0, 1, 2, 3),
  ): Promise<Member> {
    const { groupInstanceId = null } = more
    const joining = groupInstanceId === null ? await this.joinTwice(more) : this.join(more)
    await settle()
    this.pacing.advance(10_000)
    await settle()
    const member = memberOf(joining.response!, groupInstanceId)
    await this.assign(member, share)
    return member
  }

  /** Sends SyncGroup as the leader of a single-member group. */
  assign({ memberId, generationId, groupInstanceId }: Member, assignment: Buffer) {
    return this.coordinator.syncGroup(this.context, {
      groupId: GROUP,
      generationId,
      memberId,
      groupInstanceId,
      protocolType: null,
      protocolName: null,
      assignments: [{ memberId, assignment }],
    })
  }

  /** Sends ConsumerGroupHeartbeat, joining at epoch 0, and updates the member. */
  async consumerHeartbeat(member: NewMember, owned: readonly number[] | null = member.partitions) {
    const isJoining = member.epoch === 0
    const response = await this.coordinator.consumerGroupHeartbeat(
      { ...this.context, apiVersion: 1 },
      {
        groupId: GROUP,
        memberId: member.memberId,
        memberEpoch: member.epoch,
        instanceId: member.instanceId,
        rackId: null,
        rebalanceTimeoutMs: isJoining ? REBALANCE_MS : -1,
        subscribedTopicNames: isJoining ? [TOPIC.name] : null,
        subscribedTopicRegex: null,
        serverAssignor: null,
        topicPartitions:
          owned === null
            ? null
            : owned.length === 0
              ? []
              : [{ topicId: TOPIC.id, partitions: [...owned] }],
      },
      () => true,
    )
    if (response.errorCode !== NONE) return response
    member.epoch = response.memberEpoch
    if (response.assignment) {
      member.partitions = response.assignment.topicPartitions.flatMap((each) => each.partitions)
    }
    return response
  }

  /** Rejoins and syncs a classic member, and returns its new assignment. */
  async rejoin(member: Member, owned: readonly number[]): Promise<readonly number[]> {
    const joining = this.join({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      protocols: [{ name: 'range', metadata: subscriptionWith(owned) }],
    })
    await settle()
    if (joining.response?.errorCode !== NONE)
      throw new Error(`join: ${joining.response?.errorCode}`)
    member.generationId = joining.response.generationId!
    const sync = this.sync(member)
    await settle()
    if (sync.response?.errorCode !== NONE) throw new Error(`sync: ${sync.response?.errorCode}`)
    return partitionsOf(sync.response.assignment as Buffer)
  }

  async describeConsumers() {
    const [group] = await this.coordinator.describeConsumerGroups(this.context, [GROUP])
    return group!
  }
}

function subscriptionWith(owned: readonly number[]): Buffer {
  const ownedPartitions = [{ topic: TOPIC.name, partitions: owned }]
  const body = { topics: [TOPIC.name], ownedPartitions }
  const bytes = encodeToBuffer(ConsumerProtocolSubscription, 1, body)
  return Buffer.concat([Buffer.from([0, 1]), bytes])
}

export const newMember = (memberId: string, instanceId: string | null = null): NewMember => ({
  memberId,
  instanceId,
  epoch: 0,
  partitions: [],
})
