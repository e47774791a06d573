// A start deletes nothing until its seeds are applied. It then compares each topic's settings with those under which
// its records were kept. A topic whose settings are stricter is not cleaned up, until that is confirmed.

import { isInternalTopic } from '../../../broker/internal-topic.ts'
import { queueMicrotask } from '../../../env/time/machine-time.ts'
import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import type { TopicImage } from '../../../metadata/topic.ts'
import { CleanupGate } from '../../../storage/directories/cleanup-gate.ts'
import { PROJECT_MARKER_FILE } from '../../../storage/file-names.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { ImageTopic } from '../image/image.ts'
import { type CleanupSetting, type CleanupSettings, DEFAULT_CLEANUP } from './cleanup-defaults.ts'
import {
  CLEANUP_SETTINGS,
  changedSettings,
  cleanupSettings,
  isStricter,
  stricterSettings,
  UNKNOWN_LIMIT,
} from './cleanup-settings.ts'
import { clusterDirectoryOf } from './data-protection.ts'
import { type KeptTopic, SeedRecord } from './seed-record.ts'
import { openHistory } from './seed-tracker.ts'

/** A setting that can delete records which a topic's earlier settings retain. */
export interface StricterSetting {
  readonly topic: string
  /** The name of the topic config or, if the topic has none, of the broker setting. */
  readonly setting: string
  readonly before: string
  readonly after: string
}

export interface CleanupHoldOptions {
  /** Whether this start holds topics in any directory. Otherwise, it holds only where an earlier one has. */
  readonly isManaged?: boolean
  /** Whether the user has confirmed the settings of this start. */
  readonly isConfirmed?: boolean
  /** Whether a project file of release 0.6 may have managed the data. That release recorded no settings. */
  readonly mayBeUnrecorded?: boolean
  /** The earlier settings in the project's marker, by topic ID. They count after a start of release 0.8.0. */
  readonly unconfirmed?: Readonly<Record<string, Partial<CleanupSettings>>> | undefined
}

const BROKER_NAMES: Readonly<Record<CleanupSetting, string>> = {
  'cleanup.policy': 'log.cleanup.policy',
  'retention.ms': 'log.retention.ms',
  'retention.bytes': 'log.retention.bytes',
  'min.compaction.lag.ms': 'log.cleaner.min.compaction.lag.ms',
  'delete.retention.ms': 'log.cleaner.delete.retention.ms',
  'log.cleaner.enable': 'log.cleaner.enable',
}

export class CleanupHold {
  readonly gate = new CleanupGate()
  /** Called after a comparison, with the names of the changed configs' resources, and of created and deleted topics. */
  onChange: ((names: readonly string[]) => void) | undefined
  /** The unconfirmed settings, whose topics are not cleaned up. */
  stricter: readonly StricterSetting[] = []
  /** By topic ID. The data directory has a copy, unless its disk is full. */
  readonly #kept = new Map<string, KeptTopic>()
  /** The settings of the last comparison, by topic ID. Only a client changes them afterwards. */
  readonly #applied = new Map<string, CleanupSettings>()
  #isManaged = false
  /** Undefined until the clean-up has started. */
  #running: (() => LocalBrokers) | undefined
  private readonly options: CleanupHoldOptions

  constructor(options: CleanupHoldOptions = {}) {
    this.options = options
  }

  /** Whether the data directory has holds. Known after {@link beforeSeeds}. */
  get isManaged(): boolean {
    return this.#isManaged
  }

