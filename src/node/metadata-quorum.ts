import type { ClientSecurity } from '../client/authentication.ts'
import type { Disk, DiskEntry } from '../env/disk/disk.ts'
import type { Logger } from '../env/logger.ts'
import { addressText } from '../env/net/address-text.ts'
import type { Network, NetworkAddress } from '../env/net/network.ts'
import type { Random } from '../env/random.ts'
import type { Clocks } from '../env/time/clock.ts'
import { bootstrapRecords } from '../metadata/bootstrap.ts'
import { type BrokerConfig, isLoopback } from '../metadata/config/broker-config.ts'
import { bootstrapLevels } from '../metadata/metadata-versions.ts'
import { decodeRecord, encodeRecord, type NewRecord } from '../metadata/record.ts'
import { METADATA_TOPIC } from '../protocol/metadata-topic.ts'
import { type BootstrapServers, parseBootstrapServers } from '../raft/bootstrap-servers.ts'
import { RaftFault } from '../raft/core/follower.ts'
import { defaultRaftConfig, type RaftConfig } from '../raft/core/replica.ts'
import type { RaftDriver } from '../raft/driver.ts'
import { formatMetadataDirectory, readBootstrapCheckpoint } from '../raft/format.ts'
import { METADATA_DIRECTORY, metadataLogConfig, openQuorum } from '../raft/quorum.ts'
import { listSnapshots } from '../raft/snapshot-files.ts'
import type { ReplicaKey, VoterEndpoint, VoterSet } from '../raft/voter-set.ts'
import { NetworkTransport, type NetworkTransportOptions } from '../raft/wire/network-transport.ts'
import type { LogManager } from '../storage/directories/log-manager.ts'
import { parseLogDirectoryName } from '../storage/file-names.ts'
import type { Log } from '../storage/log/log.ts'

/** The default segment size. It is small, because every start scans the last segment. */
const ROLL_BYTES = 1024 * 1024

export interface MetadataQuorumOptions {
  readonly config: BrokerConfig
  readonly disk: Disk
  readonly clocks: Clocks
  readonly random: Random
  readonly logger: Logger
  readonly logs: LogManager
  /** Written only when a new directory is formatted. */
  readonly initialUsers?: readonly NewRecord[] | undefined
  /** This node's advertised controller endpoints, if it has the controller role. */
  readonly endpoints?: readonly VoterEndpoint[]
  /** Undefined for a controller that other nodes cannot reach. */
  readonly network?: Network | undefined
  /** The security settings for connections to other controllers. */
  readonly security?: ClientSecurity | undefined
  /** Reports a fatal error in the metadata log. */
  readonly onFault: (error: Error) => void
}

export interface MetadataQuorum {
  readonly raft: RaftDriver
  /** Undefined if the replica has no network. */
  readonly transport: NetworkTransport | undefined
  /** The replica's log, for reading only. */
  readonly log: Log
  /** The records with which the directory was formatted, if it still has them. */
  readonly bootstrap: readonly NewRecord[] | undefined
}

/**
 * Opens this node's replica of `__cluster_metadata-0`. A new directory is formatted first, as by `kafka-storage
 * format`.
 *
 * @throws Error with a message for the user
 */
export async function openMetadataQuorum(options: MetadataQuorumOptions): Promise<MetadataQuorum> {
  const { config, disk, clocks, random, logger, logs, endpoints, network, onFault } = options
  const directory = logs.metadataDirectory
  const key: ReplicaKey = { id: config.nodeId, directoryId: directory.directoryId }
  const bootstrapServers = otherBootstrapServers(options)
  requireOnlyMetadataLog(disk, logs)
  if (isNew(disk, directory.path)) {
    if (config.isOnlyVoter) requireNoPartitions(disk, logs)
    format(options, directory.path, key, bootstrapServers)
  }
  const log = await logs.openLog(
    { topic: METADATA_TOPIC, partition: 0 },
    metadataLogConfig({
      segmentBytes: config.get('metadata.log.segment.bytes'),
      segmentMs: config.get('metadata.log.segment.ms'),
    }),
    // The segments that a snapshot covers are not replayed.
    listSnapshots(disk, `${directory.path}/${METADATA_DIRECTORY}`).at(-1)?.offset,
  )
  let transport: NetworkTransport | undefined
  const raft = await openQuorum({
    disk,
    log,
    directory: `${directory.path}/${METADATA_DIRECTORY}`,
    key,
    ...(endpoints && { endpoints }),
    clocks,
    random,
    logger,
    configuredVoters: config.get('controller.quorum.voters'),
    listenerName: controllerListener(config),
    ...(network && { bootstrapServers }),
    config: raftConfig(config),
    ...(!config.originals.has('metadata.log.segment.bytes') && { rollBytes: ROLL_BYTES }),
    retention: {
      bytes: config.get('metadata.max.retention.bytes'),
      ms: config.get('metadata.max.retention.ms'),
    },
    ...(network && {
      transport: (voters: () => VoterSet) => {
        transport = createTransport(options, { network, voters, bootstrapServers })
        return transport
      },
    }),
    onFault: (error) => onFault(withRemedy(error, options)),
  })
  const bootstrap = readBootstrapCheckpoint(disk, directory.path)
  return { raft, transport, log, bootstrap: bootstrap?.map(asNewRecord) }
}

