import type * as Node from '../../net/tls.ts'
import { unavailable } from '../unavailable.ts'

const missing = unavailable('TLS')

export const createSecureContext: typeof Node.createSecureContext = missing
export const DEFAULT_CIPHERS: typeof Node.DEFAULT_CIPHERS = ''
export const rootCertificates: typeof Node.rootCertificates = []
export const systemCertificates: typeof Node.systemCertificates = missing
