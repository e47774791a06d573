import { absolutePath } from '../../../env/disk/absolute-path.ts'
import type { Disk } from '../../../env/disk/disk.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import type { Logger } from '../../../env/logger.ts'
import { storedNodeId } from '../../../node/node-properties.ts'
import { METADATA_DIRECTORY } from '../../../raft/quorum.ts'
import { readConfiguredVoterIds } from '../../../raft/quorum-state-file.ts'
import { haveConflictingBatches, readStoredReplica } from '../../../raft/stored-replica.ts'
import { META_PROPERTIES_FILE } from '../../../storage/file-names.ts'
import { counted } from '../../../util/format.ts'
import { FIRST_CONTROLLER, machineOf } from './cluster-settings.ts'

/**
 * Checks that an existing directory fits the cluster, and warns about brokers that are left out.
 *
 * @throws Error with a user-facing message if a new, empty cluster would hide its data, or if the nodes'
 *   directories do not belong together
 */
export function checkClusterDirectory(
  directory: string,
  brokers: number,
  controllers: number,
  logger: Logger,
): void {
  const disk = new NodeDisk()
  const path = absolutePath(directory)
  const names = (disk.list(path) ?? []).map(({ name }) => name)
  const idsOf = (role: RegExp): number[] =>
    names
      .filter((name) => role.test(name) && disk.readFile(`${path}/${name}/${META_PROPERTIES_FILE}`))
      .map((name) => Number(name.split('-')[1]))
  const brokerIds = idsOf(/^broker-\d+$/)
  const controllerIds = idsOf(/^controller-\d+$/)
  const stored = Math.max(-1, ...brokerIds) + 1
  const isNew = controllerIds.length === 0
  if (isNew && names.includes(META_PROPERTIES_FILE)) {
    throw new Error(
      `${path} holds the data of a single broker. Start that without --brokers, or use another directory for the cluster.`,
    )
  }
  if (isNew && stored > 0) {
    throw new Error(
      `${path}/${machineOf(FIRST_CONTROLLER)} is missing or empty, and held the cluster's metadata. Restore it, or use another directory for a new cluster.`,
    )
  }
  const mismatch = findControllerMismatch(path, controllers)
  if (mismatch !== undefined) throw new Error(mismatch)
  const startedIds = brokerIds.filter((id) => id < brokers)
  for (const id of startedIds) requireOwnDirectory(disk, path, id)
  const directoryOf = (id: number): string => `${path}/${machineOf(id)}`
  requireSameMetadata(disk, startedIds.map(directoryOf), controllerIds.map(directoryOf))
  if (stored <= brokers) return
  logger.warn(
    {},
    `${path} was used with ${stored} brokers. With ${brokers}, partitions whose in-sync replicas are on the others have no leader. Start with --brokers ${stored}. To shrink the cluster, then run samsa brokers empty for the others, stop it, and remove their directories`,
  )
}

/** Describes an attempt to add controllers. The new, empty ones could elect a leader that lacks the metadata. */
export function findControllerMismatch(path: string, controllers: number): string | undefined {
  const quorum = `${path}/${machineOf(FIRST_CONTROLLER)}/${METADATA_DIRECTORY}`
  const stored = readConfiguredVoterIds(new NodeDisk(), quorum)?.length
  if (!stored || controllers <= stored) return undefined
  return `${path} holds a cluster with ${counted(stored, 'controller')}, and its quorum cannot grow to ${controllers}. Set "controllers: ${stored}", or use another directory.`
}

function requireOwnDirectory(disk: Disk, path: string, id: number): void {
  const directory = `${path}/${machineOf(id)}`
  const storedId = storedNodeId({ disk, directories: [directory] })
  if (storedId === `${id}`) return
  throw new Error(
    `${directory} belongs to node ${storedId}. Replace it with the directory of node ${id}, or move it out of ${path} to start that broker empty.`,
  )
}

/** Rejects controllers that the brokers cannot follow. Each start of such controllers would reuse a leader epoch. */
function requireSameMetadata(
  disk: Disk,
  brokerDirectories: readonly string[],
  controllerDirectories: readonly string[],
): void {
  // The brokers are read first, because the controllers of a running cluster can only advance.
  const brokers = new Map(brokerDirectories.map((path) => [path, readStoredReplica(disk, path)]))
  const controllers = controllerDirectories.map((path) => readStoredReplica(disk, path))
  const controllerEpoch = Math.max(...controllers.map(({ epoch }) => epoch))
  const refetch =
    "To continue with the controllers' current data, move each broker's __cluster_metadata-0 out of its directory."
  for (const [path, broker] of brokers) {
    if (broker.epoch > controllerEpoch) {
      throw new Error(
        `The metadata log in ${path} has leader epoch ${broker.epoch}, but the controllers have only reached ${controllerEpoch}. ` +
          `Restore the controllers' latest data, if they have an old copy. ${refetch} Topics that the controllers do not know then become stray logs.`,
      )
    }
    if (controllers.some((controller) => haveConflictingBatches(controller, broker))) {
      throw new Error(
        `The metadata log in ${path} has diverged from the controllers' log. ${refetch}`,
      )
    }
  }
}
