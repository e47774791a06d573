import type { RequestContext } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { ShareAcknowledgeRequest } from '../../protocol/schema/share-acknowledge.ts'
import { type AcknowledgedBatch, AcknowledgeType } from './in-flight-records.ts'
import { requireReadable, type ShareAccess, type ShareMember } from './share-access.ts'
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
  for (const { topicId, partitions } of topics) {
    for (const { partitionIndex, acknowledgementBatches: batches } of partitions) {
      const result = { topicId, partition: partitionIndex, ...SUCCESS }
      try {
        if (access.metadata.topicsById.has(topicId)) requireValid(batches, mayRenew)
        const id = requireReadable(access, context, result)
        if (batches.length === 0) empty.push(result)
        else
          pending.push(
            withOutcome(result, access.shares.acknowledge(groupId, id, memberId, batches)),
          )
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        refused.push({ ...result, errorCode: error.code })
      }
    }
  }
  if (pending.length === 0) return refused
  return [...(await Promise.all(pending)), ...empty, ...refused]
}

async function withOutcome(result: Acknowledged, done: Promise<void>): Promise<Acknowledged> {
  try {
    await done
    return result
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return { ...result, errorCode: error.code, errorMessage: error.message }
  }
}

/** @throws KafkaError INVALID_REQUEST */
function requireValid(batches: readonly AcknowledgedBatch[], mayRenew: boolean): void {
  let previous = -1
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
    const length = lastOffset - firstOffset + 1
    const last = mayRenew ? AcknowledgeType.RENEW : AcknowledgeType.REJECT
    const isValid =
      length > 0 &&
      firstOffset >= previous &&
      (types.length === 1 || types.length === length) &&
      types.every((type) => type >= AcknowledgeType.GAP && type <= last)
    if (!isValid) throw new KafkaError(ErrorCode.INVALID_REQUEST)
    previous = lastOffset
  }
}
