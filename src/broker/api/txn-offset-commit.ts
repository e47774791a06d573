import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { txnOffsetCommitError } from '../../coordinator/group/offsets/responses.ts'
import { OFFSETS_TOPIC } from '../../coordinator/group/offsets-topic.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '../../protocol/schema/txn-offset-commit.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'
import { GroupTopics, TopicResults } from '../groups/group-topics.ts'
import { requireTransactionalId } from '../transactions/transaction-access.ts'

/** Clients before this version may fail on COORDINATOR_LOAD_IN_PROGRESS (KAFKA-7296). */
const VERSION_WITH_LOAD_IN_PROGRESS = 2

/** First version that identifies topics by id (KIP-1319). */
const VERSION_WITH_TOPIC_IDS = 6

export interface TxnOffsetCommitServices {
  readonly groups: GroupCoordinator
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

/**
 * Commits a group's offsets within a transaction (Kafka's
 * `KafkaApis.handleTxnOffsetCommitRequest`).
 */
export const txnOffsetCommit = ({
  groups,
  metadata,
  authorizer,
}: TxnOffsetCommitServices): Handler =>
  handler(TxnOffsetCommitRequest, TxnOffsetCommitResponse, {
    handle: async (context, request) => {
      const { transactionalId, groupId } = request
      requireTransactionalId(authorizer, context, AclOperation.WRITE, transactionalId)
      requireGroup(authorizer, context, AclOperation.READ, groupId)
      const byId = context.apiVersion >= VERSION_WITH_TOPIC_IDS
      const topics = new GroupTopics(metadata, authorizer, context, byId)
      const results = new TopicResults(byId)
      const valid = request.topics.flatMap(
        (topic) => topics.existing(topic, AclOperation.READ, topic.partitions, results) ?? [],
      )
      if (valid.length > 0) {
        const committed = { ...request, topics: valid }
        // A missing offsets topic cannot be part of a transaction. Kafka checks that first.
        const response =
          groupId === '' || metadata.topicsByName.has(OFFSETS_TOPIC)
            ? await groups.txnOffsetCommit(context, committed)
            : txnOffsetCommitError(committed, ErrorCode.COORDINATOR_NOT_AVAILABLE)
        for (const { name = '', topicId = '', partitions } of response.topics) {
          const translated = partitions.map((each) => ({
            ...each,
            errorCode: codeFor(context.apiVersion, each.errorCode as ErrorCode),
          }))
          results.add({ name, topicId }, translated)
        }
      }
      return { topics: results.topics }
    },
    refuse: (request, { code }) => txnOffsetCommitError(request, code),
  })

function codeFor(apiVersion: number, code: ErrorCode): ErrorCode {
  const isLoading = code === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
  if (!isLoading || apiVersion >= VERSION_WITH_LOAD_IN_PROGRESS) return code
  return ErrorCode.COORDINATOR_NOT_AVAILABLE
}
