import { silentLogger } from '../../../env/logger.js'
import { registrySettings } from '../../../metadata/config/schema-validation.js'
import { loadConsole } from '../../console/load-console.js'
import { EmbeddedBroker } from '../../embedded/embedded-broker.js'
import { EmbeddedCluster } from '../../embedded/embedded-cluster.js'
import { withoutPlacement } from '../../embedded/options/placement.js'
import type { StartArguments } from './options/arguments.js'

/** Settings that depend on the listeners, which a trial replaces. */
const SECURITY_SETTING = /^(listener|sasl|ssl|security|authorizer|principal)\./

type TrialOptions = Partial<
  Pick<StartArguments, 'seeds' | 'config' | 'brokers' | 'asVersion' | 'schemaRegistryPort'>
>

/**
 * Starts a temporary in-memory broker, which finds the mistakes that only loading a seed can show. It has no
 * users, so clients cannot read its data.
 *
 * @throws Error with the message that a real start would have
 */
export function startTrial({
  seeds = [],
  config = {},
  brokers,
  asVersion,
  schemaRegistryPort,
}: TrialOptions): Promise<EmbeddedBroker | EmbeddedCluster> {
  const settings = Object.entries(config).filter(([name]) => !SECURITY_SETTING.test(name))
  const options = {
    seed: seeds,
    config: withoutPlacement([...registrySettings(schemaRegistryPort !== undefined), ...settings]),
    ...(asVersion !== undefined && { asVersion }),
    port: 0,
    users: {},
    consolePort: false as const,
    memoryBytes: Number.MAX_SAFE_INTEGER,
    logger: silentLogger,
  }
  if (brokers === undefined) return EmbeddedBroker.start(options, loadConsole)
  return EmbeddedCluster.start({ ...options, brokers }, loadConsole)
}
