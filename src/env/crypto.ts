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

/** The number of random bytes that are generated at once, because each call of the generator is slow. */
const POOL_BYTES = 8 * 1024
let pool: Buffer = Buffer.alloc(0)
let usedBytes = 0

/**
 * Tests stub Node's `random…` functions with constants, which would give all topics one id. An HMAC key comes from
 * the same generator.
 */
const generate = (length: number): Buffer =>
  crypto.generateKeySync('hmac', { length: 8 * length }).export()

/** Returns secure random bytes. They can be a secret, so they get their own memory, and are erased from the pool. */
export function randomBytes(length: number): Buffer {
  if (length > POOL_BYTES) return generate(length)
  if (usedBytes + length > pool.length) {
    pool = generate(POOL_BYTES)
    usedBytes = 0
  }
  const bytes = Buffer.alloc(length)
  for (let i = 0; i < length; i++) {
    bytes[i] = pool[usedBytes]!
    pool[usedBytes++] = 0
  }
  return bytes
}

/** Hashes one buffer. This is faster than {@link createHash}. */
export const digestOf = (algorithm: string, data: Buffer): Buffer =>
  crypto.hash(algorithm, data, 'buffer')
