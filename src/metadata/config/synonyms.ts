import type { BrokerConfigName } from './broker-configs.ts'
import type { ConfigKey } from './config-def.ts'
import { groupConfigs } from './group-configs.ts'
import { topicConfigs } from './topic-configs.ts'

export type TopicConfigName = keyof typeof topicConfigs
export type GroupConfigName = keyof typeof groupConfigs

/** The broker setting that provides the default for each topic setting (Kafka's `ServerTopicConfigSynonyms`). */
export const topicConfigSynonyms = synonymsOf(topicConfigs)

/** The broker setting that provides the default for each group setting. */
export const groupConfigSynonyms = synonymsOf(groupConfigs)

function synonymsOf<Name extends string>(
  table: Readonly<Record<Name, ConfigKey>>,
): Readonly<Partial<Record<Name, BrokerConfigName>>> {
  const pairs = Object.entries<ConfigKey>(table).map(([name, key]) => [name, key.inherits])
  return Object.fromEntries(pairs.filter(([, brokerName]) => brokerName !== undefined))
}

/** Settings that exist in several units; the smallest unit that is set wins. */
const UNITS: readonly (readonly string[])[] = [
  ['log.roll.ms', 'log.roll.hours'],
  ['log.roll.jitter.ms', 'log.roll.jitter.hours'],
  ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'],
]

/** Settings that take the prefix `listener.name.<listener>.<mechanism>.`. */
const LISTENER_MECHANISM_CONFIGS = [
  'sasl.jaas.config',
  'sasl.login.callback.handler.class',
  'sasl.login.class',
  'sasl.server.callback.handler.class',
  'connections.max.reauth.ms',
]

/** Strips the listener prefix; returns undefined if there is none. */
export function withoutListenerPrefix(name: string): string | undefined {
  return /^listener\.name\.[^.]*\.(.*)$/.exec(name)?.[1]
}

/**
 * Returns the names that can supply a broker setting, in order of precedence (Kafka's
 * `DynamicBrokerConfig.brokerConfigSynonyms`).
 */
export function brokerConfigSynonyms(name: string): readonly string[] {
  const units = UNITS.find((names) => names.includes(name))
  if (units) return units
  if (name === 'log.flush.interval.ms') return [name, 'log.flush.scheduler.interval.ms']
  const ofListener = withoutListenerPrefix(name)
  if (ofListener === undefined) return [name]
  return [name, LISTENER_MECHANISM_CONFIGS.find((base) => ofListener.endsWith(base)) ?? ofListener]
}
