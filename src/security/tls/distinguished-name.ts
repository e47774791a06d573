import asn1 from 'node-forge/lib/asn1.js'
import { subjectOf } from '../x509/certificate.ts'
import { type DerValue, encode, itemsOf } from '../x509/der.ts'

/** The attributes that RFC 2253 names. All others are written as OIDs. */
const NAMES: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
}
const { Type } = asn1
const TELETEX_STRING = 20
const GENERAL_STRING = 27
const TEXT: ReadonlySet<number> = new Set([
  Type.UTF8,
  Type.PRINTABLESTRING,
  TELETEX_STRING,
  Type.IA5STRING,
  GENERAL_STRING,
  Type.BMPSTRING,
])

/**
 * Formats a name per RFC 2253 like Java's `X500Principal.getName`, which Kafka uses as the certificate's
 * principal: `CN=alice,OU=Sales\, Europe,C=DE`.
 * @param name the ASN.1 name from a certificate
 */
export function distinguishedName(name: DerValue): string {
  return [...itemsOf(name)]
    .reverse()
    .map((rdn) => itemsOf(rdn).map(attribute).join('+'))
    .join(',')
}

function attribute(item: DerValue): string {
  const [type, value] = itemsOf(item) as [DerValue, DerValue]
  const id = asn1.derToOid(type.value as string)
  const name = NAMES[id]
  if (name === undefined || !TEXT.has(value.type)) {
    return `${name ?? id}=#${encode(value).toString('hex')}`
  }
  // Java decodes every string type as UTF-8, whatever its actual encoding.
  return `${name}=${escaped(bytesOf(value).toString('utf8'))}`
}

/** node-forge has already decoded a BMPString, so encode it again. */
const bytesOf = ({ type, value }: DerValue): Buffer =>
  type === Type.BMPSTRING
    ? Buffer.from(value as string, 'utf16le').swap16()
    : Buffer.from(value as string, 'latin1')

const escaped = (text: string): string =>
  text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    // The lookbehind matches only at the start of a run of spaces, which avoids quadratic time.
    .replace(/^[ \r]+|(?<![ \r])[ \r]+$/g, (space) => space.replace(/./gs, '\\$&'))

/** @param certificate in DER format */
export const subjectName = (certificate: Buffer): string =>
  distinguishedName(subjectOf(certificate))
