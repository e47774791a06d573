import asn1 from 'node-forge/lib/asn1.js'
import rc2 from 'node-forge/lib/rc2.js'
import util from 'node-forge/lib/util.js'
import { digestOf, pbkdf2Sync } from '../../../env/crypto.ts'
import { createDecipheriv } from '../../../env/keys.ts'
import { type DerValue, itemsOf } from '../../x509/der.ts'
import { KeyStoreError } from './key-store.ts'

/** A file with a higher iteration count is rejected as unreasonable. */
const MAX_ITERATIONS = 10_000_000
const PBES2 = '1.2.840.113549.1.5.13'
/** PBKDF2 hash algorithms (RFC 8018). The default is SHA-1. */
const PBKDF2_HASHES: Readonly<Record<string, string>> = {
  '1.2.840.113549.2.7': 'sha1',
  '1.2.840.113549.2.8': 'sha224',
  '1.2.840.113549.2.9': 'sha256',
  '1.2.840.113549.2.10': 'sha384',
  '1.2.840.113549.2.11': 'sha512',
}
interface Cipher {
  readonly name: string
  readonly keyBytes: number
}
const CIPHERS: Readonly<Record<string, Cipher>> = {
  '1.2.840.113549.3.7': { name: 'des-ede3-cbc', keyBytes: 24 },
  '2.16.840.1.101.3.4.1.2': { name: 'aes-128-cbc', keyBytes: 16 },
  '2.16.840.1.101.3.4.1.22': { name: 'aes-192-cbc', keyBytes: 24 },
  '2.16.840.1.101.3.4.1.42': { name: 'aes-256-cbc', keyBytes: 32 },
}
/** The ciphers defined by PKCS #12 (RFC 7292, appendix C). */
const PKCS12_CIPHERS: Readonly<Record<string, Cipher>> = {
  '1.2.840.113549.1.12.1.3': { name: 'des-ede3-cbc', keyBytes: 24 },
  '1.2.840.113549.1.12.1.5': { name: 'rc2', keyBytes: 16 },
  '1.2.840.113549.1.12.1.6': { name: 'rc2', keyBytes: 5 },
}
const BLOCK_BYTES = 8
/** The purpose byte of the PKCS #12 key derivation. */
export const KeyPurpose = { ENCRYPTION: 1, IV: 2, MAC: 3 } as const

export const oidOf = ({ value }: DerValue): string => asn1.derToOid(value as string)
export const bytesOf = ({ value }: DerValue): Buffer => Buffer.from(value as string, 'latin1')
const numberOf = (value: DerValue): number => Number(`0x${bytesOf(value).toString('hex')}`)

/** @throws KeyStoreError */
export function iterationsOf(value: DerValue): number {
  const iterations = numberOf(value)
  if (iterations >= 1 && iterations <= MAX_ITERATIONS) return iterations
  throw new KeyStoreError(`unsupported iteration count ${iterations}`)
}

/**
 * Decrypts password-protected data written by any version of keytool or openssl.
 * @param algorithm the AlgorithmIdentifier
 * @throws KeyStoreError if the password is detectably wrong
 */
export function decrypt(algorithm: DerValue, data: Buffer, password: string): Buffer {
  const [id, parameters] = itemsOf(algorithm)
  const oid = oidOf(id!)
  try {
    if (oid === PBES2) return decryptPbes2(parameters!, data, password)
    const cipher = PKCS12_CIPHERS[oid]
    if (cipher !== undefined) return decryptPkcs12(cipher, parameters!, data, password)
  } catch (cause) {
    if (cause instanceof KeyStoreError) throw cause
    throw new KeyStoreError('the password is wrong', { cause })
  }
  throw new KeyStoreError(`unsupported encryption algorithm ${oid}`)
}

/** RFC 8018, 6.2 */
function decryptPbes2(parameters: DerValue, data: Buffer, password: string): Buffer {
  const [derivation, scheme] = itemsOf(parameters)
  const [salt, iterations, ...rest] = itemsOf(itemsOf(derivation!)[1]!)
  const prf = rest.find(({ value }) => Array.isArray(value))
  const hash = prf === undefined ? 'sha1' : PBKDF2_HASHES[oidOf(itemsOf(prf)[0]!)]
  const [schemeId, iv] = itemsOf(scheme!)
  const cipher = CIPHERS[oidOf(schemeId!)]
  if (cipher === undefined || hash === undefined) {
    throw new KeyStoreError(`unsupported encryption algorithm ${oidOf(schemeId!)}`)
  }
  const count = iterationsOf(iterations!)
  const key = pbkdf2Sync(Buffer.from(password), bytesOf(salt!), count, cipher.keyBytes, hash)
  const decipher = createDecipheriv(cipher.name, key, bytesOf(iv!))
  return Buffer.concat([decipher.update(data), decipher.final()])
}

function decryptPkcs12(
  { name, keyBytes }: Cipher,
  parameters: DerValue,
  data: Buffer,
  password: string,
): Buffer {
  const [salt, iterations] = itemsOf(parameters)
  const derive = (purpose: number, bytes: number) =>
    deriveKey('sha1', password, bytesOf(salt!), iterationsOf(iterations!), purpose, bytes)
  const key = derive(KeyPurpose.ENCRYPTION, keyBytes)
  const iv = derive(KeyPurpose.IV, BLOCK_BYTES)
  if (name !== 'rc2') {
    const decipher = createDecipheriv(name, key, iv)
    return Buffer.concat([decipher.update(data), decipher.final()])
  }
  // OpenSSL 3 dropped RC2, but Java encrypted certificates with it until 2021.
  const decipher = rc2.createDecryptionCipher(key.toString('latin1'), 8 * keyBytes)
  decipher.start(iv.toString('latin1'))
  decipher.update(util.createBuffer(data.toString('latin1')))
  if (!decipher.finish()) throw new KeyStoreError('the password is wrong')
  return Buffer.from(decipher.output.getBytes(), 'latin1')
}

/** Repeats `bytes` to fill a whole number of blocks. */
function filled(bytes: Buffer, blockBytes: number): Buffer {
  return Buffer.alloc(blockBytes * Math.ceil(bytes.length / blockBytes), bytes)
}

/** Derives a key with the PKCS #12 algorithm that predates PBKDF2 (RFC 7292, appendix B). */
export function deriveKey(
  hash: string,
  password: string,
  salt: Buffer,
  iterations: number,
  purpose: number,
  bytes: number,
): Buffer {
  const blockBytes = hash === 'sha384' || hash === 'sha512' ? 128 : 64
  const text = Buffer.from(`${password}\0`, 'utf16le').swap16()
  const input = Buffer.concat([filled(salt, blockBytes), filled(text, blockBytes)])
  const diversifier = Buffer.alloc(blockBytes, purpose)
  const derived: Buffer[] = []
  for (let length = 0; length < bytes; length += derived.at(-1)!.length) {
    let digest = digestOf(hash, Buffer.concat([diversifier, input]))
    for (let i = 1; i < iterations; i++) digest = digestOf(hash, digest)
    derived.push(digest)
    addToBlocks(input, filled(digest, blockBytes).subarray(0, blockBytes))
  }
  return Buffer.concat(derived).subarray(0, bytes)
}

/** Each block becomes (block + addend + 1) modulo its size. */
function addToBlocks(blocks: Buffer, addend: Buffer): void {
  for (let start = 0; start < blocks.length; start += addend.length) {
    let carry = 1
    for (let i = addend.length - 1; i >= 0; i--) {
      carry += blocks[start + i]! + addend[i]!
      blocks[start + i] = carry & 0xff
      carry >>= 8
    }
  }
}
