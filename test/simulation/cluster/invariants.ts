import type { Partition } from '../../../src/broker/partition.ts'
import type { BrokerServices } from '../../../src/broker/services.ts'
import type { MetadataImage } from '../../../src/metadata/image.ts'
import { encodeRecord } from '../../../src/metadata/record.ts'
import { snapshotRecords } from '../../../src/metadata/snapshot-records.ts'
import type { PartitionImage, TopicImage } from '../../../src/metadata/topic.ts'
import type { BrokerServer } from '../../../src/node/broker-server.ts'
import { ControllerServer } from '../../../src/node/controller-server.ts'
import type { LogManager } from '../../../src/storage/directories/log-manager.ts'
import type { Log } from '../../../src/storage/log/log.ts'
import type { PartitionLog } from '../../../src/storage/log/partition-log.ts'
import { assertInvariant } from '../../support/broken-invariant.ts'
import { CommittedLog } from '../../support/cluster/committed-log.ts'
import type { TopicPartition } from '../../support/cluster/operator.ts'
import type { Counters } from './counters.ts'
import { Elections } from './elections.ts'
import { DATA_DIRECTORY, type Machine, type NodeProcess } from './machine.ts'
import { BrokerChecker } from './model/broker-checker.ts'
import { checkConfig } from './model/check-config.ts'
import type { Histories } from './model/histories.ts'
import type { PartitionHistory } from './model/partition-history.ts'
import type { BatchListener, Observer } from './observer.ts'
import { ReplicaReader } from './replica-reader.ts'
import { RECREATED_TOPIC, UNCLEAN_TOPIC } from './topics.ts'

const METADATA = '__cluster_metadata-0'

/** The replicas of a node while its process runs. */
interface Replicas {
  readonly metadata: ReplicaReader
  readonly byLog: Map<Log, Replica>
}

interface Replica {
  readonly partition: Partition
  /** The last epoch in which the replica was observed as the leader. */
  ledEpoch: number
}

interface KnownPartition {
  readonly topic: TopicImage
  readonly index: number
  readonly image: PartitionImage
  readonly history: PartitionHistory
  /** The committed offset at which the ISR and ELR were last checked. */
  checkedEnd: number
}

/** Checks the invariants of a cluster against everything observed so far. */
export class Invariants {
  readonly #metadataLog = new CommittedLog(METADATA, () => {}, true)
  readonly #brokers: ReadonlyMap<number, BrokerChecker>
  /** Called when a node has voted for another node in the metadata quorum. */
  onVote = (_nodeId: number, _candidateId: number): void => {}
  /** Called when a follower has removed records from the end of a log. */
  onTruncation = (_machine: Machine): void => {}
  readonly #elections = new Elections((...vote) => this.onVote(...vote))
  readonly #replicas = new WeakMap<NodeProcess, Replicas>()
  /** The leader, by partition and epoch. */
  readonly #leaders = new Map<string, number>()
  readonly #latestEpochs = new Map<PartitionHistory, number>()
  /** The logs of each broker's last process that completed its startup. */
  readonly #lastLogs = new Map<number, LogManager>()
  #metadataOffset = -1
  /** From the newest metadata that any node has had. */
  #partitions: readonly KnownPartition[] = []
  private readonly machines: readonly Machine[]
  private readonly histories: Histories
  private readonly counters: Counters
  private readonly trace: ((line: string) => void) | undefined

