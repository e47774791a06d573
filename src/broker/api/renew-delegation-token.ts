import { type Handler, handler } from '../../network/handler.ts'
import {
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
} from '../../protocol/schema/renew-delegation-token.ts'
import { forward } from '../cluster/forwarding.ts'
import { mayUseTokens, NOT_ALLOWED, type TokenServices } from '../token-access.ts'

/**
 * Extends the expiry time of a delegation token (KIP-48, Kafka's
 * `KafkaApis.handleRenewTokenRequest`).
 */
export const renewDelegationToken = (services: TokenServices): Handler =>
  handler(RenewDelegationTokenRequest, RenewDelegationTokenResponse, {
    handle: (context, request) => {
      if (!mayUseTokens(services, context)) return NOT_ALLOWED
      return forward(services, 'RenewDelegationToken', context.apiVersion, request, context)
    },
    refuse: (_, { code }) => ({ errorCode: code, expiryTimestampMs: 0 }),
  })
