import type { SaslClientExchange } from '../../../client/authentication.ts'
import type { Random } from '../../../env/random.ts'
import { isSameSecret } from '../../../env/secret.ts'
import {
  type AuthMessage,
  clientProof,
  randomText,
  saltedPassword,
  serverKey,
  serverSignature,
} from './formulas.ts'
import { ScramMechanism, type ScramMechanismName } from './mechanism.ts'
import { parseServerFinal, parseServerFirst, saslNameOf } from './messages.ts'

export interface ScramClientOptions {
  readonly mechanism: ScramMechanismName
  /** The user name or delegation token id. */
  readonly user: string
  readonly password: string
  /** Whether `user` is a delegation token id (KIP-48). */
  readonly isToken: boolean
  readonly random: Random
}

/** The encoded GS2 header `n,,`: no channel binding. */
const BINDING = Buffer.from('n,,').toString('base64')

/** Creates the client side of a SCRAM exchange (RFC 5802). */
export function scramClient(options: ScramClientOptions): SaslClientExchange {
  const { mechanism, user, isToken, random } = options
  const nonce = randomText(random)
  const clientFirstBare = `n=${saslNameOf(user)},r=${nonce}${isToken ? ',tokenauth=true' : ''}`
  /** The signature expected in the server's final message. */
  let signature: Buffer | undefined
  return {
    next: async (challenge) => {
      if (challenge === undefined) return Buffer.from(`n,,${clientFirstBare}`)
      if (signature !== undefined) {
        if (isSameSecret(parseServerFinal(challenge), signature)) return undefined
        throw new Error(`Invalid SCRAM server signature for user ${user}`)
      }
      const serverFirst = parseServerFirst(challenge)
      const { minIterations } = ScramMechanism[mechanism]
      if (!serverFirst.nonce.startsWith(nonce) || serverFirst.iterations < minIterations) {
        throw new Error('The SCRAM server sent an invalid nonce or too few iterations')
      }
      const salted = await saltedPassword(mechanism, options.password, serverFirst)
      const message: AuthMessage = {
        clientFirstBare,
        serverFirst: challenge.toString(),
        clientFinalWithoutProof: `c=${BINDING},r=${serverFirst.nonce}`,
      }
      signature = serverSignature(mechanism, serverKey(mechanism, salted), message)
      const proof = clientProof(mechanism, salted, message).toString('base64')
      return Buffer.from(`${message.clientFinalWithoutProof},p=${proof}`)
    },
  }
}
