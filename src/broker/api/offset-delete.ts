import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { OffsetDeleteRequest, OffsetDeleteResponse } from '../../protocol/schema/offset-delete.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'
import { GroupTopics, TopicResults } from '../groups/group-topics.ts'

export interface OffsetDeleteServices {
  readonly groups: GroupCoordinator
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

/** Deletes committed offsets that the group no longer uses (KIP-496). */
export const offsetDelete = ({ groups, metadata, authorizer }: OffsetDeleteServices): Handler =>
  handler(OffsetDeleteRequest, OffsetDeleteResponse, {
    handle: async (context, request) => {
      requireGroup(authorizer, context, AclOperation.DELETE, request.groupId)
      const topics = new GroupTopics(metadata, authorizer, context, false)
      const results = new TopicResults(false)
      const valid: OffsetDeleteRequest['topics'][number][] = []
      for (const { name, partitions } of request.topics) {
        const topic = { name, topicId: ZERO_UUID }
        const existing = topics.existing(topic, AclOperation.READ, partitions, results)
        if (existing !== undefined) valid.push({ name, partitions: existing.partitions })
      }
      const response = await groups.offsetDelete(context, { ...request, topics: valid })
      if (response.errorCode !== ErrorCode.NONE) return response
      for (const { name, partitions } of response.topics) {
        results.add({ name, topicId: ZERO_UUID }, partitions)
      }
      return { ...response, topics: results.topics }
    },
    refuse: (_, { code }) => ({ errorCode: code, topics: [] }),
  })
