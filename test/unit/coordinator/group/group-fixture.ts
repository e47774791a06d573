import type {
  GroupCoordinatorConfig,
  ModernGroupConfig,
} from '../../../../src/coordinator/group/group-config.ts'
import { GroupCoordinator } from '../../../../src/coordinator/group/group-coordinator.ts'
import type { GroupMetadata } from '../../../../src/coordinator/group/group-metadata.ts'
import type { MemberPeer } from '../../../../src/coordinator/group/member-connections.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { seededRandom } from '../../../../src/env/random.ts'
import { inlineExecutor } from '../../../../src/env/threads/executor.ts'
import { encodeToBuffer, type Input, ZERO_UUID } from '../../../../src/protocol/codec/index.ts'
import { ConsumerProtocolSubscription } from '../../../../src/protocol/schema/consumer-protocol.ts'
import type {
  JoinGroupRequest,
  JoinGroupResponse,
} from '../../../../src/protocol/schema/join-group.ts'
import type { SyncGroupResponse } from '../../../../src/protocol/schema/sync-group.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'
import { MemoryCoordinatorLog } from '../runtime/memory-coordinator-log.ts'
import { settle, TrackedRequest } from '../tracked-request.ts'
import { TestShareStates } from './share/test-share-states.ts'

/** The metadata of a cluster without topics. */
export const NO_METADATA: GroupMetadata = {
  version: -1,
  topicNames: () => [],
  topic: () => undefined,
  topicById: () => undefined,
  groupConfigs: () => new Map(),
}

export const GROUP = 'group'
export const SESSION_MS = 10_000
export const REBALANCE_MS = 60_000
export const INITIAL_DELAY_MS = 3000
export const RETENTION_MS = 7 * 24 * 3_600_000
export const CHECK_INTERVAL_MS = 600_000

export type JoinResponse = Input<typeof JoinGroupResponse>
export type SyncResponse = Input<typeof SyncGroupResponse>

const MODERN_GROUPS: ModernGroupConfig = {
  assignmentIntervalMs: 0,
  minAssignmentIntervalMs: 0,
  maxAssignmentIntervalMs: 15_000,
  heartbeatIntervalMs: 5000,
  minHeartbeatIntervalMs: 5000,
  maxHeartbeatIntervalMs: 15_000,
  sessionTimeoutMs: 45_000,
  minSessionTimeoutMs: 45_000,
  maxSessionTimeoutMs: 60_000,
  maxSize: 100,
}

export const CONFIG: GroupCoordinatorConfig = {
  consumer: MODERN_GROUPS,
  share: MODERN_GROUPS,
  streams: {
    ...MODERN_GROUPS,
    initialRebalanceDelayMs: 0,
    numStandbyReplicas: 0,
    maxStandbyReplicas: 2,
    taskOffsetIntervalMs: 60_000,
    minTaskOffsetIntervalMs: 15_000,
    acceptableRecoveryLag: 10_000,
    rackAwareTags: [],
  },
  consumerGroupAssignors: ['uniform', 'range'],
  consumerGroupMigrationPolicy: 'BIDIRECTIONAL',
  consumerGroupRegexRefreshIntervalMs: 600_000,
  disconnectedMemberTimeoutMs: -1,
  joinHeartbeatIntervalMs: -1,
  groupInitialRebalanceDelayMs: INITIAL_DELAY_MS,
  groupMaxSessionTimeoutMs: 1_800_000,
  groupMaxSize: 100,
  groupMinSessionTimeoutMs: 6000,
  offsetMetadataMaxBytes: 100,
  offsetsCommitTimeoutMs: 5000,
  offsetsLoadBufferSize: 5_000_000,
  offsetsRetentionCheckIntervalMs: CHECK_INTERVAL_MS,
  offsetsRetentionMs: RETENTION_MS,
  offsetsTopicCompressionCodec: 0,
  offsetsTopicNumPartitions: 1,
  offsetsTopicSegmentBytes: 1_000_000,
  shareGroupInitializeRetryIntervalMs: 30_000,
}

/** Encodes a consumer protocol subscription. */
export function subscription(...topics: string[]): Buffer {
  const version = Buffer.from([0, 1])
  const body = { topics, ownedPartitions: [] }
  return Buffer.concat([version, encodeToBuffer(ConsumerProtocolSubscription, 1, body)])
}

export interface Member {
  memberId: string
  readonly groupInstanceId: string | null
  generationId: number
}

/** A group coordinator with one in-memory partition and manual clocks. */
export class TestGroups {
  readonly logical = new ManualClock()
  readonly pacing = new ManualClock()
  readonly coordinator: GroupCoordinator
  /** The API version of the requests. */
  apiVersion = 9
  clientId: string | null = 'client'
  /** The connection of the requests. */
  peer: MemberPeer | undefined
  readonly warnings: unknown[] = []
  /** The fields and messages logged at info level. */
  readonly logged: unknown[] = []
  /** The share coordinator state, which can outlive this coordinator. */
  readonly shareStates: TestShareStates
  readonly log

  /** @param elapsedMs the time by which the logical clock advances before loading */
  constructor(
    config: Partial<GroupCoordinatorConfig> = {},
    log = new MemoryCoordinatorLog(),
    metadata: GroupMetadata = NO_METADATA,
    shareStates = new TestShareStates(),
    elapsedMs = 0,
  ) {
    this.log = log
    this.logical.advance(elapsedMs)
    this.shareStates = shareStates
    this.coordinator = new GroupCoordinator({
      executor: inlineExecutor,
      clocks: { logical: this.logical, pacing: this.pacing },
      random: seededRandom(1),
      logger: {
        ...silentLogger,
        info: (...args) => this.logged.push(args),
        warn: (_, message) => this.warnings.push(message),
      },
      config: { ...CONFIG, ...config },
      metadata,
      sharePersister: () => this.shareStates,
      latestOffsets: this.shareStates,
    })
    this.coordinator.partitions.onElection(0, 1, log)
  }

