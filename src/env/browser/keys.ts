import type * as Node from '../keys.ts'
import { unavailable } from './unavailable.ts'

const missing = unavailable('TLS')

export const createDecipheriv: typeof Node.createDecipheriv = missing
export const createPrivateKey: typeof Node.createPrivateKey = missing
export const generateKeyPairSync: typeof Node.generateKeyPairSync = missing
export const noRenegotiation: typeof Node.noRenegotiation = missing
export const sign: typeof Node.sign = missing
export const X509Certificate: typeof Node.X509Certificate = missing
