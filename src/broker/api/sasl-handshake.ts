import type { Logger } from '../../env/logger.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from '../../protocol/schema/sasl-handshake.ts'

/** Negotiates the SASL mechanism. Fails on a listener without SASL. */
export const saslHandshake = ({ logger }: { readonly logger: Logger }): Handler =>
  handler(SaslHandshakeRequest, SaslHandshakeResponse, {
    handle: ({ clientId, listener, apiVersion, peer }, { mechanism }) => {
      const response = peer.login?.handshake(mechanism, apiVersion)
      if (response !== undefined) return response
      if (peer.login === undefined) {
        logger.warn(
          { clientId, listener, mechanism },
          'Received a SASL handshake on a listener without SASL. Disable SASL in the client' +
            '(security.protocol=PLAINTEXT, or no sasl option)',
        )
      }
      return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] }
    },
    refuse: (_, { code }) => ({ errorCode: code, mechanisms: [] }),
  })
