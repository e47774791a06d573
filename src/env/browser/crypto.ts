import { hmac } from '@noble/hashes/hmac.js'
import { md5, sha1 } from '@noble/hashes/legacy.js'
import { pbkdf2 as derive } from '@noble/hashes/pbkdf2.js'
import { sha256, sha512 } from '@noble/hashes/sha2.js'
import type { CHash } from '@noble/hashes/utils.js'
import type * as Node from '../crypto.ts'
import { unavailable } from './unavailable.ts'

const ALGORITHMS: Readonly<Record<string, CHash>> = { md5, sha1, sha256, sha512 }
/** The limit of one `getRandomValues` call. */
const MAX_RANDOM_BYTES = 65_536

const algorithm = (name: string): CHash => ALGORITHMS[name] ?? unavailable(`The hash ${name}`)()
const bytesOf = (data: string | Uint8Array) => (typeof data === 'string' ? Buffer.from(data) : data)

class Hash implements Node.Hash {
  private readonly state: { update(data: Uint8Array): unknown; digest(): Uint8Array }

  constructor(state: { update(data: Uint8Array): unknown; digest(): Uint8Array }) {
    this.state = state
  }

  update(data: string | Uint8Array): this {
    this.state.update(bytesOf(data))
    return this
  }

  digest(): Buffer
  digest(encoding: BufferEncoding): string
  digest(encoding?: BufferEncoding): Buffer | string {
    const bytes = Buffer.from(this.state.digest())
    return encoding === undefined ? bytes : bytes.toString(encoding)
  }
}

export const createHash: typeof Node.createHash = (name) => new Hash(algorithm(name).create())

export const createHmac: typeof Node.createHmac = (name, key) =>
  new Hash(hmac.create(algorithm(name), bytesOf(key)))

export const digestOf: typeof Node.digestOf = (name, data) => createHash(name).update(data).digest()

export const pbkdf2Sync: typeof Node.pbkdf2Sync = (password, salt, iterations, keyBytes, name) =>
  Buffer.from(derive(algorithm(name), password, salt, { c: iterations, dkLen: keyBytes }))

export const pbkdf2: typeof Node.pbkdf2 = async (...input) => pbkdf2Sync(...input)

export const timingSafeEqual: typeof Node.timingSafeEqual = (a, b) =>
  a.reduce((difference, byte, at) => difference | (byte ^ b[at]!), a.length ^ b.length) === 0

export const randomBytes: typeof Node.randomBytes = (length) => {
  const bytes = Buffer.alloc(length)
  for (let at = 0; at < length; at += MAX_RANDOM_BYTES) {
    crypto.getRandomValues(bytes.subarray(at, at + MAX_RANDOM_BYTES))
  }
  return bytes
}
