import { isUtf8 } from '../../../env/values.ts'

/** Up to this length, a loop is faster than creating a view for Node's check. */
const MAX_SHORT_LENGTH = 128

export function isUtf8Range(bytes: Buffer, start: number, end: number): boolean {
  if (end - start <= MAX_SHORT_LENGTH) {
    let bits = 0
    for (let at = start; at < end; at++) bits |= bytes[at]!
    if (bits < 0x80) return true
  }
  return isUtf8(bytes.subarray(start, end))
}
