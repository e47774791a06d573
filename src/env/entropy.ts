// Secure random numbers. The first ones come from the operating system, because loading `node:crypto` takes 10 ms.
import { closeSync, openSync, readSync } from 'node:fs'
import { randomBytes, randomInt } from './crypto.js'
import { RUNTIME } from './process/runtime.js'

/** More than a start needs. */
const POOL_BYTES = 4096
const INT_BYTES = 6
const INT_RANGE = 2 ** (8 * INT_BYTES)

let pool: Buffer = Buffer.alloc(0)

/** Reads the first random bytes. Only the command calls this, because a test's mocks of `fs` would notice it. */
export function fillEntropyPool(): void {
  pool = readPool()
}

function readPool(): Buffer {
  const none = Buffer.alloc(0)
  // On Windows, any user could create this path. Deno would ask for a permission.
  if (process.platform === 'win32' || RUNTIME !== 'Node') return none
  try {
    const bytes = Buffer.alloc(POOL_BYTES)
    const descriptor = openSync('/dev/urandom', 'r')
    try {
      return readSync(descriptor, bytes) === POOL_BYTES ? bytes : none
    } finally {
      closeSync(descriptor)
    }
  } catch {
    return none
  }
}

/** Removes bytes from the pool, or returns undefined if it has too few. */
function take(length: number): Buffer | undefined {
  if (length > pool.length) return undefined
  const bytes = Buffer.alloc(length)
  pool.copy(bytes)
  pool = pool.subarray(length)
  return bytes
}

export const secureBytes = (length: number): Buffer => take(length) ?? randomBytes(length)

/** Returns an integer with 0 ≤ n < `bound`, where `bound` is below 2^48. */
export function secureInt(bound: number): number {
  const isValid = Number.isInteger(bound) && bound > 0 && bound < INT_RANGE
  const value = isValid ? take(INT_BYTES)?.readUIntBE(0, INT_BYTES) : undefined
  // The values above the last multiple of the bound would favour small results.
  const isUsable = value !== undefined && value < INT_RANGE - (INT_RANGE % bound)
  return isUsable ? value % bound : randomInt(bound)
}
