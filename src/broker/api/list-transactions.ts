import type { TransactionCoordinator } from '../../coordinator/transaction/transaction-coordinator.ts'
import { type Handler, handler } from '../../network/handler.ts'
import {
  ListTransactionsRequest,
  ListTransactionsResponse,
} from '../../protocol/schema/list-transactions.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'

export interface ListTransactionsServices {
  readonly authorizer: Authorizer
  readonly transactions: TransactionCoordinator
}

/** Lists the transactional ids that this broker coordinates (KIP-664). */
export const listTransactions = ({ authorizer, transactions }: ListTransactionsServices): Handler =>
  handler(ListTransactionsRequest, ListTransactionsResponse, {
    handle: async (context, request) => {
      const response = await transactions.listTransactions(request, context)
      const { TRANSACTIONAL_ID } = ResourceType
      const visible = response.transactionStates.filter(({ transactionalId }) =>
        authorizer.isAllowed(
          context,
          AclOperation.DESCRIBE,
          TRANSACTIONAL_ID,
          transactionalId,
          'optional-logged',
        ),
      )
      return { ...response, transactionStates: visible }
    },
    refuse: (_, { code }) => ({
      errorCode: code,
      unknownStateFilters: [],
      transactionStates: [],
    }),
  })