/** Explains a broker's unusable metadata log. A controller cannot discard its own, which holds its votes. */
function withRemedy(error: Error, { config, logs }: MetadataQuorumOptions): Error {
  if (!(error instanceof RaftFault) || config.hasRole('controller')) return error
  return new Error(
    `This broker's copy of the metadata log is damaged or has diverged from the controllers' log: ${error.message}. ` +
      `Move ${logs.metadataDirectory.path}/${METADATA_DIRECTORY} out of the log directory, and the broker fetches a new copy`,
  )
}

function createTransport(
  options: MetadataQuorumOptions,
  others: Pick<NetworkTransportOptions, 'network' | 'voters' | 'bootstrapServers'>,
): NetworkTransport {
  const { config, clocks, random, logger, logs, security, endpoints } = options
  const { nodeId } = config
  return new NetworkTransport({
    nodeId,
    ...(endpoints && { endpoints }),
    clusterId: logs.clusterId,
    ...others,
    listenerName: controllerListener(config),
    security,
    clock: clocks.pacing,
    random,
    logger,
    clientId: `raft-client-${nodeId}`,
    requestTimeoutMs: config.get('controller.quorum.request.timeout.ms'),
  })
}

/** Returns the name of the listener on which voters connect to each other. */
export const controllerListener = (config: BrokerConfig): string =>
  (config.get('controller.listener.names')[0] ?? '').toUpperCase()

const raftConfig = (config: BrokerConfig): RaftConfig => ({
  ...defaultRaftConfig,
  electionTimeoutMs: config.get('controller.quorum.election.timeout.ms'),
  electionBackoffMaxMs: config.get('controller.quorum.election.backoff.max.ms'),
  fetchTimeoutMs: config.get('controller.quorum.fetch.timeout.ms'),
  fetchMaxBytes: config.get('controller.quorum.fetch.max.bytes'),
  fetchSnapshotMaxBytes: config.get('controller.quorum.fetch.snapshot.max.bytes'),
  requestTimeoutMs: config.get('controller.quorum.request.timeout.ms'),
  retryBackoffMs: config.get('controller.quorum.retry.backoff.ms'),
})

/** Returns the bootstrap servers other than this node, or none if static voters are configured. */
function otherBootstrapServers({
  config,
  endpoints = [],
}: Pick<MetadataQuorumOptions, 'config' | 'endpoints'>): BootstrapServers {
  if (config.quorumVoters.length > 0) return new Map()
  const servers = parseBootstrapServers(config.get('controller.quorum.bootstrap.servers'))
  const isOwn = (server: NetworkAddress): boolean =>
    endpoints.some(({ host, port }) => host === server.host && port === server.port)
  return new Map([...servers].filter(([, server]) => !isOwn(server)))
}

/** Returns whether the directory has no quorum data. Its `meta.properties` may have just been written. */
function isNew(disk: Disk, path: string): boolean {
  if (readBootstrapCheckpoint(disk, path) !== undefined) return false
  const files = disk.list(`${path}/${METADATA_DIRECTORY}`) ?? []
  return !files.some(({ name }) => name.endsWith('.log'))
}

function format(
  options: MetadataQuorumOptions,
  logDirectory: string,
  key: ReplicaKey,
  bootstrapServers: BootstrapServers,
): void {
  const { config, disk, clocks, logger, endpoints = [] } = options
  const isStandalone = config.isOnlyVoter && config.quorumVoters.length === 0
  const [remoteServer] = bootstrapServers.values()
  if (isStandalone && remoteServer !== undefined && !isLoopback(remoteServer.host)) {
    logger.warn(
      { bootstrapServer: addressText(remoteServer) },
      'Starting a new standalone quorum; to join the quorum of the bootstrap server instead, set controller.quorum.auto.join.enable=true, or format the directory with --no-initial-controllers',
    )
  }
  const levels = bootstrapLevels(config.oldRelease?.metadataVersion)
  formatMetadataDirectory(disk, {
    logDirectory,
    bootstrap: [...bootstrapRecords(levels), ...(options.initialUsers ?? [])].map(encodeRecord),
    ...(isStandalone && { standalone: { key, endpoints } }),
    nowMs: clocks.logical.now(),
  })
}

/** All records that `bootstrap.checkpoint` may contain have only version 0. */
const asNewRecord = (value: Buffer): NewRecord => ({ ...decodeRecord(value), version: 0 })

/**
 * Rejects a metadata log outside `metadata.log.dir`. Ignoring it would start a new cluster.
 *
 * @throws Error with a message for the user
 */
function requireOnlyMetadataLog(disk: Disk, { directories, metadataDirectory }: LogManager): void {
  for (const directory of directories) {
    const path = `${directory.path}/${METADATA_DIRECTORY}`
    if (directory === metadataDirectory || directory.offline || !disk.stat(path)) continue
    throw new Error(
      `${path} is outside the metadata log directory ${metadataDirectory.path}: move it there, ` +
        `or set metadata.log.dir=${directory.path}`,
    )
  }
}

/**
 * Rejects partitions without a metadata log. A single voter cannot recover that log from other nodes, and would
 * mark every partition as stray.
 *
 * @throws Error with a message for the user
 */
function requireNoPartitions(disk: Disk, { directories, metadataDirectory }: LogManager): void {
  for (const { path, offline } of directories) {
    const log = offline ? undefined : disk.list(path)?.find(isPartition)
    if (log === undefined) continue
    throw new Error(
      `${metadataDirectory.path} has no metadata log, but ${path}/${log.name} holds partition data: mount or restore that ` +
        'directory, correct log.dirs, or start with empty log directories',
    )
  }
}

const isPartition = ({ name, isDirectory }: DiskEntry): boolean =>
  isDirectory && name !== METADATA_DIRECTORY && parseLogDirectoryName(name) !== undefined
