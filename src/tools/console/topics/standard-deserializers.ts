/** The deserializers of `org.apache.kafka.common.serialization` for numbers and UUIDs. */
export const DESERIALIZERS = ['Short', 'Integer', 'Long', 'Float', 'Double', 'UUID'] as const
export type Deserializer = (typeof DESERIALIZERS)[number]

export interface Deserializers {
  readonly key?: Deserializer | undefined
  readonly value?: Deserializer | undefined
}

type Result = { readonly json: string } | { readonly problem: string }

/** The size in bytes and the reader of each number type. */
const NUMBERS = {
  Short: [2, (bytes) => bytes.readInt16BE()],
  Integer: [4, (bytes) => bytes.readInt32BE()],
  Long: [8, (bytes) => bytes.readBigInt64BE()],
  Float: [4, (bytes) => shortestFloat(bytes.readFloatBE())],
  Double: [8, (bytes) => bytes.readDoubleBE()],
} satisfies Record<string, [number, (bytes: Buffer) => number | bigint]>

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i
const MAX_FLOAT_DIGITS = 9

export function deserializeStandard(deserializer: Deserializer, bytes: Buffer): Result {
  if (deserializer === 'UUID') return deserializeUuid(bytes)
  const [size, read] = NUMBERS[deserializer]
  if (bytes.length !== size) return { problem: `expected ${size} bytes, got ${bytes.length}` }
  const number = read(bytes)
  if (Object.is(number, -0)) return { json: '-0.0' }
  return { json: Number.isFinite(Number(number)) ? `${number}` : `"${number}"` }
}

/** Kafka's UUIDSerializer writes text. Other serializers write the 16 bytes. */
function deserializeUuid(bytes: Buffer): Result {
  const text =
    bytes.length === 16
      ? bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
      : bytes.toString('latin1')
  return UUID.test(text)
    ? { json: `"${text}"` }
    : { problem: 'expected a UUID as text or as 16 bytes' }
}

/** Rounds to the fewest digits that identify a 32-bit float: 0.1 instead of 0.10000000149011612. */
function shortestFloat(float: number): number {
  for (let digits = 1; digits <= MAX_FLOAT_DIGITS; digits++) {
    const rounded = Number(float.toPrecision(digits))
    if (Object.is(Math.fround(rounded), float)) return rounded
  }
  return float
}
