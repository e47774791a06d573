import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { invalidField } from '../../protocol/rejection.ts'
import {
  ShareAcknowledgeRequest,
  ShareAcknowledgeResponse,
} from '../../protocol/schema/share-acknowledge.ts'
import { CurrentLeaders, NO_LEADER_HINT } from '../current-leader.ts'
import { FINAL_EPOCH, INITIAL_EPOCH } from '../fetch/fetch-session.ts'
import { type Acknowledged, acknowledgeAll } from '../share/acknowledgements.ts'
import { endShareSession, requireShareMember, type ShareAccess } from '../share/share-access.ts'

type ResponseData = Input<typeof ShareAcknowledgeResponse>

/** Acknowledges records that a share group member has acquired (KIP-932). */
export const shareAcknowledge = (access: ShareAccess): Handler =>
  handler(ShareAcknowledgeRequest, ShareAcknowledgeResponse, {
    handle: async (context, request) => {
      const member = requireShareMember(access, context, request)
      const { shareSessions, shares } = access
      const { groupId, memberId } = member
      const epoch = request.shareSessionEpoch
      if (epoch === INITIAL_EPOCH) {
        const expected = 'the next epoch of a session that a ShareFetch has opened'
        throw invalidField(
          ErrorCode.INVALID_SHARE_SESSION_EPOCH,
          'shareSessionEpoch',
          expected,
          epoch,
        )
      }
      const session =
        epoch === FINAL_EPOCH
          ? shareSessions.require(groupId, memberId)
          : shareSessions.continue(groupId, memberId, epoch)
      const acknowledged = await acknowledgeAll(access, context, member, request)
      if (epoch === FINAL_EPOCH) void endShareSession(access, session)
      return {
        errorCode: ErrorCode.NONE,
        acquisitionLockTimeoutMs: shares.settingsOf(groupId).recordLockMs,
        ...buildResponse(access, context, acknowledged),
      }
    },
    refuse: (_, { code }) => ({ errorCode: code, responses: [], nodeEndpoints: [] }),
  })

function buildResponse(
  { metadata }: ShareAccess,
  { listener }: RequestContext,
  acknowledged: readonly Acknowledged[],
): Pick<ResponseData, 'responses' | 'nodeEndpoints'> {
  const leaders = new CurrentLeaders(metadata, listener)
  const topics = new Map<string, ResponseData['responses'][number]['partitions'][number][]>()
  for (const { topicId, partition, errorCode, errorMessage } of acknowledged) {
    const topic = metadata.topicsById.get(topicId)?.name
    const isNotLeader = errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER && topic !== undefined
    const currentLeader = isNotLeader ? leaders.of(topic, partition) : NO_LEADER_HINT
    const result = { partitionIndex: partition, errorCode, errorMessage, currentLeader }
    topics.getOrInsert(topicId, []).push(result)
  }
  const responses = [...topics].map(([topicId, partitions]) => ({ topicId, partitions }))
  return { responses, nodeEndpoints: leaders.nodeEndpoints }
}
