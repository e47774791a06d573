import { type Disk, DiskError } from '../env/disk/disk.ts'
import { METADATA_DIRECTORY } from '../raft/quorum.ts'
import { readConfiguredVoterIds } from '../raft/quorum-state-file.ts'
import { parentOf } from '../storage/file-names.ts'
import { shellOption } from '../util/shell-quote.ts'

/**
 * Rejects the directory of one node of a larger cluster. As a single node, it would write metadata that conflicts
 * with that cluster's. A dynamic quorum needs no check, because its voters are in the log.
 *
 * @param directory the metadata log directory
 * @param nodeId the ID that is stored in it
 * @throws Error with a message for the user
 */
export function rejectClusterMember(disk: Disk, directory: string, nodeId: string): void {
  const voters = storedVoters(disk, directory)
  if (voters === undefined) return
  const wasSoleVoter = voters.join() === nodeId
  const isController = directory.endsWith(`/controller-${nodeId}`)
  const hasClusterName = isController || directory.endsWith(`/broker-${nodeId}`)
  const parent = parentOf(directory)
  const brokers = hasClusterName ? brokersIn(disk, parent) : 0
  const hasSeparateBrokers = isController && brokers > 0
  if (wasSoleVoter && !hasSeparateBrokers) return
  const remedy =
    brokers > 0
      ? `start the cluster with --brokers ${brokers} ${shellOption('--data-dir', parent)}`
      : 'start the node with its own configuration, which names the controllers'
  throw new Error(
    `${directory} belongs to node ${nodeId} of a larger cluster, and starting it alone would damage that cluster. ` +
      `To use its data separately, start a copy of the directory with --set controller.quorum.voters=${nodeId}@localhost:9093 ` +
      `and leave this one unchanged. To rejoin the cluster, which updates this directory, ${remedy}`,
  )
}

function storedVoters(disk: Disk, directory: string): number[] | undefined {
  try {
    return readConfiguredVoterIds(disk, `${directory}/${METADATA_DIRECTORY}`)
  } catch (error) {
    // The log manager reports a failed disk.
    if (error instanceof DiskError) return undefined
    throw error
  }
}

/** Returns the number of brokers in a directory of `samsa start --brokers`, or 0 for any other directory. */
function brokersIn(disk: Disk, directory: string): number {
  const names = (disk.list(directory) ?? []).map(({ name }) => name)
  const isCluster = names.includes('controller-3000')
  return isCluster ? names.filter((name) => /^broker-\d+$/.test(name)).length : 0
}
