// Hashes and secure random numbers, narrowed to the subset that the browser also implements.
import crypto from 'node:crypto'
import { promisify } from 'node:util'

type Data = string | Uint8Array

export interface Hash {
  update(data: Data): Hash
  digest(): Buffer
  digest(encoding: 'hex' | 'base64'): string
}

type Pbkdf2<Key> = (
  password: Data,
  salt: Data,
  iterations: number,
  keyBytes: number,
  algorithm: string,
) => Key

export const createHash: (algorithm: string) => Hash = crypto.createHash
export const createHmac: (algorithm: string, key: Data) => Hash = crypto.createHmac
export const pbkdf2: Pbkdf2<Promise<Buffer>> = promisify(crypto.pbkdf2)
export const pbkdf2Sync: Pbkdf2<Buffer> = crypto.pbkdf2Sync
export const timingSafeEqual: (a: Uint8Array, b: Uint8Array) => boolean = crypto.timingSafeEqual

/**
 * Returns secure random bytes. Tests stub Node's `random…` functions with constants, which would give all topics
 * one id. An HMAC key comes from the same generator.
 */
export const randomBytes = (length: number): Buffer =>
  length === 0 ? Buffer.alloc(0) : crypto.generateKeySync('hmac', { length: 8 * length }).export()

/** Hashes one buffer. This is faster than {@link createHash}. */
export const digestOf = (algorithm: string, data: Buffer): Buffer =>
  crypto.hash(algorithm, data, 'buffer')
