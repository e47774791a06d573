import type { Random } from '../../../env/random.ts'
import type { SaslExchange, Step } from '../exchange.ts'
import { oauthServer } from '../oauth/server.ts'
import { PAYLOAD_VERSION, parsePayload, parseToken } from './signed-request.ts'
import type { IamUsers } from './users.ts'
import { verifyRequest } from './verify.ts'

const REQUEST_ID_BYTES = 16

export interface IamOptions {
  readonly users: IamUsers
  /** The wall time, which clients also sign with. */
  readonly now: () => number
  readonly random: Random
}

/**
 * Starts an Amazon MSK IAM login. A rejected OAUTHBEARER token fails without RFC 7628's error challenge,
 * which kafkajs would treat as a success.
 */
export function iamExchange(mechanism: string, options: IamOptions): SaslExchange {
  if (mechanism === 'AWS_MSK_IAM') return { next: (payload) => verifyPayload(payload, options) }
  const { users, now } = options
  const validate = (token: string) => verifyRequest(parseToken(token), users, now())
  return oauthServer({ validate }, now).begin()
}

function verifyPayload(payload: Buffer, { users, now, random }: IamOptions): Step {
  const nowMs = now()
  const claims = verifyRequest(parsePayload(payload.toString()), users, nowMs)
  const requestId = random.bytes(REQUEST_ID_BYTES).toString('hex')
  return {
    challenge: Buffer.from(JSON.stringify({ version: PAYLOAD_VERSION, 'request-id': requestId })),
    authenticated: { name: claims.principalName, lifetimeMs: claims.expiresAtMs - nowMs },
  }
}
