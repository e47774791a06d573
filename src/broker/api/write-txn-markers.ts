import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from '../../protocol/schema/write-txn-markers.ts'
import {
  AclOperation,
  type Authorizer,
  CLUSTER_NAME,
  type Purpose,
  ResourceType,
} from '../../security/authorizer.ts'
import type { TransactionMarkers } from '../transactions/transaction-markers.ts'

export interface WriteTxnMarkersServices {
  readonly transactionMarkers: TransactionMarkers
  readonly authorizer: Authorizer
}

type ResponseData = Input<typeof WriteTxnMarkersResponse>

/**
 * Writes transaction markers, for transaction coordinators and for administrators that abort a
 * transaction.
 */
export const writeTxnMarkers = (services: WriteTxnMarkersServices): Handler =>
  handler(WriteTxnMarkersRequest, WriteTxnMarkersResponse, {
    handle: async (context, request) => {
      requireAllowed(services.authorizer, context)
      requireProducers(request)
      const { markers } = await services.transactionMarkers.writeMarkers(request, context)
      return { markers: withoutEmpty(markers) }
    },
    refuse: ({ markers }, { code }) => ({
      markers: markers.map(({ producerId, topics }) => ({
        producerId,
        topics: topics
          .filter(({ partitionIndexes }) => partitionIndexes.length > 0)
          .map(({ name, partitionIndexes }) => ({
            name,
            partitions: partitionIndexes.map((partitionIndex) => ({
              partitionIndex,
              errorCode: code,
            })),
          })),
      })),
    }),
  })

/** Kafka fails to build a marker with a negative producer id or epoch. */
function requireProducers({ markers }: WriteTxnMarkersRequest): void {
  for (const { producerId, producerEpoch } of markers) {
    if (producerId >= 0 && producerEpoch >= 0) continue
    throw new KafkaError(
      ErrorCode.UNKNOWN_SERVER_ERROR,
      'A transaction marker requires a valid producer id and epoch',
    )
  }
}

/** Omits topics and markers without partitions, because Kafka collects the results by partition. */
function withoutEmpty(markers: ResponseData['markers']): ResponseData['markers'] {
  return markers
    .map(({ producerId, topics }) => ({
      producerId,
      topics: topics.filter(({ partitions }) => partitions.length > 0),
    }))
    .filter(({ topics }) => topics.length > 0)
}

function requireAllowed(authorizer: Authorizer, context: RequestContext): void {
  const { ALTER, CLUSTER_ACTION } = AclOperation
  const may = (operation: AclOperation, purpose: Purpose): boolean =>
    authorizer.isAllowed(context, operation, ResourceType.CLUSTER, CLUSTER_NAME, purpose)
  // ALTER is the permission for an admin client, and CLUSTER_ACTION the one for a broker.
  if (may(ALTER, 'optional') ? may(ALTER, 'required') : may(CLUSTER_ACTION, 'required')) return
  throw new KafkaError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
}
