/// <reference path="./node-forge.d.ts" />
import type { asn1 as types } from 'node-forge'
import asn1 from 'node-forge/lib/asn1.js'

/** An ASN.1 value in a certificate or keystore. */
export type DerValue = types.Asn1

const { Class, Type } = asn1
/** UTCTime has a two-digit year and cannot represent dates from 2050 on. */
const GENERALIZED_TIME_FROM = Date.UTC(2050, 0)

const simple = (type: types.Type, bytes: string): DerValue =>
  asn1.create(Class.UNIVERSAL, type, false, bytes)
const list = (type: types.Type, items: DerValue[]): DerValue =>
  asn1.create(Class.UNIVERSAL, type, true, items)

export const sequence = (...items: DerValue[]): DerValue => list(Type.SEQUENCE, items)
export const set = (...items: DerValue[]): DerValue => list(Type.SET, items)
export const oid = (dotted: string): DerValue => simple(Type.OID, asn1.oidToDer(dotted).getBytes())
export const bool = (value: boolean): DerValue => simple(Type.BOOLEAN, value ? '\xff' : '\0')
export const octets = (bytes: Buffer): DerValue =>
  simple(Type.OCTETSTRING, bytes.toString('latin1'))
export const utf8 = (text: string): DerValue =>
  simple(Type.UTF8, Buffer.from(text).toString('latin1'))
export const nullValue = (): DerValue => simple(Type.NULL, '')

/** @param value an integer, or the bytes of a non-negative integer */
export const integer = (value: number | Buffer): DerValue =>
  simple(
    Type.INTEGER,
    typeof value === 'number' ? asn1.integerToDer(value).getBytes() : value.toString('latin1'),
  )

/** @param unusedBits the number of unused bits at the end of the last byte */
export const bits = (bytes: Buffer, unusedBits = 0): DerValue =>
  simple(Type.BITSTRING, String.fromCharCode(unusedBits) + bytes.toString('latin1'))

/** Creates a BMPString. node-forge encodes each character as two bytes. */
export const bmp = (text: string): DerValue => simple(Type.BMPSTRING, text)

export function time(ms: number): DerValue {
  const date = new Date(ms)
  return ms < GENERALIZED_TIME_FROM
    ? simple(Type.UTCTIME, asn1.dateToUtcTime(date))
    : simple(Type.GENERALIZEDTIME, asn1.dateToGeneralizedTime(date))
}

/** Creates a context-specific value: primitive for bytes, constructed for a list of values. */
export const tagged = (tag: number, content: Buffer | DerValue[]): DerValue =>
  Buffer.isBuffer(content)
    ? asn1.create(Class.CONTEXT_SPECIFIC, tag, false, content.toString('latin1'))
    : asn1.create(Class.CONTEXT_SPECIFIC, tag, true, content)

export const encode = (value: DerValue): Buffer =>
  Buffer.from(asn1.toDer(value).getBytes(), 'latin1')

/** @throws Error if the input is not DER */
export const decode = (bytes: Buffer): DerValue => asn1.fromDer(bytes.toString('latin1'))

/** Returns the elements of a sequence or set. */
export const itemsOf = ({ value }: DerValue): readonly DerValue[] =>
  Array.isArray(value) ? value : []

/** Returns an object identifier in dotted form. */
export const oidOf = ({ value }: DerValue): string => asn1.derToOid(value as string)
