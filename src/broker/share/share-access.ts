import type { MetadataImage } from '../../metadata/image.ts'
import type { RequestContext } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { missingPartition, RejectionError, unknownTopicId } from '../../protocol/rejection.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'
import type { SharePartitions, TopicIdPartition } from './share-partitions.ts'
import { requireShareMemberId, requireShareProtocol } from './share-protocol.ts'
import type { SessionPartitionId, ShareSession, ShareSessions } from './share-sessions.ts'

/** The dependencies of ShareFetch and ShareAcknowledge. */
export interface ShareAccess {
  readonly shares: SharePartitions
  readonly shareSessions: ShareSessions
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

export interface ShareMember {
  readonly groupId: string
  readonly memberId: string
}

/** @throws KafkaError UNSUPPORTED_VERSION, INVALID_REQUEST, GROUP_AUTHORIZATION_FAILED */
export function requireShareMember(
  { metadata, authorizer }: ShareAccess,
  context: RequestContext,
  { groupId, memberId }: { readonly groupId: string | null; readonly memberId: string | null },
): ShareMember {
  requireShareProtocol(metadata)
  if (groupId === null) throw new KafkaError(ErrorCode.INVALID_REQUEST, 'Group id must not be null')
  requireGroup(authorizer, context, AclOperation.READ, groupId)
  requireShareMemberId(memberId)
  return { groupId, memberId }
}

/** @throws KafkaError UNKNOWN_TOPIC_ID, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION */
export function requireReadable(
  { metadata, authorizer }: ShareAccess,
  context: RequestContext,
  { topicId, partition }: SessionPartitionId,
): TopicIdPartition {
  const topic = metadata.topicsById.get(topicId)
  if (topic === undefined)
    throw new RejectionError(ErrorCode.UNKNOWN_TOPIC_ID, unknownTopicId(topicId))
  if (!authorizer.isAllowed(context, AclOperation.READ, ResourceType.TOPIC, topic.name)) {
    throw new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
  }
  if (!topic.partitions.has(partition)) {
    const reason = missingPartition(topic.name, partition, topic)
    throw new RejectionError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, reason)
  }
  return { topic: topic.name, topicId, partition }
}

/** Closes a share session and releases the member's records to other members. */
export async function endShareSession(
  { shares, shareSessions, metadata }: ShareAccess,
  session: ShareSession,
  cause = 'a request with the epoch -1 closed it',
): Promise<void> {
  const { groupId, memberId, partitions } = session
  if (!shareSessions.remove(session, cause)) return
  const released = partitions.map(({ topicId, partition }) => {
    const topic = metadata.topicsById.get(topicId)?.name
    return topic && shares.release(groupId, { topic, topicId, partition }, memberId)
  })
  // Records that cannot be released now become available when their locks expire.
  await Promise.allSettled(released)
}
