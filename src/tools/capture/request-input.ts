import { apiNamed } from '../../protocol/apis.ts'
import { SIZE_BYTES } from '../../protocol/big-endian.ts'
import { encodeRequestFrame } from '../../protocol/codec/headers.ts'
import { EncodeError } from '../../protocol/codec/index.ts'
import { isRangeError } from '../../util/realms.ts'
import { badRequest } from '../http/http-error.ts'
import { anyObject, integer, nullable, type Of, object, text } from '../http/schema.ts'
import { messageFromJson } from './message-json.ts'

/** The client id used when the request specifies none. */
const CLIENT_ID = 'samsa-console'
const CORRELATION_ID = 1

/** A request composed by the user, as JSON or as raw bytes. */
export const requestInput = object(
  {},
  {
    api: text('API name; requires `version` and `body`'),
    version: integer(undefined, 0),
    body: anyObject('Request body, in the format returned by the exchange details'),
    clientId: nullable(text()),
    bytes: text(
      'Alternative to `api`, `version` and `body`: the whole request in Base64, without its size prefix',
    ),
    broker: integer('Id of the broker to send the request to'),
  },
)

/**
 * Encodes the request frame, without its size prefix.
 * @throws HttpError 400 that names the invalid field
 */
export function frameOf(input: Of<typeof requestInput>): Buffer {
  const { api: name, version, body = {}, clientId = CLIENT_ID, bytes } = input
  if (bytes !== undefined) return Buffer.from(bytes, 'base64')
  const api = name === undefined ? undefined : apiNamed(name)
  if (api === undefined || version === undefined) {
    throw badRequest('a request requires either api and version, or bytes')
  }
  const { request } = api
  const header = { correlationId: CORRELATION_ID, clientId }
  try {
    const message = messageFromJson(request.fields, body)
    return Buffer.concat(encodeRequestFrame(request, version, header, message)).subarray(SIZE_BYTES)
  } catch (error) {
    if (error instanceof EncodeError || isRangeError(error)) {
      throw badRequest(error.message, error)
    }
    throw error
  }
}
