import asn1 from 'node-forge/lib/asn1.js'
import { createHmac, timingSafeEqual } from '../../../env/crypto.ts'
import { createPrivateKey, type KeyObject } from '../../../env/keys.ts'
import { issuerOf, subjectOf } from '../../x509/certificate.ts'
import { type DerValue, decode, encode, itemsOf } from '../../x509/der.ts'
import { type KeyEntry, type KeyStore, KeyStoreError, type TrustedEntry } from './key-store.ts'
import {
  bytesOf,
  decrypt,
  deriveKey,
  iterationsOf,
  KeyPurpose,
  oidOf,
} from './password-encryption.ts'

export const DATA = '1.2.840.113549.1.7.1'
const ENCRYPTED_DATA = '1.2.840.113549.1.7.6'
const ENCRYPTED_KEY = '1.2.840.113549.1.12.10.1.2'
export const CERTIFICATE = '1.2.840.113549.1.12.10.1.3'
export const FRIENDLY_NAME = '1.2.840.113549.1.9.20'
const LOCAL_KEY_ID = '1.2.840.113549.1.9.21'
/** A Java-specific attribute. Without it, a certificate that has no key is not trusted. */
export const TRUSTED_KEY_USAGE = '2.16.840.1.113894.746875.1.1'
const MAC_HASHES: Readonly<Record<string, string>> = {
  '1.3.14.3.2.26': 'sha1',
  '2.16.840.1.101.3.4.2.4': 'sha224',
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
}

interface Bag {
  readonly type: string
  readonly content: DerValue
  readonly alias: string
  /** Links a key to its certificate. */
  readonly keyId: string
  readonly isTrusted: boolean
}

/**
 * Reads a PKCS #12 file (RFC 7292) and returns the same entries as Java.
 * @param password if undefined, only unencrypted entries are read and the integrity check is skipped
 * @param keyPassword the password of the private keys
 * @throws KeyStoreError
 */
export function readPkcs12(
  bytes: Buffer,
  password: string | undefined,
  keyPassword: string | undefined,
): KeyStore {
  const [, authSafe, mac] = itemsOf(parse(bytes))
  const content = contentOf(authSafe!)
  if (password !== undefined && mac !== undefined) requireMac(mac, content, password)
  const bags = itemsOf(parse(content)).flatMap((safe) => bagsOf(safe, password))
  const certificates = bags.filter(({ type }) => type === CERTIFICATE).map(certificateOf)
  return {
    keys: bags
      .filter(({ type }) => type === ENCRYPTED_KEY)
      .flatMap((bag): KeyEntry[] => {
        const own = certificates.find(({ keyId }) => keyId === bag.keyId)
        if (own === undefined) return []
        const key = () => keyOf(bag.content, keyPassword ?? '')
        return [{ alias: bag.alias, key, chain: chainOf(own.certificate, certificates) }]
      }),
    trusted: certificates.filter(({ isTrusted, keyId }) => isTrusted && keyId === ''),
  }
}

function parse(bytes: Buffer): DerValue {
  try {
    return decode(bytes)
  } catch (cause) {
    throw new KeyStoreError('the file is corrupt or not in PKCS #12 format', { cause })
  }
}

/** Returns the data of a ContentInfo. */
function contentOf(info: DerValue): Buffer {
  const [type, content] = itemsOf(info)
  if (oidOf(type!) !== DATA) throw new KeyStoreError('signed PKCS #12 files are not supported')
  return octetsOf(itemsOf(content!)[0]!)
}

/** Some programs split an octet string into chunks. */
const octetsOf = (value: DerValue): Buffer =>
  Array.isArray(value.value) ? Buffer.concat(value.value.map(octetsOf)) : bytesOf(value)

function requireMac(mac: DerValue, content: Buffer, password: string): void {
  const [info, salt, iterations] = itemsOf(mac)
  const [algorithm, expected] = itemsOf(info!)
  const oid = oidOf(itemsOf(algorithm!)[0]!)
  const hash = MAC_HASHES[oid]
  if (hash === undefined) {
    throw new KeyStoreError(`unsupported MAC algorithm ${oid}`)
  }
  const wanted = bytesOf(expected!)
  const count = iterations === undefined ? 1 : iterationsOf(iterations)
  const key = deriveKey(hash, password, bytesOf(salt!), count, KeyPurpose.MAC, wanted.length)
  const found = createHmac(hash, key).update(content).digest()
  if (found.length === wanted.length && timingSafeEqual(found, wanted)) return
  throw new KeyStoreError('the password is wrong')
}

function bagsOf(safe: DerValue, password: string | undefined): Bag[] {
  const [type, content] = itemsOf(safe)
  if (oidOf(type!) !== ENCRYPTED_DATA) return itemsOf(parse(contentOf(safe))).map(bagOf)
  if (password === undefined) return []
  const [, encrypted] = itemsOf(itemsOf(content!)[0]!)
  const [, algorithm, data] = itemsOf(encrypted!)
  return itemsOf(parse(decrypt(algorithm!, octetsOf(data!), password))).map(bagOf)
}

function bagOf(bag: DerValue): Bag {
  const [type, content, attributes] = itemsOf(bag)
  const values = new Map(
    itemsOf(attributes ?? bag)
      .filter(({ type: tag }) => attributes !== undefined && tag === asn1.Type.SEQUENCE)
      .map((attribute) => {
        const [id, set] = itemsOf(attribute)
        return [oidOf(id!), itemsOf(set!)[0]] as const
      }),
  )
  const keyId = values.get(LOCAL_KEY_ID)
  return {
    type: oidOf(type!),
    content: itemsOf(content!)[0]!,
    // Java compares and displays aliases in lower case.
    alias: ((values.get(FRIENDLY_NAME)?.value as string) ?? '').toLowerCase(),
    keyId: keyId === undefined ? '' : bytesOf(keyId).toString('hex'),
    isTrusted: values.has(TRUSTED_KEY_USAGE),
  }
}

interface Certificate extends TrustedEntry {
  readonly keyId: string
  readonly isTrusted: boolean
}

const certificateOf = ({ alias, keyId, isTrusted, content }: Bag): Certificate => ({
  alias,
  keyId,
  isTrusted,
  certificate: octetsOf(itemsOf(itemsOf(content)[1]!)[0]!),
})

/** Builds a certificate chain. Issuers can appear anywhere in the file. */
function chainOf(own: Buffer, certificates: readonly TrustedEntry[]): Buffer[] {
  const chain = [own]
  const text = (name: DerValue) => encode(name).toString('latin1')
  const bySubject = new Map(
    certificates.map(({ certificate }) => [text(subjectOf(certificate)), certificate]),
  )
  for (;;) {
    const issuer = bySubject.get(text(issuerOf(chain.at(-1)!)))
    if (issuer === undefined || chain.includes(issuer)) return chain
    chain.push(issuer)
  }
}

/** @param content an EncryptedPrivateKeyInfo (RFC 5958) */
export function keyOf(content: DerValue, password: string): KeyObject {
  const [algorithm, data] = itemsOf(content)
  const key = decrypt(algorithm!, bytesOf(data!), password)
  try {
    return createPrivateKey({ key, format: 'der', type: 'pkcs8' })
  } catch (cause) {
    throw new KeyStoreError('the key password is wrong', { cause })
  }
}
