import { closeSync, openSync, readSync } from 'node:fs'
import { createRequire } from 'node:module'

/** On Windows, that would be a file that anybody can make. */
const DEVICE = process.platform === 'win32' ? undefined : '/dev/urandom'

/**
 * Bytes of the system's generator, which are fit for secrets. They are read from its device where there is one:
 * to load `node:crypto` is a twentieth of a start.
 */
export function entropy(length: number, device = DEVICE): Buffer {
  const bytes = Buffer.alloc(length)
  if (device !== undefined && isFilledFrom(device, bytes)) return bytes
  const crypto = createRequire(process.execPath)('node:crypto') as typeof import('node:crypto')
  return crypto.randomFillSync(bytes)
}

function isFilledFrom(device: string, bytes: Buffer): boolean {
  try {
    const descriptor = openSync(device, 'r')
    try {
      return readSync(descriptor, bytes) === bytes.length
    } finally {
      closeSync(descriptor)
    }
  } catch {
    // A sandbox may have no devices, and a process no descriptor left.
    return false
  }
}
