import { createHash, timingSafeEqual } from '../../../env/crypto.ts'
import { createPrivateKey, type KeyObject } from '../../../env/keys.ts'
import { decode, itemsOf } from '../../x509/der.ts'
import { type KeyEntry, type KeyStore, KeyStoreError, type TrustedEntry } from './key-store.ts'
import { bytesOf, oidOf } from './password-encryption.ts'

/** The magic number of a JKS file (`sun.security.provider.JavaKeyStore`). */
export const JKS_MAGIC = 0xfeedfeed
/** Hashed into the file's digest together with the password. */
const WHITENER = 'Mighty Aphrodite'
const DIGEST_BYTES = 20
const SALT_BYTES = 20
const DATE_BYTES = 8
const ENTRY = { key: 1, trusted: 2 }
const KEY_PROTECTION = '1.3.6.1.4.1.42.2.17.1.1'

const digest = (...parts: Buffer[]): Buffer => {
  const hash = createHash('sha1')
  for (const part of parts) hash.update(part)
  return hash.digest()
}
const wide = (password: string): Buffer => Buffer.from(password, 'utf16le').swap16()

/** A sequential reader, like Java's `DataInputStream`. */
class DataInput {
  #at = 0
  private readonly bytes: Buffer

  constructor(bytes: Buffer) {
    this.bytes = bytes
  }

  int(): number {
    return this.take(4).readUInt32BE()
  }

  text(): string {
    return this.take(this.take(2).readUInt16BE()).toString('utf8')
  }

  take(length: number): Buffer {
    this.#at += length
    if (this.#at > this.bytes.length) throw new KeyStoreError('the file is corrupt')
    return this.bytes.subarray(this.#at - length, this.#at)
  }
}

/**
 * Reads a JKS file, keytool's default format before Java 9.
 * @param password if undefined, the integrity check is skipped
 * @param keyPassword the password of the private keys
 * @throws KeyStoreError
 */
export function readJks(
  bytes: Buffer,
  password: string | undefined,
  keyPassword: string | undefined,
): KeyStore {
  const content = bytes.subarray(0, -DIGEST_BYTES)
  if (password !== undefined) {
    const expected = digest(wide(password), Buffer.from(WHITENER), content)
    if (!expected.equals(bytes.subarray(content.length))) {
      throw new KeyStoreError('the password is wrong, or the file is corrupt')
    }
  }
  const input = new DataInput(content)
  input.int()
  const version = input.int()
  const certificate = (): Buffer => {
    if (version > 1) input.text()
    return input.take(input.int())
  }
  const keys: KeyEntry[] = []
  const trusted: TrustedEntry[] = []
  for (let left = input.int(); left > 0; left--) {
    const type = input.int()
    const alias = input.text()
    input.take(DATE_BYTES)
    if (type === ENTRY.trusted) {
      trusted.push({ alias, certificate: certificate() })
      continue
    }
    if (type !== ENTRY.key) throw new KeyStoreError('the file is corrupt')
    const protectedKey = input.take(input.int())
    const chain = Array.from({ length: input.int() }, certificate)
    keys.push({ alias, key: () => keyOf(protectedKey, keyPassword ?? ''), chain })
  }
  return { keys, trusted }
}

/** Decrypts a key protected by `sun.security.provider.KeyProtector`. */
function keyOf(info: Buffer, password: string): KeyObject {
  const [algorithm, data] = itemsOf(decode(info))
  const oid = oidOf(itemsOf(algorithm!)[0]!)
  if (oid !== KEY_PROTECTION) {
    throw new KeyStoreError(`unsupported key encryption algorithm ${oid}`)
  }
  const bytes = bytesOf(data!)
  const key = bytes.subarray(SALT_BYTES, -DIGEST_BYTES)
  const secret = wide(password)
  let pad = bytes.subarray(0, SALT_BYTES)
  const plain = Buffer.alloc(key.length)
  for (let i = 0; i < key.length; i++) {
    if (i % DIGEST_BYTES === 0) pad = digest(secret, pad)
    plain[i] = key[i]! ^ pad[i % DIGEST_BYTES]!
  }
  if (!timingSafeEqual(digest(secret, plain), bytes.subarray(-DIGEST_BYTES))) {
    throw new KeyStoreError('the key password is wrong (ssl.key.password)')
  }
  return createPrivateKey({ key: plain, format: 'der', type: 'pkcs8' })
}
