import { entropy } from './entropy.js'

/** A source of randomness, so that a simulation can repeat a run from its seed. */
export interface Random {
  /** A whole number, 0 ≤ n < `bound`; `bound` at most 2^48 - 1. */
  int(bound: number): number
  /** A fraction, 0 ≤ x < 1. */
  fraction(): number
  bytes(length: number): Buffer
}

/** So much is drawn at once: to ask for 16 bytes takes as long. */
const DRAWN_BYTES = 4096
let drawn: Buffer = Buffer.alloc(0)

/** Bytes that nobody else has had or will get. */
function drawBytes(length: number): Buffer {
  if (length > DRAWN_BYTES / 8) return entropy(length)
  if (length > drawn.length) drawn = entropy(DRAWN_BYTES)
  const bytes = drawn.subarray(0, length)
  drawn = drawn.subarray(length)
  return bytes
}

const INT_BYTES = 6
const INTS = 2 ** (8 * INT_BYTES)

/** @throws RangeError for a bound that {@link Random.int} doesn't take */
function drawInt(bound: number): number {
  if (!Number.isInteger(bound) || bound < 1 || bound >= INTS) {
    throw new RangeError(`no whole number can be drawn below ${bound}`)
  }
  // What is past the last multiple would make small numbers more likely.
  const limit = INTS - (INTS % bound)
  for (;;) {
    const int = drawBytes(INT_BYTES).readUIntBE(0, INT_BYTES)
    if (int < limit) return int % bound
  }
}

/** The machine's cryptographic randomness. */
export const systemRandom: Random = {
  int: drawInt,
  fraction: () => drawInt(2 ** 47) / 2 ** 47,
  bytes: drawBytes,
}

/** The same numbers for the same seed (mulberry32); not for secrets. */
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
 * A random (version 4) UUID in Kafka's text form: 22 characters of base64url. Like Kafka's
 * `Uuid.randomUuid` it never begins with a dash, which command lines would take for an option.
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
