import { LATEST_VERSION } from '../../client/node-client.ts'
import type {
  SharePartitionId,
  SharePersisted,
  SharePersister,
  ShareStateRead,
  ShareStateSummary,
  ShareStateToInitialize,
  ShareStateToRead,
  ShareStateToWrite,
} from '../../coordinator/share/persister.ts'
import type { ShareCoordinator } from '../../coordinator/share/share-coordinator.ts'
import { SHARE_STATE_TOPIC } from '../../coordinator/share/share-coordinator-config.ts'
import { coordinatorKey } from '../../coordinator/share/share-partition-key.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clock, Timer } from '../../env/time/clock.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { AnyMessage } from '../../protocol/codec/index.ts'
import { ErrorCode, errorText, KafkaError } from '../../protocol/errors.ts'
import {
  DeleteShareGroupStateRequest,
  DeleteShareGroupStateResponse,
} from '../../protocol/schema/delete-share-group-state.ts'
import {
  InitializeShareGroupStateRequest,
  InitializeShareGroupStateResponse,
} from '../../protocol/schema/initialize-share-group-state.ts'
import {
  ReadShareGroupStateRequest,
  ReadShareGroupStateResponse,
} from '../../protocol/schema/read-share-group-state.ts'
import {
  ReadShareGroupStateSummaryRequest,
  ReadShareGroupStateSummaryResponse,
} from '../../protocol/schema/read-share-group-state-summary.ts'
import {
  WriteShareGroupStateRequest,
  WriteShareGroupStateResponse,
} from '../../protocol/schema/write-share-group-state.ts'
import { BrokerQueues, type Queued } from '../cluster/broker-queues.ts'
import type { OtherBrokers } from '../cluster/other-brokers.ts'

/** The request and response schemas of each persister method. */
const APIS = {
  initialize: [InitializeShareGroupStateRequest, InitializeShareGroupStateResponse],
  read: [ReadShareGroupStateRequest, ReadShareGroupStateResponse],
  write: [WriteShareGroupStateRequest, WriteShareGroupStateResponse],
  delete: [DeleteShareGroupStateRequest, DeleteShareGroupStateResponse],
  readSummary: [ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse],
} as const satisfies Record<string, readonly [AnyMessage, AnyMessage]>
type Api = keyof typeof APIS

/** Maximum time to keep retrying a request. */
export const RETRY_TIMEOUT_MS = 15_000
const FIRST_BACKOFF_MS = 20
const MAX_BACKOFF_MS = 1000

/** Errors after which the request is retried on the current coordinator. */
const RETRIABLE_ERRORS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.NOT_COORDINATOR,
])

export interface ShareCoordinatorsOptions {
  readonly nodeId: number
  readonly metadata: MetadataImage
  readonly own: Pick<ShareCoordinator, Api | 'partitionFor'>
  readonly brokers: OtherBrokers
  /** Creates `__share_group_state`, which exists afterwards unless creation failed. Never rejects. */
  readonly createTopic: () => Promise<void>
  /** The pacing clock. */
  readonly clock: Clock
  readonly logger: Logger
}

interface StateCall {
  readonly api: Api
  readonly groupId: string
  readonly partition: SharePartitionId
}

interface QueuedCall extends StateCall, Queued {
  readonly resolve: (persisted: SharePersisted) => void
}

/** Routes share state requests to the share coordinator of each group and partition. */
export class ShareCoordinators implements SharePersister {
  readonly #queues = new BrokerQueues<QueuedCall>((brokerId, batch) => this.#send(brokerId, batch))
  /** The last pending call for each partition. */
  readonly #last = new Map<string, Promise<SharePersisted>>()
  readonly #pauses = new Map<Timer, () => void>()
  #creation: Promise<void> | undefined
  #isClosed = false
  private readonly options: ShareCoordinatorsOptions

  constructor(options: ShareCoordinatorsOptions) {
    this.options = options
  }

  initialize(groupId: string, partitions: readonly ShareStateToInitialize[]) {
    return this.#all<SharePersisted>('initialize', groupId, partitions)
  }

  read(groupId: string, partitions: readonly ShareStateToRead[]) {
    return this.#all<ShareStateRead>('read', groupId, partitions)
  }

  write(groupId: string, partitions: readonly ShareStateToWrite[]) {
    return this.#all<SharePersisted>('write', groupId, partitions)
  }

  delete(groupId: string, partitions: readonly SharePartitionId[]) {
    return this.#all<SharePersisted>('delete', groupId, partitions)
  }

  readSummary(groupId: string, partitions: readonly SharePartitionId[]) {
    // The coordinator ignores the epoch.
    const withEpoch = partitions.map((each) => ({ ...each, leaderEpoch: 0 }))
    return this.#all<ShareStateSummary>('readSummary', groupId, withEpoch)
  }

  /** Stops all retries. */
  close(): void {
    this.#isClosed = true
    for (const [timer, resolve] of this.#pauses) {
      timer.cancel()
      resolve()
    }
    this.#pauses.clear()
  }

