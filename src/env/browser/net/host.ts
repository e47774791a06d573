import type * as Node from '../../net/host.ts'
import { unavailable } from '../unavailable.ts'

const missing = unavailable('Measuring CPU and memory usage')

export const cpuSeconds: typeof Node.cpuSeconds = missing
export const memoryInUse: typeof Node.memoryInUse = missing
export const machineName: typeof Node.machineName = () => 'localhost'

/** A page has no DNS, so only `localhost` and IPv4 addresses resolve. */
export const addressOf: typeof Node.addressOf = async (host) => {
  if (host === 'localhost') return '127.0.0.1'
  return /^\d+(\.\d+){3}$/.test(host) ? host : undefined
}

export const isKnownHost: typeof Node.isKnownHost = async (name) =>
  (await addressOf(name)) !== undefined

export const canonicalName: typeof Node.canonicalName = async (host) =>
  (await isKnownHost(host)) ? host : undefined
