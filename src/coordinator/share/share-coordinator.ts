import type { Logger } from '../../env/logger.ts'
import type { Clocks } from '../../env/time/clock.ts'
import { asKafkaError } from '../../network/unexpected-error.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode, errorName, errorText, type KafkaError } from '../../protocol/errors.ts'
import { bucketsOfGrownMap, inHashOrder } from '../../protocol/java/hash.ts'
import { uuidHashCode } from '../../protocol/java/uuid.ts'
import { shareStateRecords } from '../../protocol/record-types.ts'
import type { CompressionType } from '../../protocol/records/index.ts'
import type {
  DeleteShareGroupStateRequest,
  DeleteShareGroupStateResponse,
} from '../../protocol/schema/delete-share-group-state.ts'
import type {
  InitializeShareGroupStateRequest,
  InitializeShareGroupStateResponse,
} from '../../protocol/schema/initialize-share-group-state.ts'
import type {
  ReadShareGroupStateRequest,
  ReadShareGroupStateResponse,
} from '../../protocol/schema/read-share-group-state.ts'
import type {
  ReadShareGroupStateSummaryRequest,
  ReadShareGroupStateSummaryResponse,
} from '../../protocol/schema/read-share-group-state-summary.ts'
import type {
  WriteShareGroupStateRequest,
  WriteShareGroupStateResponse,
} from '../../protocol/schema/write-share-group-state.ts'
import { partitionForKey } from '../partition-for-key.ts'
import { asResponseError } from '../response-error.ts'
import type { CoordinatorLog } from '../runtime/coordinator-log.ts'
import { CoordinatorRuntime } from '../runtime/coordinator-runtime.ts'
import type { Outcome } from '../runtime/state-machine.ts'
import type { ShareCoordinatorConfig } from './share-coordinator-config.ts'
import { ShareMaintenance } from './share-maintenance.ts'
import { coordinatorKey, type SharePartitionKey } from './share-partition-key.ts'
import type { ShareState } from './share-state.ts'
import { type Rejection, ShareStateMachine } from './share-state-machine.ts'

export interface ShareCoordinatorOptions {
  readonly clocks: Clocks
  readonly logger: Logger
  readonly config: ShareCoordinatorConfig
  /** Returns a topic's partition count, or undefined if the topic does not exist. */
  readonly partitionCountOf: (topicId: string) => number | undefined
  /** Checks whether the `share.version` feature enables share groups. */
  readonly isEnabled: () => boolean
}

interface GroupRequest<P> {
  readonly groupId: string
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly P[] }[]
}

interface Results<R> {
  results: { topicId: string; partitions: R[] }[]
}

/** An operation on one share partition, and the mapping to its response. */
interface PartitionOperation<P, T, R> {
  /** The operation's name in error messages. */
  readonly name: string
  readonly run: (
    machine: ShareStateMachine,
    key: SharePartitionKey,
    requested: P,
  ) => Outcome<Rejection | T>
  readonly toResponse: (result: T) => R
  /** The other response fields in case of an error. */
  readonly errorFields: R
}

interface Persisted {
  partition: number
  errorCode: ErrorCode
  errorMessage: string | null
}

const NO_FIELDS = { toResponse: () => ({}), errorFields: {} }

/**
 * Stores the share partition state in the `__share_group_state` partitions that this node leads
 * (KIP-932, Kafka's `ShareCoordinatorService`).
 *
 * There is one method per API. Each resolves with a response, including errors, and never rejects.
 * Changes to a partition apply in arrival order and are acknowledged after the commit.
 */
export class ShareCoordinator {
  /**
   * The partition count of `__share_group_state`; the configured count until the topic is known.
   */
  partitionCount: number
  readonly #runtime: CoordinatorRuntime<ShareStateMachine>
  readonly #maintenance: ShareMaintenance
  readonly #logger: Logger

