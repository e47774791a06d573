import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from '../../protocol/schema/sasl-authenticate.ts'

const NO_BYTES = Buffer.alloc(0)

/** Exchanges SASL tokens. Fails on a listener without SASL, or after authentication. */
export const saslAuthenticate = (): Handler =>
  handler(SaslAuthenticateRequest, SaslAuthenticateResponse, {
    handle: async ({ peer }, { authBytes }) =>
      (await peer.login?.authenticate(authBytes)) ?? {
        errorCode: ErrorCode.ILLEGAL_SASL_STATE,
        errorMessage: 'SaslAuthenticate request received after successful authentication',
        authBytes: NO_BYTES,
      },
    refuse: (_, { code, message }) => ({
      errorCode: code,
      errorMessage: message,
      authBytes: NO_BYTES,
    }),
  })
