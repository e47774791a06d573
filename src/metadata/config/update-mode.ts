import { brokerConfigs, brokerQuotaConfigs } from './broker-configs.ts'
import type { ConfigTable, UpdateMode } from './config-def.ts'
import { withoutListenerPrefix } from './synonyms.ts'

const updateMode = (name: string, table: ConfigTable = brokerConfigs): UpdateMode | undefined =>
  (table[name] ?? (brokerQuotaConfigs as ConfigTable)[name])?.update

/** Listener settings that can also be updated cluster-wide. */
const CLUSTER_WIDE_LISTENER_CONFIGS: ReadonlySet<string> = new Set([
  'max.connections',
  'max.connection.creation.rate',
  'num.network.threads',
])

/** Returns whether a setting cannot be updated dynamically, which DescribeConfigs reports as read-only. */
export function isReadOnly(name: string, table: ConfigTable = brokerConfigs): boolean {
  return updateMode(name, table) === undefined
}

/** Returns whether a dynamic update requires a listener prefix. */
export function needsListenerPrefix(name: string): boolean {
  return updateMode(name) === 'per-listener'
}

/** Returns whether a setting cannot be updated cluster-wide. */
export function isPerBroker(name: string): boolean {
  if (updateMode(name) === 'per-broker' || needsListenerPrefix(name)) return true
  const ofListener = withoutListenerPrefix(name)
  return ofListener !== undefined && !CLUSTER_WIDE_LISTENER_CONFIGS.has(ofListener)
}
