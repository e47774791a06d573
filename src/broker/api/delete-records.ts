import type { Disk } from '../../env/disk/disk.ts'
import type { Logger } from '../../env/logger.ts'
import { WorkBudget } from '../../env/time/scheduler.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { addRejection } from '../../network/rejections.ts'
import { asKafkaError } from '../../network/unexpected-error.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { explained, RejectionError } from '../../protocol/rejection.ts'
import {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from '../../protocol/schema/delete-records.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { isInternalTopic } from '../internal-topic.ts'
import { PARTITIONS_PER_SLICE } from '../partition.ts'
import type { ReplicaManager } from '../replica-manager.ts'

/** `lowWatermark` in an error response. */
const NO_LOW_WATERMARK = -1

export interface DeleteRecordsServices {
  readonly replicas: ReplicaManager
  readonly authorizer: Authorizer
  readonly disk: Disk
  readonly logger: Logger
}

type ResponseData = Input<typeof DeleteRecordsResponse>
type PartitionResponse = ResponseData['topics'][number]['partitions'][number]

/** Deletes records before an offset (KIP-107, Kafka's `KafkaApis.handleDeleteRecordsRequest`). */
export const deleteRecords = (services: DeleteRecordsServices): Handler =>
  handler(DeleteRecordsRequest, DeleteRecordsResponse, {
    handle: (context, request) => deleteAll(services, context, request),
    refuse: ({ topics }, { code }) => ({
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => failed(partitionIndex, code)),
      })),
    }),
  })

async function deleteAll(
  services: DeleteRecordsServices,
  context: RequestContext,
  { topics, timeoutMs }: DeleteRecordsRequest,
): Promise<ResponseData> {
  const budget = new WorkBudget(PARTITIONS_PER_SLICE, services.disk)
  const deleted: Promise<ResponseData['topics'][number]>[] = []
  for (const { name, partitions } of topics) {
    const responsesByKey = await budget.map(partitions, ({ partitionIndex, offset }) =>
      deleteBefore(services, context, name, partitionIndex, offset, timeoutMs),
    )
    deleted.push(Promise.all(responsesByKey).then((partitions) => ({ name, partitions })))
  }
  return { topics: await Promise.all(deleted) }
}

function failed(partitionIndex: number, errorCode: ErrorCode): PartitionResponse {
  return { partitionIndex, lowWatermark: NO_LOW_WATERMARK, errorCode }
}

async function deleteBefore(
  { replicas, authorizer, logger }: DeleteRecordsServices,
  context: RequestContext,
  topic: string,
  partitionIndex: number,
  offset: number,
  timeoutMs: number,
): Promise<PartitionResponse> {
  try {
    if (!authorizer.isAllowed(context, AclOperation.DELETE, ResourceType.TOPIC, topic)) {
      throw new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    }
    if (!replicas.exists(topic, partitionIndex)) {
      throw new RejectionError(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        replicas.whyMissing(topic, partitionIndex),
      )
    }
    if (isInternalTopic(topic)) {
      throw explained(ErrorCode.INVALID_TOPIC_EXCEPTION, `${topic} is an internal topic`)
    }
    const partition = replicas.partition(topic, partitionIndex)
    const before = partition.deleteRecords(offset)
    const { lowWatermark } = partition.leadership
    if (lowWatermark >= before) return { partitionIndex, lowWatermark, errorCode: ErrorCode.NONE }
    const error = await new Promise<KafkaError | null>((resolve) => {
      const isDeleted = (): boolean => partition.leadership.lowWatermark >= before
      replicas.whenReached(partition, isDeleted, timeoutMs, resolve)
    })
    const { REQUEST_TIMED_OUT } = ErrorCode
    if (error?.code === REQUEST_TIMED_OUT) {
      return { partitionIndex, lowWatermark, errorCode: REQUEST_TIMED_OUT }
    }
    if (error !== null) throw error
    const reached = partition.leadership.lowWatermark
    return { partitionIndex, lowWatermark: reached, errorCode: ErrorCode.NONE }
  } catch (cause) {
    const error = asKafkaError(cause, logger, 'Unexpected error while deleting records')
    addRejection(context, error, { topic, partition: partitionIndex })
    return failed(partitionIndex, error.code)
  }
}
