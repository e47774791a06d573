import { addressOf } from '../env/net/host.ts'
import type { BrokerConfig } from '../metadata/config/broker-config.ts'
import { type ListenerConfig, listenerConfig } from '../metadata/config/listener-config.ts'
import {
  DEFAULT_BOUNDS,
  type ListenerLimits,
  type ServerLimits,
} from '../network/connection-limits.ts'

/**
 * Parses `max.connections.per.ip.overrides`, such as `127.0.0.1:5,localhost:100`. Host names are resolved
 * asynchronously, so their limits apply shortly after this returns.
 */
export function ipOverrides(text: string): ReadonlyMap<string, number> {
  const limits = new Map<string, number>()
  for (const entry of text.split(',').filter((each) => each.trim() !== '')) {
    const colon = entry.lastIndexOf(':')
    const host = entry.slice(0, colon).trim() || 'localhost'
    const limit = Number(entry.slice(colon + 1))
    limits.set(host, limit)
    void addressOf(host).then((address) => {
      if (address !== undefined) limits.set(address, limit)
    })
  }
  return limits
}

/** Returns a function that yields the limits of the current configuration, recomputed only when it changes. */
export function dynamicLimits(current: () => BrokerConfig): () => ServerLimits {
  let config = current()
  let limits = serverLimits(config)
  return () => {
    if (config === current()) return limits
    config = current()
    limits = serverLimits(config)
    return limits
  }
}

function serverLimits(config: BrokerConfig): ServerLimits {
  const queuedMaxRequestBytes = config.get('queued.max.request.bytes')
  return {
    ...DEFAULT_BOUNDS,
    requestMaxBytes: config.get('socket.request.max.bytes'),
    maxIdleMs: config.get('connections.max.idle.ms'),
    ...listenerLimits(config),
    rateWindow: {
      samples: config.get('quota.window.num'),
      sampleMs: config.get('quota.window.size.seconds') * 1000,
    },
    listeners: new Map(
      config.listeners.map(({ name }) => [name, listenerLimits(listenerConfig(config, name))]),
    ),
    protectedListener:
      config.brokerListeners.length > 1 ? config.interBrokerListenerName : undefined,
    maxConnectionsPerIp: config.get('max.connections.per.ip'),
    maxConnectionsPerIpOverrides: ipOverrides(config.get('max.connections.per.ip.overrides')),
    ...(queuedMaxRequestBytes > 0 ? { queuedMaxRequestBytes } : {}),
  }
}

const UNLIMITED = 2 ** 31 - 1

function listenerLimits(config: Pick<ListenerConfig, 'get'>): ListenerLimits {
  const maxConnectionRate = config.get('max.connection.creation.rate')
  return {
    maxConnections: config.get('max.connections'),
    maxConnectionRate:
      maxConnectionRate === UNLIMITED ? Number.POSITIVE_INFINITY : maxConnectionRate,
  }
}
