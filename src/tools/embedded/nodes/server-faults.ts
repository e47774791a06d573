import type { TopicIdPartition } from '../../../broker/share/share-partitions.ts'
import { isRetriable, retry } from '../../../client/retry.ts'
import type { Logger } from '../../../env/logger.ts'
import type { Clock } from '../../../env/time/clock.ts'
import type { MetadataImage } from '../../../metadata/image.ts'
import { type NameSelector, pathMatcher } from '../../../protocol/name-matcher.ts'
import { Admin, type ProducerIdentity } from '../../admin/admin.ts'
import type { CaptureSource } from '../../capture/recording.ts'
import type { LocalBroker, LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { FetchWatch } from '../../diagnostics/watch/fetch-watch.ts'
import { concernsBroker, type FaultyBrokers } from '../faults/fault-registry.ts'
import type { CertificateProblem, DiskOperation, FaultSpec } from '../faults/fault-spec.ts'
import type { Fault, LockedRecords } from '../faults/faults.ts'
import { injectedDiskError } from '../faults/faulty-disk.ts'
import type { BrokerNode } from './broker-node.ts'
import type { BrokerSecurity } from './security/broker-security.ts'

const NO_SPACE = 'ENOSPC'
const IO_ERROR = 'EIO'
/** Maximum time for the coordinator to complete a transaction in progress. */
const FENCING_TIMEOUT_MS = 10_000
const FENCING_BACKOFF_MS = 10

/** The brokers that the instruments attach to. */
export interface Instrumented {
  readonly nodes: readonly BrokerNode[]
  /** The dedicated controllers of a cluster. */
  readonly controllerNodes?: readonly CaptureSource[]
  readonly security: BrokerSecurity
  /** @throws NotRunningError */
  readonly running: LocalBrokers
  /** @throws NotRunningError or BrokerFailedError if the brokers cannot accept changes */
  readonly usable: LocalBrokers
  /** The running brokers that have not failed. @throws NotRunningError or BrokerFailedError if there is none */
  readonly working: LocalBrokers
}

/** Implements the faults that affect listeners, disks, certificates and coordinators. */
export class ServerFaults implements FaultyBrokers {
  /** Returns undefined while the broker is starting or stopping. */
  readonly topicNames = (topicId: string): string | undefined => {
    const node = this.instrumented.nodes.find(({ isRunning }) => isRunning)
    return node?.running.services.metadata.topicsById.get(topicId)?.name
  }

  readonly fetchingGroups: FaultyBrokers['fetchingGroups'] = (context) =>
    this.fetchWatch.groupsOf(context)

  readonly onSharedClientId: FaultyBrokers['onSharedClientId'] = (clientId, groups) => {
    const message = `A fault with a group selector skips the Fetch requests of client id ${clientId}, because groups ${groups.join(', ')} share it. Give each group its own client id`
    this.logger.warn({ selector: 'group', clientId }, message)
  }

  readonly nodeIds = (): readonly number[] => this.instrumented.nodes.map(({ nodeId }) => nodeId)

  readonly onPatternTimeout = (warning: string): void =>
    this.logger.warn({ selector: 'pattern' }, warning)
  private readonly instrumented: Instrumented
  private readonly clock: Clock
  private readonly fetchWatch: FetchWatch
  private readonly logger: Logger

  /** @param clock the pacing clock */
  constructor(instrumented: Instrumented, clock: Clock, fetchWatch: FetchWatch, logger: Logger) {
    this.instrumented = instrumented
    this.clock = clock
    this.fetchWatch = fetchWatch
    this.logger = logger
  }

  async closePorts(broker: number | undefined): Promise<void> {
    await Promise.all(this.#running(broker).map(({ server }) => server.sockets.suspend()))
  }

  async openPorts(isDown: (broker: number) => boolean): Promise<void> {
    if (this.#isStopped) return
    const opened = this.#running(undefined).filter(({ server }) => !isDown(server.nodeId))
    await Promise.all(opened.map(({ server }) => server.sockets.resume()))
  }

  /** Reapplies active faults after a restart. */
  async renew({ nodeId }: BrokerNode, faults: readonly Fault[]): Promise<void> {
    const specs = faults.map(({ spec }) => spec).filter((spec) => concernsBroker(spec, nodeId))
    const kinds = new Set(specs.map(({ kind }) => kind))
    if (kinds.has('fenceBroker')) await this.setFenced(true, nodeId)
    if (kinds.has('down')) await this.closePorts(nodeId)
  }

  async setFenced(isFenced: boolean, broker: number | undefined): Promise<void> {
    if (!isFenced && this.#isStopped) return
    const running = this.#running(broker)
    await Promise.all(running.map(({ server }) => server.lifecycle.setFenced(isFenced)))
  }

  fenceProducer(transactionalId: string): Promise<ProducerIdentity> {
    const admin = new Admin(() => this.instrumented.usable)
    return retry(() => admin.initProducerId(transactionalId), isRetriable, {
      clock: this.clock,
      timeoutMs: FENCING_TIMEOUT_MS,
      backoffMs: FENCING_BACKOFF_MS,
    })
  }

  async expireLocks(groupId: string, records: LockedRecords): Promise<number> {
    const { offset } = records
    const range = { firstOffset: offset ?? 0, lastOffset: offset ?? Number.MAX_SAFE_INTEGER }
    const { each, services } = this.instrumented.usable
    const partitions = partitionsIn(services.metadata, records)
    const shared = each.flatMap(({ shares }) => partitions.map((id) => shares.get(groupId, id)))
    return shared.reduce((count, partition) => count + (partition?.expireLocks(range) ?? 0), 0)
  }

  failDisk(spec: FaultSpec, fire: () => boolean): () => void {
    const { path } = spec as { readonly path?: NameSelector }
    const isPath = pathMatcher(path, this.onPatternTimeout)
    const code = spec.kind === 'ioError' ? (spec.code ?? IO_ERROR) : NO_SPACE
    const operation: DiskOperation | undefined = spec.kind === 'ioError' ? spec.operation : 'write'
    const ends = this.#nodes(spec.broker).map(({ disk }) =>
      disk.add((requested, at) => {
        if ((operation !== undefined && operation !== requested) || !isPath(at)) return undefined
        return fire() ? injectedDiskError(code, at) : undefined
      }),
    )
    return () => {
      for (const end of ends) end()
    }
  }

  overrideCertificate(problem: CertificateProblem, fire: () => boolean): Promise<() => void> {
    return this.instrumented.security.certificateFaults.add(problem, fire)
  }

  /** Whether all brokers are stopped. Ending a fault then has nothing to undo. */
  get #isStopped(): boolean {
    return !this.instrumented.nodes.some(({ isRunning }) => isRunning)
  }

  #nodes(broker: number | undefined): readonly BrokerNode[] {
    const { nodes } = this.instrumented
    return broker === undefined ? nodes : nodes.filter(({ nodeId }) => nodeId === broker)
  }

  /**
   * Returns the selected brokers that are running. Stopped ones get their faults when they start.
   * @throws NotRunningError if none is running
   */
  #running(broker: number | undefined): readonly LocalBroker[] {
    const nodes = this.#nodes(broker)
    const running = nodes.filter(({ isRunning }) => isRunning)
    return (running.length === 0 ? nodes : running).map((node) => node.running)
  }
}

/** @param where omitted fields match any value */
function partitionsIn(
  { topicsByName }: MetadataImage,
  where: { readonly topic?: string; readonly partition?: number },
): readonly TopicIdPartition[] {
  return [...topicsByName].flatMap(([topic, { id: topicId, partitions }]) =>
    topic === (where.topic ?? topic)
      ? [...partitions.keys()]
          .filter((partition) => partition === (where.partition ?? partition))
          .map((partition) => ({ topic, topicId, partition }))
      : [],
  )
}
