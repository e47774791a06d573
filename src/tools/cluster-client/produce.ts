import type { RequestClient } from '../../client/node-client.ts'
import { hasCode, isRetriable, isRetriablePartitionError } from '../../client/retry.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { ProduceRequest, ProduceResponse } from '../../protocol/schema/produce.ts'
import type { RouteOptions } from './brokers.ts'

/** `acks=all` on the wire. */
export const ALL = -1
/** The last version that identifies topics by name. */
export const PRODUCE_VERSION = 12

/** The route for batches with sequence numbers, which a broker appends at most once. */
export const IDEMPOTENT_ROUTE: RouteOptions = { isRetriable: isRetriablePartitionError }

/** The route for other batches. It does not repeat one that the leader has probably appended. */
export const PLAIN_ROUTE: RouteOptions = {
  isRetriable: (error) =>
    isRetriable(error) &&
    !hasCode(error, ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND),
}

export interface ProduceOptions {
  readonly topic: string
  /** Defaults to {@link ALL}, as in the Java producer. */
  readonly acks?: number
  /** Maximum time in ms that the broker waits for replication (`request.timeout.ms`). */
  readonly timeoutMs?: number
  readonly transactionalId?: string | undefined
}

/** One encoded batch per partition. */
type Batches = ProduceRequest['topicData'][number]['partitionData']

export function produceRequest(options: ProduceOptions, partitionData: Batches) {
  const { topic, acks = ALL, timeoutMs = 30_000, transactionalId = null } = options
  return { transactionalId, acks, timeoutMs, topicData: [{ name: topic, partitionData }] }
}

/** Sends batches to their leader, and returns each partition's response, including its error code. */
export async function sendBatches(
  leader: RequestClient,
  options: ProduceOptions,
  batches: Batches,
  maxVersion = PRODUCE_VERSION,
): Promise<ProduceResponse['responses'][number]['partitionResponses']> {
  const request = produceRequest(options, batches)
  const { responses } = await leader.send(ProduceRequest, ProduceResponse, maxVersion, request)
  return responses[0]!.partitionResponses
}