  constructor(options: ShareCoordinatorOptions) {
    const { clocks, logger, config, partitionCountOf, isEnabled } = options
    const clock = clocks.logical
    this.#logger = logger
    this.partitionCount = config.stateTopicNumPartitions
    this.#runtime = new CoordinatorRuntime({
      clocks,
      logger,
      recordTypes: shareStateRecords,
      compression: config.stateTopicCompressionCodec as CompressionType,
      loadBytes: config.loadBufferSize,
      commitTimeoutMs: config.writeTimeoutMs,
      create: () => new ShareStateMachine({ clock, config, partitionCountOf }),
    })
    this.#maintenance = new ShareMaintenance({
      clock,
      logger,
      config,
      runtime: this.#runtime,
      isEnabled,
    })
  }

  /** Returns the `__share_group_state` partition of a coordinator key. */
  partitionFor(key: string): number {
    return partitionForKey(key, this.partitionCount)
  }

  /**
   * Loads a partition that this node now leads. Until then its keys return
   * COORDINATOR_LOAD_IN_PROGRESS. Ignored if the same or a later epoch is already known.
   */
  onElection(partition: number, leaderEpoch: number, log: CoordinatorLog): void {
    this.#runtime.elect(partition, leaderEpoch, log)
  }

  /** Unloads a partition. Its keys then return NOT_COORDINATOR. */
  onResignation(partition: number): void {
    this.#runtime.resign(partition)
  }

  /** Deletes the share state of deleted topics. */
  onTopicsDeleted(topics: readonly { readonly id: string }[]): Promise<void> {
    return this.#maintenance.removeTopics(new Set(topics.map(({ id }) => id)))
  }

  /** Fails pending requests and cancels all timers. */
  close(): void {
    this.#maintenance.close()
    this.#runtime.close()
  }

  initialize(
    request: InitializeShareGroupStateRequest,
  ): Promise<Input<typeof InitializeShareGroupStateResponse>> {
    return this.#runEach(withoutEmptyTopics(request), {
      name: 'initialize share group state',
      run: (machine, key, requested) => machine.initialize(key, { ...key, ...requested }),
      ...NO_FIELDS,
    })
  }

  read(request: ReadShareGroupStateRequest): Promise<Input<typeof ReadShareGroupStateResponse>> {
    return this.#runEach(request, {
      name: 'read share group state',
      run: (machine, key, requested) => machine.read(key, { ...key, ...requested }),
      toResponse: ({ stateEpoch, startOffset, stateBatches }: ShareState) => ({
        stateEpoch,
        startOffset,
        stateBatches,
      }),
      errorFields: { stateEpoch: 0, startOffset: 0, stateBatches: [] },
    })
  }

  write(request: WriteShareGroupStateRequest): Promise<Input<typeof WriteShareGroupStateResponse>> {
    return this.#runEach(request, {
      name: 'write share group state',
      run: (machine, key, requested) => machine.write(key, { ...key, ...requested }),
      ...NO_FIELDS,
    })
  }

  delete(
    request: DeleteShareGroupStateRequest,
  ): Promise<Input<typeof DeleteShareGroupStateResponse>> {
    return this.#runEach(request, {
      name: 'delete share group state',
      run: (machine, key) => machine.delete(key),
      ...NO_FIELDS,
    })
  }

  readSummary(
    request: ReadShareGroupStateSummaryRequest,
  ): Promise<Input<typeof ReadShareGroupStateSummaryResponse>> {
    return this.#runEach(request, {
      name: 'read share group state summary',
      run: (machine, key) => machine.readSummary(key),
      toResponse: ({
        stateEpoch,
        leaderEpoch,
        startOffset,
        deliveryCompleteCount,
      }: ShareState) => ({
        stateEpoch,
        leaderEpoch,
        startOffset,
        deliveryCompleteCount,
      }),
      errorFields: { stateEpoch: 0, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: -1 },
    })
  }

  /** Runs the operation per partition, unless the group id or a topic's partition list is empty. */
  async #runEach<P extends { readonly partition: number }, T, R extends object>(
    { groupId, topics }: GroupRequest<P>,
    operation: PartitionOperation<P, T, R>,
  ): Promise<Results<Persisted & R>> {
    if (groupId === '' || topics.some(({ partitions }) => partitions.length === 0)) {
      return { results: [] }
    }
    const pending = new Map<string, Map<number, Promise<Persisted & R>>>()
    for (const { topicId, partitions } of topics) {
      const byPartition = pending.getOrInsertComputed(topicId, () => new Map())
      for (const requested of partitions) {
        const key = { groupId, topicId, partition: requested.partition }
        byPartition.set(requested.partition, this.#run(key, requested, operation))
      }
    }
    const results = inMapOrder(pending, uuidHashCode).map(async ([topicId, byPartition]) => {
      const partitions = inMapOrder(byPartition, (partition) => partition)
      return {
        topicId,
        partitions: await Promise.all(partitions.map(([, toResponse]) => toResponse)),
      }
    })
    return { results: await Promise.all(results) }
  }

  async #run<P, T, R extends object>(
    key: SharePartitionKey,
    requested: P,
    { name, run, toResponse, errorFields }: PartitionOperation<P, T, R>,
  ): Promise<Persisted & R> {
    const { partition } = key
    const id = coordinatorKey(key)
    try {
      const result = await this.#runtime.run(this.partitionFor(id), (machine) =>
        run(machine, key, requested),
      )
      if (isRejection(result)) return { partition, ...result, ...errorFields }
      return { partition, errorCode: ErrorCode.NONE, errorMessage: null, ...toResponse(result) }
    } catch (error) {
      const failure = asKafkaError(error, this.#logger, `failed to ${name}`)
      const { code } = asResponseError(failure)
      const errorMessage = `Unable to ${name}: ${textOf(failure)}`
      return { partition, errorCode: code, errorMessage, ...errorFields }
    }
  }
}

function isRejection<T>(result: Rejection | T): result is Rejection {
  return typeof result === 'object' && result !== null && 'errorCode' in result
}

function textOf({ code, message }: KafkaError): string {
  return message === errorName(code) ? errorText(code) : message
}

/** Drops topics without partitions. Kafka ignores them only in this API. */
function withoutEmptyTopics<T extends GroupRequest<unknown>>(request: T): T {
  return { ...request, topics: request.topics.filter(({ partitions }) => partitions.length > 0) }
}

/** Orders the entries like the `HashMap` in which Kafka collects its results. */
function inMapOrder<K, V>(entries: ReadonlyMap<K, V>, hashOf: (key: K) => number): [K, V][] {
  const buckets = bucketsOfGrownMap(entries.size)
  return inHashOrder(entries, ([key]) => hashOf(key), buckets)
}
