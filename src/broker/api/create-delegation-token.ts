import { ANONYMOUS, type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { principalParts, USER_TYPE } from '../../network/principal.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
} from '../../protocol/schema/create-delegation-token.ts'
import { AclOperation, ResourceType } from '../../security/authorizer.ts'
import { tokenOwner } from '../../security/delegation-tokens.ts'
import { forward } from '../cluster/forwarding.ts'
import { mayUseTokens, NO_TIME, requesterParts, type TokenServices } from '../token-access.ts'

/** Creates a delegation token (KIP-48, Kafka's `KafkaApis.handleCreateTokenRequest`). */
export const createDelegationToken = (services: TokenServices): Handler =>
  handler(CreateDelegationTokenRequest, CreateDelegationTokenResponse, {
    handle: async (context, request) => {
      const { principal, apiVersion } = context
      const requester = requesterParts(principal, apiVersion)
      const owner = tokenOwner(request, principal)
      const errorCode = validate(services, context, request, owner)
      if (errorCode !== ErrorCode.NONE) return { ...errorResponse(errorCode, owner), ...requester }
      const api = 'CreateDelegationToken'
      return { ...(await forward(services, api, apiVersion, request, context)), ...requester }
    },
    refuse: (_, { code }, { apiVersion }) => ({
      ...errorResponse(code, ANONYMOUS),
      ...requesterParts(ANONYMOUS, apiVersion),
    }),
  })

function validate(
  services: TokenServices,
  context: RequestContext,
  { renewers }: CreateDelegationTokenRequest,
  owner: string,
): ErrorCode {
  if (!mayUseTokens(services, context)) return ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
  // Any user may create a token for themselves. Creating one for another user needs permission
  // (KIP-373).
  const { CREATE_TOKENS } = AclOperation
  const isOwn = owner === context.principal
  if (!isOwn && !services.authorizer.isAllowed(context, CREATE_TOKENS, ResourceType.USER, owner)) {
    return ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED
  }
  const areUsers = renewers.every(({ principalType }) => principalType === USER_TYPE)
  return areUsers ? ErrorCode.NONE : ErrorCode.INVALID_PRINCIPAL_TYPE
}

const errorResponse = (errorCode: number, owner: string) => ({
  errorCode,
  ...principalParts(owner),
  issueTimestampMs: NO_TIME,
  expiryTimestampMs: NO_TIME,
  maxTimestampMs: NO_TIME,
  tokenId: '',
  hmac: Buffer.alloc(0),
})
