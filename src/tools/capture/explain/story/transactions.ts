import { ErrorCode } from '../../../../protocol/errors.ts'
import {
  AddOffsetsToTxnRequest,
  AddOffsetsToTxnResponse,
} from '../../../../protocol/schema/add-offsets-to-txn.ts'
import {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../../../protocol/schema/add-partitions-to-txn.ts'
import { EndTxnRequest, EndTxnResponse } from '../../../../protocol/schema/end-txn.ts'
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../../../protocol/schema/init-producer-id.ts'
import {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '../../../../protocol/schema/txn-offset-commit.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { listed } from '../../../../util/format.ts'
import { summarizer, topicOf } from './sentence.ts'

const initProducerId = summarizer(
  InitProducerIdRequest,
  InitProducerIdResponse,
  ({ request, response }) => {
    const { transactionalId } = request
    const action =
      transactionalId === null
        ? 'requests a producer id for idempotent writes'
        : `initializes transactional id ${transactionalId}`
    if (response?.errorCode !== ErrorCode.NONE) return { action }
    const { producerId, producerEpoch } = response
    return { action, result: `producer id ${producerId}, epoch ${producerEpoch}`, tone: 'good' }
  },
)

const addPartitions = summarizer(
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
  ({ request }) => {
    const { v3AndBelowTopics, v3AndBelowTransactionalId, transactions } = request
    const topics = [...v3AndBelowTopics, ...transactions.flatMap((each) => each.topics)]
    const ids =
      transactions.length > 0
        ? transactions.map((each) => each.transactionalId)
        : [v3AndBelowTransactionalId]
    const partitionNames = topics.flatMap(({ name, partitions }) =>
      partitions.map((each) => partitionName({ topic: name, partition: each })),
    )
    if (transactions.length > 0 && transactions.every(({ verifyOnly }) => verifyOnly)) {
      return {
        action: `verifies that transaction ${listed(ids)} includes ${listed(partitionNames)}`,
      }
    }
    return { action: `adds ${listed(partitionNames)} to transaction ${listed(ids)}` }
  },
)

const addOffsets = summarizer(AddOffsetsToTxnRequest, AddOffsetsToTxnResponse, ({ request }) => ({
  action: `adds the offsets of group ${request.groupId} to transaction ${request.transactionalId}`,
}))

const commitOffsets = summarizer(
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
  ({ request, background }) => {
    const partitionNames = request.topics.flatMap(({ name, topicId, partitions }) =>
      partitions.map(
        (each) =>
          `${partitionName({ topic: topicOf(background, name, topicId), partition: each.partitionIndex })} at offset ${each.committedOffset}`,
      ),
    )
    return {
      action: `commits ${listed(partitionNames)} for group ${request.groupId} in transaction ${request.transactionalId}`,
    }
  },
)

const end = summarizer(EndTxnRequest, EndTxnResponse, ({ request }) => ({
  action: `${request.committed ? 'commits' : 'aborts'} transaction ${request.transactionalId}`,
}))

export const transactionSummarizers = [
  initProducerId,
  addPartitions,
  addOffsets,
  commitOffsets,
  end,
]
