import { ANONYMOUS, type RequestContext } from '../network/handler.ts'
import { principalParts } from '../network/principal.ts'
import { ErrorCode } from '../protocol/errors.ts'
import type { ClusterAlterationServices } from './cluster/cluster-alteration.ts'
import type { DynamicBrokerConfig } from './config/dynamic-broker-config.ts'

export interface TokenServices extends ClusterAlterationServices {
  readonly config: DynamicBrokerConfig
  /** The requests arrive in an Envelope from another node, not directly from the client. */
  readonly isEnveloped?: boolean
}

/**
 * Returns whether the client may make delegation token requests. Tokens are secrets, so it must
 * have authenticated, and not with a token (Kafka's `allowTokenRequests`).
 */
export function mayUseTokens(
  { config, isEnveloped }: Pick<TokenServices, 'config' | 'isEnveloped'>,
  { principal, tokenAuthenticated, listener }: RequestContext,
): boolean {
  if (tokenAuthenticated || isEnveloped) return !tokenAuthenticated
  const protocol = config.current.securityProtocols.get(listener)
  if (protocol === 'PLAINTEXT') return false
  return protocol !== 'SSL' || principal !== ANONYMOUS
}

/** First version whose response includes the token requester (KIP-373). */
const VERSION_WITH_REQUESTER = 3

/** @param requester a principal such as `User:alice` */
export function requesterParts(requester: string, version: number) {
  const { principalType, principalName } = principalParts(requester)
  const isIncluded = version >= VERSION_WITH_REQUESTER
  return {
    tokenRequesterPrincipalType: isIncluded ? principalType : '',
    tokenRequesterPrincipalName: isIncluded ? principalName : '',
  }
}

/** Timestamp in an error response. */
export const NO_TIME = -1

/** Response to a renew or expire request from a client that may not use tokens. */
export const NOT_ALLOWED = {
  errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
  expiryTimestampMs: NO_TIME,
}
