import { invalidCredentials, protocolViolation } from '../exchange.ts'

const SASL_NAME = '(?:[\\x01-\\x2b\\x2d-\\x3c\\x3e-\\x7f]|=2C|=3D)+'
const PAIR = '[A-Za-z]+=[\\x21-\\x7e \\t\\r\\n]+\\x01'
const MESSAGE = new RegExp(`^n,(?:a=(?<authzid>${SASL_NAME}))?,\\x01(?<pairs>(?:${PAIR})*)\\x01$`)
const AUTH = '\x01auth='
const AUTHORIZATION = /^(?<scheme>\w+) +(?<token>[-_~+/.a-zA-Z0-9]+=*)$/

/** The client's first OAUTHBEARER message (RFC 7628). Its extensions are validated but ignored. */
export interface InitialResponse {
  /** Empty if absent. */
  readonly authorizationId: string
  readonly token: string
}

/** @throws SaslError */
export function parseInitialResponse(message: Buffer): InitialResponse {
  const match = MESSAGE.exec(message.toString())
  if (match === null) throw invalidCredentials('the initial client response is malformed')
  const { authzid: authorizationId = '', pairs } = match.groups!
  // The last `auth` pair wins. Avoid splitting, because there can be 100,000 pairs.
  const at = `\x01${pairs}`.lastIndexOf(AUTH)
  const value = at < 0 ? '' : pairs!.slice(at + AUTH.length - 1).split('\x01', 1)[0]!
  const authorization = AUTHORIZATION.exec(value)
  if (authorization === null) throw invalidCredentials('the initial client response has no token')
  const { scheme, token } = authorization.groups!
  if (scheme!.toLowerCase() !== 'bearer')
    throw protocolViolation(`the scheme is ${scheme}, not Bearer`)
  return { authorizationId, token: token! }
}

/** Encodes the client's first message. */
export function initialResponse(token: string, extensions: ReadonlyMap<string, string>): Buffer {
  const pairs = [...extensions].map(([name, value]) => `${name}=${value}\x01`)
  return Buffer.from(`n,,\x01auth=Bearer ${token}\x01${pairs.join('')}\x01`)
}
