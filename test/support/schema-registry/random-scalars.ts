// Scalars for the tests of the decoders, with many boundaries.
import type { Random } from './json/random.ts'

const TEXTS = [
  ...['', 'a', 'A', 'B', 'ab', 'null', 'map', 'hex', 'string', 'f0', 'f1', 'NaN', '__proto__'],
  ...['0', '7', '10', '-1', '12.50', '4294967295', '9007199254740993', '2026-01-15', '10:00:00'],
  '123e4567-e89b-12d3-a456-426614174000',
]
const CHARACTERS = [...'abcdefgh 0!#[]"\\\n\t\0\x1f\x7f\x80éž\u2028\ufeff🙂']

export const times = <T>(count: number, create: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => create(index))

export const randomBytes = (random: Random, length: number): Buffer =>
  Buffer.from(times(length, () => random.below(256)))

export function randomText(random: Random): string {
  if (random.chance(0.5)) return random.pick(TEXTS)
  const alphabet = CHARACTERS.slice(0, 1 + random.below(CHARACTERS.length))
  return times(random.below(random.pick([8, 40, 200])), () => random.pick(alphabet)).join('')
}

/** Returns a signed integer with at most this number of bits. */
export function randomInteger(random: Random, bits: 32 | 64): bigint {
  const near = random.pick([
    () => 0n,
    () => 2n ** BigInt(random.below(bits)),
    () => 2n ** 53n,
    () => 10n ** BigInt(random.below(19)),
    () => randomBytes(random, 8).readBigUInt64LE() >> BigInt(random.below(64)),
  ])()
  return BigInt.asIntN(bits, random.pick([1n, -1n]) * (near + BigInt(random.below(5) - 2)))
}

export function randomDouble(random: Random): number {
  return random.pick([
    () => random.pick([0, -0, Number.NaN, Infinity, -Infinity, 1e21, 1e-6, 1e-7, 1e9, 0.001]),
    () => Number(randomInteger(random, 64)) / 10 ** random.below(12),
    () => (random.below(200_000) - 100_000) / 10 ** random.below(9),
    () => random.next() * 10 ** (random.below(14) - 5),
    () => randomBytes(random, 8).readDoubleLE(),
  ])()
}

export function floatBytes(value: number, type: 'float' | 'double'): Buffer {
  return Buffer.from((type === 'float' ? Float32Array : Float64Array).of(value).buffer)
}

/** Encodes the low 64 bits. */
export function varint(value: bigint | number): Buffer {
  const bytes: number[] = []
  let rest = BigInt.asUintN(64, BigInt(value))
  for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80)
  return Buffer.from([...bytes, Number(rest)])
}

export const zigzag = (value: bigint | number): Buffer =>
  varint((BigInt(value) << 1n) ^ (BigInt(value) >> 63n))
