import { WILDCARDS } from '../../metadata/config/broker-config.js'
import { requiresAuthentication } from '../../metadata/config/listener-config.js'
import type { Exposure } from '../discovery/broker-record.js'
import type { StartResult } from '../discovery/started.js'
import type { StartArguments } from './options/arguments.js'

/** Returns the client ports that listen on all interfaces, or undefined if there are none. */
export function findExposure(
  { container, dockerPort }: StartArguments,
  { running, listeners, schemaRegistryUrl }: StartResult,
): Exposure | undefined {
  // The brokers of a cluster listen only on localhost.
  if (running === undefined || listeners === undefined) return undefined
  const { config, metadata, nodeId } = running().services
  const { current } = config
  const open = current.brokerListeners.filter(({ host }) => !host || WILDCARDS.includes(host))
  if (open.length === 0) return undefined
  const registered = metadata.brokers.get(nodeId)?.listeners ?? []
  const ports = open.map(
    ({ name, port }) => port || (registered.find((each) => each.name === name)?.port ?? 0),
  )
  if (schemaRegistryUrl !== undefined && (container || dockerPort !== undefined))
    ports.push(Number(new URL(schemaRegistryUrl).port))
  return { ports, isAnonymous: open.some((each) => !requiresAuthentication(current, each)) }
}
