// Finds this user's running brokers by their address, console or project.

import type { NetworkAddress } from '../../env/net/network.js'
import type { Environment } from '../parsing/environment.js'
import { BrokerRecord } from './broker-record.js'

export const LOOPBACK_HOSTS: readonly string[] = ['localhost', '127.0.0.1', '::1']
const WILDCARD_HOSTS: readonly string[] = ['0.0.0.0', '::']

/** Tests whether a connection to one of its ports on this host reaches a broker. */
export function listensOn({ state }: BrokerRecord, host: string): boolean {
  const { host: bound = 'localhost' } = state
  if (bound === host) return true
  return LOOPBACK_HOSTS.includes(host) && [...LOOPBACK_HOSTS, ...WILDCARD_HOSTS].includes(bound)
}

/** Returns the broker at the first address that has one. A loopback address also finds a broker with `--host`. */
export async function findBrokerAt(
  addresses: readonly NetworkAddress[],
  environment: Environment,
): Promise<BrokerRecord | undefined> {
  for (const { host, port } of addresses) {
    const onPort = await BrokerRecord.running(environment, (each) =>
      each.clientPorts.includes(port),
    )
    const exact = onPort.find((each) => listensOn(each, host))
    const found = exact ?? (LOOPBACK_HOSTS.includes(host) ? onPort[0] : undefined)
    if (found !== undefined) return found
  }
  return undefined
}

/** @param url a console's URL without its token */
export async function findBrokerByConsole(
  url: string,
  environment: Environment,
): Promise<BrokerRecord | undefined> {
  const wanted = url.replace('//localhost:', '//127.0.0.1:')
  const [found] = await BrokerRecord.running(
    environment,
    ({ state }) => state.consoleUrl?.split('?')[0] === wanted,
  )
  return found
}

/** Returns a project's broker. Of several, it prefers the one that was started without flags, and then the oldest. */
export async function findProjectBroker(
  directory: string,
  environment: Environment,
): Promise<BrokerRecord | undefined> {
  const all = await BrokerRecord.running(
    environment,
    ({ state }) => state.project?.directory === directory,
  )
  return all.find(({ state }) => !state.project!.hasFlags) ?? all.at(-1)
}
