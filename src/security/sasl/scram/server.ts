import type { Random } from '../../../env/random.ts'
import { isSameSecret } from '../../../env/secret.ts'
import { principalParts } from '../../../network/principal.ts'
import type { CredentialSource, ScramCredential, TokenCredential } from '../credentials.ts'
import {
  type Authenticated,
  authenticationFailed,
  invalidCredentials,
  type MechanismServer,
  protocolViolation,
  RepeatedNonceError,
  type SaslExchange,
  type Step,
} from '../exchange.ts'
import { randomText, serverSignature, storedKeyOf } from './formulas.ts'
import { ScramMechanism, type ScramMechanismName } from './mechanism.ts'
import {
  type ClientFirst,
  extensionOf,
  parseClientFinal,
  parseClientFirst,
  type ServerFirst,
  serverFirstText,
} from './messages.ts'

/** The extension that marks the user name as a delegation token id (KIP-48). */
const TOKEN_AUTH = 'tokenauth'

const REPEATED_NONCE =
  'the client repeats its nonce, as librdkafka before 2.6.1 does. Apache Kafka 4 rejects that too. ' +
  'Upgrade the client, or set samsa.legacy.api.versions.enable=true'

/**
 * Creates a SCRAM server (RFC 5802). As in Kafka, it supports delegation tokens but not channel binding.
 *
 * @param acceptsRepeatedNonce whether a client may prefix the final nonce with its own, as Kafka 3.9 allows
 */
export const scramServer = (
  mechanism: ScramMechanismName,
  credentials: CredentialSource,
  random: Random,
  acceptsRepeatedNonce = false,
): MechanismServer => ({
  begin: () => new ScramExchange(mechanism, credentials, random, acceptsRepeatedNonce),
})

/** The state after the client's first message. */
interface ExchangeState {
  readonly clientFirst: ClientFirst
  readonly serverFirst: ServerFirst
  readonly credential: ScramCredential
  readonly authenticated: Authenticated
}

class ScramExchange implements SaslExchange {
  #state: ExchangeState | undefined
  private readonly mechanism: ScramMechanismName
  private readonly credentials: CredentialSource
  private readonly random: Random
  private readonly acceptsRepeatedNonce: boolean

  constructor(
    mechanism: ScramMechanismName,
    credentials: CredentialSource,
    random: Random,
    acceptsRepeatedNonce: boolean,
  ) {
    this.mechanism = mechanism
    this.credentials = credentials
    this.random = random
    this.acceptsRepeatedNonce = acceptsRepeatedNonce
  }

  next(token: Buffer): Step {
    return this.#state === undefined ? this.#first(token) : this.#final(token, this.#state)
  }

  #first(token: Buffer): Step {
    const clientFirst = parseClientFirst(token)
    const { credential, authenticated } = this.#find(clientFirst)
    if (clientFirst.authorizationId !== '' && clientFirst.authorizationId !== clientFirst.name) {
      throw authenticationFailed(
        'Authentication failed: Client requested an authorization id that is different from username',
      )
    }
    const { minIterations } = ScramMechanism[this.mechanism]
    if (credential.iterations < minIterations) throw invalidCredentials('too few iterations')
    const { salt, iterations } = credential
    const nonce = clientFirst.nonce + randomText(this.random)
    const serverFirst = { nonce, salt, iterations }
    this.#state = { clientFirst, serverFirst, credential, authenticated }
    return { challenge: Buffer.from(serverFirstText(serverFirst)) }
  }

  #find(clientFirst: ClientFirst): Pick<ExchangeState, 'credential' | 'authenticated'> {
    const { name } = clientFirst
    if (extensionOf(clientFirst, TOKEN_AUTH)?.toLowerCase() === 'true') {
      const token = this.credentials.token(this.mechanism, name)
      if (token === undefined) throw invalidCredentials('unknown or expired delegation token')
      return { credential: token.credential, authenticated: ownerOf(token) }
    }
    const credential = this.credentials.scram(this.mechanism, name)
    if (credential === undefined) throw invalidCredentials('unknown user')
    return { credential, authenticated: { name } }
  }

  #final(
    token: Buffer,
    { clientFirst, serverFirst, credential, authenticated }: ExchangeState,
  ): Step {
    const { nonce, proof, withoutProof } = parseClientFinal(token)
    // Each exchange has a new nonce, which prevents replay.
    const isRepeated = nonce === clientFirst.nonce + serverFirst.nonce
    if (isRepeated && !this.acceptsRepeatedNonce)
      throw new RepeatedNonceError(REPEATED_NONCE, 'invalid')
    if (nonce !== serverFirst.nonce && !isRepeated) throw invalidCredentials('invalid client nonce')
    const message = {
      clientFirstBare: clientFirst.bare,
      serverFirst: serverFirstText(serverFirst),
      clientFinalWithoutProof: withoutProof,
    }
    const { storedKey, serverKey } = credential
    if (proof.length !== storedKey.length) throw protocolViolation('invalid client proof length')
    if (!isSameSecret(storedKeyOf(this.mechanism, proof, storedKey, message), storedKey)) {
      throw invalidCredentials('wrong password')
    }
    const signature = serverSignature(this.mechanism, serverKey, message)
    return { challenge: Buffer.from(`v=${signature.toString('base64')}`), authenticated }
  }
}

const ownerOf = ({ owner, lifetimeMs }: TokenCredential): Authenticated => ({
  name: principalParts(owner).principalName,
  tokenAuthenticated: true,
  lifetimeMs,
})
