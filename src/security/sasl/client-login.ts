import type { ClientLogin, SaslClientExchange } from '../../client/authentication.ts'
import type { Random } from '../../env/random.ts'
import type { Clock } from '../../env/time/clock.ts'
import { jaasOption, LOGIN_MODULES, type LoginModule } from './jaas-config.ts'
import { initialResponse } from './oauth/initial-response.ts'
import { unsecuredToken } from './oauth/unsecured-token.ts'
import { scramClient } from './scram/client.ts'
import { isScram } from './scram/mechanism.ts'

/** The client's acknowledgement that its token was rejected. */
const ACKNOWLEDGED = Buffer.of(0x01)

export interface ClientLoginOptions {
  readonly mechanism: string
  /** Provides `username` and `password`, or the claims of an unsecured token. */
  readonly modules: readonly LoginModule[]
  readonly random: Random
  /** The clock for token timestamps. */
  readonly clock: Clock
  /** Retrieves the OAUTHBEARER token. By default, an unsecured token is created. */
  readonly token?: (() => Promise<string>) | undefined
  /** The SASL extensions that accompany that token. */
  readonly extensions?: ReadonlyMap<string, string>
}

/** Creates the client side of SASL authentication from a JAAS configuration. */
export function clientLogin(options: ClientLoginOptions): ClientLogin {
  const { mechanism } = options
  return { mechanism, begin: () => exchangeOf(options) }
}

function exchangeOf(options: ClientLoginOptions): SaslClientExchange {
  const { mechanism, modules, random } = options
  if (mechanism === 'OAUTHBEARER') return oauthClient(options)
  const module = isScram(mechanism) ? LOGIN_MODULES.scram : LOGIN_MODULES.plain
  const required = (option: string): string => {
    const value = jaasOption(modules, module, option)
    if (value !== undefined) return value
    throw new Error(`sasl.jaas.config for ${mechanism} is missing the ${option} option`)
  }
  const [user, password] = [required('username'), required('password')]
  if (isScram(mechanism)) {
    const isToken = jaasOption(modules, module, 'tokenauth')?.toLowerCase() === 'true'
    return scramClient({ mechanism, user, password, isToken, random })
  }
  return {
    next: (challenge) =>
      challenge === undefined ? Buffer.from(`\0${user}\0${password}`) : undefined,
  }
}

const oauthClient = ({
  modules,
  clock,
  token,
  extensions = new Map(),
}: ClientLoginOptions): SaslClientExchange => ({
  next: async (challenge) => {
    if (challenge !== undefined) return challenge.length === 0 ? undefined : ACKNOWLEDGED
    if (token !== undefined) return initialResponse(await token(), extensions)
    const own = unsecuredToken(modules[0]!.options, clock.now())
    return initialResponse(own.token, own.extensions)
  },
})
