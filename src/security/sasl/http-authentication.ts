import type { SaslClientExchange } from '../../client/authentication.ts'
import type { Random } from '../../env/random.ts'
import {
  type Authenticated,
  authenticationFailed,
  type MechanismServer,
  type SaslError,
} from './exchange.ts'
import type { SaslServer } from './sasl-server.ts'
import { scramClient } from './scram/client.ts'
import { isScram } from './scram/mechanism.ts'

const AUTHORIZATION = /^(basic|bearer) +([^\s]+) *$/i
/** Completes a failed OAUTHBEARER exchange. */
const ACKNOWLEDGED = Buffer.from([1])

/**
 * Authenticates an HTTP client by running its password or token through the listener's SASL mechanisms.
 * @param authorization the Authorization header: `Basic` (RFC 7617) or `Bearer` (RFC 6750)
 * @throws SaslError
 */
export async function authenticateHttp(
  sasl: SaslServer,
  authorization: string,
  random: Random,
): Promise<Authenticated> {
  const [, scheme = '', value = ''] = AUTHORIZATION.exec(authorization) ?? []
  let failure: SaslError = authenticationFailed(
    'no enabled SASL mechanism supports this Authorization header',
  )
  for (const [mechanism, { server }] of sasl.options.mechanisms) {
    const client = clientFor(mechanism, scheme.toLowerCase(), value, random)
    if (client === undefined) continue
    try {
      return await runExchange(server, client)
    } catch (error) {
      failure = sasl.explain(error, mechanism)
    }
  }
  throw failure
}

/** Returns the client side of a mechanism, or undefined if the mechanism cannot use these credentials. */
function clientFor(
  mechanism: string,
  scheme: string,
  value: string,
  random: Random,
): SaslClientExchange | undefined {
  if (scheme === 'bearer') {
    if (mechanism !== 'OAUTHBEARER') return undefined
    return singleTokenClient(`n,,\x01auth=Bearer ${value}\x01\x01`)
  }
  if (scheme !== 'basic') return undefined
  const text = Buffer.from(value, 'base64').toString()
  const end = text.indexOf(':')
  const [user, password] = [text.slice(0, end), text.slice(end + 1)]
  // SCRAM would treat a password with trailing NULs as equal to the password without them.
  if (end <= 0 || text.includes('\0')) return undefined
  if (mechanism === 'PLAIN') return singleTokenClient(`\0${user}\0${password}`)
  return isScram(mechanism)
    ? scramClient({ mechanism, user, password, isToken: false, random })
    : undefined
}

/** Creates a client that sends all its credentials in the first token. */
const singleTokenClient = (token: string): SaslClientExchange => ({
  next: async (challenge) => (challenge === undefined ? Buffer.from(token) : ACKNOWLEDGED),
})

/** @throws SaslError */
async function runExchange(
  server: MechanismServer,
  client: SaslClientExchange,
): Promise<Authenticated> {
  const exchange = server.begin()
  let challenge: Buffer | undefined
  for (;;) {
    const token = await client.next(challenge)
    const step = await exchange.next(token!)
    if (step.authenticated !== undefined) return step.authenticated
    challenge = step.challenge
  }
}