  /** Stores the topics' earlier settings before a seed changes them, so that they outlast a failed start. */
  beforeSeeds(running: LocalBrokers): void {
    const { metadata } = running.services
    const record = new SeedRecord(running)
    this.#isManaged = this.options.isManaged || record.history?.isManaged || hasMarker(running)
    if (!this.#isManaged) return
    const history = openHistory(record, running)
    const records = recordsOf(running)
    const defaults = cleanupSettings(running.services)
    const lastDefaults = this.#completed(history.cleanup, defaults)
    for (const topic of metadata.topicsByName.values()) {
      if (isInternalTopic(topic.name) || isEmpty(running, topic)) continue
      const own = ownConfigs(running, topic)
      const current = cleanupSettings(running.services, own)
      const last = { ...lastDefaults }
      for (const name of CLEANUP_SETTINGS) if (own.has(name)) last[name] = current[name]
      const unconfirmed =
        history.kept === undefined ? this.options.unconfirmed?.[topic.id] : undefined
      const settings = unconfirmed === undefined ? [last] : [{ ...last, ...unconfirmed }, last]
      const held = records.map((each) => each.history?.kept?.[topic.id]).find(Boolean)
      this.#kept.set(topic.id, { settings: held?.settings ?? settings })
    }
    for (const each of records) {
      openHistory(each, running).isManaged = true
      this.#save(each, running)
    }
  }

  /** Starts the clean-up of all topics that are not held. Call this when the seeds are applied. */
  open(running: () => LocalBrokers): void {
    if (this.options.isConfirmed) this.#kept.clear()
    this.#running = running
    this.#update(running())
    this.gate.open()
  }

  /** Repeats the comparison, once the node has applied a change of the named resources. */
  metadataChanged(names: readonly string[]): void {
    const running = this.#running
    if (running === undefined || !this.#isManaged) return
    queueMicrotask(() => {
      try {
        this.#update(running())
      } catch {
        // A test can stop the broker, or make its disk fail. The held topics stay as they are.
        return
      }
      this.onChange?.(names)
    })
  }

  /** Returns the settings under which a topic's records are kept, for a copy of those records. */
  settingsOf(running: LocalBrokers, name: string): readonly CleanupSettings[] {
    const topic = running.services.metadata.topicsByName.get(name)!
    const current = cleanupSettings(running.services, ownConfigs(running, topic))
    const isBeingConfirmed = this.options.isConfirmed && this.#running === undefined
    const earlier = isBeingConfirmed ? [] : (this.#kept.get(topic.id)?.settings ?? [])
    return [...earlier.filter((each) => isStricter(each, current)), current]
  }

  /** Holds new topics that are about to receive the records of an image, if their settings are stricter. */
  adopt(running: LocalBrokers, copies: readonly ImageTopic[]): void {
    for (const { name, keptUnder = [] } of copies) {
      const { id } = running.services.metadata.topicsByName.get(name)!
      this.#kept.set(id, { settings: [...keptUnder] as CleanupSettings[] })
    }
    // A start compares only after its seeds, whose changes must not count as a client's confirmation.
    if (this.#running !== undefined) this.#update(running)
    else for (const record of recordsOf(running)) this.#save(record, running)
  }

  /** Removes the earlier settings that no longer matter, and stores the defaults. */
  #update(running: LocalBrokers): void {
    const { metadata } = running.services
    const stricter: StricterSetting[] = []
    for (const [id, kept] of this.#kept) {
      const topic = metadata.topicsById.get(id)
      const causes = topic === undefined ? [] : this.#compare(running, topic, kept)
      stricter.push(...causes)
      if (causes.length > 0) continue
      this.#kept.delete(id)
      this.#applied.delete(id)
    }
    this.stricter = stricter
    this.gate.heldTopics = new Set(this.#kept.keys())
    for (const record of recordsOf(running)) this.#save(record, running)
  }

  #save(record: SeedRecord, { services }: LocalBrokers): void {
    if (record.history === undefined) return
    record.history.kept = Object.fromEntries(this.#kept)
    record.history.cleanup = cleanupSettings(services)
    record.trySave(services.logger)
  }

  /** Leaves a topic those earlier settings that retain more than its current ones, and adds these. */
  #compare(running: LocalBrokers, topic: TopicImage, kept: KeptTopic): StricterSetting[] {
    const own = ownConfigs(running, topic)
    const current = cleanupSettings(running.services, own)
    // A client that changes a setting has confirmed its new value.
    const confirmed = changedSettings(this.#applied.get(topic.id) ?? current, current)
    const values = Object.fromEntries(confirmed.map((name) => [name, current[name]]))
    this.#applied.set(topic.id, current)
    kept.settings = kept.settings
      .map((earlier) => ({ ...earlier, ...values }))
      .filter((earlier) => isStricter(earlier, current))
    const causes = new Map<CleanupSetting, StricterSetting>()
    for (const earlier of kept.settings.toReversed()) {
      for (const name of stricterSettings(earlier, current)) {
        const setting = own.has(name) ? name : BROKER_NAMES[name]
        causes.set(name, {
          topic: topic.name,
          setting,
          before: earlier[name],
          after: current[name],
        })
      }
    }
    kept.settings.push(current)
    return [...causes.values()]
  }

  /** Adds what earlier releases did not record. */
  #completed(
    recorded: Partial<CleanupSettings> | undefined,
    defaults: CleanupSettings,
  ): CleanupSettings {
    if (recorded === undefined && !this.options.mayBeUnrecorded) return DEFAULT_CLEANUP
    return {
      ...defaults,
      'cleanup.policy': DEFAULT_CLEANUP['cleanup.policy'],
      'retention.bytes': DEFAULT_CLEANUP['retention.bytes'],
      'retention.ms': UNKNOWN_LIMIT,
      ...recorded,
    }
  }
}

/** Each broker of a cluster stores the settings, because the next start can run it in its own process. */
const recordsOf = ({ each }: LocalBrokers): SeedRecord[] =>
  each.map((services) => new SeedRecord({ services }))

const ownConfigs = (
  { services }: LocalBrokers,
  { name }: TopicImage,
): ReadonlyMap<string, string> => services.metadata.configs(ConfigResourceType.TOPIC, name)

function isEmpty({ each }: LocalBrokers, { name, partitions }: TopicImage): boolean {
  const logs = each.flatMap(({ logs }) =>
    [...partitions.keys()].map((index) => logs.log(name, index)),
  )
  return logs.every((log) => log?.logStartOffset === log?.logEndOffset)
}

/** Tests whether a project has used the data. The marker of a cluster is in the parent of its nodes. */
function hasMarker({ services: { disk, logs } }: LocalBrokers): boolean {
  const { path } = logs.metadataDirectory
  return [path, clusterDirectoryOf(path)].some((each) =>
    disk.stat(`${each}/${PROJECT_MARKER_FILE}`),
  )
}
