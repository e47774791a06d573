import type { Partition } from '../../broker/partition.ts'
import type { BrokerServices } from '../../broker/services.ts'
import type { RequestClient } from '../../client/node-client.ts'
import type { Clock } from '../../env/time/clock.ts'
import type { BrokerServer } from '../../node/broker-server.ts'
import type { Log } from '../../storage/log/log.ts'
import type { Brokers } from '../cluster-client/brokers.ts'
import type { InProcessTransport } from '../cluster-client/in-process-transport.ts'

/** The broker is stopped or restarting. */
export class NotRunningError extends Error {
  constructor() {
    super('the broker is not running')
    this.name = 'NotRunningError'
  }
}

/** The broker's disks have failed, so it cannot apply changes. */
export class BrokerFailedError extends Error {
  constructor(cause: Error) {
    super(`${cause.message}: the broker has failed and must be restarted`, { cause })
    this.name = 'BrokerFailedError'
  }
}

/** In-process access to a running broker or to all brokers of a cluster. */
export interface LocalBrokers extends Brokers {
  readonly client: InProcessTransport
  /** The services of any one broker, for cluster-wide state such as metadata. */
  readonly services: BrokerServices
  /** The services of each running broker. */
  readonly each: readonly BrokerServices[]
  /** Returns the leader's log of a partition, or undefined if it does not exist yet. */
  log(topic: string, partition: number): Log | undefined
  /**
   * Returns the leader's replica of a partition.
   *
   * @throws KafkaError
   */
  partition(topic: string, partition: number): Partition
}

/** One run of a broker. A restart creates a new instance. */
export class LocalBroker implements LocalBrokers {
  readonly isLocalOnly = true
  readonly server: BrokerServer
  readonly client: InProcessTransport

  constructor(server: BrokerServer, client: InProcessTransport) {
    this.server = server
    this.client = client
  }

  get clients(): readonly InProcessTransport[] {
    return [this.client]
  }

  get nodeIds(): readonly number[] {
    return [this.server.nodeId]
  }

  get clock(): Clock {
    return this.services.clocks.pacing
  }

  get services(): BrokerServices {
    return this.server.services
  }

  get each(): readonly BrokerServices[] {
    return [this.services]
  }

  leader(topic: string, partition: number): RequestClient {
    const leader = this.services.metadata.topicsByName.get(topic)?.partitions.get(partition)?.leader
    const isElsewhere = leader !== undefined && leader >= 0 && leader !== this.server.nodeId
    return (isElsewhere ? this.server.others.to(leader) : undefined) ?? this.client
  }

  coordinator(): InProcessTransport {
    return this.client
  }

  log(topic: string, partition: number): Log | undefined {
    return this.services.logs.log(topic, partition)
  }

  partition(topic: string, partition: number): Partition {
    return this.services.replicas.partition(topic, partition)
  }

  waitForGroupsLoaded(): Promise<void> {
    return this.services.groups.partitions.allLoaded()
  }

  /**
   * Resolves immediately, because the broker applies a change before it returns the controller's
   * response.
   */
  waitForMetadata(): Promise<void> {
    return Promise.resolve()
  }
}
