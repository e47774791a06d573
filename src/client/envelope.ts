import { addressBytes, principalBytes } from '../network/client-identity.ts'
import { apiName } from '../protocol/api-keys.ts'
import { SIZE_BYTES } from '../protocol/big-endian.ts'
import { decodeResponseFrame, encodeRequestFrame } from '../protocol/codec/headers.ts'
import type { Message } from '../protocol/codec/index.ts'
import { ErrorCode, errorName, KafkaError } from '../protocol/errors.ts'
import { EnvelopeRequest, EnvelopeResponse } from '../protocol/schema/envelope.ts'
import type { RequestClient } from './node-client.ts'
import { LATEST_VERSION } from './node-client.ts'

/** The original client of a forwarded request. */
export interface EnvelopedClient {
  /** For example `User:alice`. */
  readonly principal: string
  /** Whether the client authenticated with a delegation token. */
  readonly tokenAuthenticated?: boolean
  /** IP address. */
  readonly clientAddress: string
  readonly clientId: string | null
}

/** An envelope holds exactly one request. */
const CORRELATION_ID = 0

/**
 * Forwards a client's request to a controller, which authorizes it as that client (KIP-590).
 *
 * @param version the version of the client's request
 * @throws KafkaError NOT_CONTROLLER if the node is not the active controller
 * @throws NetworkError
 */
export async function sendEnveloped<V, I, RV, RI>(
  node: RequestClient,
  request: Message<V, I>,
  response: Message<RV, RI>,
  version: number,
  body: I,
  { principal, tokenAuthenticated = false, clientAddress, clientId }: EnvelopedClient,
): Promise<RV> {
  // The controller may not support the legacy versions that this broker accepts.
  const forwardedVersion = Math.max(version, request.advertised.min)
  const header = { correlationId: CORRELATION_ID, clientId }
  const frame = Buffer.concat(encodeRequestFrame(request, forwardedVersion, header, body))
  const { errorCode, responseData } = await node.send(
    EnvelopeRequest,
    EnvelopeResponse,
    LATEST_VERSION,
    {
      requestData: frame.subarray(SIZE_BYTES),
      requestPrincipal: principalBytes({ principal, tokenAuthenticated }),
      clientHostAddress: addressBytes(clientAddress),
    },
  )
  if (errorCode === ErrorCode.NOT_CONTROLLER) throw new KafkaError(ErrorCode.NOT_CONTROLLER)
  if (errorCode !== ErrorCode.NONE || responseData === null) {
    const reason = errorName(errorCode)
    throw new Error(`Failed to forward ${apiName(request.key)} v${forwardedVersion}: ${reason}`)
  }
  return decodeResponseFrame(response, forwardedVersion, responseData).body
}