  get context() {
    const { apiVersion, clientId, peer } = this
    return { apiVersion, clientId, clientAddress: '127.0.0.1', ...(peer && { peer }) }
  }

  /** Closes the coordinator and loads a new one from the same log. */
  restart(config: Partial<GroupCoordinatorConfig> = {}): TestGroups {
    this.coordinator.partitions.close()
    const next = new TestGroups(config, this.log)
    next.logical.advance(this.logical.now() - next.logical.now())
    return next
  }

  join(more: Partial<JoinGroupRequest> = {}): TrackedRequest<JoinResponse> {
    const request: JoinGroupRequest = {
      groupId: GROUP,
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: REBALANCE_MS,
      memberId: '',
      groupInstanceId: null,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: subscription('topic') }],
      reason: null,
      ...more,
    }
    return new TrackedRequest(this.coordinator.joinGroup(this.context, request, () => true))
  }

  /** Joins to obtain a member id, then joins again with that id (KIP-394). */
  async joinTwice(more: Partial<JoinGroupRequest> = {}): Promise<TrackedRequest<JoinResponse>> {
    const first = this.join(more)
    await settle()
    return this.join({ ...more, memberId: first.response!.memberId })
  }

  sync(member: Member, assignments: Record<string, string> = {}): TrackedRequest<SyncResponse> {
    return new TrackedRequest(
      this.coordinator.syncGroup(this.context, {
        groupId: GROUP,
        generationId: member.generationId,
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        protocolType: null,
        protocolName: null,
        assignments: Object.entries(assignments).map(([memberId, assignment]) => ({
          memberId,
          assignment: Buffer.from(assignment),
        })),
      }),
    )
  }

  async heartbeat({ memberId, groupInstanceId, generationId }: Member): Promise<number> {
    const response = await this.coordinator.heartbeat(this.context, {
      groupId: GROUP,
      memberId,
      groupInstanceId,
      generationId,
    })
    return response.errorCode
  }

  async leave(
    ...members: { memberId: string; groupInstanceId?: string | null }[]
  ): Promise<number[]> {
    const response = await this.coordinator.leaveGroup(this.context, {
      groupId: GROUP,
      memberId: '',
      members: members.map((member) => ({ groupInstanceId: null, reason: null, ...member })),
    })
    return response.members!.map(({ errorCode }) => errorCode)
  }

  async describe() {
    const [group] = await this.coordinator.describeGroups(this.context, [GROUP])
    return group!
  }

  async state(): Promise<string> {
    return (await this.describe()).groupState
  }

  /** Creates a stable group with one member per instance id. Null adds a dynamic member. */
  async stable(...instances: (string | null)[]): Promise<Member[]> {
    const joins: TrackedRequest<JoinResponse>[] = []
    for (const groupInstanceId of instances) {
      joins.push(groupInstanceId === null ? await this.joinTwice() : this.join({ groupInstanceId }))
    }
    await settle()
    this.pacing.advance(INITIAL_DELAY_MS * 2)
    await settle()
    const members = joins.map(({ response }, index) => memberOf(response!, instances[index]))
    const leader = members.find(({ memberId }) => memberId === joins[0]!.response!.leader)!
    const shares = members.map(({ memberId }, index) => [memberId, `share ${index}`])
    const syncs = members.map((each) =>
      this.sync(each, each === leader ? Object.fromEntries(shares) : {}),
    )
    await settle()
    for (const { response } of syncs) if (response?.errorCode !== 0) throw new Error('not synced')
    return members
  }

  /** @returns the error code of each partition */
  async commit(
    offsets: Record<string, bigint>,
    more: Partial<Member> & { metadata?: string; retentionTimeMs?: number; topicId?: string } = {},
  ): Promise<number[]> {
    const response = await this.coordinator.offsetCommit(this.context, {
      groupId: GROUP,
      generationIdOrMemberEpoch: more.generationId ?? -1,
      memberId: more.memberId ?? '',
      groupInstanceId: more.groupInstanceId ?? null,
      retentionTimeMs: more.retentionTimeMs ?? -1,
      topics: Object.entries(offsets).map(([name, committedOffset]) => ({
        name,
        topicId: more.topicId ?? ZERO_UUID,
        partitions: [
          {
            partitionIndex: 0,
            committedOffset,
            committedLeaderEpoch: -1,
            commitTimestamp: -1,
            committedMetadata: more.metadata ?? '',
          },
        ],
      })),
    })
    return response.topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
  }

  /** Returns the committed offset or the error code of partition 0, by topic. */
  async committed(requireStable = false): Promise<Record<string, bigint | number>> {
    const group = { groupId: GROUP, memberId: null, memberEpoch: -1, topics: null }
    const response = await this.coordinator.offsetFetch(this.context, group, requireStable)
    if (response.errorCode !== 0) throw new Error(`offsets: ${response.errorCode}`)
    return Object.fromEntries(
      response.topics.map(({ name, partitions: [partition] }) => [
        name,
        partition!.errorCode === 0 ? partition!.committedOffset : partition!.errorCode,
      ]),
    )
  }
}

export function memberOf(
  { memberId, generationId = -1 }: JoinResponse,
  groupInstanceId: string | null = null,
): Member {
  return { memberId, groupInstanceId, generationId }
}
