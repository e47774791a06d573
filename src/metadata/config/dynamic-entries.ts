// The rules for one dynamic broker config. A broker applies them to a client's request. The controller listener accepts
// any entry, so every reader of the metadata applies them again (Kafka's `DynamicBrokerConfig.fromPersistentProps`).

import { brokerConfigs, brokerQuotaConfigs } from './broker-configs.ts'
import type { ConfigTable } from './config-def.ts'
import { ConfigException } from './config-exception.ts'
import { parseKey } from './parse.ts'
import { withoutListenerPrefix } from './synonyms.ts'
import { isPerBroker, isReadOnly, needsListenerPrefix } from './update-mode.ts'

/** Read-only settings of Kafka 4.4, which samsa 0.2.0 and earlier accepted from clients as unknown names. */
const ONCE_ACCEPTED: ReadonlySet<string> = new Set([
  'group.share.dlq.manager.class.name',
  'group.streams.acceptable.recovery.lag',
  'group.streams.assignors',
  'group.streams.max.warmup.replicas',
  'group.streams.min.task.offset.interval.ms',
  'group.streams.num.warmup.replicas',
  'group.streams.rack.aware.assignment.tags',
  'group.streams.task.offset.interval.ms',
  'group.streams.topology.description.plugin.class',
  'sasl.oauthbearer.allow.unverified.audience',
  'sasl.oauthbearer.allow.unverified.issuer',
])

/** Tests whether Kafka knows a setting, and cannot update it dynamically. */
export const isFixed = (name: string): boolean =>
  Object.hasOwn(brokerConfigs, name) && isReadOnly(name)

/** A listener-prefixed config has the same type as the config without the prefix. @throws ConfigException */
export function requireParsable(table: ConfigTable, name: string, text: string): void {
  const base = withoutListenerPrefix(name) ?? name
  const owner: ConfigTable = Object.hasOwn(brokerQuotaConfigs, base) ? brokerQuotaConfigs : table
  if (Object.hasOwn(owner, base)) parseKey(base, owner[base]!, text)
}

/**
 * Returns why a node ignores a stored entry, or undefined if the entry is usable.
 *
 * @param resourceName a node id, or empty for a default of the cluster
 */
export function reasonToIgnore(
  table: ConfigTable,
  resourceName: string,
  name: string,
  text: string,
): string | undefined {
  if (isFixed(name) && !ONCE_ACCEPTED.has(name)) return 'it cannot be updated dynamically'
  if (needsListenerPrefix(name)) return 'it needs the prefix of a listener'
  if (resourceName === '' && isPerBroker(name)) return 'it cannot be a default of the cluster'
  try {
    requireParsable(table, name, text)
    return undefined
  } catch (error) {
    if (!(error instanceof ConfigException)) throw error
    return error.message
  }
}
