// Type checks for values from another realm. Under Jest, Node's modules and samsa run in different
// realms, so `instanceof` is false for the buffers and errors that pass between them.
import { types } from 'node:util'

export const isBytes = (value: unknown): value is Uint8Array =>
  value instanceof Uint8Array || (ArrayBuffer.isView(value) && types.isUint8Array(value))

export const isError = (value: unknown): value is Error =>
  value instanceof Error || types.isNativeError(value)

/** Matches the error that `Buffer` throws for a read past its end, among others. */
export const isRangeError = (value: unknown): value is RangeError =>
  isError(value) && value.name === 'RangeError'
