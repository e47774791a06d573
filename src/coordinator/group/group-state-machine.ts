import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  GroupMetadataKey,
  type GroupMetadataValue,
  LegacyOffsetCommitKey,
  type LegacyOffsetCommitValue,
  OffsetCommitKey,
  type OffsetCommitValue,
} from '../../protocol/schema/group-records.ts'
import type { CoordinatorRecord } from '../runtime/record.ts'
import {
  EMPTY_OUTCOME,
  type Outcome,
  type RecordOrigin,
  type StateMachine,
  type TimerProgress,
} from '../runtime/state-machine.ts'
import { ClassicGroups } from './classic/classic-groups.ts'
import { ClassicProtocol } from './classic-protocol.ts'
import { CommittedGroups } from './committed-groups.ts'
import { ConsumerGroups } from './consumer/consumer-groups.ts'
import { consumerGroupReplay } from './consumer/replay.ts'
import { forceRebalance } from './forced-rebalance.ts'
import type { GroupMetadataChange } from './group-metadata.ts'
import { GroupQueries } from './group-queries.ts'
import { NO_EXPIRATION, tombstonesOf } from './group-records.ts'
import type { GroupServices } from './group-services.ts'
import type { GroupStore, GroupWithOffsets } from './group-store.ts'
import type { MemberConnections } from './member-connections.ts'
import { expirationTombstones } from './offsets/expiration.ts'
import { GroupOffsets } from './offsets/group-offsets.ts'
import { committedOffset, OffsetState } from './offsets/offset-state.ts'
import { shareGroupReplay } from './share/replay.ts'
import { ShareGroups } from './share/share-groups.ts'
import { includesAnyTopic } from './share/state-partitions.ts'
import { streamsGroupReplay } from './streams/replay.ts'
import { StreamsGroups } from './streams/streams-groups.ts'

/** Maximum number of tombstones per operation, which bounds its time on the event loop. */
export const MAX_TOMBSTONES = 1000

const EXPIRATION_TIMER = { kind: 'offsets', name: 'expiration', key: 'expiration' }

/** The groups of one partition of `__consumer_offsets` (Kafka's `GroupCoordinatorShard`). */
export class GroupStateMachine implements StateMachine {
  readonly classic: ClassicGroups
  readonly consumer: ConsumerGroups
  readonly share: ShareGroups
  readonly streams: StreamsGroups
  readonly classicProtocol: ClassicProtocol
  readonly offsets: GroupOffsets
  readonly committed: CommittedGroups
  readonly queries: GroupQueries
  readonly groups: GroupStore
  readonly connections: MemberConnections
  readonly offsetState = new OffsetState()
  readonly #consumerReplay: ReturnType<typeof consumerGroupReplay>
  readonly #shareReplay: ReturnType<typeof shareGroupReplay>
  readonly #streamsReplay: ReturnType<typeof streamsGroupReplay>
  private readonly services: GroupServices

