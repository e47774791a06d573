import { isSameSecret } from '../../env/secret.ts'
import {
  type Authenticated,
  authenticationFailed,
  type MechanismServer,
  NO_TOKEN,
} from './exchange.ts'

const TOKENS = 3

/**
 * Creates a PLAIN server (RFC 4616): `[authorization id] NUL user NUL password`.
 * @param passwordOf returns a user's password, or undefined for an unknown user
 */
export const plainServer = (passwordOf: (user: string) => string | undefined): MechanismServer => ({
  begin: () => ({
    next: (token) => ({
      challenge: NO_TOKEN,
      authenticated: authenticate(token.toString(), passwordOf),
    }),
  }),
})

/** Checks in the same order as Apache Kafka, to return the same error message. */
function authenticate(
  message: string,
  passwordOf: (user: string) => string | undefined,
): Authenticated {
  const tokens = message.split('\0', TOKENS + 1)
  if (tokens.length !== TOKENS) {
    throw authenticationFailed(
      `Invalid SASL/PLAIN response: expected 3 tokens, got ${tokens.length}`,
    )
  }
  const [authorizationId, name, password] = tokens as [string, string, string]
  if (name === '') throw authenticationFailed('Authentication failed: username not specified')
  if (password === '') throw authenticationFailed('Authentication failed: password not specified')
  // Compare for unknown users too, so that timing reveals nothing. An empty password was rejected above.
  if (!isSameSecret(password, passwordOf(name) ?? '')) {
    throw authenticationFailed('Authentication failed: Invalid username or password')
  }
  if (authorizationId !== '' && authorizationId !== name) {
    throw authenticationFailed(
      'Authentication failed: Client requested an authorization id that is different from username',
    )
  }
  return { name }
}
