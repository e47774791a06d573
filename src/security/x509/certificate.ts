import { createHash } from '../../env/crypto.ts'
import { type KeyObject, sign } from '../../env/keys.ts'
import {
  bits,
  bool,
  type DerValue,
  decode,
  encode,
  integer,
  itemsOf,
  octets,
  oid,
  oidOf,
  sequence,
  set,
  tagged,
  time,
  utf8,
} from './der.ts'

/** A public key as SubjectPublicKeyInfo, in DER. */
export type PublicKey = Buffer

/** The signed fields of a certificate (RFC 5280). */
export interface CertificateContent {
  /** At least one byte; the first byte is from 1 to 127. */
  readonly serial: Buffer
  /** Built with {@link nameOf}. */
  readonly subject: DerValue
  readonly issuer: DerValue
  readonly validFromMs: number
  readonly validUntilMs: number
  readonly publicKey: PublicKey
  readonly extensions: readonly DerValue[]
}

const COMMON_NAME = '2.5.4.3'
const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2'
const VERSION_3 = 2
/** The ASN.1 class of untagged values. */
const UNIVERSAL = 0
/** Positions in the TBSCertificate, not counting the version. */
const ISSUER_AT = 2
const SUBJECT_AT = 4
const EXTENSIONS_TAG = 3

const EXTENSION = {
  subjectKeyId: '2.5.29.14',
  keyUsage: '2.5.29.15',
  subjectAltName: '2.5.29.17',
  basicConstraints: '2.5.29.19',
  authorityKeyId: '2.5.29.35',
  extendedKeyUsage: '2.5.29.37',
}
/** The keyUsage bits and the number of unused trailing bits. */
const DIGITAL_SIGNATURE = { mask: 0b1000_0000, unused: 7 }
const SIGN_CERTIFICATES_AND_LISTS = { mask: 0b0000_0110, unused: 1 }
export const SERVER_AUTH = '1.3.6.1.5.5.7.3.1'
export const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2'

const extension = (id: string, value: DerValue, critical = false): DerValue =>
  sequence(oid(id), ...(critical ? [bool(true)] : []), octets(encode(value)))

const keyUsage = ({ mask, unused }: { mask: number; unused: number }): DerValue =>
  extension(EXTENSION.keyUsage, bits(Buffer.of(mask), unused), true)

/** Computes the identifier for the subjectKeyId and authorityKeyId extensions. */
function keyId(key: PublicKey): Buffer {
  const [, point] = itemsOf(decode(key))
  return createHash('sha1').update(encode(point!)).digest()
}

/** Returns the extensions of a CA that signs only end-entity certificates. */
export const authorityExtensions = (key: PublicKey): DerValue[] => [
  extension(EXTENSION.basicConstraints, sequence(bool(true), integer(0)), true),
  keyUsage(SIGN_CERTIFICATES_AND_LISTS),
  extension(EXTENSION.subjectKeyId, octets(keyId(key))),
]

/**
 * Returns the extensions of an end-entity certificate.
 * @param purposes {@link SERVER_AUTH} and {@link CLIENT_AUTH}
 * @param names built with {@link hostName} and {@link ipAddress}
 */
export const endEntityExtensions = (
  key: PublicKey,
  authority: PublicKey,
  purposes: readonly string[],
  names: readonly DerValue[],
): DerValue[] => [
  extension(EXTENSION.basicConstraints, sequence(), true),
  keyUsage(DIGITAL_SIGNATURE),
  extension(EXTENSION.extendedKeyUsage, sequence(...purposes.map(oid))),
  extension(EXTENSION.subjectKeyId, octets(keyId(key))),
  extension(EXTENSION.authorityKeyId, sequence(tagged(0, keyId(authority)))),
  ...(names.length > 0 ? [extension(EXTENSION.subjectAltName, sequence(...names))] : []),
]

export const hostName = (name: string): DerValue => tagged(2, Buffer.from(name))
/** @param bytes 4 or 16 bytes */
export const ipAddress = (bytes: Buffer): DerValue => tagged(7, bytes)

export const nameOf = (commonName: string): DerValue =>
  sequence(set(sequence(oid(COMMON_NAME), utf8(commonName))))

/** Returns a certificate's subject, exactly as it must appear as the issuer of the certificates it signs. */
export const subjectOf = (certificate: Buffer): DerValue => signedOf(certificate)[SUBJECT_AT]!

export const issuerOf = (certificate: Buffer): DerValue => signedOf(certificate)[ISSUER_AT]!

/**
 * Returns the OIDs in a certificate's extendedKeyUsage extension, or undefined if it has none. Runtimes
 * disagree on which extension `X509Certificate.keyUsage` describes.
 */
export function extendedKeyUsageOf(certificate: Buffer): string[] | undefined {
  const extensions = signedOf(certificate).find(
    ({ tagClass, type }) => tagClass !== UNIVERSAL && type === EXTENSIONS_TAG,
  )
  const found = (extensions ? itemsOf(itemsOf(extensions)[0]!) : [])
    .map(itemsOf)
    .find(([id]) => oidOf(id!) === EXTENSION.extendedKeyUsage)
  return found && itemsOf(decode(Buffer.from(found.at(-1)!.value as string, 'latin1'))).map(oidOf)
}

/** Returns the signed fields after the version. Version 1 certificates (`openssl x509 -req`) omit that field. */
function signedOf(certificate: Buffer): readonly DerValue[] {
  const [signed] = itemsOf(decode(certificate))
  const [first, ...rest] = itemsOf(signed!)
  return first!.tagClass === UNIVERSAL ? [first!, ...rest] : rest
}

/**
 * @param key the issuer's EC private key
 * @returns the certificate in DER format
 */
export function signCertificate(content: CertificateContent, key: KeyObject): Buffer {
  const algorithm = sequence(oid(ECDSA_WITH_SHA256))
  const signed = sequence(
    tagged(0, [integer(VERSION_3)]),
    integer(content.serial),
    algorithm,
    content.issuer,
    sequence(time(content.validFromMs), time(content.validUntilMs)),
    content.subject,
    decode(content.publicKey),
    tagged(EXTENSIONS_TAG, [sequence(...content.extensions)]),
  )
  return encode(sequence(signed, algorithm, bits(sign('sha256', encode(signed), key))))
}
