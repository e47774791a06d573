import type { ApiName } from '../../../protocol/api-keys.ts'
import { encodeRequestFrame, encodeResponseFrame } from '../../../protocol/codec/headers.ts'
import type { Message } from '../../../protocol/codec/index.ts'

/**
 * An example request and response in the latest version that Kafka advertises, as complete frames
 * including the size prefix.
 */
export interface Example {
  readonly version: number
  readonly request: Buffer
  readonly response: Buffer
}

export type Examples = { readonly [name in ApiName]?: Example }

const CORRELATION_ID = 7

/** The `client.id` of an example's sender. */
export type Sender = 'billing-1' | 'shop-1' | 'admin-1' | 'broker-2' | 'controller-3'

export function example<A, B, C, D>(
  clientId: Sender,
  request: Message<A, B>,
  requestBody: B,
  response: Message<C, D>,
  responseBody: D,
): Example {
  const version = request.advertised.max
  const header = { correlationId: CORRELATION_ID, clientId }
  return {
    version,
    request: Buffer.concat(encodeRequestFrame(request, version, header, requestBody)),
    response: Buffer.concat(encodeResponseFrame(response, version, CORRELATION_ID, responseBody)),
  }
}
