import type { Disk } from '../env/disk/disk.ts'
import type { Logger } from '../env/logger.ts'
import type { Random } from '../env/random.ts'
import type { Clocks } from '../env/time/clock.ts'
import { METADATA_TOPIC } from '../protocol/metadata-topic.ts'
import type { Log } from '../storage/log/log.ts'
import { DEFAULT_LOG_CONFIG, type LogConfig } from '../storage/log/log-config.ts'
import type { BootstrapServers } from './bootstrap-servers.ts'
import type { RaftConfig } from './core/replica.ts'
import { RaftDriver } from './driver.ts'
import { recoverLog } from './log-recovery.ts'
import { QuorumStateFile, readConfiguredVoterIds } from './quorum-state-file.ts'
import { MAX_BATCH_BYTES } from './records.ts'
import { SnapshotFiles } from './snapshot-files.ts'
import type { SnapshotRetention } from './snapshots.ts'
import { StorageLog } from './storage-log.ts'
import { noTransport, type RaftTransport } from './transport.ts'
import { NO_DIRECTORY_ID, type ReplicaKey, type VoterEndpoint, VoterSet } from './voter-set.ts'

/** The metadata log's directory within its log directory. */
export const METADATA_DIRECTORY = `${METADATA_TOPIC}-0`

export interface QuorumOptions {
  readonly disk: Disk
  /** The open log of `__cluster_metadata-0`. Closing the replica closes it. */
  readonly log: Log
  /** The absolute path of the log's directory, which is created if missing. */
  readonly directory: string
  /** The node id, and the `directory.id` from the log directory's meta.properties. */
  readonly key: ReplicaKey
  /** This node's advertised controller endpoints. */
  readonly endpoints?: readonly VoterEndpoint[]
  readonly clocks: Clocks
  readonly random: Random
  readonly logger: Logger
  /** The entries of `controller.quorum.voters`, such as `1@localhost:9093`. Empty if unset. */
  readonly configuredVoters?: readonly string[]
  /** The servers for discovering the quorum while its voters are unknown. */
  readonly bootstrapServers?: BootstrapServers
  readonly config?: RaftConfig
  /** The size at which a segment is rolled. Unlike `segment.bytes`, it does not limit a batch. */
  readonly rollBytes?: number
  readonly retention?: SnapshotRetention
  /** The listener of `configuredVoters`: the first of `controller.listener.names`. */
  readonly listenerName?: string
  /** Creates the transport to the other voters. A single-voter quorum needs none. */
  readonly transport?: (voters: () => VoterSet) => RaftTransport
  /** See the {@link RaftDriver} option of the same name. */
  readonly onFault: (error: Error) => void
}

/** Returns the metadata log's config. Snapshots drive deletion, not age or size. */
export function metadataLogConfig(settings: {
  /** `metadata.log.segment.bytes` */
  readonly segmentBytes: number
  /** `metadata.log.segment.ms` */
  readonly segmentMs: number
}): LogConfig {
  return {
    ...DEFAULT_LOG_CONFIG,
    ...settings,
    maxMessageBytes: MAX_BATCH_BYTES,
    retentionBytes: -1,
    retentionMs: -1,
  }
}

/**
 * Opens this node's replica of the metadata quorum. The voter set comes from the log and its
 * snapshots (a dynamic quorum, KIP-853), or else from `controller.quorum.voters`, or else from the
 * `quorum-state` file of an earlier run.
 *
 * A single voter is the leader when this returns, or as soon as its first writes are durable.
 *
 * @throws Error with a message for the user if no voter set is found, if other voters exist but
 *   there is no transport, or if the log, snapshots or `quorum-state` cannot be read
 */
export async function openQuorum(options: QuorumOptions): Promise<RaftDriver> {
  const { disk, directory, key } = options
  disk.makeDirectory(directory)
  disk.syncDirectory(directory)
  disk.syncDirectory(directory.slice(0, directory.lastIndexOf('/')) || '/')
  const log = new StorageLog(options.log, options.rollBytes)
  const snapshots = new SnapshotFiles(disk, directory)
  const membership = await recoverLog(log, snapshots)
  // Keep the configured voters as a fallback in case the log's voter record is truncated.
  const configured = configuredVoters(options)
  if (configured !== undefined) membership.configure(configured)
  else if (!membership.hasRecordedVoters) throw noVotersError(options)
  const { voters } = membership
  if (options.transport === undefined && !voters.isOnlyVoter(key))
    throw notSoleVoterError(options, voters)
  return new RaftDriver({
    key,
    ...(options.endpoints ? { endpoints: options.endpoints } : {}),
    membership,
    bootstrapServers: [...(options.bootstrapServers?.keys() ?? [])],
    storage: {
      log,
      snapshots,
      quorumState: new QuorumStateFile(disk, directory, membership),
    },
    transport: options.transport?.(() => membership.voters) ?? noTransport,
    clocks: options.clocks,
    random: options.random,
    logger: options.logger,
    ...(options.config ? { config: options.config } : {}),
    ...(options.retention ? { retention: options.retention } : {}),
    onFault: options.onFault,
  })
}

function configuredVoters(options: QuorumOptions): VoterSet | undefined {
  const { disk, directory, configuredVoters, bootstrapServers, listenerName, key } = options
  if (configuredVoters && configuredVoters.length > 0) {
    return parseQuorumVoters(configuredVoters, listenerName)
  }
  const ids = readConfiguredVoterIds(disk, directory) ?? []
  const wasSoleVoter = ids.length === 1 && ids[0] === key.id
  if (bootstrapServers && bootstrapServers.size > 0 && !wasSoleVoter) return new VoterSet([])
  return ids.length > 0 ? VoterSet.ofIds(ids) : undefined
}

function noVotersError({ directory, key }: QuorumOptions): Error {
  return new Error(
    `no voters are known for the metadata quorum in ${directory}: it was formatted for ` +
      `controller.quorum.voters (set it, for example to ${key.id}@localhost:9093) or to join ` +
      'an existing quorum (set controller.quorum.bootstrap.servers)',
  )
}

/**
 * Parses `controller.quorum.voters`.
 *
 * @param listenerName the listener at which the voters are reached
 * @throws Error if an entry is not `id@host:port`
 */
export function parseQuorumVoters(entries: readonly string[], listenerName = ''): VoterSet {
  return new VoterSet(
    entries.map((entry) => {
      const match = /^(\d+)@\[?([^\]]+)\]?:(\d+)$/.exec(entry.trim())
      if (!match)
        throw new Error(`controller.quorum.voters: "${entry}" is not in the form id@host:port`)
      return {
        id: Number(match[1]),
        directoryId: NO_DIRECTORY_ID,
        endpoints: [{ name: listenerName, host: match[2]!, port: Number(match[3]) }],
        kraftVersionMin: 0,
        kraftVersionMax: 0,
      }
    }),
  )
}

function notSoleVoterError({ directory, key }: QuorumOptions, voters: VoterSet): Error {
  const list = voters
    .voters()
    .map(({ id, directoryId }) => (directoryId === NO_DIRECTORY_ID ? id : `${id}-${directoryId}`))
  return new Error(
    `the metadata quorum in ${directory} has the voters ${list.join(', ')}, but this node, ` +
      `${key.id}-${key.directoryId}, can only run as the sole voter`,
  )
}
