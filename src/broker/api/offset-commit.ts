import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { offsetCommitError } from '../../coordinator/group/offsets/responses.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { OffsetCommitRequest, OffsetCommitResponse } from '../../protocol/schema/offset-commit.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'
import { GroupTopics, TopicResults } from '../groups/group-topics.ts'

/** First version that identifies topics by id (KIP-848). */
const VERSION_WITH_TOPIC_IDS = 10

export interface OffsetCommitServices {
  readonly groups: GroupCoordinator
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

/** Commits a group's offsets (Kafka's `KafkaApis.handleOffsetCommitRequest`). */
export const offsetCommit = ({ groups, metadata, authorizer }: OffsetCommitServices): Handler =>
  handler(OffsetCommitRequest, OffsetCommitResponse, {
    handle: async (context, request) => {
      requireGroup(authorizer, context, AclOperation.READ, request.groupId)
      const byId = context.apiVersion >= VERSION_WITH_TOPIC_IDS
      const topics = new GroupTopics(metadata, authorizer, context, byId)
      const results = new TopicResults(byId)
      const valid: OffsetCommitRequest['topics'][number][] = []
      for (const topic of request.topics) {
        const existing = topics.existing(topic, AclOperation.READ, topic.partitions, results)
        if (existing !== undefined) valid.push({ ...topic, ...existing })
      }
      if (valid.length > 0) {
        const response = await groups.offsetCommit(context, { ...request, topics: valid })
        for (const { name, topicId, partitions } of response.topics) {
          results.add({ name: name ?? '', topicId: topicId ?? '' }, partitions)
        }
      }
      return { topics: results.topics }
    },
    refuse: (request, { code }) => offsetCommitError(request, code),
  })
