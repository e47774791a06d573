import type { TransactionCoordinator } from '../../coordinator/transaction/transaction-coordinator.ts'
import { describeTransactionError } from '../../coordinator/transaction/transaction-queries.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
} from '../../protocol/schema/describe-transactions.ts'
import {
  AclOperation,
  type Authorizer,
  type Purpose,
  ResourceType,
} from '../../security/authorizer.ts'

export interface DescribeTransactionsServices {
  readonly authorizer: Authorizer
  readonly transactions: TransactionCoordinator
}

/** Describes the state, producer and partitions of transactional ids (KIP-664). */
export const describeTransactions = (services: DescribeTransactionsServices): Handler =>
  handler(DescribeTransactionsRequest, DescribeTransactionsResponse, {
    handle: async (context, { transactionalIds }) => {
      const { authorizer, transactions } = services
      const may = (type: ResourceType, name: string, purpose?: Purpose) =>
        authorizer.isAllowed(context, AclOperation.DESCRIBE, type, name, purpose)
      const isAllowed = (id: string) => may(ResourceType.TRANSACTIONAL_ID, id)
      const described = await transactions.describeTransactions(
        transactionalIds.filter(isAllowed),
        context,
      )
      const refusal = ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
      const transactionStates = transactionalIds.map((id) =>
        isAllowed(id) ? described.shift()! : describeTransactionError(id, refusal),
      )
      return {
        transactionStates: transactionStates.map((each) => ({
          ...each,
          topics: each.topics.filter(({ topic }) =>
            may(ResourceType.TOPIC, topic, 'optional-logged'),
          ),
        })),
      }
    },
    refuse: ({ transactionalIds }, { code }) => ({
      transactionStates: transactionalIds.map((id) => describeTransactionError(id, code)),
    }),
  })
