import { NodeDisk } from '../../src/env/disk/node-disk.ts'
import type { BrokerOptions, RunningBroker } from '../../src/index.ts'
import { loadConsole } from '../../src/tools/console/load-console.ts'
import { EmbeddedBroker } from '../../src/tools/embedded/embedded-broker.ts'
import { memoryNodeOptions } from '../../src/tools/embedded/nodes/broker-parts.ts'
import { BrokerSecurity } from '../../src/tools/embedded/nodes/security/broker-security.ts'
import { NO_EXPIRATION } from '../../src/tools/embedded/options/expiration.ts'

/**
 * Starts a broker with all of Apache Kafka's defaults, as a properties file does. Setting Kafka's retention in
 * `config` would not do, because DescribeConfigs reports the source of each value.
 */
export async function startWithKafkaDefaults(given: BrokerOptions = {}): Promise<RunningBroker> {
  const options: BrokerOptions = { ...given, profile: 'kafka' }
  const node = memoryNodeOptions(options, await BrokerSecurity.create(options))
  const properties = new Map(node.properties)
  for (const name of NO_EXPIRATION.keys()) {
    if (options.config?.[name] === undefined) properties.delete(name)
  }
  const disk = options.directory === undefined ? node.disk : new NodeDisk()
  // As with `startBroker`, a client receives the loopback address that it has connected to.
  const wildcardListener = properties.has('advertised.listeners') ? undefined : 'PLAINTEXT'
  return EmbeddedBroker.start(options, loadConsole, { ...node, properties, disk, wildcardListener })
}
