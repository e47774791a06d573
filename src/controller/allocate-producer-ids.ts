import { ErrorCode } from '../protocol/errors.ts'
import type {
  AllocateProducerIdsRequest,
  AllocateProducerIdsResponse,
} from '../protocol/schema/allocate-producer-ids.ts'
import { toApiError } from './api-error.ts'
import { requireBroker } from './brokers/broker-heartbeat.ts'
import type { Decision, DecisionContext } from './decision.ts'

/** Number of producer ids per block (Kafka's `ProducerIdsBlock.PRODUCER_ID_BLOCK_SIZE`). */
export const PRODUCER_ID_BLOCK_SIZE = 1000

/** The number of blocks from which a random first one is chosen. */
const RANDOM_BLOCKS = 1_000_000

/** Allocates the next block of producer ids to a broker (Kafka's `ProducerIdControlManager`). */
export function allocateProducerIds(
  { image, config, random }: DecisionContext,
  { brokerId, brokerEpoch }: AllocateProducerIdsRequest,
): Decision<AllocateProducerIdsResponse> {
  const respond = (errorCode: number, producerIdStart: number, producerIdLen: number) => ({
    errorCode,
    producerIdStart,
    producerIdLen,
  })
  try {
    requireBroker(image, brokerId, brokerEpoch)
  } catch (error) {
    return { records: [], response: respond(toApiError(error).errorCode, 0, 0) }
  }
  const isRandom = image.nextProducerId === 0 && config.own.get('samsa.producer.id.random.enable')
  const first = isRandom ? random.int(RANDOM_BLOCKS) * PRODUCER_ID_BLOCK_SIZE : image.nextProducerId
  if (first > Number.MAX_SAFE_INTEGER - PRODUCER_ID_BLOCK_SIZE) {
    return { records: [], response: respond(ErrorCode.UNKNOWN_SERVER_ERROR, 0, 0) }
  }
  const nextProducerId = first + PRODUCER_ID_BLOCK_SIZE
  return {
    records: [
      { type: 'ProducerIdsRecord', version: 0, data: { brokerId, brokerEpoch, nextProducerId } },
    ],
    response: respond(ErrorCode.NONE, first, PRODUCER_ID_BLOCK_SIZE),
  }
}
