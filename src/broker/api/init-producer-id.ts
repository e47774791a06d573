import type { TransactionCoordinator } from '../../coordinator/transaction/transaction-coordinator.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { invalidField } from '../../protocol/rejection.ts'
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../protocol/schema/init-producer-id.ts'
import {
  AclOperation,
  type Authorizer,
  CLUSTER_NAME,
  ResourceType,
} from '../../security/authorizer.ts'
import { requireTransactionalId } from '../transactions/transaction-access.ts'

const NO_PRODUCER_ID = -1
const NO_PRODUCER_EPOCH = -1

export interface InitProducerIdServices {
  readonly authorizer: Authorizer
  readonly transactions: TransactionCoordinator
}

/**
 * Returns a new producer id for an idempotent producer, or the existing id with a bumped epoch for
 * a transactional one (Kafka's `KafkaApis.handleInitProducerIdRequest`).
 */
export const initProducerId = ({ authorizer, transactions }: InitProducerIdServices): Handler =>
  handler(InitProducerIdRequest, InitProducerIdResponse, {
    handle: (context, request) => {
      requireAllowed(authorizer, context, request)
      const hasId = request.producerId !== NO_PRODUCER_ID
      if (hasId !== (request.producerEpoch !== NO_PRODUCER_EPOCH)) {
        const expected = hasId ? 'set if producerId is set' : '-1 if producerId is -1'
        throw invalidField(
          ErrorCode.INVALID_REQUEST,
          'producerEpoch',
          expected,
          request.producerEpoch,
        )
      }
      return transactions.initProducerId(context, request)
    },
    refuse: (_, { code }) => ({
      errorCode: code,
      producerId: NO_PRODUCER_ID,
      producerEpoch: NO_PRODUCER_EPOCH,
    }),
  })

function requireAllowed(
  authorizer: Authorizer,
  context: RequestContext,
  { transactionalId, enable2Pc }: InitProducerIdRequest,
): void {
  const { WRITE, IDEMPOTENT_WRITE, TWO_PHASE_COMMIT } = AclOperation
  const { CLUSTER, TOPIC } = ResourceType
  if (transactionalId !== null) {
    requireTransactionalId(authorizer, context, WRITE, transactionalId)
    if (enable2Pc) requireTransactionalId(authorizer, context, TWO_PHASE_COMMIT, transactionalId)
    return
  }
  // WRITE permission on any topic implies idempotent write permission (KIP-679).
  const isCovered = authorizer.authorizeByResourceType(context, WRITE, TOPIC)
  const purpose = isCovered ? 'covered' : 'required'
  if (authorizer.isAllowed(context, IDEMPOTENT_WRITE, CLUSTER, CLUSTER_NAME, purpose) || isCovered)
    return
  throw new KafkaError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
}
