/**
 * The JSON form of an Avro value. Unsafe integers, NaN and the infinities are strings. Bytes are
 * strings of the characters 0 to 255, as in Avro's JSON encoding. Decimals and UUIDs are
 * text. Union values have no type wrapper.
 */
export type PlainValue =
  | null
  | boolean
  | number
  | string
  | PlainValue[]
  | { [property: string]: PlainValue }

export const plainInteger = (value: bigint): number | string =>
  Number.isSafeInteger(Number(value)) ? Number(value) : String(value)

export const plainDouble = (value: number): number | string =>
  Number.isFinite(value) ? value : String(value)
