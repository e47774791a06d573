import type { DiskCallback, DiskFile } from '../../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../../src/env/disk/memory-disk.ts'
import type { Clock } from '../../../../src/env/time/clock.ts'
import { ConfigResourceType } from '../../../../src/metadata/config/resource.ts'
import { MetadataState } from '../../../../src/metadata/metadata-state.ts'
import { DirectoryId, NO_LEADER_CHANGE } from '../../../../src/metadata/partition-record.ts'
import type { MetadataRecord } from '../../../../src/metadata/record.ts'
import { FEATURES, isrController } from '../../../support/broker/replication/isr-controller.ts'
import { configOf, TestBroker } from '../../../support/broker/replication/test-broker.ts'
import { MEGABYTE, managerOptions, startManager } from '../../../support/storage/storage-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { VirtualWorld } from '../../../support/virtual-world.ts'

const { UNASSIGNED } = DirectoryId
const LISTENER = 'PLAINTEXT'
const PORT = 9092
const WRITE_MS = 5
export const TOPIC_ID = 'ESIzRFVmd4iZqrvM3e7_EA'

const machineOf = (nodeId: number): string => `broker-${nodeId}`
const epochOf = (nodeId: number): number => 100 + nodeId

/** A disk with slow writes, during which elections and network partitions can happen. */
class SlowDisk extends MemoryDisk {
  private readonly clock: Clock

  constructor(clock: Clock) {
    super(64 * MEGABYTE)
    this.clock = clock
  }

  override open(path: string, options?: { readonly create?: boolean }): DiskFile {
    const file = super.open(path, options)
    const { write, sync } = file
    const later =
      (done: DiskCallback): DiskCallback =>
      (error) =>
        this.clock.after(WRITE_MS, () => done(error))
    file.write = (buffers, position, done) => write.call(file, buffers, position, later(done))
    file.sync = (done) => sync.call(file, later(done))
    return file
  }
}

/** Brokers on separate machines that all replicate the one partition of the topic `pets`. */
export class ReplicaCluster {
  readonly world = new VirtualWorld()
  readonly brokers: TestBroker[] = []
  /** The brokers that receive no metadata, with the records that they have missed. */
  readonly missedMetadata = new Map<TestBroker, MetadataRecord[]>()
  /** The controller's metadata. */
  readonly metadata = new MetadataState('cluster')

  static async start(t: Teardown, count: number): Promise<ReplicaCluster> {
    const cluster = new ReplicaCluster()
    const { world, brokers } = cluster
    const commit = (records: readonly MetadataRecord[]): void => cluster.commit(...records)
    const canReachController = (nodeId: number): boolean =>
      !cluster.missedMetadata.has(brokers[nodeId - 1]!)
    const { current } = configOf(1)
    const controller = isrController(cluster.metadata, current, commit, canReachController)
    for (let nodeId = 1; nodeId <= count; nodeId++) {
      const disk = new SlowDisk(world.clock)
      const clocks = { logical: world.clock, pacing: world.clock }
      const logs = await startManager(
        managerOptions({ disk, clocks, nodeId, clusterId: 'cluster' }),
      )
      const broker = new TestBroker({
        nodeId,
        brokerEpoch: () => epochOf(nodeId),
        network: world.network.machine(machineOf(nodeId)),
        clock: world.clock,
        random: world.random,
        disk,
        logs,
        controller,
        addressOf: (id) => ({ host: machineOf(id), port: PORT }),
      })
      brokers.push(broker)
      t.teardown(() => {
        broker.close()
        return world.run(logs.close())
      })
    }
    const ids = brokers.map(({ nodeId }) => nodeId)
    cluster.commit(...FEATURES, ...ids.map(registration), ...topicOf(ids))
    for (const broker of brokers) {
      await world.serve(machineOf(broker.nodeId), PORT, broker.handlers)
      broker.start()
    }
    return cluster
  }

  get isr(): readonly number[] {
    return this.metadata.topicsByName.get('pets')!.partitions.get(0)!.isr
  }

  commit(...records: MetadataRecord[]): void {
    for (const record of records) this.metadata.replay(record)
    this.metadata.takeDelta()
    for (const broker of this.brokers) {
      const missed = this.missedMetadata.get(broker)
      if (missed === undefined) broker.replay(records)
      else missed.push(...records)
    }
  }

  /** Sets a config for the topic or for all brokers. */
  configure(type: ConfigResourceType, name: string, value: string): void {
    const resourceName = type === ConfigResourceType.TOPIC ? 'pets' : ''
    this.commit({ type: 'ConfigRecord', data: { resourceType: type, resourceName, name, value } })
  }

  /** Restores the network and delivers all missed metadata. */
  heal(): void {
    this.world.network.heal()
    for (const broker of this.brokers) this.resumeMetadata(broker)
  }

  /** Resumes metadata delivery to a broker, including the records that it missed. */
  resumeMetadata(broker: TestBroker): void {
    const missed = this.missedMetadata.get(broker)
    this.missedMetadata.delete(broker)
    if (missed !== undefined) broker.replay(missed)
  }

  /** Cuts a broker off in both directions until {@link heal}. */
  isolate(nodeId: number): void {
    const broker = this.brokers[nodeId - 1]!
    if (!this.missedMetadata.has(broker)) this.missedMetadata.set(broker, [])
    for (const other of this.brokers) {
      if (other.nodeId === nodeId) continue
      this.world.network.cut(machineOf(nodeId), machineOf(other.nodeId))
      this.world.network.cut(machineOf(other.nodeId), machineOf(nodeId))
    }
  }

  /** Starts a new leader epoch. */
  elect(leader: number, isr: readonly number[]): void {
    this.#change({ leader, isr: [...isr] })
  }

  /** Reassigns the partition. New replicas have to catch up. */
  reassign(replicas: readonly number[]): void {
    const isr = this.isr.filter((id) => replicas.includes(id))
    this.#change({ isr, replicas: [...replicas], directories: replicas.map(() => UNASSIGNED) })
  }

  #change(change: { isr: number[]; [field: string]: unknown }): void {
    const data = {
      partitionId: 0,
      topicId: TOPIC_ID,
      leader: NO_LEADER_CHANGE,
      replicas: null,
      removingReplicas: null,
      addingReplicas: null,
      leaderRecoveryState: -1,
      directories: null,
      eligibleLeaderReplicas: null,
      lastKnownElr: null,
      ...change,
    }
    this.commit({ type: 'PartitionChangeRecord', data })
  }
}

function registration(brokerId: number): MetadataRecord {
  return {
    type: 'RegisterBrokerRecord',
    data: {
      brokerId,
      isMigratingZkBroker: false,
      incarnationId: TOPIC_ID,
      brokerEpoch: epochOf(brokerId),
      endPoints: [{ name: LISTENER, host: machineOf(brokerId), port: PORT, securityProtocol: 0 }],
      features: [],
      rack: null,
      fenced: false,
      inControlledShutdown: false,
      logDirs: [],
      cordonedLogDirs: null,
    },
  }
}

function topicOf(replicas: readonly number[]): MetadataRecord[] {
  const data = {
    partitionId: 0,
    topicId: TOPIC_ID,
    replicas: [...replicas],
    isr: [...replicas],
    removingReplicas: [],
    addingReplicas: [],
    leader: replicas[0]!,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
    directories: [],
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  }
  return [
    { type: 'TopicRecord', data: { name: 'pets', topicId: TOPIC_ID } },
    { type: 'PartitionRecord', data },
  ]
}
