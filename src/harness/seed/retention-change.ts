import { isInternalTopic } from '../../broker/internal-topic.js'
import { ConfigResourceType } from '../../metadata/config/resource.js'
import type { LocalBrokers } from '../../observe/local-broker.js'
import type { TopicConfigs } from '../../record-io/write/record-summary.js'
import { listed } from '../../util/format.js'
import { SeedRecord } from './seed-record.js'
import { hasHadRecords, openHistory } from './seed-tracker.js'

export const CLEANUP_CONFIGS = ['retention.ms', 'retention.bytes', 'cleanup.policy'] as const
export type CleanupConfig = (typeof CLEANUP_CONFIGS)[number]
/** The values of the topic configs that delete records. */
export type CleanupConfigs = Readonly<Record<CleanupConfig, string>>

export const KAFKA_CLEANUP: CleanupConfigs = {
  'retention.ms': '604800000',
  'retention.bytes': '-1',
  'cleanup.policy': 'delete',
}

/**
 * Records the default retention and cleanup policy, if the data directory has a history or they are not Kafka's.
 * A change of branch can change them unintentionally.
 *
 * @returns a warning for each setting that deletes existing records earlier than at the last start
 */
export function trackRetention(running: LocalBrokers): readonly string[] {
  const record = new SeedRecord(running)
  const defaults = running.services.config.topicConfig(new Map())
  const isKafkas = CLEANUP_CONFIGS.every((name) => `${defaults.get(name)}` === KAFKA_CLEANUP[name])
  if (record.history === undefined && isKafkas) return []
  const history = record.history ?? openHistory(record, running)
  const warnings: string[] = []
  history.cleanup ??= {}
  for (const name of CLEANUP_CONFIGS) {
    const before = history.cleanup[name]
    const now = `${defaults.get(name)}`
    history.cleanup[name] = now
    if (before === undefined || !deletesMore(name, before, now)) continue
    const affected = topicsUsingDefault(running, name)
    if (affected.length === 0) continue
    warnings.push(
      `log.${name} has changed from ${before} to ${now}, so the broker can delete older records of ${listed(affected)}. To keep them, stop the broker now, and restore the setting`,
    )
  }
  record.trySave(running.services.logger)
  return warnings
}

/**
 * Whether the change of a topic config deletes records earlier.
 *
 * @param after all configs of the topic after the change
 */
export function deletesRecords(name: string, before: string, after: TopicConfigs): boolean {
  const config = CLEANUP_CONFIGS.find((each) => each === name)
  return (
    config !== undefined &&
    deletesMore(config, before, after(config) ?? before) &&
    isInEffect(config, after)
  )
}

export const isRetentionLimit = (name: string): boolean =>
  name === 'retention.ms' || name === 'retention.bytes'

export const raisesRetention = (name: string, before: string, now: string): boolean =>
  isRetentionLimit(name) && limitOf(now) > limitOf(before)

const limitOf = (value: string): number => (Number(value) < 0 ? Infinity : Number(value))

function deletesMore(name: CleanupConfig, before: string, now: string): boolean {
  if (name === 'cleanup.policy') return now.split(',').some((policy) => !before.includes(policy))
  return limitOf(now) < limitOf(before)
}

function topicsUsingDefault(running: LocalBrokers, name: CleanupConfig): readonly string[] {
  const { config, metadata } = running.services
  return [...metadata.topicsByName.keys()].filter((topic) => {
    const own = metadata.configs(ConfigResourceType.TOPIC, topic)
    if (own.has(name) || isInternalTopic(topic) || !hasHadRecords(running, topic)) return false
    const configs = config.topicConfig(own)
    return isInEffect(name, (each) => configs.text(each))
  })
}

/** A retention limit needs the policy `delete`, and that policy needs a limit. */
function isInEffect(name: CleanupConfig, configs: TopicConfigs): boolean {
  const policy = configs('cleanup.policy') ?? ''
  if (name === 'cleanup.policy' && policy.includes('compact')) return true
  const hasLimit = Number(configs('retention.ms')) >= 0 || Number(configs('retention.bytes')) >= 0
  return hasLimit && policy.includes('delete')
}
