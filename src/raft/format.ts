import type { Disk } from '../env/disk/disk.ts'
import { BOOTSTRAP_FILE } from '../storage/file-names.ts'
import { METADATA_DIRECTORY } from './quorum.ts'
import {
  buildDataBatch,
  committedBatch,
  encodeSnapshotFooter,
  encodeSnapshotHeader,
  entryBatches,
} from './records.ts'
import { snapshotFileName } from './snapshot-files.ts'
import { KRAFT_VERSIONS, type ReplicaKey, type VoterEndpoint, VoterSet } from './voter-set.ts'

/** A member of the initial voter set. */
export interface InitialVoter {
  readonly key: ReplicaKey
  /** The node's controller listeners. */
  readonly endpoints: readonly VoterEndpoint[]
}

export interface MetadataFormat {
  /** The absolute path of an existing log directory, from `log.dirs` or `metadata.log.dir`. */
  readonly logDirectory: string
  /** The encoded feature level records for `bootstrap.checkpoint`. */
  readonly bootstrap: readonly Buffer[]
  /**
   * Starts a dynamic quorum with this node as the only voter (`kafka-storage format --standalone`).
   * Omitted if `controller.quorum.voters` is set.
   */
  readonly standalone?: InitialVoter
  /** Milliseconds since the Unix epoch. */
  readonly nowMs: number
}

/**
 * Formats a log directory for the metadata quorum, byte for byte like Kafka 4.3's `kafka-storage
 * format`. Writes `bootstrap.checkpoint` and, for a dynamic quorum, the snapshot `0-0.checkpoint`
 * with the voters. The caller writes `meta.properties` last, because that file marks the directory
 * as complete.
 *
 * @throws DiskError
 */
export function formatMetadataDirectory(disk: Disk, format: MetadataFormat): void {
  const { logDirectory, bootstrap, standalone, nowMs } = format
  if (standalone) writeVoters(disk, logDirectory, [standalone], nowMs)
  writeBootstrapCheckpoint(disk, logDirectory, bootstrap, nowMs)
}

/**
 * Writes `bootstrap.checkpoint`, which Kafka puts in every log directory.
 *
 * @param bootstrap encoded records
 * @throws DiskError
 */
export function writeBootstrapCheckpoint(
  disk: Disk,
  logDirectory: string,
  bootstrap: readonly Buffer[],
  nowMs: number,
): void {
  const checkpoint = [
    encodeSnapshotHeader(0, nowMs, 0, undefined),
    buildDataBatch(bootstrap, { baseOffset: 1, epoch: 0, timestampMs: nowMs }),
    encodeSnapshotFooter(0, nowMs, 1 + bootstrap.length),
  ]
  disk.replaceFileSync(`${logDirectory}/${BOOTSTRAP_FILE}`, Buffer.concat(checkpoint))
}

/**
 * Writes a dynamic quorum's initial snapshot, `0-0.checkpoint`, like `kafka-storage format` with
 * `--standalone` or `--initial-controllers`.
 *
 * @throws DiskError
 */
export function writeVoters(
  disk: Disk,
  logDirectory: string,
  initial: readonly InitialVoter[],
  nowMs: number,
): void {
  const directory = `${logDirectory}/${METADATA_DIRECTORY}`
  disk.makeDirectory(directory)
  const voters = new VoterSet(
    initial.map(({ key, endpoints }) => ({ ...key, endpoints, ...KRAFT_VERSIONS })),
  )
  const snapshot = [
    encodeSnapshotHeader(0, nowMs, nowMs, voters),
    encodeSnapshotFooter(0, nowMs, 3),
  ]
  const name = snapshotFileName({ offset: 0, epoch: 0 })
  disk.replaceFileSync(`${directory}/${name}`, Buffer.concat(snapshot))
}

/**
 * Reads the encoded records that the first leader appends. Since Kafka 4.4, `kafka-storage format` puts
 * them in the initial snapshot instead of `bootstrap.checkpoint`. Returns undefined if neither has any.
 *
 * @throws Error if the file is corrupt
 */
export function readBootstrapCheckpoint(
  disk: Disk,
  logDirectory: string,
): readonly Buffer[] | undefined {
  const name = snapshotFileName({ offset: 0, epoch: 0 })
  const inSnapshot = readRecords(disk, `${logDirectory}/${METADATA_DIRECTORY}/${name}`)
  return inSnapshot?.length ? inSnapshot : readRecords(disk, `${logDirectory}/${BOOTSTRAP_FILE}`)
}

function readRecords(disk: Disk, path: string): readonly Buffer[] | undefined {
  const bytes = disk.readFile(path)
  if (!bytes) return undefined
  const batches = entryBatches(bytes)
  const length = batches.reduce((sum, batch) => sum + batch.bytes.length, 0)
  if (length !== bytes.length) throw new Error(`${path} is damaged at byte ${length}`)
  return batches.flatMap((batch) => committedBatch(batch)?.records ?? [])
}
