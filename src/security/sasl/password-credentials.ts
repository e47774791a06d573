import type { Random } from '../../env/random.ts'
import type { CredentialSource, ScramCredential } from './credentials.ts'
import { scramCredential } from './scram/formulas.ts'
import { ScramMechanism, type ScramMechanismName } from './scram/mechanism.ts'

const SALT_BYTES = 16

interface CachedCredential {
  readonly password: string
  readonly credential: ScramCredential
}

/**
 * Adds users with plaintext passwords, from a test or the command line, to another credential source. SCRAM
 * credentials are derived on first use.
 */
export function passwordCredentials(
  passwordOf: (user: string) => string | undefined,
  others: CredentialSource,
  random: Random,
): CredentialSource {
  const cache = new Map<string, CachedCredential>()
  const credentialOf = (
    mechanism: ScramMechanismName,
    user: string,
  ): ScramCredential | undefined => {
    const password = passwordOf(user)
    const key = `${mechanism} ${user}`
    if (password === undefined) {
      cache.delete(key)
      return undefined
    }
    const known = cache.get(key)
    if (known?.password === password) return known.credential
    const parameters = {
      salt: random.bytes(SALT_BYTES),
      iterations: ScramMechanism[mechanism].minIterations,
    }
    const credential = scramCredential(mechanism, password, parameters)
    cache.set(key, { password, credential })
    return credential
  }
  return {
    ...others,
    password: passwordOf,
    scram: (mechanism, user) => credentialOf(mechanism, user) ?? others.scram(mechanism, user),
  }
}
