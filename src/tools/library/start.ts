import { warnProcess } from '../../env/logger.ts'
import { useRealTimers } from '../../env/time/machine-time.ts'
import { loadConsole } from '../console/load-console.ts'
import type { RunningBroker } from '../embedded/api/running-broker.ts'
import type { RunningCluster } from '../embedded/api/running-cluster.ts'
import { EmbeddedBroker } from '../embedded/embedded-broker.ts'
import { EmbeddedCluster } from '../embedded/embedded-cluster.ts'
import { checkClusterOptions, checkOptions } from '../embedded/options/check-options.ts'
import type { BrokerOptions, ClusterOptions } from '../embedded/options/start-options.ts'
import { startInProcess } from './start-in-process.ts'

/**
 * Starts a broker in this process, listening on 127.0.0.1 and ::1. Resolves when clients can connect.
 * Any number of brokers can run at the same time; each forms its own cluster.
 *
 *     const broker = await startBroker()
 *     const kafka = new Kafka(broker.clients.kafkajs())
 *     await broker.close()
 *
 * @throws Error if a port is in use, an option is invalid, or the directory belongs to another broker
 */
export async function startBroker(options: BrokerOptions = {}): Promise<RunningBroker> {
  checkOptions(options)
  // A single broker needs no timeout to start.
  const warning = useRealTimers(false)
  if (warning !== undefined) warnProcess(warning)
  return startInProcess(options, 'broker', (all) => EmbeddedBroker.start(all, loadConsole))
}

/**
 * Starts a cluster in this process, with one port per broker. Resolves when clients can connect. Any
 * broker can serve as the bootstrap server.
 *
 *     const cluster = await startCluster({ brokers: 3 })
 *     await cluster.leaderOf('orders', 0)?.stop()
 *     await cluster.close()
 *
 * @throws Error in the same cases as {@link startBroker}
 */
export async function startCluster(options: ClusterOptions = {}): Promise<RunningCluster> {
  checkClusterOptions(options)
  useRealTimers()
  return startInProcess(options, 'cluster', (all) => EmbeddedCluster.start(all, loadConsole))
}
