import { type ConfigTable, LONG_MAX } from './config-def.ts'

/** The value of `samsa.topic.rules` that selects the bundled rules. */
export const CONFLUENT_CLOUD = 'confluent-cloud'

const MAX_MESSAGE_BYTES = 2_097_164

/** The default limits that are higher than Kafka's. Source: `confluent_kafka_topic` in Confluent's Terraform provider. */
const DEFAULTS = {
  'max.message.bytes': MAX_MESSAGE_BYTES,
  'message.max.bytes': MAX_MESSAGE_BYTES,
  'message.timestamp.after.max.ms': LONG_MAX,
  'log.message.timestamp.after.max.ms': LONG_MAX,
}

/** Returns the broker or topic definitions with the defaults for a value of `samsa.topic.rules`. */
export function withDefaultsOfRules<T extends ConfigTable>(table: T, rules: string | null): T {
  if (rules !== CONFLUENT_CLOUD) return table
  const changed = Object.entries(DEFAULTS)
    .filter(([name]) => Object.hasOwn(table, name))
    .map(([name, defaultValue]) => [name, { ...table[name], defaultValue }])
  return { ...table, ...Object.fromEntries(changed) }
}
