import { randomBytes } from './crypto.ts'

/** A source of randomness. It is injected so that a simulation can repeat a run from its seed. */
export interface Random {
  /** Returns an integer with 0 ≤ n < `bound`, where `bound` is below 2^48. */
  int(bound: number): number
  /** Returns a number with 0 ≤ x < 1. */
  fraction(): number
  bytes(length: number): Buffer
}

/** With 64 bits for a bound below 2^48, the bias of the remainder is negligible. */
function randomInt(bound: number): number {
  if (!Number.isInteger(bound) || bound < 1 || bound >= 2 ** 48) {
    throw new RangeError(`The bound of a random integer must be from 1 to 2^48 - 1, got ${bound}`)
  }
  return Number(randomBytes(8).readBigUInt64BE() % BigInt(bound))
}

/** The operating system's cryptographically secure generator. */
export const systemRandom: Random = {
  int: (bound) => randomInt(bound),
  fraction: () => randomInt(2 ** 47) / 2 ** 47,
  bytes: (length) => randomBytes(length),
}

/** Creates a deterministic generator (mulberry32). It is not suitable for secrets. */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0
  const next32 = (): number => {
    state = (state + 0x6d2b79f5) >>> 0
    let x = state
    x = Math.imul(x ^ (x >>> 15), x | 1)
    x ^= x + Math.imul(x ^ (x >>> 7), x | 61)
    return (x ^ (x >>> 14)) >>> 0
  }
  const fraction = (): number => next32() / 2 ** 32
  return {
    int: (bound) => Math.floor(fraction() * bound),
    fraction,
    bytes: (length) => {
      const out = Buffer.allocUnsafe(length)
      for (let i = 0; i < length; i++) out[i] = next32() & 0xff
      return out
    },
  }
}

/**
 * Returns a version 4 UUID in Kafka's text form: 22 base64url characters. Like Kafka's `Uuid.randomUuid`, it never
 * starts with a dash, which a command line would parse as an option.
 */
export function randomUuid(random: Random): string {
  for (;;) {
    const bytes = random.bytes(16)
    bytes[6] = (bytes[6]! & 0x0f) | 0x40
    bytes[8] = (bytes[8]! & 0x3f) | 0x80
    const text = bytes.toString('base64url')
    if (!text.startsWith('-')) return text
  }
}