  constructor(
    machines: readonly Machine[],
    histories: Histories,
    counters: Counters,
    observer: Observer,
    trace: ((line: string) => void) | undefined,
  ) {
    this.machines = machines
    this.histories = histories
    this.counters = counters
    this.trace = trace
    this.#brokers = new Map(
      machines.map((machine) => {
        const onAppended: BatchListener = (batch, history) =>
          observer.appended(batch, history, machine.id)
        const context = {
          counters,
          trace,
          onAppended,
          onTruncation: () => this.onTruncation(machine),
        }
        return [machine.id, new BrokerChecker(machine, histories, context)]
      }),
    )
  }

  imageOf({ topic, partition }: TopicPartition): PartitionImage | undefined {
    return this.#partitions.find((each) => each.topic.name === topic && each.index === partition)
      ?.image
  }

  /** The partitions that have records and are never deleted, including those of the coordinators. */
  get failbackCandidates(): TopicPartition[] {
    return this.#partitions
      .filter(({ topic, history }) => topic.name !== RECREATED_TOPIC && history.endOffset > 0)
      .map(({ topic, index }) => ({ topic: topic.name, partition: index }))
  }

  /** Checks all nodes. Runs after every event. */
  check(): void {
    for (const broker of this.#brokers.values()) broker.check()
    for (const machine of this.machines) this.#checkNode(machine)
    for (const partition of this.#partitions) this.#checkElectable(partition)
  }

  /** Whether no reassignment is in progress and every replica is in sync. */
  get isComplete(): boolean {
    const isMoving = this.#partitions.some(
      ({ image }) => image.addingReplicas.length + image.removingReplicas.length > 0,
    )
    return !isMoving && this.machines.every((machine) => this.isInSync(machine))
  }

  get hasOpenTransactions(): boolean {
    return this.#partitions.some(
      ({ history }) => history.lastStableOffset(history.endOffset) < history.endOffset,
    )
  }

  /** Returns whether a node has all committed metadata and records, and is in all of its ISRs. */
  isInSync({ id, process }: Machine): boolean {
    if (process === undefined) return false
    return (
      this.#replicasOf(process).metadata.nextOffset === this.#metadataLog.endOffset &&
      this.#partitions.every(({ topic, index, image, history }) => {
        if (!image.replicas.includes(id)) return true
        const log = process.logs?.log(topic.name, index)
        if (!image.isr.includes(id) || log === undefined || log.offline) return false
        return topic.name === UNCLEAN_TOPIC || log.highWatermark === history.endOffset
      })
    )
  }

  /** Checks that all nodes have the same metadata. The cluster must be idle. */
  checkMetadata(): void {
    const images = this.machines.map(({ process }) => {
      return [...snapshotRecords(imageOf(process!.server!))]
        .map((record) => encodeRecord(record).toString('hex'))
        .sort()
    })
    const [first, ...others] = images.map((records) => records.join())
    assertInvariant(
      'the metadata log never diverges',
      others.every((image) => image === first),
      () => `the nodes' metadata differs: ${images.map(({ length }) => `${length} records`)}`,
    )
  }

  describe(): string {
    const lines = this.#partitions.map(({ topic, index, image, history }) => {
      const replicas = image.replicas.map((id) => {
        const log = this.machines[id - 1]!.process?.logs?.log(topic.name, index)
        const offsets = log && [
          log.logStartOffset,
          log.lastStableOffset,
          log.highWatermark,
          log.logEndOffset,
        ]
        return `${id}: ${offsets?.join('/') ?? 'down'}`
      })
      return `${history.name}: leader ${image.leader}, ISR ${image.isr}, ELR ${image.elr}, start/LSO/HW/end ${replicas.join(', ')}`
    })
    return lines.join('\n')
  }

  #updatePartitions({ topicsByName, brokers }: MetadataImage): void {
    const before = new Map(this.#partitions.map(({ history, image }) => [history, image]))
    this.#partitions = [...topicsByName.values()].flatMap((topic) =>
      [...topic.partitions].map(([index, image]) => {
        return {
          topic,
          index,
          image,
          history: this.histories.of(topic.name, topic.id, index),
          checkedEnd: 0,
        }
      }),
    )
    for (const { image, history } of this.#partitions) {
      if (before.get(history) !== image) this.trace?.(`${history.name} is ${JSON.stringify(image)}`)
      if (before.get(history)?.elr.includes(image.leader)) this.counters['ELR elections']++
      for (const [id, broker] of this.#brokers) {
        if (!image.replicas.includes(id)) broker.release(history)
      }
    }
    for (const machine of this.machines) {
      const { id, crashedEpoch } = machine
      if (crashedEpoch === undefined || brokers.get(id)!.epoch <= crashedEpoch) continue
      machine.crashedEpoch = undefined
      const stale = this.#partitions.find(({ image }) => [...image.isr, ...image.elr].includes(id))
      assertInvariant('a crashed broker leaves all ISRs and ELRs when it registers', !stale, () => {
        return `${id} can still be elected for ${stale?.history.name}`
      })
    }
  }

  #checkNode({ id, process }: Machine): void {
    if (process === undefined) return
    if (process.hasReplacedFile) this.#elections.check(id, process.disk)
    process.hasReplacedFile = false
    const { server, loader } = process
    if (loader !== undefined && loader.image.provenance.offset > this.#metadataOffset) {
      this.#metadataOffset = loader.image.provenance.offset
      this.#updatePartitions(loader.image)
    }
    if (server === undefined) return
    const replicas = this.#replicasOf(process)
    const { metadata } = replicas
    const { provenance } = imageOf(server)
    const hasNewMetadata = metadata.nextOffset <= provenance.offset
    if (hasNewMetadata) {
      for (const batch of metadata.readTo(provenance.offset + 1)) this.#metadataLog.add(batch, id)
    }
    if (server instanceof ControllerServer) return
    const { services } = server
    this.#lastLogs.set(id, services.logs)
    for (const log of services.logs.logs()) {
      // `BrokerChecker` accepts an offline log only during a clean shutdown or after an I/O error.
      if (log.offline) continue
      if (hasNewMetadata) checkConfig(log, services.metadata, id)
      let replica = replicas.byLog.get(log)
      if (replica === undefined) {
        if (isAssignedToOfflineDirectory(services, log)) continue
        const partition = services.replicas.partition(log.topic, log.partition)
        replica = { partition, ledEpoch: -1 }
        replicas.byLog.set(log, replica)
      }
      const { partition } = replica
      if (partition.isLeader && partition.leaderEpoch !== replica.ledEpoch) {
        replica.ledEpoch = partition.leaderEpoch
        this.#checkLeader(id, partition)
      }
    }
  }

  #checkElectable(partition: KnownPartition): void {
    const { topic, index, image, history } = partition
    if (partition.checkedEnd === history.endOffset) return
    partition.checkedEnd = history.endOffset
    for (const id of [...image.isr, ...image.elr]) {
      // A broker that is down or starting has at most the records of its last process.
      const log = this.#lastLogs.get(id)?.log(topic.name, index)
      const hasFailed = log?.offline && !(log as PartitionLog).isClosed
      if (log === undefined || hasFailed || log.topicId !== topic.id) continue
      assertInvariant(
        'every replica in the ISR or ELR has all committed records',
        log.logEndOffset >= history.endOffset,
        () =>
          `${id} has ${log.logEndOffset} of ${history.endOffset} in ${history.name} ${JSON.stringify(image)}`,
      )
    }
  }

  #replicasOf(process: NodeProcess): Replicas {
    let replicas = this.#replicas.get(process)
    if (replicas === undefined) {
      const metadata = new ReplicaReader(process.disk, `${DATA_DIRECTORY}/${METADATA}`, METADATA)
      replicas = { metadata, byLog: new Map() }
      this.#replicas.set(process, replicas)
    }
    return replicas
  }

  #checkLeader(nodeId: number, { name, topic, topicId, leaderEpoch, log }: Partition): void {
    const key = `${topicId} ${name} ${leaderEpoch}`
    const known = this.#leaders.get(key)
    if (known === nodeId) return
    assertInvariant(
      'one leader per epoch',
      known === undefined,
      () => `${known} and ${nodeId} lead ${name} in epoch ${leaderEpoch}`,
    )
    this.#leaders.set(key, nodeId)
    const history = this.histories.of(topic, topicId, log.partition)
    if (leaderEpoch < (this.#latestEpochs.get(history) ?? -1)) return
    this.#latestEpochs.set(history, leaderEpoch)
    const committed = history.endOffset
    assertInvariant(
      'a leader has all committed records',
      log.logEndOffset >= committed,
      () =>
        `${nodeId} leads ${name} in epoch ${leaderEpoch} with ${log.logEndOffset} of ${committed}`,
    )
  }
}

/** An intact log is not served if the controller has recorded its move to a directory that then failed. */
function isAssignedToOfflineDirectory(
  { logs, metadata, nodeId }: BrokerServices,
  log: Log,
): boolean {
  const online = logs.directories.filter(({ offline }) => !offline)
  if (online.length === logs.directories.length) return false
  const image = metadata.topicsByName.get(log.topic)?.partitions.get(log.partition)
  const assigned = image?.directories[image.replicas.indexOf(nodeId)]
  return online.every(({ directoryId }) => directoryId !== assigned)
}

const imageOf = (server: BrokerServer | ControllerServer): MetadataImage =>
  server instanceof ControllerServer ? server.metadata : server.services.metadata
