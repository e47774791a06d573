import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { principalParts, principalText } from '../../network/principal.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponse,
} from '../../protocol/schema/describe-delegation-token.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { type DelegationToken, tokenHmac } from '../../security/delegation-tokens.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import { mayUseTokens, requesterParts } from '../token-access.ts'

export interface DescribeDelegationTokenServices {
  readonly config: DynamicBrokerConfig
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

/**
 * Describes the tokens that the client may see (KIP-48, Kafka's
 * `KafkaApis.handleDescribeTokensRequest`).
 */
export const describeDelegationToken = (services: DescribeDelegationTokenServices): Handler =>
  handler(DescribeDelegationTokenRequest, DescribeDelegationTokenResponse, {
    handle: (context, { owners }) => {
      if (!mayUseTokens(services, context)) {
        throw new KafkaError(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED)
      }
      const secretKey = services.config.current.get('delegation.token.secret.key')
      if (!secretKey) throw new KafkaError(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED)
      const ownerFilter = owners?.map(principalText)
      const tokens = [...services.metadata.security.delegationTokens.values()]
        .filter((token) => ownerFilter?.some((owner) => involves(token, owner)) ?? true)
        .filter((token) => isVisible(services.authorizer, context, token))
      return {
        errorCode: ErrorCode.NONE,
        tokens: tokens.map((token) => ({
          ...described(token, secretKey),
          ...requesterParts(token.requester, context.apiVersion),
        })),
      }
    },
    refuse: (_, { code }) => ({ errorCode: code, tokens: [] }),
  })

const involves = ({ owner, requester, renewers }: DelegationToken, principal: string): boolean =>
  owner === principal || requester === principal || renewers.includes(principal)

function isVisible(
  authorizer: Authorizer,
  context: RequestContext,
  token: DelegationToken,
): boolean {
  const { DESCRIBE, DESCRIBE_TOKENS } = AclOperation
  return (
    involves(token, context.principal) ||
    authorizer.isAllowed(
      context,
      DESCRIBE,
      ResourceType.DELEGATION_TOKEN,
      token.tokenId,
      'optional-logged',
    ) ||
    authorizer.isAllowed(
      context,
      DESCRIBE_TOKENS,
      ResourceType.USER,
      token.owner,
      'optional-logged',
    )
  )
}

function described(token: DelegationToken, secretKey: string) {
  return {
    ...principalParts(token.owner),
    issueTimestamp: token.issueTimestamp,
    expiryTimestamp: token.expirationTimestamp,
    maxTimestamp: token.maxTimestamp,
    tokenId: token.tokenId,
    hmac: tokenHmac(secretKey, token.tokenId),
    renewers: token.renewers.map(principalParts),
  }
}
