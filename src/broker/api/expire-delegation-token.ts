import { type Handler, handler } from '../../network/handler.ts'
import {
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
} from '../../protocol/schema/expire-delegation-token.ts'
import { forward } from '../cluster/forwarding.ts'
import { mayUseTokens, NOT_ALLOWED, type TokenServices } from '../token-access.ts'

/**
 * Changes the expiry time of a delegation token (KIP-48, Kafka's
 * `KafkaApis.handleExpireTokenRequest`).
 */
export const expireDelegationToken = (services: TokenServices): Handler =>
  handler(ExpireDelegationTokenRequest, ExpireDelegationTokenResponse, {
    handle: (context, request) => {
      if (!mayUseTokens(services, context)) return NOT_ALLOWED
      return forward(services, 'ExpireDelegationToken', context.apiVersion, request, context)
    },
    refuse: (_, { code }) => ({ errorCode: code, expiryTimestampMs: 0 }),
  })
