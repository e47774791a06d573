import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { OFFSETS_TOPIC } from '../../coordinator/group/offsets-topic.ts'
import { TopicPartitions } from '../../coordinator/transaction/topic-partitions.ts'
import type { TransactionCoordinator } from '../../coordinator/transaction/transaction-coordinator.ts'
import { type Handler, handler } from '../../network/handler.ts'
import {
  AddOffsetsToTxnRequest,
  AddOffsetsToTxnResponse,
} from '../../protocol/schema/add-offsets-to-txn.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'
import { requireTransactionalId } from '../transactions/transaction-access.ts'

export interface AddOffsetsToTxnServices {
  readonly authorizer: Authorizer
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
}

/** Adds a group's `__consumer_offsets` partition to a transaction that will commit offsets. */
export const addOffsetsToTxn = (services: AddOffsetsToTxnServices): Handler =>
  handler(AddOffsetsToTxnRequest, AddOffsetsToTxnResponse, {
    handle: (context, request) => {
      const { authorizer, groups, transactions } = services
      const { transactionalId, groupId } = request
      requireTransactionalId(authorizer, context, AclOperation.WRITE, transactionalId)
      requireGroup(authorizer, context, AclOperation.READ, groupId)
      const offsets = new TopicPartitions()
      offsets.add(OFFSETS_TOPIC, groups.partitions.partitionFor(groupId))
      return transactions.addOffsetsToTxn(context, request, offsets)
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })
