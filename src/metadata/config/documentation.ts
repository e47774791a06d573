import { brokerConfigs } from './broker-configs.ts'
import { clientMetricsConfigs } from './client-metrics-configs.ts'
import type { ConfigTable } from './config-def.ts'
import { groupConfigs } from './group-configs.ts'
import { ConfigResourceType } from './resource.ts'
import { topicConfigs } from './topic-configs.ts'

const TABLES: Readonly<Record<number, ConfigTable>> = {
  [ConfigResourceType.BROKER]: brokerConfigs,
  [ConfigResourceType.TOPIC]: topicConfigs,
  [ConfigResourceType.GROUP]: groupConfigs,
  [ConfigResourceType.CLIENT_METRICS]: clientMetricsConfigs,
}

/**
 * Returns a short description of a setting, or null if Kafka has no such setting.
 * @param type a {@link ConfigResourceType}
 */
export function documentationOf(type: number, name: string): string | null {
  const key = TABLES[type]?.[name]
  if (key === undefined) return null
  return (
    key.description ??
    asDefault('topic', topicConfigs, name) ??
    asDefault('group', groupConfigs, name)
  )
}

/** Describes a broker setting through the setting in `table` that inherits from it. */
function asDefault(resource: string, table: ConfigTable, brokerName: string): string | null {
  const [name, key] = Object.entries(table).find(([, key]) => key.inherits === brokerName) ?? []
  return key ? `Default for the ${resource} setting ${name}. ${key.description}` : null
}
