import type { Logger } from '../../env/logger.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { addRejection } from '../../network/rejections.ts'
import { asKafkaError } from '../../network/unexpected-error.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import { explained, invalidField } from '../../protocol/rejection.ts'
import {
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse,
} from '../../protocol/schema/alter-replica-log-dirs.ts'
import {
  AclOperation,
  type Authorizer,
  CLUSTER_NAME,
  ResourceType,
} from '../../security/authorizer.ts'
import type { LogManager } from '../../storage/directories/log-manager.ts'
import { canHaveFutureDirectory } from '../../storage/file-names.ts'
import type { LogDirectory } from '../../storage/log/log.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import type { ReplicaManager } from '../replica-manager.ts'

export interface AlterReplicaLogDirsServices {
  readonly logs: LogManager
  readonly replicas: ReplicaManager
  readonly config: DynamicBrokerConfig
  readonly authorizer: Authorizer
  readonly logger: Logger
}

type ResponseData = Input<typeof AlterReplicaLogDirsResponse>

/**
 * Starts moving replicas to other log directories (KIP-113, Kafka's
 * `KafkaApis.handleAlterReplicaLogDirsRequest`).
 */
export const alterReplicaLogDirs = (services: AlterReplicaLogDirsServices): Handler =>
  handler(AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse, {
    handle: (context, request) => {
      const { ALTER } = AclOperation
      if (!services.authorizer.isAllowed(context, ALTER, ResourceType.CLUSTER, CLUSTER_NAME)) {
        throw new KafkaError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      }
      return buildResponse(request, (topic, partition, path) => {
        try {
          alter(services, topic, partition, path)
          return ErrorCode.NONE
        } catch (cause) {
          const { logger } = services
          const error = asKafkaError(
            cause,
            logger,
            'Unexpected error while changing the log directory of a replica',
          )
          addRejection(context, error, { topic, partition })
          logger.warn(
            { topic, partition, path, reason: errorName(error.code) },
            'Unable to change the log directory of a replica',
          )
          return error.code
        }
      })
    },
    refuse: ({ dirs }, { code }) => ({
      results: dirs.flatMap(({ topics }) =>
        topics.map(({ name, partitions }) => ({
          topicName: name,
          partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode: code })),
        })),
      ),
    }),
  })

/** If a partition appears twice, the last directory wins. */
function buildResponse(
  { dirs }: AlterReplicaLogDirsRequest,
  codeOf: (topic: string, partition: number, path: string) => ErrorCode,
): ResponseData {
  const requested = new Map<string, Map<number, string>>()
  for (const { path, topics } of dirs) {
    for (const { name, partitions } of topics) {
      if (partitions.length === 0) continue
      const paths = requested.getOrInsertComputed(name, () => new Map())
      for (const partition of partitions) paths.set(partition, path)
    }
  }
  return {
    results: [...requested].map(([topicName, paths]) => ({
      topicName,
      partitions: [...paths].map(([partitionIndex, path]) => ({
        partitionIndex,
        errorCode: codeOf(topicName, partitionIndex, path),
      })),
    })),
  }
}

/** @throws KafkaError if the replica cannot be moved */
function alter(
  { logs, replicas, config }: AlterReplicaLogDirsServices,
  topic: string,
  partition: number,
  path: string,
): void {
  if (!canHaveFutureDirectory(topic, partition)) {
    throw new KafkaError(ErrorCode.INVALID_TOPIC_EXCEPTION, 'The topic name is too long')
  }
  const directory = directoryAt(logs, path)
  if (config.current.isCordoned(path)) {
    throw new KafkaError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, 'The log directory is cordoned')
  }
  if (!replicas.exists(topic, partition)) {
    replicas.placement.prefer(topic, partition, directory)
    throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  }
  if (replicas.isRemote(topic, partition)) {
    // The replica may be about to be reassigned to this broker. Tools retry until it arrives.
    replicas.placement.prefer(topic, partition, directory)
    throw explained(ErrorCode.REPLICA_NOT_AVAILABLE, 'this broker has no replica of the partition')
  }
  replicas.moves.begin(replicas.partition(topic, partition), directory)
}

/** @throws KafkaError LOG_DIR_NOT_FOUND; KAFKA_STORAGE_ERROR when it is offline */
function directoryAt({ directories }: LogManager, path: string): LogDirectory {
  const directory = directories.find((each) => each.path === path)
  if (directory === undefined) {
    const expected = directories.map((each) => each.path).join(' or ')
    throw invalidField(ErrorCode.LOG_DIR_NOT_FOUND, 'path', expected, path)
  }
  if (directory.offline) throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR)
  return directory
}
