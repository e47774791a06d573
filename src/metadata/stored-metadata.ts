import type { Disk } from '../env/disk/disk.js'
import { METADATA_DIRECTORY } from '../raft/quorum.js'
import { committedBatch, entryBatches } from '../raft/records.js'
import { listSnapshots, snapshotFileName } from '../raft/snapshot-files.js'
import { listStoredSegments } from '../storage/directories/stored-log.js'
import type { MetadataImage } from './image.js'
import { MetadataState } from './metadata-state.js'
import { decodeRecord } from './record.js'
import { TransactionReplay } from './transaction-replay.js'

/**
 * Replays the metadata log of a node in another process, which may be running. It includes uncommitted records.
 *
 * @throws DiskError, InvalidMetadataError, UnsupportedMetadataError
 */
export function readStoredMetadata(disk: Disk, logDirectory: string): MetadataImage {
  const directory = `${logDirectory}/${METADATA_DIRECTORY}`
  const state = new MetadataState('')
  const replay = new TransactionReplay(state)
  const replayFile = (path: string, from: number): void => {
    for (const batch of entryBatches(disk.readFile(path) ?? Buffer.alloc(0))) {
      if (batch.baseOffset < from) continue
      for (const record of committedBatch(batch)?.records ?? []) replay.replay(decodeRecord(record))
    }
  }
  const snapshot = listSnapshots(disk, directory).at(-1)
  const end = snapshot?.offset ?? 0
  // The records in the initial snapshot are only proposed: the first leader appends its own.
  if (snapshot && end > 0) replayFile(`${directory}/${snapshotFileName(snapshot)}`, 0)
  const segments = listStoredSegments(disk, directory)
  for (const [index, { path }] of segments.entries()) {
    const nextOffset = segments[index + 1]?.baseOffset ?? Number.POSITIVE_INFINITY
    if (nextOffset > end) replayFile(path, end)
  }
  return state
}
