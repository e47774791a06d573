import { dequal } from 'dequal'
import type * as Node from '../values.ts'

const strictDecoder = new TextDecoder('utf-8', { fatal: true })

export const isUtf8: typeof Node.isUtf8 = (bytes) => {
  try {
    strictDecoder.decode(bytes)
    return true
  } catch {
    return false
  }
}

export const isDeepStrictEqual: typeof Node.isDeepStrictEqual = dequal
