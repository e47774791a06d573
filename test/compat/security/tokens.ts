import { createSign, generateKeyPairSync, type KeyObject } from 'node:crypto'

const json64 = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')

/** JWT claims. Times are in seconds. */
export interface Claims {
  readonly sub?: string
  readonly aud?: string
  readonly iss?: string
  readonly iat?: number
  readonly exp?: number
}

const HOUR_S = 3600

/** Adds the issue and expiry times. */
export function validForOneHour(claims: Claims): Claims {
  const nowS = Math.floor(Date.now() / 1000)
  return { iat: nowS, exp: nowS + HOUR_S, ...claims }
}

export const unsignedToken = (claims: Claims): string =>
  `${json64({ alg: 'none' })}.${json64(claims)}.`

/** Signs JWTs with a generated RSA key. */
export class Issuer {
  readonly #key: KeyObject
  /** The public key as a JWK Set (RFC 7517). */
  readonly keySet: string
  private readonly keyId: string

  constructor(keyId: string) {
    this.keyId = keyId
    const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
    this.#key = privateKey
    const key = { ...publicKey.export({ format: 'jwk' }), kid: keyId, use: 'sig', alg: 'RS256' }
    this.keySet = JSON.stringify({ keys: [key] })
  }

  sign(claims: Claims): string {
    const signed = `${json64({ alg: 'RS256', typ: 'JWT', kid: this.keyId })}.${json64(claims)}`
    return `${signed}.${createSign('sha256').update(signed).sign(this.#key, 'base64url')}`
  }
}
