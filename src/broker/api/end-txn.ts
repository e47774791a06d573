import type { TransactionCoordinator } from '../../coordinator/transaction/transaction-coordinator.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { EndTxnRequest, EndTxnResponse } from '../../protocol/schema/end-txn.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { requireTransactionalId } from '../transactions/transaction-access.ts'

export interface EndTxnServices {
  readonly authorizer: Authorizer
  readonly transactions: TransactionCoordinator
}

/**
 * Commits or aborts a transaction. From version 5, the response has the producer's next epoch, or a
 * new producer id if its epochs are exhausted (KIP-890).
 */
export const endTxn = ({ authorizer, transactions }: EndTxnServices): Handler =>
  handler(EndTxnRequest, EndTxnResponse, {
    handle: (context, request) => {
      requireTransactionalId(authorizer, context, AclOperation.WRITE, request.transactionalId)
      return transactions.endTxn(context, request)
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })
