import { addReason, type Rejections } from '../../../network/rejections.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { fieldReason } from '../../../protocol/rejection.ts'
import type { OffsetCommitRequest } from '../../../protocol/schema/offset-commit.ts'
import type { OffsetDeleteRequest } from '../../../protocol/schema/offset-delete.ts'
import type { TxnOffsetCommitRequest } from '../../../protocol/schema/txn-offset-commit.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import { ClassicGroup } from '../classic/classic-group.ts'
import type { ClassicGroups } from '../classic/classic-groups.ts'
import { NO_EXPIRATION, offsetCommitRecord, offsetTombstone } from '../group-records.ts'
import type { GroupRequestContext, GroupServices } from '../group-services.ts'
import { CommitValidator } from './commit-validator.ts'
import { matchesTopicId, type OffsetState } from './offset-state.ts'
import type { OffsetCommitResult, OffsetDeleteResult, TxnOffsetCommitResult } from './responses.ts'

/** The `retentionTimeMs` that selects the broker's retention. */
const DEFAULT_RETENTION = -1
/** The `commitTimestamp` that selects the broker's time. Only version 1 has this field. */
const DEFAULT_TIMESTAMP = -1

/** Commits and deletes offsets (Kafka's `OffsetMetadataManager`). */
export class GroupOffsets {
  readonly #validator: CommitValidator
  private readonly services: GroupServices
  private readonly state: OffsetState
  private readonly ensureGroup: (groupId: string) => void

  /** @param ensureGroup creates the group: as in Kafka, a commit does so even if every offset is rejected */
  constructor(
    services: GroupServices,
    state: OffsetState,
    classic: ClassicGroups,
    ensureGroup: (groupId: string) => void,
  ) {
    this.services = services
    this.state = state
    this.ensureGroup = ensureGroup
    this.#validator = new CommitValidator(services, classic)
  }

  /** @throws KafkaError if the client may not commit for the group */
  commit(context: GroupRequestContext, request: OffsetCommitRequest): Outcome<OffsetCommitResult> {
    const validate = this.#validator.require(context.apiVersion, request)
    const { offsetMetadataMaxBytes } = this.services.config
    const nowMs = this.services.clocks.logical.now()
    const expireTimestamp =
      request.retentionTimeMs === DEFAULT_RETENTION
        ? NO_EXPIRATION
        : nowMs + request.retentionTimeMs
    const records: CoordinatorRecord[] = []
    const topics = request.topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(
        ({ partitionIndex, committedOffset, committedLeaderEpoch, ...given }) => {
          const { committedMetadata, commitTimestamp } = given
          const metadata = committedMetadata ?? ''
          if (metadata.length > offsetMetadataMaxBytes) {
            return {
              partitionIndex,
              errorCode: this.#rejectMetadata(context, metadata, name, partitionIndex),
            }
          }
          validate(name, topicId, partitionIndex)
          records.push(
            offsetCommitRecord(request.groupId, name, partitionIndex, {
              offset: committedOffset,
              leaderEpoch: committedLeaderEpoch,
              metadata,
              commitTimestamp: commitTimestamp === DEFAULT_TIMESTAMP ? nowMs : commitTimestamp,
              expireTimestamp,
              topicId,
            }),
          )
          return { partitionIndex, errorCode: ErrorCode.NONE }
        },
      ),
    }))
    if (records.length === 0) this.ensureGroup(request.groupId)
    return { records, response: { topics } }
  }

  /**
   * Commits offsets that take effect when their transaction commits (KIP-98).
   *
   * @throws KafkaError if the client may not commit for the group
   */
  commitTransactional(
    context: GroupRequestContext,
    request: TxnOffsetCommitRequest,
  ): Outcome<TxnOffsetCommitResult> {
    const validate = this.#validator.requireInTransaction(context.apiVersion, request)
    const commitTimestamp = this.services.clocks.logical.now()
    const records: CoordinatorRecord[] = []
    const topics = request.topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex, ...given }) => {
        const metadata = given.committedMetadata ?? ''
        if (metadata.length > this.services.config.offsetMetadataMaxBytes) {
          return {
            partitionIndex,
            errorCode: this.#rejectMetadata(context, metadata, name, partitionIndex),
          }
        }
        validate(name, topicId, partitionIndex)
        const value = {
          offset: given.committedOffset,
          leaderEpoch: given.committedLeaderEpoch,
          metadata,
          commitTimestamp,
          expireTimestamp: NO_EXPIRATION,
          topicId,
        }
        records.push(offsetCommitRecord(request.groupId, name, partitionIndex, value))
        return { partitionIndex, errorCode: ErrorCode.NONE }
      }),
    }))
    if (records.length === 0) this.ensureGroup(request.groupId)
    return { records, response: { topics } }
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP */
  delete({ groupId, topics }: OffsetDeleteRequest): Outcome<OffsetDeleteResult> {
    const group = this.services.groups.require(groupId)
    // The coordinator cannot tell which offsets non-consumer members use.
    const isNonConsumer = group instanceof ClassicGroup && !group.usesConsumerProtocol
    if (group.state !== 'Empty' && isNonConsumer) {
      throw new KafkaError(ErrorCode.NON_EMPTY_GROUP)
    }
    const records: CoordinatorRecord[] = []
    const results = topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => {
        if (group.isSubscribedTo(name)) {
          return { partitionIndex, errorCode: ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC }
        }
        if (this.#isKnown(groupId, name, partitionIndex)) {
          records.push(offsetTombstone(groupId, name, partitionIndex))
        }
        return { partitionIndex, errorCode: ErrorCode.NONE }
      }),
    }))
    return {
      records,
      response: { errorCode: ErrorCode.NONE, topics: results },
    }
  }

  /** Returns tombstones for all committed and pending offsets of a group. */
  tombstonesOf(groupId: string): CoordinatorRecord[] {
    return [...this.state.partitionsOf(groupId)].map(([topic, partition]) =>
      offsetTombstone(groupId, topic, partition),
    )
  }

  /**
   * Returns tombstones for a group's offsets of these topics.
   *
   * @param topics topic ids by name
   */
  tombstonesOfTopics(groupId: string, topics: ReadonlyMap<string, string>): CoordinatorRecord[] {
    return [...this.state.partitionsOf(groupId)]
      .filter(([topic, _, offset]) => {
        const topicId = topics.get(topic)
        return topicId !== undefined && matchesTopicId(offset, topicId)
      })
      .map(([topic, partition]) => offsetTombstone(groupId, topic, partition))
  }

  #rejectMetadata(
    context: Rejections,
    metadata: string,
    topic: string,
    partition: number,
  ): ErrorCode {
    const expected = `at most offset.metadata.max.bytes (${this.services.config.offsetMetadataMaxBytes})`
    const reason = fieldReason('the length of committedMetadata', expected, metadata.length)
    return addReason(context, ErrorCode.OFFSET_METADATA_TOO_LARGE, reason, { topic, partition })
  }

  #isKnown(groupId: string, topic: string, partition: number): boolean {
    return (
      this.state.committed.get(groupId, topic, partition) !== undefined ||
      this.state.pendingProducer(groupId, topic, partition) !== undefined
    )
  }
}
