import type { RequestClient } from '../../client/node-client.ts'
import type { ErrorTest } from '../../client/retry.ts'
import type { Clock } from '../../env/time/clock.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'

export type CoordinatorKind = 'group' | 'transaction'

/** Options for requests over sockets. Brokers in this process need neither connections nor retries. */
export interface RouteOptions {
  /** Selects a separate connection, because a broker responds to the requests of one connection in order. */
  readonly channel?: 'fetch' | 'heartbeat' | 'join' | 'quorum'
  /** Replaces the request timeout, in ms. */
  readonly timeoutMs?: number
  /** Selects the errors of a response after which the request is repeated (default: `isRetriable`). */
  readonly isRetriable?: ErrorTest
  /** Ends the retries if the topic no longer has this id. */
  readonly topicId?: string | undefined
}

/** A request for any number of partitions with the same leader. */
export interface PartitionQuery<Item extends TopicPartition, Result> {
  /** Queries with the same key are interchangeable, and so can share a request. */
  readonly key: string
  /** Returns a result for each item, in the same order. */
  send(leader: RequestClient, items: readonly Item[]): Promise<readonly Result[]>
}

export type Coordinators = Pick<Brokers, 'coordinator'>

/**
 * Routes requests to the brokers of a cluster. `ClusterClient` finds them with Metadata and
 * FindCoordinator requests; brokers in this process are found in their metadata image.
 */
export interface Brokers {
  /** Client for requests that any broker can serve. */
  readonly client: RequestClient
  /** One client per broker. */
  readonly clients: readonly RequestClient[]
  /** The node id of each of the {@link clients}. */
  readonly nodeIds: readonly number[]
  /** The pacing clock. */
  readonly clock: Clock
  /** Set if `clients` omits the brokers in other processes, which `leader` still reaches. */
  readonly isLocalOnly?: boolean
  leader(topic: string, partition: number, options?: RouteOptions): RequestClient
  /**
   * Returns the leader of the last metadata, without retries, and as the same client for all its partitions. It is
   * absent for brokers in this process, like `requireTopic`.
   */
  knownLeader?(topic: string, partition: number): RequestClient | undefined
  /** Refreshes a topic's metadata. @throws KafkaError */
  requireTopic?(topic: string): Promise<unknown>
  /** Implements `queryPartition`. It is absent for brokers in this process. */
  queryLeader?<Item extends TopicPartition, Result>(
    query: PartitionQuery<Item, Result>,
    item: Item,
    options?: RouteOptions,
  ): Promise<Result>
  /** @param key a group id or transactional id */
  coordinator(kind: CoordinatorKind, key: string): RequestClient
  /** Repeats an operation while the cluster fails over. It is absent for brokers in this process. */
  withFailover?<T>(attempt: () => Promise<T>, shouldRetry?: ErrorTest): Promise<T>
  /** Resolves when the coordinators have loaded all groups. */
  waitForGroupsLoaded(): Promise<void>
  /** Resolves when every broker has applied the metadata committed so far. */
  waitForMetadata(): Promise<void>
}
