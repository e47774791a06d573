import { SIZE_BYTES } from '../protocol/big-endian.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { EnvelopeRequest, EnvelopeResponse } from '../protocol/schema/envelope.ts'
import { addressOf, identityOf } from './client-identity.ts'
import { type DispatcherOptions, RequestDispatcher } from './dispatcher.ts'
import { CLOSE_CONNECTION, type Handler, handler, type Peer } from './handler.ts'

/**
 * Handles Envelope requests, in which brokers forward client requests unchanged (KIP-590).
 *
 * @param options the handlers of the requests that may be forwarded
 * @param isActive returns whether this node is the active controller
 */
export function envelope(options: DispatcherOptions, isActive: () => boolean): Handler {
  /** Clients whose request failed with NOT_CONTROLLER. The envelope fails too, so the broker forwards it again. */
  const misdirected = new WeakSet<Peer>()
  const handlers = options.handlers.map(
    (each): Handler => ({
      ...each,
      refuse: (request, error, context) => {
        if (error.code !== ErrorCode.NOT_CONTROLLER) return each.refuse(request, error, context)
        misdirected.add(context.peer)
        return CLOSE_CONNECTION
      },
    }),
  )
  const dispatcher = new RequestDispatcher({ ...options, handlers })
  return handler(EnvelopeRequest, EnvelopeResponse, {
    handle: async ({ peer }, { requestData, requestPrincipal, clientHostAddress }) => {
      if (!isActive()) throw new KafkaError(ErrorCode.NOT_CONTROLLER)
      const client = {
        ...peer,
        ...identityOf(requestPrincipal),
        clientAddress: addressOf(clientHostAddress),
      }
      const { frame, release, close } = await dispatcher.dispatch(requestData, client)
      const responseData = Buffer.concat(frame).subarray(SIZE_BYTES)
      release?.()
      if (misdirected.has(client)) throw new KafkaError(ErrorCode.NOT_CONTROLLER)
      // The inner request is malformed, or is not a controller API.
      if (close) throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION)
      return { errorCode: ErrorCode.NONE, responseData }
    },
    refuse: (_, { code }) => ({ errorCode: code, responseData: null }),
  })
}
