// Finds the stored records that a start would delete, because its settings are stricter than the earlier ones.

import { configTexts } from '../../../../admin/config-texts.js'
import { systemClock } from '../../../../env/time/clock.js'
import {
  CLEANUP_CONFIGS,
  type CleanupConfig,
  type CleanupConfigs,
  KAFKA_CLEANUP,
} from '../../../../harness/seed/retention-change.js'
import type { SeedHistory } from '../../../../harness/seed/seed-record.js'
import { isStricterLimit } from '../../../../harness/seed/seeded-limits.js'
import type { BrokerConfig } from '../../../../metadata/config/broker-config.js'
import { TopicConfig } from '../../../../metadata/config/topic-config.js'
import { listed } from '../../../../util/format.js'
import { groupBy } from '../../../../util/group-by.js'
import { type ProjectMarker, readMarker } from '../../../discovery/data-directory.js'
import type { StartArguments } from '../../../start/options/arguments.js'
import { dataDirectoryOf } from '../../../start/project-data.js'
import { StoredData, type StoredLog, type StoredTopic } from './stored-data.js'

/** A record that expires within this time in ms counts as deleted by the start. */
const HORIZON_MS = 10 * 60_000
/** If the first retention check is earlier than this time in ms, it can run before the seed has set a topic's configs. */
const SEED_TIME_MS = 10_000
const MAX_NAMED_TOPICS = 20

/** A stricter value that deletes records of a topic. */
export interface Loss {
  readonly topic: string
  readonly config: CleanupConfig
  /** Whether the value is the broker's default, and not a config of the topic. */
  readonly isDefault: boolean
  /** Undefined if the data directory has not recorded it. */
  readonly before: string | undefined
  readonly after: string
}

export interface CleanupCheck {
  readonly losses: readonly Loss[]
  /** The new value of the marker's field, if the start is not confirmed. */
  readonly unconfirmed: NonNullable<ProjectMarker['unconfirmed']>
}

/** Returns the log start offsets of a running broker's topic, by partition. */
export type StartOffsets = (topic: string) => Promise<ReadonlyMap<number, number> | undefined>

/**
 * Compares each stored topic's retention and cleanup policy with those of a new start.
 * @throws Error if the data directory is unreadable
 */
export async function checkCleanup(
  args: StartArguments,
  config: BrokerConfig,
  startOffsets?: StartOffsets,
): Promise<CleanupCheck> {
  const path = dataDirectoryOf(args)
  const data = new StoredData(path)
  const marker = readMarker(path)
  const defaults = defaultsOf(config)
  const hasFile = args.project?.file !== undefined
  const history = data.history()
  const recorded = history?.cleanup
  // A start records other defaults than Kafka's. Release 0.6 recorded none, not even those of a project file.
  const isUnknown = !recorded && !marker && hasFile
  const last = { ...KAFKA_CLEANUP, ...(isUnknown && { 'retention.ms': '-1' }), ...recorded }
  const losses: Loss[] = []
  const unconfirmed: Record<string, CleanupConfigs> = {}
  for (const topic of data.topics()) {
    const seeded = seededConfigs(args, topic.name)
    const beforeSeed = { ...defaults, ...topic.overrides }
    const after = {
      ...beforeSeed,
      ...(hasFile && liftedLimits(topic, history, defaults)),
      ...seeded,
    }
    const actsBeforeSeed = compacts(beforeSeed) || firstCheckMs(config) < SEED_TIME_MS
    const earlier = [marker?.unconfirmed?.[topic.id] ?? [], { ...last, ...topic.overrides }].flat()
    const changes = earlier.flatMap((before) => [
      ...stricterConfigs(topic, before, after, seeded),
      ...(actsBeforeSeed ? stricterConfigs(topic, before, beforeSeed, {}) : []),
    ])
    if (changes.length === 0) continue
    const logs = data.logsOf(topic, await startOffsets?.(topic.name))
    const found = changes.filter((change) => logs.some((log) => deletes(change, log)))
    for (const each of found)
      losses.push(isUnknown && each.isDefault ? { ...each, before: undefined } : each)
    const replaced = earlier.find((before) => stricterConfigs(topic, before, after, {}).length > 0)
    if (replaced && logs.some((log) => log.hasRecords())) unconfirmed[topic.id] = replaced
  }
  return { losses, unconfirmed }
}

