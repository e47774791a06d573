import type { Isolation, LinkOptions } from '../options/link-options.ts'
import type { WaitOptions } from './expectations.ts'
import type { RunningBrokers } from './running-broker.ts'

/** A broker in a cluster. */
export interface ClusterBroker {
  readonly nodeId: number
  /** The address for clients, as `host:port`. */
  readonly address: string
  /** A broker has `failed` after a fatal error, such as a full disk. Stop it and start it again. */
  readonly state: 'running' | 'paused' | 'stopped' | 'failed'
  /** Performs a controlled shutdown and keeps the data. Resolves when the other brokers have seen it. */
  stop(): Promise<void>
  /** Stops the broker without a controlled shutdown, as if its process were killed. */
  kill(): Promise<void>
  /** Starts the broker on the same port, with its data. Resolves when the other brokers advertise it. */
  start(): Promise<void>
  /** Suspends the broker's network traffic, like SIGSTOP. It is fenced when its session expires. */
  pause(): void
  /** Resumes a paused broker. */
  resume(): void
}

/** A cluster in this process, as returned by {@link startCluster}. */
export interface RunningCluster extends RunningBrokers {
  /** The brokers, indexed by node id. */
  readonly brokers: readonly ClusterBroker[]
  /**
   * Returns the leader of a partition. Returns undefined if the partition does not exist, or if its leader is
   * stopped, paused or isolated and has not been replaced yet.
   */
  leaderOf(topic: string, partition?: number): ClusterBroker | undefined
  /**
   * Partitions a broker or controller from all other nodes until {@link heal}. Clients can still reach it.
   * @throws TypeError if the node or the direction is unknown
   */
  isolate(nodeId: number, ways?: Isolation): void
  /**
   * Adds latency or packet loss between nodes until {@link heal}.
   * @throws TypeError if a node or an option is unknown
   */
  degrade(link: LinkOptions): void
  /** Removes all network partitions, latency and packet loss. */
  heal(): void
  /**
   * Resolves when every replica of a topic (default: all topics) is in sync and has all records written
   * before the call.
   */
  waitForInSync(topic?: string, options?: WaitOptions): Promise<void>
  /**
   * Resolves with the leader of a partition.
   * @param options `not` is the node id of a leader that must be replaced first
   */
  waitForLeader(
    topic: string,
    partition?: number,
    options?: WaitOptions & { readonly not?: number },
  ): Promise<ClusterBroker>
}
