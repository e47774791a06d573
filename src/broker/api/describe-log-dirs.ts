import type { Disk, DiskSpace } from '../../env/disk/disk.ts'
import type { Logger } from '../../env/logger.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler } from '../../network/handler.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
} from '../../protocol/schema/describe-log-dirs.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import {
  AclOperation,
  type Authorizer,
  CLUSTER_NAME,
  ResourceType,
} from '../../security/authorizer.ts'
import type { LogManager } from '../../storage/directories/log-manager.ts'
import type { LogDirectory } from '../../storage/log/log.ts'

const UNKNOWN_LAG = -1
const UNKNOWN_SPACE: DiskSpace = { totalBytes: -1, usableBytes: -1 }

export interface DescribeLogDirsServices {
  readonly nodeId: number
  readonly metadata: MetadataImage
  readonly logs: LogManager
  readonly disk: Disk
  readonly authorizer: Authorizer
  readonly logger: Logger
}

type Directory = Input<typeof DescribeLogDirsResponse>['results'][number]
type Partition = Directory['topics'][number]['partitions'][number]

/**
 * Describes the disk usage of log directories and replicas (KIP-113, Kafka's
 * `KafkaApis.handleDescribeLogDirsRequest`).
 */
export const describeLogDirs = (services: DescribeLogDirsServices): Handler =>
  handler(DescribeLogDirsRequest, DescribeLogDirsResponse, {
    handle: (context, request) => {
      const { authorizer, logs } = services
      const { DESCRIBE } = AclOperation
      if (!authorizer.isAllowed(context, DESCRIBE, ResourceType.CLUSTER, CLUSTER_NAME)) {
        return errorResponse(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      }
      const partitions = [...requestedPartitions(services, request)]
      const results = logs.directories.map((each) => describe(services, each, partitions))
      return { errorCode: ErrorCode.NONE, results }
    },
    refuse: (_, { code }) => errorResponse(code),
  })

function errorResponse(errorCode: ErrorCode): Input<typeof DescribeLogDirsResponse> {
  return { errorCode, results: [] }
}

/** Yields the requested partitions that have a local replica, even if it has no log yet. */
function* requestedPartitions(
  { metadata, nodeId }: DescribeLogDirsServices,
  { topics }: DescribeLogDirsRequest,
): Iterable<TopicPartition> {
  const requested = topics === null ? undefined : new Map<string, Set<number>>()
  for (const { topic, partitions } of topics ?? []) {
    requested?.set(topic, new Set([...(requested.get(topic) ?? []), ...partitions]))
  }
  for (const topic of requested?.keys() ?? metadata.topicsByName.keys()) {
    const { partitions } = metadata.topicsByName.get(topic) ?? {}
    for (const [partition, { replicas }] of partitions ?? []) {
      const isRequested = requested?.get(topic)?.has(partition) ?? true
      if (isRequested && replicas.includes(nodeId)) yield { topic, partition }
    }
  }
}

function describe(
  services: DescribeLogDirsServices,
  directory: LogDirectory,
  partitions: readonly TopicPartition[],
): Directory {
  const { path } = directory
  if (directory.offline) {
    const errorCode = ErrorCode.KAFKA_STORAGE_ERROR
    return { errorCode, logDir: path, topics: [], ...UNKNOWN_SPACE }
  }
  const topics = new Map<string, Partition[]>()
  for (const { topic, partition } of partitions) {
    const described = [...replicasIn(services, directory, topic, partition)]
    const siblings = topics.get(topic)
    if (siblings !== undefined) siblings.push(...described)
    else if (described.length > 0) topics.set(topic, described)
  }
  return {
    errorCode: ErrorCode.NONE,
    logDir: path,
    topics: [...topics].map(([name, of]) => ({ name, partitions: of })),
    ...spaceOf(services, path),
    isCordoned: isCordoned(services, directory),
  }
}

/** Yields the partition's current and future replicas that are in this directory. */
function* replicasIn(
  services: DescribeLogDirsServices,
  directory: LogDirectory,
  topic: string,
  partition: number,
): Iterable<Partition> {
  const { logs } = services
  const log = logs.log(topic, partition)
  // Only a broker with one directory has online replicas without a log.
  if (log ? logs.directoryOf(log) === directory : logs.directories.length === 1) {
    const offsetLag = log === undefined ? 0 : Math.max(log.highWatermark - log.logEndOffset, 0)
    const partitionSize = log?.size ?? 0
    yield { partitionIndex: partition, partitionSize, offsetLag, isFutureKey: false }
  }
  const future = logs.futures.log(topic, partition)
  if (future === undefined || logs.directoryOf(future) !== directory) return
  const offsetLag = log === undefined ? UNKNOWN_LAG : log.logEndOffset - future.logEndOffset
  yield { partitionIndex: partition, partitionSize: future.size, offsetLag, isFutureKey: true }
}

function spaceOf({ disk, logger }: DescribeLogDirsServices, path: string): DiskSpace {
  try {
    return disk.space(path)
  } catch (error) {
    logger.warn({ path, err: error }, 'Failed to read the disk space of a log directory')
    return UNKNOWN_SPACE
  }
}

function isCordoned(
  { metadata, nodeId }: DescribeLogDirsServices,
  { directoryId }: LogDirectory,
): boolean {
  return metadata.brokers.get(nodeId)?.cordonedDirectories?.includes(directoryId) ?? false
}
