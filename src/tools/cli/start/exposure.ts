import { WILDCARDS } from '../../../metadata/config/broker-config.ts'
import { requiresAuthentication } from '../../../metadata/config/listener-config.ts'
import type { Exposure } from '../discovery/broker-record.ts'
import type { StartResult } from '../discovery/started.ts'
import { isForLocalContainers } from './container-access.ts'
import type { StartArguments } from './options/arguments.ts'

/** Returns the client ports that listen on all interfaces, or undefined if there are none. */
export function findExposure(
  args: StartArguments,
  { running, listeners, schemaRegistryUrl }: StartResult,
): Exposure | undefined {
  // The brokers of a cluster listen only on localhost.
  if (running === undefined || listeners === undefined) return undefined
  const { config, metadata, nodeId } = running().services
  const { current } = config
  const filteredPort = isForLocalContainers(args) ? args.dockerPort : undefined
  const open = current.brokerListeners.filter(({ host, port }) =>
    host ? WILDCARDS.includes(host) : port !== filteredPort,
  )
  if (open.length === 0) return undefined
  const registered = metadata.brokers.get(nodeId)?.listeners ?? []
  const ports = open.map(
    ({ name, port }) => port || (registered.find((each) => each.name === name)?.port ?? 0),
  )
  const isRegistryOpen =
    args.container || (args.dockerPort !== undefined && filteredPort === undefined)
  if (schemaRegistryUrl !== undefined && isRegistryOpen)
    ports.push(Number(new URL(schemaRegistryUrl).port))
  return { ports, isAnonymous: open.some((each) => !requiresAuthentication(current, each)) }
}
