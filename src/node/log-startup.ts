import type { BrokerLifecycle } from '../broker/cluster/broker-lifecycle.ts'
import { DirectoryAssignments } from '../broker/cluster/directory-assignments.ts'
import { assignedDirectory, assignedReplica, hasMissingReplicas } from '../broker/log-placement.ts'
import { type LostReplica, LostReplicaCheck, listReplicas } from '../broker/lost-replicas.ts'
import { WithheldReplicas } from '../broker/withheld-replicas.ts'
import type { ControllerChannel } from '../controller/channel.ts'
import type { Logger } from '../env/logger.ts'
import type { BrokerRegistration } from '../metadata/cluster.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { DirectoryId, hasOnlineDirectory } from '../metadata/partition-record.ts'
import { NO_LEADER } from '../metadata/topic.ts'
import { UNKNOWN_BROKER_EPOCH } from '../storage/directories/clean-shutdown.ts'
import type { LogManager } from '../storage/directories/log-manager.ts'
import { logDirectoryName } from '../storage/file-names.ts'
import { metadataCaughtUp, offsetLoaded, whenDirectoriesAreRegistered } from './metadata-waiters.ts'
import type { ClusterLog, SharedServer } from './shared-server.ts'

/** Time in ms after which a wait for the metadata causes a warning. */
const SLOW_METADATA_MS = 15_000

/** A broker that is registered but still fenced, and has loaded its logs. */
export interface FencedBroker {
  readonly lifecycle: BrokerLifecycle
  readonly assignments: DirectoryAssignments
  readonly withheld: WithheldReplicas
}

/**
 * Registers a broker and loads its logs, so that no replica whose log is missing can be elected.
 *
 * @param register receives the broker epoch of the last clean shutdown, or -1
 * @throws Error with a message for the user, before any partition's file has changed
 */
export async function registerAndLoadLogs(
  shared: SharedServer,
  { logs, loader, quorum }: ClusterLog,
  channel: ControllerChannel,
  register: (previousEpoch: number) => Promise<BrokerLifecycle>,
): Promise<FencedBroker> {
  const { config, nodeId, failure, shutdownHooks } = shared
  const { disk, clocks, logger } = shared.options
  const accepted = disk.isMemoryStore ? ['*'] : config.current.own.get('samsa.lost.log.dirs')
  const inventory = logs.takeInventory()
  const registered = loader.image.brokers.get(nodeId)?.directories ?? []
  const runsAlone = shared.options.innerListener === undefined && !shared.options.isClusterProcess
  const check = new LostReplicaCheck({ logs, inventory, registered, accepted, runsAlone })

  const mayLackLogs = inventory.deleted.size > 0 || check.find(loader.image).length > 0
  if (mayLackLogs) {
    // A refusal before the registration leaves the partitions' metadata unchanged.
    const isCurrent = await failure.race(metadataCaughtUp(loader, quorum.raft, clocks.pacing))
    if (isCurrent) check.requireOtherLeaders(check.find(loader.image))
  }

  // A broker that has lost logs must leave the ELRs, even after a clean shutdown.
  const isIntact = !mayLackLogs && !hasMissingReplicas(loader.image, logs)
  const lifecycle = await register(isIntact ? logs.previousBrokerEpoch : UNKNOWN_BROKER_EPOCH)
  // Logs that no partition refers to become stray, so the metadata must first include this registration.
  await waitForMetadata(shared, offsetLoaded(loader, lifecycle.brokerEpoch))
  const lost = check.find(loader.image)
  check.requireOtherLeaders(lost)
  for (const warning of check.warnings(lost)) logger.warn({}, warning)

  const assignments = new DirectoryAssignments(clocks.pacing, logger)
  shutdownHooks.add(() => assignments.close())
  const link = { nodeId, brokerEpoch: () => lifecycle.brokerEpoch, channel }
  whenDirectoriesAreRegistered(loader, nodeId, lifecycle, () => assignments.start(link))
  // Without persistent storage, the other replicas are as likely to be empty.
  const withheld = accepted.includes('*') ? [] : lost.filter(needsOtherLeader)
  // Loading rewrites the checkpoints, which are the only other evidence of a deleted log.
  await failure.race(markOffline(withheld, loader.image.brokers.get(nodeId)!, assignments))
  await logs.start((id) => assignedReplica(loader.image, nodeId, id))
  reportLostEpochs(logs, loader.image, logger)
  return { lifecycle, assignments, withheld: new WithheldReplicas(withheld, nodeId, logger) }
}

/** Waits during startup. A node cannot follow controllers whose epoch is lower than its own. */
export function waitForMetadata(
  { options, failure }: SharedServer,
  loaded: Promise<void>,
): Promise<void> {
  const timer = options.clocks.pacing.after(SLOW_METADATA_MS, () => {
    options.logger.warn(
      {},
      'Still waiting for the metadata log. If the controllers are running with an older copy of their data, ' +
        'restore the latest one, or stop this broker and move its __cluster_metadata-0 out of the log directory',
    )
  })
  return failure.race(loaded).finally(() => timer.cancel())
}

/** Reports the logs that cannot be replicated, because no leader knows their last epoch. */
function reportLostEpochs(logs: LogManager, { topicsByName }: MetadataImage, logger: Logger): void {
  const ahead = [...logs.logs()].filter(({ topic, partition, latestEpoch = -1 }) => {
    const image = topicsByName.get(topic)?.partitions.get(partition)
    return image !== undefined && image.replicas.length > 1 && latestEpoch > image.leaderEpoch
  })
  if (ahead.length === 0) return
  const names = ahead.map(({ topic, partition }) => ({ name: logDirectoryName(topic, partition) }))
  logger.error(
    {},
    `The logs of ${listReplicas(names)} have later leader epochs than the metadata, so their replication can stall. ` +
      "Stop the cluster, restore the controllers' latest data, and move each broker's __cluster_metadata-0 out of its log directory. " +
      'Otherwise, read the logs and their stray logs with samsa decode --export, and import them into a new cluster',
  )
}

function needsOtherLeader({ image }: LostReplica): boolean {
  return image.leader === NO_LEADER && image.replicas.length > 1
}

/** Assigns the replicas to the directory LOST, unless their own directory is missing. */
function markOffline(
  replicas: readonly LostReplica[],
  broker: BrokerRegistration,
  assignments: DirectoryAssignments,
): Promise<void> {
  for (const { topicId, partition, image } of replicas) {
    if (hasOnlineDirectory(broker, assignedDirectory(image, broker.id))) {
      assignments.add({ topicId, partition, directoryId: DirectoryId.LOST })
    }
  }
  return assignments.flush()
}
