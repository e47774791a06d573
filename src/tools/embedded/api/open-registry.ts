import type { BrokerServer } from '../../../node/broker-server.ts'
import { NotRunningError } from '../../diagnostics/local-broker.ts'
import type { RegistryReach, RegistryServer } from '../../schema-registry/http/registry-server.ts'
import type { BrokerNode } from '../nodes/broker-node.ts'
import type { Instruments } from '../nodes/instruments.ts'
import type { BrokerOptions } from '../options/start-options.ts'

interface RegistryParts {
  readonly instruments: Instruments
  readonly nodes: readonly BrokerNode[]
}

/**
 * Opens the schema registry's port if the options enable it. Otherwise its code is not loaded.
 * @throws Error with a user-facing message
 */
export async function openRegistry(
  { schemaRegistry }: BrokerOptions,
  parts: RegistryParts,
  reach: RegistryReach,
): Promise<RegistryServer | undefined> {
  if (schemaRegistry === undefined || schemaRegistry === false) return undefined
  const { RegistryServer } = await import('../../schema-registry/http/registry-server.ts')
  const { schemas, logger, aroundRegistry } = parts.instruments
  const server = await RegistryServer.open({
    port: (schemaRegistry === true ? undefined : schemaRegistry.port) ?? 0,
    ...reach,
    registry: schemas,
    server: () => runningServer(parts),
    logger,
  })
  server.around = aroundRegistry
  server.observer = parts.nodes[0]!.history.registry
  return server
}

/** Returns any running broker. @throws NotRunningError */
function runningServer({ nodes }: RegistryParts): BrokerServer {
  const node = nodes.find(({ isRunning }) => isRunning)
  if (node === undefined) throw new NotRunningError()
  return node.running.server
}
