import type { ErrorName } from '../../../protocol/errors.ts'
import type { NameSelector } from '../../../protocol/name-matcher.ts'
import type {
  ApiSelector,
  CertificateProblem,
  FaultMoment,
  FaultOptions,
  FaultSelectors,
  FaultSpec,
} from './fault-spec.ts'

/** Selects records acquired by share group members (default: all). */
export interface LockedRecords {
  readonly topic?: string
  readonly partition?: number
  readonly offset?: number
}

/** Selects the members of a group (default: all). */
export interface EvictedMembers {
  readonly memberId?: string
  readonly clientId?: NameSelector
}

/** Selects the records that a group consumes again (default: all records of its partitions). */
export interface RedeliveredRecords {
  readonly topic?: string
  readonly partition?: number
  /** The first offset (default: the log start offset). */
  readonly offset?: number
}

/** An injected fault. */
export interface Fault {
  /** Unique within the broker or cluster, starting at 1. */
  readonly id: number
  /** The specification, in JSON-serializable form. */
  readonly spec: FaultSpec
  /** Number of matching requests so far, whether or not the fault fired. */
  readonly calls: number
  /** Number of times that the fault has fired. */
  readonly hits: number
  /** Number of requests that the fault is currently holding. */
  readonly paused: number
  /** Whether the fault can still fire. */
  readonly isActive: boolean
  /**
   * Resolves when the fault has taken effect, such as when the port is closed or the broker is fenced.
   * Request faults take effect immediately.
   */
  readonly ready: Promise<void>
  /** Limits the fault to one hit. */
  once(): Fault
  /** Limits the fault to `n` hits. */
  times(n: number): Fault
  /** Fires only on the `n`th matching request, counting from 1. */
  onCall(n: number): Fault
  /** Fires on each matching request with probability `p` (0 to 1), using the random `seed`. */
  probability(p: number, seed?: number): Fault
  /** Stops the fault when the signal aborts or the promise settles. */
  until(stop: AbortSignal | Promise<unknown>): Fault
  /**
   * Resolves when the fault has fired `n` times (default: 1).
   * @throws WaitTimeoutError that lists the recent requests
   */
  waitForHits(n?: number, options?: { readonly timeoutMs?: number }): Promise<void>
  /**
   * Lets the requests that the fault is holding proceed. The fault stays in place for later requests.
   * @returns the number of resumed requests
   */
  resume(): number
  /** Stops the fault: held requests proceed and closed ports reopen. Safe to call more than once. */
  stop(): Promise<void>
  /** Stops the fault at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void>
}

/**
 * Injects faults. Each call adds one fault, which fires until it is stopped or reaches its trigger limit. If
 * several faults match a request, delays add up, and the oldest fault that replaces the response wins.
 *
 *     broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER', { topic: 'orders' }).times(2)
 */
export interface Faults {
  /** The faults that can still fire, in creation order. */
  readonly active: readonly Fault[]
  /** Returns the fault with this id. The 100 most recently stopped faults remain available. */
  get(id: number): Fault | undefined
  /**
   * Injects a fault from its specification.
   * @throws TypeError if the specification is invalid
   */
  add(spec: FaultSpec, options?: Pick<FaultOptions, 'until'>): Fault
  /** Responds with an error. With `when: 'after'`, the request is processed first. */
  error(
    api: ApiSelector,
    error: ErrorName | number,
    options?: FaultOptions & { readonly message?: string; readonly when?: FaultMoment },
  ): Fault
  /**
   * Delays the response by `ms`. Later requests on the connection wait behind it. A consumer's fetch that
   * also covers unselected partitions responds on time, and only the selected records are delayed.
   */
  delay(
    api: ApiSelector,
    ms: number,
    options?: FaultOptions & { readonly when?: FaultMoment },
  ): Fault
  /** Closes the connection before or after processing the request. */
  disconnect(api: ApiSelector, when: FaultMoment, options?: FaultOptions): Fault
  /** Withholds the response until the client disconnects or the fault is stopped. */
  drop(api: ApiSelector, options?: FaultOptions & { readonly when?: FaultMoment }): Fault
  /** Responds with a throttle time of `ms` and mutes the connection for that time. */
  throttle(api: ApiSelector, ms: number, options?: FaultOptions): Fault
  /**
   * Neither processes nor responds to a client's requests.
   * @param clientId default: all clients
   */
  blackhole(clientId?: NameSelector, options?: FaultOptions): Fault
  /**
   * Returns fetched record batches with an invalid CRC.
   * @param topic default: all topics
   */
  corrupt(topic?: NameSelector, options?: FaultOptions): Fault
  /** Withholds a topic's or partition's records from consumers, while other records are delivered. */
  hold(
    topic: NameSelector,
    options?: Omit<FaultSelectors, 'key' | 'value' | 'header'> & Pick<FaultOptions, 'until'>,
  ): Fault
  /** Pauses a request before or after it is applied, until {@link Fault.resume} or {@link Fault.stop}. */
  breakpoint(api: ApiSelector, when: FaultMoment, options?: FaultOptions): Fault
  /**
   * Limits the versions of an API that the broker advertises and serves.
   * @param max the highest version; -1 disables the API
   */
  capVersions(api: ApiSelector, max: number, options?: { readonly min?: number }): Fault
  /**
   * Advertises and serves the API versions of an Apache Kafka release.
   * @param release `0.11` to `4.4`
   */
  asVersion(release: string): Fault
  /** Takes the broker offline. Resolves when the port refuses connections and existing ones are closed. */
  down(): Promise<Fault>
  /** Stops every {@link down} fault. Resolves when the same port accepts connections again. */
  up(): Promise<void>
  /** Fails writes with ENOSPC. */
  diskFull(
    options?: FaultTriggerOptions & { readonly broker?: number; readonly path?: NameSelector },
  ): Fault
  /** Fails file reads, writes or syncs (default: all three) with `code` (default: `EIO`). */
  ioError(
    options?: FaultTriggerOptions & {
      readonly broker?: number
      readonly operation?: 'read' | 'write' | 'sync'
      readonly path?: NameSelector
      readonly code?: string
    },
  ): Fault
  /**
   * Presents a bad certificate to new TLS connections. Resolves when it is in effect.
   * @throws TypeError if the broker was started without `tls`
   */
  certificate(problem: CertificateProblem, options?: FaultTriggerOptions): Promise<Fault>
  /**
   * Bumps the producer epoch, as a second producer with this transactional id would. The current producer is
   * fenced and its transaction is aborted. This is a one-time action.
   * @throws KafkaError if the id does not exist, or the coordinator returns an error
   */
  fenceProducer(transactionalId: string): Promise<{ producerId: number; producerEpoch: number }>
  /**
   * Expires a share group's acquisition locks. The records are redelivered unless they have reached the
   * delivery limit. This is a one-time action.
   * @returns the number of affected records
   */
  expireLocks(groupId: string, records?: LockedRecords): Promise<number>
  /**
   * Starts a rebalance of a classic or consumer group, in which partitions are revoked and assigned again.
   * Cooperative members of a classic group keep theirs. This is a one-time action.
   * @returns the number of members
   * @throws KafkaError GROUP_ID_NOT_FOUND
   */
  rebalance(groupId: string): Promise<number>
  /**
   * Removes members from a group, as a session timeout would. They lose their partitions without a chance to
   * commit, and rejoin. This is a one-time action.
   * @returns the number of removed members
   * @throws KafkaError if the group does not exist, or no member matches
   */
  evict(groupId: string, members?: EvictedMembers): Promise<number>
  /**
   * Evicts all members and rewinds the committed offsets, so that the group consumes records again. This is
   * a one-time action.
   * @returns the number of affected partitions
   * @throws KafkaError GROUP_ID_NOT_FOUND
   */
  redeliver(groupId: string, records?: RedeliveredRecords): Promise<number>
  /** Resolves when the controller has fenced the broker. It leads no partitions until the fault is stopped. */
  fenceBroker(): Promise<Fault>
  /** Stops all faults. */
  clear(): Promise<void>
}

type FaultTriggerOptions = Omit<FaultOptions, keyof FaultSelectors>
