import { createHash, timingSafeEqual } from './crypto.ts'

const digest = (secret: string | Buffer): Buffer => createHash('sha256').update(secret).digest()

/** Compares in a time that says nothing of either. */
export const isSameSecret = (a: string | Buffer, b: string | Buffer): boolean =>
  timingSafeEqual(digest(a), digest(b))
