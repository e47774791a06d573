import type { Disk } from '../../env/disk/disk.ts'
import { WorkBudget } from '../../env/time/scheduler.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { addRejection } from '../../network/rejections.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from '../../protocol/schema/offset-for-leader-epoch.ts'
import {
  AclOperation,
  type Authorizer,
  isAllowedOnTopicOrCluster,
} from '../../security/authorizer.ts'
import { PARTITIONS_PER_SLICE } from '../partition.ts'
import type { ReplicaManager } from '../replica-manager.ts'

export interface OffsetForLeaderEpochServices {
  readonly replicas: ReplicaManager
  readonly authorizer: Authorizer
  readonly disk: Disk
}

type ResponseData = Input<typeof OffsetForLeaderEpochResponse>
type PartitionResponse = ResponseData['topics'][number]['partitions'][number]
type PartitionRequest = OffsetForLeaderEpochRequest['topics'][number]['partitions'][number]

/**
 * Returns the end offsets of leader epochs (KIP-320, Kafka's
 * `KafkaApis.handleOffsetForLeaderEpochRequest`).
 */
export const offsetForLeaderEpoch = (services: OffsetForLeaderEpochServices): Handler =>
  handler(OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse, {
    handle: (context, request) => endOffsetsOf(services, context, request),
    refuse: ({ topics }, { code }) => ({
      topics: topics.map(({ topic, partitions }) => ({
        topic,
        partitions: fail(partitions, code),
      })),
    }),
  })

async function endOffsetsOf(
  services: OffsetForLeaderEpochServices,
  context: RequestContext,
  { topics }: OffsetForLeaderEpochRequest,
): Promise<ResponseData> {
  const budget = new WorkBudget(PARTITIONS_PER_SLICE, services.disk)
  const results: ResponseData['topics'][number][] = []
  const refused: ResponseData['topics'][number][] = []
  for (const { topic, partitions } of topics) {
    if (mayDescribe(services.authorizer, context, topic)) {
      const ends = await budget.map(partitions, (each) =>
        endOffsetOf(services.replicas, context, topic, each),
      )
      results.push({ topic, partitions: ends })
    } else {
      refused.push({
        topic,
        partitions: fail(partitions, ErrorCode.TOPIC_AUTHORIZATION_FAILED),
      })
    }
  }
  return { topics: [...results, ...refused] }
}

function fail(partitions: readonly PartitionRequest[], errorCode: ErrorCode): PartitionResponse[] {
  return partitions.map(({ partition }) => ({
    partition,
    errorCode,
    leaderEpoch: -1,
    endOffset: -1,
  }))
}

function mayDescribe(authorizer: Authorizer, context: RequestContext, topic: string): boolean {
  const { CLUSTER_ACTION, DESCRIBE } = AclOperation
  return isAllowedOnTopicOrCluster(authorizer, context, DESCRIBE, topic, CLUSTER_ACTION)
}

function endOffsetOf(
  replicas: ReplicaManager,
  context: RequestContext,
  topic: string,
  request: PartitionRequest,
): PartitionResponse {
  const { partition, currentLeaderEpoch, leaderEpoch } = request
  try {
    const log = replicas.partition(topic, partition).leaderLog(currentLeaderEpoch)
    return { partition, errorCode: ErrorCode.NONE, ...log.endOffsetForEpoch(leaderEpoch) }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    addRejection(context, error, { topic, partition })
    return { partition, errorCode: error.code, leaderEpoch: -1, endOffset: -1 }
  }
}
