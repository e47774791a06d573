import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Image } from '../image/image.ts'
import { DeclaredState, type DeclaredTopic } from './declared-state.ts'
import type { LoadedSeed } from './loaded-seed.ts'
import {
  type SeededSubject,
  type SeededTopic,
  type SeedHistory,
  SeedRecord,
} from './seed-record.ts'

/** The names that a broker had before its startup seeds were applied. */
export interface ExistingNames {
  readonly groups: ReadonlySet<string>
  readonly subjects: ReadonlySet<string>
}

/** Writes the history of startup seeds. A change is recorded first, so that an interruption cannot hide it. */
export class SeedTracker {
  readonly #declared: DeclaredState
  readonly #history: SeedHistory
  /** The topics whose records this start writes. */
  readonly #loading = new Set<string>()
  private readonly running: LocalBrokers
  private readonly record: SeedRecord

  constructor(running: LocalBrokers, record: SeedRecord, seeds: readonly LoadedSeed[]) {
    this.running = running
    this.record = record
    this.#declared = new DeclaredState(seeds)
    this.#history = openHistory(record, running)
  }

  /** Records the changes that the seeds are about to make. @throws DiskError */
  begin(existing: ExistingNames): void {
    const { topics, subjects, groups } = this.#history
    for (const [name, declared] of this.#declared.topics) {
      const topic = topics.getOrInsertComputed(name, () => this.#newTopic(name, declared))
      const others = topic.configs.filter(([key, value]) => declared.configs.get(key) !== value)
      topic.configs = [...others, ...declared.configs]
      if (hasHadRecords(this.running, name)) continue
      const { digest } = declared
      topic.records = digest === undefined ? undefined : { digest, isComplete: false }
      this.#loading.add(name)
    }
    for (const [name, declared] of this.#declared.subjects) {
      const earlier = subjects.get(name)
      const compatibility = declared.compatibility ?? earlier?.compatibility
      const progress = subjectProgress(existing.subjects.has(name), earlier, declared.digest)
      subjects.set(name, { ...progress, compatibility })
    }
    for (const [id, digest] of this.#declared.groups) {
      if (!existing.groups.has(id) || !groups.has(id)) groups.set(id, digest)
    }
    this.record.save()
  }

  /**
   * Marks the topics that no later seed names as complete.
   * @param skipped the topics whose records were not written
   * @throws DiskError
   */
  finish(seed: LoadedSeed, skipped: readonly string[]): void {
    for (const name of skipped) {
      if (this.#loading.delete(name)) this.#history.topics.get(name)!.records = undefined
    }
    for (const name of Object.keys(seed.topics ?? {})) {
      if (!this.#loading.has(name) || this.#declared.topics.get(name)!.lastSeed !== seed) continue
      const topic = this.#history.topics.get(name)!
      topic.id = this.running.services.metadata.topicsByName.get(name)?.id
      if (topic.records === undefined) continue
      topic.records.isComplete = true
      topic.records.endOffsetSum = sumEndOffsets(this.running, name)
    }
    this.record.save()
  }

  #newTopic(name: string, { partitions, digest }: DeclaredTopic): SeededTopic {
    const { metadata, config } = this.running.services
    const existing = metadata.topicsByName.get(name)
    const topic = {
      id: existing?.id,
      partitions: partitions ?? config.current.get('num.partitions'),
      replicas: config.current.get('default.replication.factor'),
      configs: [],
    }
    if (existing === undefined) return topic
    if (!this.#history.olderTopicIds.includes(existing.id)) {
      return { ...topic, partitions: existing.partitions.size }
    }
    if (digest === undefined) return topic
    // Assume that this seed wrote the records.
    return { ...topic, records: { digest, isComplete: true } }
  }
}

/** Marks a subject of which no version is known to come from a seed. */
const NO_VERSION = 0

/** Returns what is known about a subject before the seed with this digest is applied. */
function subjectProgress(
  exists: boolean,
  earlier: SeededSubject | undefined,
  digest: string | undefined,
): SeededSubject {
  // Any version of a new subject comes from this seed.
  if (!exists) return { version: undefined, digest, isPending: true }
  // The latest version can be from the interrupted start, whose seed is unknown.
  if (earlier?.isPending) return { version: undefined, digest: undefined, isPending: true }
  return {
    version: earlier?.version ?? NO_VERSION,
    digest: earlier?.digest,
    isPending: earlier?.digest !== digest,
  }
}

/** Returns a record's history without the topics and configs that no longer exist, or starts one. */
export function openHistory(record: SeedRecord, running: LocalBrokers): SeedHistory {
  const { metadata } = running.services
  record.history ??= {
    olderTopicIds: [...metadata.topicsByName.values()]
      .filter(({ name }) => hasHadRecords(running, name))
      .map(({ id }) => id),
    topics: new Map(),
    subjects: new Map(),
    groups: new Map(),
  }
  const { topics } = record.history
  for (const [name, topic] of topics) {
    const id = metadata.topicsByName.get(name)?.id
    topic.id ??= id
    if (id === undefined || id !== topic.id) topics.delete(name)
    const configs = metadata.configs(ConfigResourceType.TOPIC, name)
    topic.configs = topic.configs.filter(([key, value]) => configs.get(key) === value)
  }
  record.history.addedClones &&= record.history.addedClones.filter(
    ({ topic, topicId }) => metadata.topicsByName.get(topic)?.id === topicId,
  )
  return record.history
}

/** Returns the record of the seeds from which a broker's contents came, for an image of those contents. */
export function captureSeedRecord(running: LocalBrokers): string {
  const record = new SeedRecord(running)
  if (record.history === undefined) return ''
  openHistory(record, running)
  return record.toText()
}

/** Returns the digests of the seeded records, for those topics of an image that have no others. */
export function findUntouchedTopics(running: LocalBrokers, image: Image): Map<string, string> {
  const { history } = new SeedRecord(running, image.seedRecord ?? '')
  const digests = new Map<string, string>()
  for (const { name, partitions } of image.topics) {
    const records = history?.topics.get(name)?.records
    const sum = partitions.reduce((total, { endOffset }) => total + endOffset, 0)
    if (records?.endOffsetSum === sum) digests.set(name, records.digest)
  }
  return digests
}

/**
 * Takes over the record of an installed image, whose topics have new ids and can have new offsets. An image of
 * release 0.10.0 has none, and keeps the broker's.
 * @throws DiskError
 */
export function installSeedRecord(
  running: LocalBrokers,
  image: Image,
  keepsSchemas: boolean,
): void {
  const record = new SeedRecord(running)
  const given = new SeedRecord(running, image.seedRecord)
  if (given.history === undefined) return
  const { topics, subjects, groups } = given.history
  const idOf = (name: string) => running.services.metadata.topicsByName.get(name)?.id
  const addedClones = given.history.addedClones?.map((each) => {
    return { ...each, topicId: idOf(each.topic) }
  })
  const untouched = findUntouchedTopics(running, image)
  for (const [name, topic] of topics) {
    topic.id = idOf(name) ?? topic.id
    if (topic.records !== undefined)
      topic.records.endOffsetSum = untouched.has(name) ? sumEndOffsets(running, name) : undefined
    topic.projectConfigs ??= record.history?.topics.get(name)?.projectConfigs ?? []
  }
  const history = openHistory(record, running)
  record.history = { ...history, topics, groups, addedClones, ...(!keepsSchemas && { subjects }) }
  if (!keepsSchemas) record.subjects = given.subjects
  record.save()
}

const partitionsOf = ({ services }: LocalBrokers, topic: string): number[] => [
  ...(services.metadata.topicsByName.get(topic)?.partitions.keys() ?? []),
]

const sumEndOffsets = (running: LocalBrokers, topic: string): number =>
  partitionsOf(running, topic).reduce(
    (total, index) => total + (running.log(topic, index)?.logEndOffset ?? 0),
    0,
  )

export const hasHadRecords = (running: LocalBrokers, topic: string): boolean =>
  sumEndOffsets(running, topic) > 0
