import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { inTimelineOrder, javaHashCode } from '../../protocol/java/hash.ts'
import { explained, otherReason, RejectionError, unknownGroup } from '../../protocol/rejection.ts'
import { ClassicGroup } from './classic/classic-group.ts'
import { ConsumerGroup } from './consumer/consumer-group.ts'
import { ShareGroup } from './share/share-group.ts'
import { StreamsGroup } from './streams/streams-group.ts'

/** A group that consumers can join. */
export type Group = ClassicGroup | ConsumerGroup
/** A group with committed offsets. The share coordinator stores the progress of share groups. */
export type GroupWithOffsets = Group | StreamsGroup
export type AnyGroup = GroupWithOffsets | ShareGroup

/** The classic group that replaces a consumer group once its record is replayed. */
export interface DowngradedGroup {
  readonly group: ClassicGroup
  /** Undefined if no rebalance is needed. */
  readonly rebalanceReason: string | undefined
}

/** The groups of one partition, by id. */
export class GroupStore {
  readonly classic = new Map<string, ClassicGroup>()
  readonly consumer = new Map<string, ConsumerGroup>()
  readonly share = new Map<string, ShareGroup>()
  readonly streams = new Map<string, StreamsGroup>()
  /** Downgraded groups awaiting replay, keyed by the value of the record that creates them. */
  readonly downgraded = new WeakMap<object, DowngradedGroup>()
  #peakSize = 0

  /** Checks whether a group of any type has this id. */
  has(groupId: string): boolean {
    return this.find(groupId) !== undefined || this.isShareOrStreams(groupId)
  }

  isShareOrStreams(groupId: string): boolean {
    return this.share.has(groupId) || this.streams.has(groupId)
  }

  /**
   * Finds a classic or consumer group. A classic group that replaces an empty consumer group takes
   * precedence even before that group's tombstones are replayed.
   */
  find(groupId: string): Group | undefined {
    return this.classic.get(groupId) ?? this.consumer.get(groupId)
  }

  findWithOffsets(groupId: string): GroupWithOffsets | undefined {
    return this.find(groupId) ?? this.streams.get(groupId)
  }

  /** Yields each group that can have offsets, once. */
  *all(): Generator<GroupWithOffsets> {
    yield* this.classic.values()
    for (const group of [...this.consumer.values(), ...this.streams.values()]) {
      if (!this.classic.has(group.groupId)) yield group
    }
  }

  /** Returns all groups in the iteration order of Kafka's `groups` map. */
  listed(): AnyGroup[] {
    const all = [...this.all(), ...this.share.values()]
    if (all.length < 2) return all
    return inTimelineOrder(all, ({ groupId }) => javaHashCode(groupId), this.#peakSize)
  }

  get(groupId: string): ClassicGroup | undefined {
    return this.classic.get(groupId)
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND */
  require(groupId: string): GroupWithOffsets {
    const group = this.findWithOffsets(groupId)
    if (group !== undefined) return group
    const message = `Group ${groupId} not found.`
    if (!this.share.has(groupId))
      throw unknownGroup(ErrorCode.GROUP_ID_NOT_FOUND, groupId, { message })
    const reason = otherReason(`${groupId} is a share group, which has no committed offsets`)
    throw new RejectionError(ErrorCode.GROUP_ID_NOT_FOUND, reason, message)
  }

  /** Creates the error for a classic member's request whose group is missing or has another type. */
  notClassic(groupId: string): KafkaError {
    if (!this.has(groupId)) return unknownGroup(ErrorCode.UNKNOWN_MEMBER_ID, groupId)
    return explained(ErrorCode.UNKNOWN_MEMBER_ID, `group ${groupId} is not a classic group`)
  }

  /**
   * Creates the error for a group that is missing or has another type.
   *
   * @param memberEpoch that of a heartbeat, which would have created the group with the epoch 0
   */
  notFound(
    groupId: string,
    type: 'consumer' | 'share' | 'streams',
    memberEpoch?: number,
  ): KafkaError {
    const code = ErrorCode.GROUP_ID_NOT_FOUND
    if (this.has(groupId)) return new KafkaError(code, `Group ${groupId} is not a ${type} group.`)
    const subject =
      memberEpoch === undefined ? 'Group' : `${type[0]!.toUpperCase()}${type.slice(1)} group`
    return unknownGroup(code, groupId, {
      epoch: memberEpoch,
      message: `${subject} ${groupId} not found.`,
    })
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND if the group is missing or has another type */
  requireConsumer(groupId: string): ConsumerGroup {
    const group = this.find(groupId)
    if (group instanceof ConsumerGroup) return group
    throw this.notFound(groupId, 'consumer')
  }

  /**
   * @param memberEpoch as in {@link notFound}
   * @throws KafkaError GROUP_ID_NOT_FOUND if the group is missing or has another type
   */
  requireShare(groupId: string, memberEpoch?: number): ShareGroup {
    const group = this.share.get(groupId)
    if (group !== undefined) return group
    throw this.notFound(groupId, 'share', memberEpoch)
  }

  /**
   * @param memberEpoch as in {@link notFound}
   * @throws KafkaError GROUP_ID_NOT_FOUND if the group is missing or has another type
   */
  requireStreams(groupId: string, memberEpoch?: number): StreamsGroup {
    const group = this.streams.get(groupId)
    if (group !== undefined && !this.classic.has(groupId)) return group
    throw this.notFound(groupId, 'streams', memberEpoch)
  }

  create(groupId: string, nowMs: number): ClassicGroup {
    const group = new ClassicGroup(groupId, nowMs)
    this.putClassic(groupId, group)
    return group
  }

  putClassic(groupId: string, group: ClassicGroup): void {
    this.classic.set(groupId, group)
    this.#updatePeakSize()
  }

  /** Gets or creates the consumer group for a replayed record, replacing a classic group. */
  persistedConsumer(groupId: string): ConsumerGroup {
    const known = this.consumer.get(groupId)
    if (known !== undefined) return known
    this.classic.delete(groupId)
    const group = new ConsumerGroup(groupId)
    this.consumer.set(groupId, group)
    this.#updatePeakSize()
    return group
  }

  /** Like {@link persistedConsumer}, for share groups. */
  persistedShare(groupId: string): ShareGroup {
    const known = this.share.get(groupId)
    if (known !== undefined) return known
    this.classic.delete(groupId)
    const group = new ShareGroup(groupId)
    this.share.set(groupId, group)
    this.#updatePeakSize()
    return group
  }

  /** Like {@link persistedConsumer}, for streams groups. */
  persistedStreams(groupId: string): StreamsGroup {
    const known = this.streams.get(groupId)
    if (known !== undefined) return known
    this.classic.delete(groupId)
    const group = new StreamsGroup(groupId)
    this.streams.set(groupId, group)
    this.#updatePeakSize()
    return group
  }

  #updatePeakSize(): void {
    const { classic, consumer, share, streams } = this
    const groups = classic.size + consumer.size + share.size + streams.size
    this.#peakSize = Math.max(this.#peakSize, groups)
  }
}
