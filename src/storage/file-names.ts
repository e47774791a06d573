import type { Random } from '../env/random.ts'

/** Suffixes of a segment's files. */
export const LOG_SUFFIX = '.log'
export const INDEX_SUFFIX = '.index'
export const TIME_INDEX_SUFFIX = '.timeindex'
export const TXN_INDEX_SUFFIX = '.txnindex'
/** A snapshot of the producer state at the offset in the file name. */
export const SNAPSHOT_SUFFIX = '.snapshot'

/** A file that is scheduled for deletion. */
export const DELETED_SUFFIX = '.deleted'
/** The cleaner's output while it is being written, and when it is ready to replace its segments. */
export const CLEANED_SUFFIX = '.cleaned'
export const SWAP_SUFFIX = '.swap'
/** A temporary file that will replace another file. */
export const TEMPORARY_SUFFIX = '.tmp'
/** A raft snapshot (`<offset>-<epoch>.checkpoint`) that is scheduled for deletion. The raft layer deletes it. */
export const RAFT_SNAPSHOT_DELETED_SUFFIX = '.checkpoint.deleted'

export const LEADER_EPOCH_FILE = 'leader-epoch-checkpoint'
export const PARTITION_METADATA_FILE = 'partition.metadata'
export const META_PROPERTIES_FILE = 'meta.properties'
export const BOOTSTRAP_FILE = 'bootstrap.checkpoint'
export const RECOVERY_POINT_FILE = 'recovery-point-offset-checkpoint'
export const LOG_START_FILE = 'log-start-offset-checkpoint'
export const HIGH_WATERMARK_FILE = 'replication-offset-checkpoint'
export const CLEANER_OFFSET_FILE = 'cleaner-offset-checkpoint'
/** Exists while the high watermark checkpoint may list a log that the broker itself has removed. */
export const REMOVAL_MARKER_FILE = '.samsa_removing'
export const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown'
/** Lists the name and the SHA-256 digest of each file that a secured broker has generated. */
export const DIGESTS_FILE = '.samsa-generated'
/** A private copy of the running broker's record, for the commands of its owner. */
export const BROKER_RECORD_FILE = '.samsa-broker'
/** Names the project file that manages the data. */
export const PROJECT_MARKER_FILE = '.samsa-project'
/** Lists the free ports that earlier starts have selected. */
export const PORTS_FILE = '.samsa-ports'
/** In the metadata log's directory. Apache Kafka and earlier releases delete it, so it proves that neither has run since. */
export const ROLLBACK_MARKER_FILE = `samsa-rollback${DELETED_SUFFIX}`
/** Records the effects of startup seeds. */
export const SEED_RECORD_FILE = 'samsa-seeded-subjects'

/** The directory of a deleted log, until its files are deleted. */
const DELETE_DIRECTORY_SUFFIX = '-delete'
/** A replica that is moving to another log directory. */
const FUTURE_DIRECTORY_SUFFIX = '-future'
/** A log that the metadata does not explain. It stays until an operator deletes it. */
export const STRAY_DIRECTORY_SUFFIX = '-stray'
/** Maximum file name length on common file systems. */
const MAX_NAME_LENGTH = 255
const UNIQUE_ID_BYTES = 16

/** Returns the name of the file with this base offset and suffix. */
export function fileName(offset: number, suffix: string): string {
  return `${String(offset).padStart(20, '0')}${suffix}`
}

/** Returns the offset in a segment file's name, or undefined for any other file. */
export function offsetOfFile(name: string): number | undefined {
  const digits = /^(\d{20})\./.exec(name)?.[1]
  return digits === undefined ? undefined : Number(digits)
}

export function logDirectoryName(topic: string, partition: number): string {
  return `${topic}-${partition}`
}

/** Returns the topic and partition of a log directory, or undefined for any other name. */
export function parseLogDirectoryName(
  name: string,
): { readonly topic: string; readonly partition: number } | undefined {
  const match = /^(.+)-(\d+)$/.exec(name)
  if (match === null) return undefined
  return { topic: match[1]!, partition: Number(match[2]) }
}

/** Returns an ID that distinguishes directories of the same partition. */
export function uniqueId(random: Random): string {
  return random.bytes(UNIQUE_ID_BYTES).toString('hex')
}

/**
 * Returns `topic-partition.uniqueId-delete`, with the topic shortened if the name would be too long (Kafka's
 * `LocalLog.logDeleteDirName`).
 */
export function deletedDirectoryName(topic: string, partition: number, uniqueId: string): string {
  return withSuffix(topic, `-${partition}.${uniqueId}${DELETE_DIRECTORY_SUFFIX}`)
}

export function isDeletedDirectoryName(name: string): boolean {
  return /^\S+-\d+\.[^.]+-delete$/.test(name)
}

/** Returns `topic-partition.uniqueId-stray`, shortened likewise (Kafka's `LocalLog.logStrayDirName`). */
export function strayDirectoryName(topic: string, partition: number, uniqueId: string): string {
  return withSuffix(topic, `-${partition}.${uniqueId}${STRAY_DIRECTORY_SUFFIX}`)
}

function withSuffix(topic: string, suffix: string): string {
  return topic.slice(0, MAX_NAME_LENGTH - suffix.length) + suffix
}

/** Returns `topic-partition.uniqueId-future` (Kafka's `LocalLog.logFutureDirName`). */
export function futureDirectoryName(topic: string, partition: number, uniqueId: string): string {
  return `${topic}-${partition}.${uniqueId}${FUTURE_DIRECTORY_SUFFIX}`
}

/** Returns whether the name of the future replica's directory is short enough. */
export function canHaveFutureDirectory(topic: string, partition: number): boolean {
  const anyId = Buffer.alloc(UNIQUE_ID_BYTES).toString('hex')
  return futureDirectoryName(topic, partition, anyId).length <= MAX_NAME_LENGTH
}

/** Returns the topic and partition of a future replica's directory, or undefined for any other name. */
export function parseFutureDirectoryName(
  name: string,
): { readonly topic: string; readonly partition: number } | undefined {
  const match = /^(.+)-(\d+)\.[^.]+-future$/.exec(name)
  return match === null ? undefined : { topic: match[1]!, partition: Number(match[2]) }
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')))
}
