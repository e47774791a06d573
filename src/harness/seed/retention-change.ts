import { isInternalTopic } from '../../broker/internal-topic.js'
import { ConfigResourceType } from '../../metadata/config/resource.js'
import type { LocalBrokers } from '../../observe/local-broker.js'
import { listed } from '../../util/format.js'
import { SeedRecord } from './seed-record.js'
import { hasHadRecords } from './seed-tracker.js'

const limitOf = (retentionMs: number): number => (retentionMs < 0 ? Infinity : retentionMs)

/**
 * Records the default retention, if the data directory has a history. A change of branch can shorten it unintentionally.
 *
 * @returns a warning if existing records now expire earlier than at the last start
 */
export function trackRetention(running: LocalBrokers): string | undefined {
  const record = new SeedRecord(running)
  const { history } = record
  if (history === undefined) return undefined
  const { config, metadata } = running.services
  const before = history.retentionMs
  const now = Number(config.topicConfig(new Map()).get('retention.ms'))
  history.retentionMs = now
  record.trySave(running.services.logger)
  if (before === undefined || limitOf(now) >= limitOf(before)) return undefined
  const affected = [...metadata.topicsByName.keys()].filter((name) => {
    const own = metadata.configs(ConfigResourceType.TOPIC, name)
    const expires = config.topicConfig(own).get('cleanup.policy').includes('delete')
    return (
      expires && !own.has('retention.ms') && !isInternalTopic(name) && hasHadRecords(running, name)
    )
  })
  if (affected.length === 0) return undefined
  return `log.retention.ms has changed from ${before} to ${now}, so the next retention check deletes any older records of ${listed(affected)}. To keep them, stop the broker now, and restore the setting`
}
