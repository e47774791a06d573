import type { ConfigResourceType } from './config/resource.ts'
import type { MetadataDelta, PartitionChange } from './delta.ts'
import type { TopicImage } from './topic.ts'

interface TopicChange {
  /** The topic before the first change; undefined if it did not exist. */
  readonly before: TopicImage | undefined
  /** The current topic; undefined if it was deleted. */
  after: TopicImage | undefined
  readonly partitions: Set<number>
}

/** Accumulates the changes made by a sequence of records into a {@link MetadataDelta}. */
export class ChangeTracker {
  readonly #topics = new Map<string, TopicChange>()
  readonly #brokers = new Set<number>()
  readonly #configs = new Map<string, { type: ConfigResourceType; name: string }>()
  #features = false
  #quotas = false

  topicCreated(after: TopicImage): void {
    this.#topics.set(after.id, { before: undefined, after, partitions: new Set() })
  }

  topicDeleted(before: TopicImage): void {
    const known = this.#topics.get(before.id)
    if (!known) {
      this.#topics.set(before.id, { before, after: undefined, partitions: new Set() })
    } else if (known.before === undefined) {
      this.#topics.delete(before.id)
    } else {
      known.after = undefined
    }
  }

  /** Records that a topic was copied so that its partitions can be modified. */
  topicReplaced(before: TopicImage, after: TopicImage): void {
    const known = this.#topics.get(before.id)
    if (known) known.after = after
    else this.#topics.set(before.id, { before, after, partitions: new Set() })
  }

  partitionChanged(topicId: string, partition: number): void {
    this.#topics.get(topicId)?.partitions.add(partition)
  }

  brokerChanged(id: number): void {
    this.#brokers.add(id)
  }

  configChanged(type: ConfigResourceType, name: string): void {
    this.#configs.set(`${type}:${name}`, { type, name })
  }

  featureChanged(): void {
    this.#features = true
  }

  quotaChanged(): void {
    this.#quotas = true
  }

  /** Returns and clears the changes since the last call. */
  take(): MetadataDelta {
    const topics = [...this.#topics.values()]
    const delta: MetadataDelta = {
      createdTopics: topics.flatMap(({ before, after }) => (!before && after ? [after] : [])),
      deletedTopics: topics.flatMap(({ before, after }) => (before && !after ? [before] : [])),
      partitions: topics.flatMap(partitionChanges),
      brokers: new Set(this.#brokers),
      configs: [...this.#configs.values()],
      featuresChanged: this.#features,
      quotasChanged: this.#quotas,
    }
    this.clear()
    return delta
  }

  clear(): void {
    this.#topics.clear()
    this.#brokers.clear()
    this.#configs.clear()
    this.#features = false
    this.#quotas = false
  }
}

function partitionChanges(change: TopicChange): PartitionChange[] {
  const { before, after } = change
  const topic = (after ?? before)!
  const touched = before && after ? change.partitions : topic.partitions.keys()
  return [...touched].map((partition) => ({
    topicName: topic.name,
    topicId: topic.id,
    partition,
    before: before?.partitions.get(partition),
    after: after?.partitions.get(partition),
  }))
}
