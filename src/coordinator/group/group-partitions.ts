import type { Logger } from '../../env/logger.ts'
import type { Random } from '../../env/random.ts'
import type { Executor } from '../../env/threads/executor.ts'
import type { Clocks } from '../../env/time/clock.ts'
import { recording } from '../../network/rejections.ts'
import { asKafkaError } from '../../network/unexpected-error.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { groupRecords } from '../../protocol/record-types.ts'
import type { CompressionType } from '../../protocol/records/index.ts'
import { partitionForKey } from '../partition-for-key.ts'
import { asResponseError } from '../response-error.ts'
import type { CoordinatorLog } from '../runtime/coordinator-log.ts'
import { CoordinatorRuntime } from '../runtime/coordinator-runtime.ts'
import { EMPTY_OUTCOME, type Outcome } from '../runtime/state-machine.ts'
import type { TransactionalWriter, TransactionEnd } from '../runtime/transaction.ts'
import type { SharePersister } from '../share/persister.ts'
import type { GroupCoordinatorConfig } from './group-config.ts'
import type { GroupMetadata, GroupMetadataChange } from './group-metadata.ts'
import type { GroupRequestContext } from './group-services.ts'
import { GroupStateMachine } from './group-state-machine.ts'
import { GroupStore } from './group-store.ts'
import { MemberConnections } from './member-connections.ts'
import { JOINING_MEMBER_EPOCH } from './modern/modern-member.ts'
import { RegularExpressions } from './modern/regular-expressions.ts'
import { TopicHashes } from './modern/topic-hashes.ts'
import { type DeletedTopic, deleteOffsetsOfTopics } from './offsets/topic-deletion.ts'
import { partitionsInOrder } from './offsets-topic.ts'

/** Errors that mean that this node is not the coordinator, or is not ready. */
const COORDINATOR_ERRORS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NOT_COORDINATOR,
])

interface MemberRequest {
  readonly groupId: string
  readonly memberId: string
  readonly instanceId?: string | null
}

/** The parts of a state machine that contain no uncommitted change. */
type CommittedState = Pick<GroupStateMachine, 'committed' | 'queries'>

export interface GroupCoordinatorOptions {
  readonly clocks: Clocks
  readonly random: Random
  readonly logger: Logger
  readonly config: GroupCoordinatorConfig
  readonly metadata: GroupMetadata
  readonly executor: Executor
  /** Returns the share state persister. Not called until a share group needs it. */
  readonly sharePersister: () => SharePersister
}

/**
 * Loads, unloads and runs operations on the `__consumer_offsets` partitions that this node leads.
 */
export class GroupPartitions {
  /** The partition count of `__consumer_offsets`; the configured count until the topic is known. */
  partitionCount: number
  readonly regularExpressions: RegularExpressions
  readonly #logger: Logger
  readonly #topicHashes: TopicHashes
  readonly #runtime: CoordinatorRuntime<GroupStateMachine>

