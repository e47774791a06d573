// Describes the broker that a test with a fixed address would reach instead of its own.

import { type BrokerRecord, localAddressOf } from '../discovery/broker-record.ts'
import { DEFAULT_PORT } from '../discovery/default-address.ts'
import { findProjectBroker, runningBrokers } from '../discovery/local-brokers.ts'
import { ownerOf } from '../discovery/ownership.ts'
import { findProject } from '../discovery/project-discovery.ts'
import type { Environment } from '../parsing/environment.ts'

/** Returns the project's running broker, and one at the default port that stores its data. */
export async function findOtherBrokers(environment: Environment): Promise<readonly BrokerRecord[]> {
  const project = findProject()
  const own = project && (await findProjectBroker(project, environment))
  const atDefault = await runningBrokers(
    environment,
    ({ state, clientPorts, directory }) =>
      clientPorts.includes(DEFAULT_PORT) &&
      state.directories !== null &&
      state.pid !== process.pid &&
      directory !== own?.directory,
  )
  return own === undefined ? atDefault : [own, ...atDefault]
}

const nameOf = ({ state }: BrokerRecord): string =>
  `${localAddressOf(state)}, the broker of ${ownerOf(state)!.text}`

export const describeOtherBroker = (broker: BrokerRecord): string =>
  `a client with a fixed address can reach ${nameOf(broker)}, and change its data. The command's own broker is in KAFKA_BOOTSTRAP_SERVERS`

/** Returns a clause for the warning that no client has connected. */
export function fixedAddressAdvice(others: readonly BrokerRecord[]): string {
  if (others.length === 0) return 'if its address is fixed, pass --port N'
  const port = others.length === 1 ? others[0]!.clientPorts[0] : 'N'
  const stop = others.every(({ state }) => state.isBackground)
    ? `Run samsa stop ${port}`
    : 'Stop that broker'
  return `if its address is fixed, it may have used ${others.map(nameOf).join(', or ')}. ${stop}, and pass --port ${port}`
}