/** Returns the defaults that replace the limits of an earlier seed, unless a seed sets them again. */
function liftedLimits(
  { name, id, overrides }: StoredTopic,
  history: SeedHistory | undefined,
  defaults: CleanupConfigs,
): Partial<CleanupConfigs> {
  const seeded = history?.topics.get(name)
  const configs =
    seeded?.id === id ? seeded.configs.filter(([key]) => seeded.projectConfigs?.includes(key)) : []
  const lifted = CLEANUP_CONFIGS.filter((config) =>
    configs.some(
      ([key, value]) =>
        key === config &&
        overrides[config] === value &&
        isStricterLimit(key, value, defaults[config]),
    ),
  )
  return Object.fromEntries(lifted.map((config) => [config, defaults[config]]))
}

function firstCheckMs(config: BrokerConfig): number {
  const delayMs = config.get('log.initial.task.delay.ms')
  if (config.originals.has('log.initial.task.delay.ms')) return delayMs
  return Math.min(delayMs, config.get('log.retention.check.interval.ms'))
}

function defaultsOf(config: BrokerConfig): CleanupConfigs {
  const defaults = new TopicConfig(config, new Map())
  return {
    'retention.ms': `${defaults.get('retention.ms')}`,
    'retention.bytes': `${defaults.get('retention.bytes')}`,
    'cleanup.policy': `${defaults.get('cleanup.policy')}`,
  }
}

function seededConfigs({ seeds }: StartArguments, topic: string): Partial<CleanupConfigs> {
  const all = seeds.flatMap((seed) =>
    typeof seed === 'string' ? [] : [...configTexts(seed.topics?.[topic]?.configs)],
  )
  return Object.fromEntries(all.filter(([name]) => CLEANUP_CONFIGS.some((each) => each === name)))
}

const compacts = (configs: CleanupConfigs): boolean => configs['cleanup.policy'].includes('compact')

/** Returns the limit that is in effect, or Infinity. */
function limitOf(configs: CleanupConfigs, name: 'retention.ms' | 'retention.bytes'): number {
  const value = Number(configs[name])
  return value < 0 || !configs['cleanup.policy'].includes('delete') ? Infinity : value
}

/** A change that can delete records, with the rule by which it does. */
interface Change extends Loss {
  readonly rule: CleanupConfig
  readonly limit: number
}

function stricterConfigs(
  { name: topic, overrides }: StoredTopic,
  before: CleanupConfigs,
  after: CleanupConfigs,
  seeded: Partial<CleanupConfigs>,
): readonly Change[] {
  const change = (config: CleanupConfig, rule: CleanupConfig, limit: number): Change => {
    const isDefault = !(config in overrides || config in seeded)
    return { topic, config, isDefault, before: before[config], after: after[config], rule, limit }
  }
  const changes: Change[] = []
  for (const name of ['retention.ms', 'retention.bytes'] as const) {
    const limit = limitOf(after, name)
    if (limit >= limitOf(before, name)) continue
    const hasDeleted = before['cleanup.policy'].includes('delete')
    changes.push(change(hasDeleted ? name : 'cleanup.policy', name, limit))
  }
  if (compacts(after) && !compacts(before))
    changes.push(change('cleanup.policy', 'cleanup.policy', Infinity))
  return changes
}

function deletes({ rule, limit }: Change, log: StoredLog): boolean {
  if (rule === 'cleanup.policy') return log.hasCompactableRecords()
  if (rule === 'retention.bytes') return log.exceeds(limit)
  return log.hasRecordsBefore(systemClock.now() + HORIZON_MS - limit)
}

/** Returns a clause for each setting, such as `orders, because log.retention.ms changes from -1 to 1000`. */
export function describeLosses(losses: readonly Loss[]): string {
  const causeOf = ({ config, isDefault, before, after }: Loss): string => {
    const name = isDefault ? `log.${config}` : `the topic config ${config}`
    if (before === undefined) return `${name} is ${after}, and its earlier value is unknown`
    return `${name} changes from ${before} to ${after}`
  }
  const clauses = [...groupBy(losses, causeOf)].map(([cause, same]) => {
    const topics = [...new Set(same.map(({ topic }) => topic))].sort()
    return `${listed(topics, MAX_NAMED_TOPICS)}, because ${cause}`
  })
  return `records of ${clauses.join('; and records of ')}`
}

/** Returns the lines of a project file that keep the records. */
export function describeRemedy(losses: readonly Loss[]): string {
  const lines = losses.map(({ topic, config, isDefault, before = '-1' }) =>
    isDefault
      ? `"log.${config}: ${before}" under config`
      : `"${config}: ${before}" under seed.topics.${topic}.configs`,
  )
  return listed([...new Set(lines)], MAX_NAMED_TOPICS)
}
