import type { Sequence } from './sequence.ts'

const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

/** Returns a version 4 UUID. Faker's method takes ten times as long. */
export function uuid(sequence: Sequence): string {
  const word = (): number => Math.floor(sequence.fraction() * 2 ** 32)
  const [a, b, c, d] = [word(), word(), word(), word()]
  const version = hex((b & 0x0fff) | 0x4000)
  const variant = hex(((c >>> 16) & 0x3fff) | 0x8000)
  return `${hex(a >>> 16)}${hex(a)}-${hex(b >>> 16)}-${version}-${variant}-${hex(c)}${hex(d >>> 16)}${hex(d)}`
}

/** Formats the lowest 16 bits. */
const hex = (bits: number): string => HEX[(bits >>> 8) & 0xff]! + HEX[bits & 0xff]!
