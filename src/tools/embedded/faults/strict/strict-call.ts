import type { MetadataImage } from '../../../../metadata/image.ts'
import type { Exchange, Proceed } from '../../../../network/interceptor.ts'
import { type ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { isPromise } from '../../../../util/is-promise.ts'
import type { LocalBroker } from '../../../diagnostics/local-broker.ts'

export type Result = ReturnType<Proceed>

/** A client's request under the strict profile. */
export interface StrictCall extends Exchange {
  /** The broker that received the request. Its client bypasses the interceptors. */
  readonly broker: LocalBroker
  readonly metadata: MetadataImage
  /** Reports that the response shows a transient state. Call it for each affected topic, if any. */
  readonly explain: (cause: string, topic?: string) => void
}

/** One kind of transient state. */
export interface TransientState {
  intercept(call: StrictCall, proceed: Proceed): Result
}

/** Fails a request, or a part of it, without handling it. */
export function refuse(
  call: StrictCall,
  code: ErrorCode,
  cause: string,
  part = call.request,
): Result {
  call.explain(cause)
  return call.handler.refuse(part, new KafkaError(code), call.context)
}

/** Maps the response, if there is one. */
export function mapResponse<Response>(
  result: Result,
  map: (response: Response) => unknown,
): Result {
  if (isPromise(result)) return result.then((settled) => mapResponse(settled, map))
  return typeof result === 'symbol' ? result : map(result as Response)
}

/** Returns the name of a topic that a message identifies by name or by id. */
export const topicNameOf = (
  { metadata }: StrictCall,
  { name, topicId = '' }: { readonly name?: string | null; readonly topicId?: string },
): string => name || (metadata.topicsById.get(topicId)?.name ?? '')
