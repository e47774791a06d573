import { registrySettings } from '../../../metadata/config/schema-validation.ts'
import { loadConsole } from '../../console/load-console.ts'
import { EmbeddedBroker } from '../../embedded/embedded-broker.ts'
import { EmbeddedCluster } from '../../embedded/embedded-cluster.ts'
import { scratchOptions } from '../../embedded/options/scratch-options.ts'
import type { StartArguments } from './options/arguments.ts'

type TrialOptions = Partial<
  Pick<StartArguments, 'seeds' | 'config' | 'brokers' | 'asVersion' | 'schemaRegistryPort'>
>

/**
 * Starts a temporary in-memory broker, which finds the mistakes that only loading a seed can show.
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
  const settings = [
    ...registrySettings(schemaRegistryPort !== undefined),
    ...Object.entries(config),
  ]
  const options = { ...scratchOptions(asVersion, settings), seed: seeds }
  if (brokers === undefined) return EmbeddedBroker.start(options, loadConsole)
  return EmbeddedCluster.start({ ...options, brokers }, loadConsole)
}