  async #all<R extends SharePersisted>(
    api: Api,
    groupId: string,
    partitions: readonly SharePartitionId[],
  ): Promise<R[]> {
    const results = partitions.map((partition) => this.#enqueue({ api, groupId, partition }))
    return (await Promise.all(results)) as R[]
  }

  /** Serializes the calls for a partition, so that a retry is not overtaken by a later call. */
  #enqueue(call: StateCall): Promise<SharePersisted> {
    const key = coordinatorKey({ groupId: call.groupId, ...call.partition })
    const before = this.#last.get(key)
    const result =
      before === undefined ? this.#persist(key, call) : before.then(() => this.#persist(key, call))
    this.#last.set(key, result)
    void result.then(() => {
      if (this.#last.get(key) === result) this.#last.delete(key)
    })
    return result
  }

  async #persist(key: string, call: StateCall): Promise<SharePersisted> {
    const { clock, logger } = this.options
    const deadlineMs = clock.monotonicMs() + RETRY_TIMEOUT_MS
    for (let backoffMs = FIRST_BACKOFF_MS; ; backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS)) {
      const result = await this.#try(key, call)
      if (!this.#isRetriable(result) || this.#isClosed) return result
      if (clock.monotonicMs() + backoffMs > deadlineMs) {
        const { errorMessage } = result
        logger.warn({ key, reason: errorMessage }, 'Share group state request failed after retries')
        return result
      }
      await this.#pause(backoffMs)
    }
  }

  #isRetriable({ errorCode, topicId }: SharePersisted): boolean {
    // The coordinator may not have seen a new topic yet.
    const { metadata } = this.options
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return metadata.topicsById.has(topicId)
    return RETRIABLE_ERRORS.has(errorCode)
  }

  async #try(key: string, call: StateCall): Promise<SharePersisted> {
    const { nodeId, metadata, own } = this.options
    if (!metadata.topicsByName.has(SHARE_STATE_TOPIC)) await this.#createTopic()
    const topic = metadata.topicsByName.get(SHARE_STATE_TOPIC)
    const leader = topic?.partitions.get(own.partitionFor(key))?.leader
    if (leader === nodeId) {
      const { results } = await own[call.api](requestOf([call]) as never)
      return resultIn(results as Results, call)
    }
    if (leader === undefined || metadata.brokers.get(leader)?.fenced !== false) {
      return failed(call, ErrorCode.COORDINATOR_NOT_AVAILABLE)
    }
    return new Promise((resolve) => this.#queues.add(leader, { ...call, key, resolve }))
  }

  /** Concurrent callers share one attempt. */
  #createTopic(): Promise<void> {
    this.#creation ??= this.options.createTopic().finally(() => {
      this.#creation = undefined
    })
    return this.#creation
  }

  /** Sends one request per API and group, because a request has only one group id. */
  async #send(brokerId: number, batch: readonly QueuedCall[]): Promise<void> {
    const requests = Map.groupBy(batch, ({ api, groupId }) => `${api} ${groupId}`)
    await Promise.all([...requests.values()].map((calls) => this.#sendRequest(brokerId, calls)))
  }

  async #sendRequest(brokerId: number, calls: readonly QueuedCall[]): Promise<void> {
    const { brokers, logger } = this.options
    const [request, response]: readonly [AnyMessage, AnyMessage] = APIS[calls[0]!.api]
    try {
      const client = brokers.to(brokerId)
      if (client === undefined) throw new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE)
      const { results } = await client.send(request, response, LATEST_VERSION, requestOf(calls))
      for (const each of calls) each.resolve(resultIn(results, each))
    } catch (error) {
      logger.debug({ brokerId, err: error }, 'Share coordinator is unreachable')
      const code = error instanceof KafkaError ? error.code : ErrorCode.NETWORK_EXCEPTION
      for (const each of calls) each.resolve(failed(each, code))
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.options.clock.after(ms, () => {
        this.#pauses.delete(timer)
        resolve()
      })
      this.#pauses.set(timer, resolve)
    })
  }
}

type Results = readonly {
  readonly topicId: string
  readonly partitions: readonly Omit<SharePersisted, 'topicId'>[]
}[]

/** @param calls all for the same group */
function requestOf(calls: readonly StateCall[]) {
  const partitions = calls.map(({ partition }) => partition)
  const topics = Map.groupBy(partitions, ({ topicId }) => topicId)
  return {
    groupId: calls[0]!.groupId,
    topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
  }
}

function resultIn(results: Results, call: StateCall): SharePersisted {
  const { topicId, partition } = call.partition
  const result = results
    .find((each) => each.topicId === topicId)
    ?.partitions.find((each) => each.partition === partition)
  if (result === undefined) return failed(call, ErrorCode.INVALID_REQUEST)
  return { ...result, topicId }
}

/** Builds an error result with the fields of every response type. */
function failed({ partition }: StateCall, errorCode: ErrorCode): SharePersisted {
  const defaults = { stateEpoch: 0, leaderEpoch: 0, startOffset: -1, deliveryCompleteCount: -1 }
  const { topicId } = partition
  const errorMessage = errorText(errorCode)
  const result = { topicId, partition: partition.partition, errorCode, errorMessage }
  return { ...defaults, stateBatches: [], ...result } as SharePersisted
}
