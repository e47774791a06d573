// Checks the fixed ports of a project, and names the lines that select free ones.

import { type BrokerConfig, WILDCARDS } from '../../../../../metadata/config/broker-config.ts'
import { withAdvice } from '../../../../../util/error-message.ts'
import type { BrokerRecord } from '../../../discovery/broker-record.ts'
import { DEFAULT_PORT } from '../../../discovery/default-address.ts'
import { runningBrokers } from '../../../discovery/local-brokers.ts'
import type { Environment } from '../../../parsing/environment.ts'
import { describeOtherOwner, freePortAdvice } from '../../../start/conflicts.ts'
import type { StartArguments } from '../../../start/options/arguments.ts'
import { isInUse } from '../../../start/remembered-ports.ts'

const PROBED_HOSTS: readonly (string | null)[] = [null, 'localhost', '127.0.0.1', ...WILDCARDS]

function fixedPorts(args: StartArguments, config: BrokerConfig): readonly number[] {
  const { port = DEFAULT_PORT, brokers } = args
  const clientPorts =
    brokers === undefined
      ? config.brokerListeners
          .filter(({ host }) => PROBED_HOSTS.includes(host))
          .map((each) => each.port)
      : Array.from({ length: brokers }, (_, index) => port && port + index)
  const others = [args.dockerPort, args.schemaRegistryPort, args.controlPort, args.consolePort]
  return [...clientPorts, ...others].flatMap((each) => each || [])
}

/**
 * @param running the broker that will be stopped first
 * @throws Error that names the port's owner, and the lines for the project file
 */
export async function requireFreePorts(
  args: StartArguments,
  config: BrokerConfig,
  running: BrokerRecord | undefined,
  environment: Environment,
): Promise<void> {
  const taken: number[] = []
  for (const port of fixedPorts(args, config)) {
    if (!running?.usesPort(port) && (await isInUse(port))) taken.push(port)
  }
  const [first] = taken
  if (first === undefined) return
  const [owner] = await runningBrokers(environment, (each) => each.usesPort(first))
  const problem = `port ${first} is in use${owner ? describeOtherOwner(owner) : ''}.`
  throw withAdvice(new Error(problem), ...freePortAdvice(args, taken))
}
