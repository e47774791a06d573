import type { RequestContext } from '../../network/handler.ts'
import { addRejection, addRepeatedPartitions, type Rejections } from '../../network/rejections.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { invalidField } from '../../protocol/rejection.ts'
import type { ShareAcknowledgeRequest } from '../../protocol/schema/share-acknowledge.ts'
import { type AcknowledgedBatch, AcknowledgeType } from './in-flight-records.ts'
import { requireReadable, type ShareAccess, type ShareMember } from './share-access.ts'
import type { TopicIdPartition } from './share-partitions.ts'
import type { SessionPartitionId } from './share-sessions.ts'

/** First version that supports lock renewal (KIP-1222). */
export const VERSION_WITH_RENEWAL = 2

/** The result of a member's acknowledgements for one partition. */
export interface Acknowledged extends SessionPartitionId {
  readonly errorCode: ErrorCode
  readonly errorMessage: string | null
}

const SUCCESS = { errorCode: ErrorCode.NONE, errorMessage: null }

/** The fields common to ShareAcknowledge and ShareFetch. */
export type AcknowledgeFields = Pick<ShareAcknowledgeRequest, 'topics' | 'isRenewAck'>

/** Applies a member's acknowledgements to each partition. */
export async function acknowledgeAll(
  access: ShareAccess,
  context: RequestContext,
  { groupId, memberId }: ShareMember,
  { topics, isRenewAck }: AcknowledgeFields,
): Promise<Acknowledged[]> {
  const mayRenew = context.apiVersion >= VERSION_WITH_RENEWAL && isRenewAck
  const refused: Acknowledged[] = []
  const pending: Promise<Acknowledged>[] = []
  const empty: Acknowledged[] = []
  const applied: TopicIdPartition[] = []
  for (const { topicId, partitions } of topics) {
    for (const { partitionIndex, acknowledgementBatches: batches } of partitions) {
      const result = { topicId, partition: partitionIndex, ...SUCCESS }
      try {
        if (access.metadata.topicsById.has(topicId)) requireValid(batches, mayRenew)
        const id = requireReadable(access, context, result)
        if (batches.length === 0) empty.push(result)
        else {
          applied.push(id)
          const done = access.shares.acknowledge(groupId, id, memberId, batches)
          pending.push(withOutcome(context, id, result, done))
        }
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        const topic = access.metadata.topicsById.get(topicId)?.name ?? topicId
        addRejection(context, error, { topic, partition: partitionIndex })
        refused.push({ ...result, errorCode: error.code })
      }
    }
  }
  if (pending.length === 0) return refused
  addRepeatedPartitions(
    context,
    applied,
    ({ topic }) => topic,
    ({ partition }) => partition,
  )
  return [...(await Promise.all(pending)), ...empty, ...refused]
}

async function withOutcome(
  context: Rejections,
  id: TopicIdPartition,
  result: Acknowledged,
  done: Promise<void>,
): Promise<Acknowledged> {
  try {
    await done
    return result
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    addRejection(context, error, id)
    return { ...result, errorCode: error.code, errorMessage: error.message }
  }
}

/** @throws KafkaError INVALID_REQUEST */
function requireValid(batches: readonly AcknowledgedBatch[], mayRenew: boolean): void {
  const { INVALID_REQUEST } = ErrorCode
  const lastType = mayRenew ? AcknowledgeType.RENEW : AcknowledgeType.REJECT
  let previous = -1
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
    const length = lastOffset - firstOffset + 1
    if (length <= 0) {
      throw invalidField(
        INVALID_REQUEST,
        'lastOffset',
        `at least firstOffset (${firstOffset})`,
        lastOffset,
      )
    }
    if (firstOffset < previous) {
      const expected =
        previous < 0 ? '0 or more' : `after the end of the previous range (${previous})`
      throw invalidField(INVALID_REQUEST, 'firstOffset', expected, firstOffset)
    }
    if (types.length !== 1 && types.length !== length) {
      const expected = `1 or the number of offsets (${length})`
      throw invalidField(INVALID_REQUEST, 'the length of acknowledgeTypes', expected, types.length)
    }
    const unknown = types.find((type) => type < AcknowledgeType.GAP || type > lastType)
    if (unknown !== undefined) {
      const expected = mayRenew ? '0 to 4' : '0 to 3, or 4 with isRenewAck in version 2'
      throw invalidField(INVALID_REQUEST, 'an acknowledge type', expected, unknown)
    }
    previous = lastOffset
  }
}