  constructor(services: GroupServices) {
    this.services = services
    this.groups = services.groups
    this.connections = services.connections
    this.classic = new ClassicGroups(services)
    this.consumer = new ConsumerGroups(services)
    this.share = new ShareGroups(services)
    this.streams = new StreamsGroups(services)
    this.classicProtocol = new ClassicProtocol(services.groups, this.classic, this.consumer)
    this.#consumerReplay = consumerGroupReplay(services.groups, (groupId, memberId) =>
      this.consumer.timeouts.cancelAll(groupId, memberId),
    )
    this.#shareReplay = shareGroupReplay(
      services.groups,
      services.clocks.logical,
      (groupId, memberId) => this.share.cancelSession(groupId, memberId),
    )
    this.#streamsReplay = streamsGroupReplay(services.groups, (groupId, memberId) =>
      this.streams.timeouts.cancelAll(groupId, memberId),
    )
    this.offsets = new GroupOffsets(services, this.offsetState, this.classic, (groupId) =>
      this.#ensureGroup(groupId),
    )
    this.committed = new CommittedGroups(services)
    this.queries = new GroupQueries(this.committed.groups, services)
  }

  replay(record: CoordinatorRecord, origin: RecordOrigin): void {
    const { type, key, value } = record
    switch (type) {
      case OffsetCommitKey.key:
        this.#replayOffset(key as OffsetCommitKey, value as OffsetCommitValue | null, origin)
        return
      case LegacyOffsetCommitKey.key:
        this.#replayOffset(
          key as OffsetCommitKey,
          value === null ? null : fromLegacy(value as LegacyOffsetCommitValue),
          origin,
        )
        return
      case GroupMetadataKey.key: {
        const { group: groupId } = key as GroupMetadataKey
        this.#replayGroup(groupId, value as GroupMetadataValue | null)
        this.committed.updateClassicGroup(groupId)
        return
      }
      default:
        this.committed.replayModernGroup(record)
        if (this.#consumerReplay.replay(record) || this.#shareReplay.replay(record)) return
        this.#streamsReplay.replay(record)
    }
  }

  replayEndTransaction(producerId: number, committed: boolean): void {
    this.offsetState.replayEndTransaction(producerId, committed)
    this.committed.replayEndTransaction(producerId, committed)
  }

  onLoaded(): void {
    for (const group of this.groups.classic.values()) {
      group.restore()
      this.classic.onLoaded(group)
    }
    for (const group of this.groups.consumer.values()) this.consumer.timeouts.onLoaded(group)
    for (const group of this.groups.share.values()) this.share.onLoaded(group)
    for (const group of this.groups.streams.values()) this.streams.timeouts.onLoaded(group)
    this.#scheduleExpiration()
  }

  onUnloaded(error: KafkaError): void {
    for (const group of this.groups.classic.values()) this.classic.unload(group, error)
  }

  onMetadataUpdate(change: GroupMetadataChange): void {
    this.consumer.onMetadataUpdate(change)
    this.streams.onMetadataUpdate(change.changedTopics)
    for (const group of this.groups.share.values()) {
      if (group.isSubscribedToAny(change.changedTopics)) group.requestMetadataRefresh()
    }
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP */
  deleteGroup(groupId: string): Outcome<void> {
    const group = this.groups.share.get(groupId) ?? this.groups.require(groupId)
    if (group.state !== 'Empty') throw new KafkaError(ErrorCode.NON_EMPTY_GROUP)
    const records = [...this.offsets.tombstonesOf(groupId), ...tombstonesOf(group)]
    return { records, response: undefined }
  }

  /** See {@link forceRebalance}. */
  forceRebalance(groupId: string): Outcome<number> {
    return forceRebalance(this.services, this.classic, groupId)
  }

  /** Returns the progress of a member's session timer. @param kind the group type, such as `classic` */
  sessionOf(kind: string, groupId: string, memberId: string): TimerProgress | undefined {
    return this.services.context.timers.progress({ kind, name: 'session', key: groupId, memberId })
  }

  /** Returns the ids of the groups that have offsets. */
  groupsWithOffsets(): Set<string> {
    return this.offsetState.groupIds()
  }

  /** Returns the ids of the share groups that have state for these topics. */
  shareGroupsWithState(topicIds: ReadonlySet<string>): string[] {
    return [...this.groups.share.values()]
      .filter(({ statePartitions }) => includesAnyTopic(statePartitions, topicIds))
      .map(({ groupId }) => groupId)
  }

  /**
   * Returns up to one batch of tombstones for a group's offsets of these topics.
   *
   * @param topics topic ids by name
   */
  offsetTombstones(groupId: string, topics: ReadonlyMap<string, string>): CoordinatorRecord[] {
    return this.offsets.tombstonesOfTopics(groupId, topics).slice(0, MAX_TOMBSTONES)
  }

  #replayOffset(key: OffsetCommitKey, value: OffsetCommitValue | null, origin: RecordOrigin): void {
    if (value !== null) this.#ensureGroup(key.group)
    const offset = value === null ? null : committedOffset(value, origin.offset)
    this.offsetState.replay(key, offset, origin.producerId)
    this.committed.replayOffset(key, offset, origin.producerId)
  }

  /** Creates a simple group for offsets that are committed without membership. It has no record. */
  #ensureGroup(groupId: string): void {
    if (this.groups.has(groupId)) return
    this.groups.create(groupId, this.services.clocks.logical.now())
    this.committed.updateClassicGroup(groupId)
  }

  #replayGroup(groupId: string, value: GroupMetadataValue | null): void {
    const known = this.groups.get(groupId)
    if (value === null) {
      if (known !== undefined) this.classic.rebalance.cancelTimers(known)
      this.groups.classic.delete(groupId)
      return
    }
    this.groups.consumer.delete(groupId)
    this.groups.streams.delete(groupId)
    const downgraded = this.groups.downgraded.get(value)
    if (downgraded !== undefined) {
      const { group, rebalanceReason } = downgraded
      group.stored = value
      this.groups.putClassic(groupId, group)
      this.classic.adopt(group, rebalanceReason)
      return
    }
    const group = known ?? this.groups.create(groupId, this.services.clocks.logical.now())
    // After loading, the in-memory group is already ahead of its records.
    group.stored = value
  }

  #scheduleExpiration(): void {
    const { clocks, config, context } = this.services
    const { logical } = clocks
    const delayMs = config.offsetsRetentionCheckIntervalMs
    const expire = (): Outcome<void> => {
      for (const group of this.groups.all()) {
        // Most groups have nothing to expire.
        if (this.#expired(group).length === 0) continue
        const { groupId } = group
        void context.schedule(groupId, 'offset expiration', () => this.#expire(groupId))
      }
      this.#scheduleExpiration()
      return EMPTY_OUTCOME
    }
    const isIdle = (): boolean =>
      [...this.groups.all()].every((group) => this.#expired(group).length === 0)
    context.timers.set(EXPIRATION_TIMER, logical, delayMs, expire, isIdle)
  }

  #expire(groupId: string): Outcome<void> {
    const group = this.groups.findWithOffsets(groupId)
    if (group === undefined) return EMPTY_OUTCOME
    const records = this.#expired(group)
    const offsets = records.filter(({ type }) => type === OffsetCommitKey.key).length
    if (offsets > 0) {
      const { logger, config } = this.services
      const { offsetsRetentionMs: retentionMs } = config
      logger.info({ groupId, offsets, retentionMs }, 'removed expired group offsets')
    }
    return { records, response: undefined, isSplittable: true }
  }

  #expired(group: GroupWithOffsets): CoordinatorRecord[] {
    const { clocks, config } = this.services
    return expirationTombstones(
      group,
      this.offsetState,
      clocks.logical.now(),
      config.offsetsRetentionMs,
      MAX_TOMBSTONES,
    )
  }
}

function fromLegacy(value: LegacyOffsetCommitValue): OffsetCommitValue {
  return { ...value, leaderEpoch: -1, expireTimestamp: NO_EXPIRATION, topicId: ZERO_UUID }
}
