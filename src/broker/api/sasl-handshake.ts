import type { Logger } from '../../env/logger.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { addReason } from '../../network/rejections.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { fieldReason, otherReason } from '../../protocol/rejection.ts'
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from '../../protocol/schema/sasl-handshake.ts'

/** Negotiates the SASL mechanism. Fails on a listener without SASL. */
export const saslHandshake = ({ logger }: { readonly logger: Logger }): Handler =>
  handler(SaslHandshakeRequest, SaslHandshakeResponse, {
    handle: (context, { mechanism }) => {
      const { clientId, listener, apiVersion, peer } = context
      const response = peer.login?.handshake(mechanism, apiVersion)
      if (typeof response === 'object' && 'errorCode' in response && response.errorCode) {
        const reason = fieldReason('mechanism', response.mechanisms.join(' or '), mechanism)
        addReason(context, ErrorCode.UNSUPPORTED_SASL_MECHANISM, reason)
      }
      if (response !== undefined) return response
      if (peer.login === undefined) {
        logger.warn(
          { clientId, listener, mechanism },
          'Received a SASL handshake on a listener without SASL. Disable SASL in the client ' +
            '(security.protocol=PLAINTEXT, or no sasl option)',
        )
      }
      const description = peer.login
        ? 'the connection has already sent a handshake'
        : `listener ${listener} does not use SASL`
      return {
        errorCode: addReason(context, ErrorCode.ILLEGAL_SASL_STATE, otherReason(description)),
        mechanisms: [],
      }
    },
    refuse: (_, { code }) => ({ errorCode: code, mechanisms: [] }),
  })
