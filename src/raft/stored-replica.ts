import type { Disk } from '../env/disk/disk.ts'
import { LOG_SUFFIX } from '../storage/file-names.ts'
import { METADATA_DIRECTORY } from './quorum.ts'
import { readQuorumState } from './quorum-state-file.ts'
import { entryBatches } from './records.ts'

/** The metadata log of a stopped node. */
export interface StoredReplica {
  /** The latest leader epoch that the node has seen. */
  readonly epoch: number
  readonly lastSegment: Buffer
}

export function readStoredReplica(disk: Disk, logDirectory: string): StoredReplica {
  const directory = `${logDirectory}/${METADATA_DIRECTORY}`
  const names = (disk.list(directory) ?? []).map(({ name }) => name)
  const last = names.sort().findLast((name) => name.endsWith(LOG_SUFFIX))
  const content = last === undefined ? undefined : disk.readFile(`${directory}/${last}`)
  const lastSegment = content ?? Buffer.alloc(0)
  const epoch = readQuorumState(disk, directory)?.epoch ?? entryBatches(lastSegment).at(-1)?.epoch
  return { epoch: epoch ?? 0, lastSegment }
}

/**
 * Tests whether two replicas have different batches with the same offset and epoch. Replication cannot detect
 * that, and it happens only after the voters have reused an epoch.
 */
export function haveConflictingBatches(
  { lastSegment: a }: StoredReplica,
  { lastSegment: b }: StoredReplica,
): boolean {
  if (a.subarray(0, b.length).equals(b.subarray(0, a.length))) return false
  const byOffset = new Map(entryBatches(a).map((batch) => [batch.baseOffset, batch]))
  return entryBatches(b).some(({ baseOffset, epoch, bytes }) => {
    const other = byOffset.get(baseOffset)
    return other?.epoch === epoch && !other.bytes.equals(bytes)
  })
}