  constructor(options: GroupCoordinatorOptions) {
    const { clocks, random, logger, config, metadata, executor, sharePersister } = options
    const topicHashes = new TopicHashes(metadata)
    this.#topicHashes = topicHashes
    const regularExpressions = new RegularExpressions(executor)
    this.regularExpressions = regularExpressions
    this.#logger = logger
    this.partitionCount = config.offsetsTopicNumPartitions
    this.#runtime = new CoordinatorRuntime({
      clocks,
      logger,
      recordTypes: groupRecords,
      compression: config.offsetsTopicCompressionCodec as CompressionType,
      loadBytes: config.offsetsLoadBufferSize,
      commitTimeoutMs: config.offsetsCommitTimeoutMs,
      create: (context) => {
        const groups = new GroupStore()
        return new GroupStateMachine({
          clocks,
          random,
          logger,
          config,
          context,
          groups,
          connections: new MemberConnections({ clocks, logger, config, context, groups }),
          metadata,
          topicHashes,
          regularExpressions,
          sharePersister,
        })
      },
    })
  }

  /** Returns the `__consumer_offsets` partition of a group. */
  partitionFor(groupId: string): number {
    return partitionForKey(groupId, this.partitionCount)
  }

  /**
   * Loads a partition that this node now leads. Until then its groups return
   * COORDINATOR_LOAD_IN_PROGRESS. Ignored if the same or a later epoch is already known.
   */
  onElection(partition: number, leaderEpoch: number, log: CoordinatorLog): void {
    this.#runtime.elect(partition, leaderEpoch, log)
  }

  /** Unloads a partition. Its groups then return NOT_COORDINATOR. */
  onResignation(partition: number): void {
    this.#runtime.resign(partition)
  }

  isLoading(partition: number): boolean {
    return this.#runtime.isLoading(partition)
  }

  /** See {@link CoordinatorRuntime.pendingCommits}. */
  pendingCommits(): Promise<void>[] {
    return this.#runtime.pendingCommits()
  }

  /** Resolves when all currently led partitions have finished loading. */
  allLoaded(): Promise<void> {
    return this.#runtime.allLoaded()
  }

  /** Triggers reassignment in the groups that subscribe to changed topics. */
  onMetadataUpdate(change: GroupMetadataChange): void {
    if (change.changedTopics.size === 0 && !change.hasNewTopics) return
    this.#topicHashes.onMetadataUpdate(change)
    for (const { machine } of this.#runtime.active()) machine.onMetadataUpdate(change)
  }

  /** Deletes the committed offsets of deleted topics. Resolves when the tombstones are written. */
  onTopicsDeleted(topics: readonly DeletedTopic[]): Promise<void> {
    return deleteOffsetsOfTopics(topics, {
      runtime: this.#runtime,
      partitionCount: this.partitionCount,
      logger: this.#logger,
    })
  }

  /**
   * Appends a transaction marker, which commits or discards the transaction's offsets.
   *
   * @returns resolves on commit; rejects with NOT_LEADER_OR_FOLLOWER if the partition is not loaded
   *   here, or with the append error
   */
  async completeTransaction(partition: number, end: TransactionEnd): Promise<void> {
    try {
      await this.#runtime.completeTransaction(partition, end)
    } catch (error) {
      // Transaction coordinators expect partition errors, not group coordinator errors.
      if (!(error instanceof KafkaError) || !COORDINATOR_ERRORS.has(error.code)) throw error
      throw new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER, undefined, { cause: error })
    }
  }

  /** Unloads all groups, fails pending requests and cancels all timers. */
  close(): void {
    this.#runtime.close()
  }

  /** Runs an operation on a group. `onError` converts a failure to a response. */
  run<R>(
    groupId: string,
    operation: (machine: GroupStateMachine) => Outcome<R>,
    onError: (error: KafkaError) => R,
  ): Promise<R> {
    return this.#runtime
      .run(this.partitionFor(groupId), operation)
      .catch((error: unknown) => onError(this.responseError(error)))
  }

  /** Queries the committed state of a group's partition. `onError` converts a failure to a response. */
  read<R>(
    groupId: string,
    query: (state: CommittedState) => R | Promise<R>,
    onError: (error: KafkaError) => R,
  ): Promise<R> {
    return this.#runtime
      .read(this.partitionFor(groupId), query)
      .catch((error: unknown) => onError(this.responseError(error)))
  }

  /** Like {@link run}, and records the member's connection and the error. */
  runForMember<R>(
    context: GroupRequestContext,
    { groupId, memberId }: MemberRequest,
    operation: (machine: GroupStateMachine) => Outcome<R>,
    onError: (error: KafkaError) => R,
  ): Promise<R> {
    const { peer } = context
    const tracked = (machine: GroupStateMachine): Outcome<R> => {
      if (peer !== undefined) machine.connections.track(groupId, memberId, peer)
      return operation(machine)
    }
    return this.run(groupId, tracked, recording(context, onError))
  }

  /** Like {@link runForMember}, for a join, whose response may contain a new member id. */
  async runJoin<R>(
    context: GroupRequestContext,
    request: MemberRequest,
    operation: (machine: GroupStateMachine) => Outcome<R>,
    onError: (error: KafkaError) => R,
    memberIdOf: (response: R) => string | null | undefined,
  ): Promise<R> {
    const { groupId, memberId, instanceId = null } = request
    const notify = (memberId: string, step: 'beforeJoin' | 'afterJoin'): void => {
      const run = ({ connections }: GroupStateMachine): Outcome<void> => {
        connections[step](groupId, memberId, instanceId)
        return EMPTY_OUTCOME
      }
      // The join itself reports an unavailable coordinator.
      void this.runForMember(context, { groupId, memberId }, run, () => {})
    }
    notify(memberId, 'beforeJoin')
    const joining = this.run(groupId, operation, recording(context, onError))
    notify(memberId, 'afterJoin')
    const response = await joining
    const assignedId = memberIdOf(response)
    if (assignedId && assignedId !== memberId) notify(assignedId, 'afterJoin')
    return response
  }

  /** Runs the heartbeat of a consumer, share or streams group, which may be a join. */
  runHeartbeat<R>(
    context: GroupRequestContext,
    request: MemberRequest & { readonly memberEpoch: number },
    operation: (machine: GroupStateMachine) => Outcome<R>,
    onError: (error: KafkaError) => R,
    memberIdOf: (response: R) => string | null | undefined,
  ): Promise<R> {
    return request.memberEpoch === JOINING_MEMBER_EPOCH
      ? this.runJoin(context, request, operation, onError, memberIdOf)
      : this.runForMember(context, request, operation, onError)
  }

  /** Runs an operation on a group whose records are part of a transaction (KIP-98). */
  async runTransactional<R>(
    groupId: string,
    writer: TransactionalWriter,
    operation: (machine: GroupStateMachine) => Outcome<R>,
    onError: (error: KafkaError) => R,
  ): Promise<R> {
    try {
      const partition = this.partitionFor(groupId)
      return await this.#runtime.runTransactional(partition, writer, operation)
    } catch (error) {
      return onError(this.responseError(error))
    }
  }

  /** Yields the loaded partitions without waiting, so their state may be uncommitted. For reading only. */
  loaded(): Iterable<{ readonly partition: number; readonly machine: GroupStateMachine }> {
    return this.#runtime.active()
  }

  /** Reads every partition's committed state, in Kafka's order. Rejects with a KafkaError. */
  readAll<R>(query: (state: CommittedState) => R): Promise<R[]> {
    return this.#runtime.readAll(query, partitionsInOrder)
  }

  /** Converts an exception to the error for the client. */
  responseError(error: unknown): KafkaError {
    const message = 'unexpected error while handling a group request'
    return asResponseError(asKafkaError(error, this.#logger, message))
  }
}
