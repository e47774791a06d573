// The settings that let a broker delete records, and the one comparison of them.

import type { BrokerServices } from '../../../broker/services.ts'
import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { type CleanupSetting, type CleanupSettings, DEFAULT_CLEANUP } from './cleanup-defaults.ts'

export const CLEANUP_SETTINGS = Object.keys(DEFAULT_CLEANUP) as CleanupSetting[]

/** The value of a limit that was not recorded. It counts as unlimited. */
export const UNKNOWN_LIMIT = 'unknown'

/** Returns the values that are in effect for a topic with these configs of its own. */
export function cleanupSettings(
  { config }: BrokerServices,
  own: ReadonlyMap<string, string> = new Map(),
): CleanupSettings {
  const topic = config.topicConfig(own)
  const entries = CLEANUP_SETTINGS.map((name) => {
    const value = name === 'log.cleaner.enable' ? config.current.get(name) : topic.get(name)
    return [name, `${value}`]
  })
  return Object.fromEntries(entries)
}

/** The settings that determine which limits apply. */
const SWITCHES = ['cleanup.policy', 'log.cleaner.enable'] as const
type Limit = Exclude<CleanupSetting, (typeof SWITCHES)[number]>

/** The policy under which each limit applies. */
const POLICIES: Readonly<Record<Limit, 'delete' | 'compact'>> = {
  'retention.ms': 'delete',
  'retention.bytes': 'delete',
  'min.compaction.lag.ms': 'compact',
  'delete.retention.ms': 'compact',
}
const LIMITS = Object.keys(POLICIES) as Limit[]

function applies(settings: CleanupSettings, limit: Limit): boolean {
  const policy = settings['cleanup.policy']
  // The cleaner also applies the retention of a compacted topic.
  const isDisabled = policy.includes('compact') && settings['log.cleaner.enable'] !== 'true'
  return policy.includes(POLICIES[limit]) && !isDisabled
}

/** Returns the time or size that a limit retains. */
function retained(settings: CleanupSettings, limit: Limit): number {
  const value = Number(settings[limit])
  const isLimited = value >= 0 && value < Number.MAX_SAFE_INTEGER
  return isLimited && applies(settings, limit) ? value : Infinity
}

/** Returns the settings by which `after` can delete a record that `before` retains. */
export function stricterSettings(
  before: CleanupSettings,
  after: CleanupSettings,
): CleanupSetting[] {
  const causes = new Set<CleanupSetting>()
  for (const limit of LIMITS) {
    if (retained(after, limit) >= retained(before, limit)) continue
    const switched = SWITCHES.filter((name) => before[name] !== after[name])
    for (const name of applies(before, limit) ? [limit] : switched) causes.add(name)
  }
  return [...causes]
}

export const isStricter = (before: CleanupSettings, after: CleanupSettings): boolean =>
  stricterSettings(before, after).length > 0

export const changedSettings = (
  before: CleanupSettings,
  after: CleanupSettings,
): CleanupSetting[] => CLEANUP_SETTINGS.filter((name) => before[name] !== after[name])

/** Like {@link stricterSettings}, for two sets of a topic's own configs. */
export function stricterConfigs(
  services: BrokerServices,
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): readonly string[] {
  try {
    return stricterSettings(cleanupSettings(services, before), cleanupSettings(services, after))
  } catch (error) {
    if (!(error instanceof ConfigException)) throw error
    // The controller rejects the configs.
    return []
  }
}
