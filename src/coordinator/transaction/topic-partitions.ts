import { bucketsOfGrownMap, inHashOrder, topicPartitionHashCode } from '../../protocol/java/hash.ts'

/** A set of topic partitions, in insertion order. */
export class TopicPartitions {
  readonly #byTopic = new Map<string, Set<number>>()

  static of(
    topics: Iterable<{ readonly topic: string; readonly partitionIds: Iterable<number> }>,
  ): TopicPartitions {
    const partitions = new TopicPartitions()
    for (const { topic, partitionIds } of topics) {
      for (const partition of partitionIds) partitions.add(topic, partition)
    }
    return partitions
  }

  get isEmpty(): boolean {
    return this.#byTopic.size === 0
  }

  add(topic: string, partition: number): void {
    this.#byTopic.getOrInsertComputed(topic, () => new Set()).add(partition)
  }

  delete(topic: string, partition: number): void {
    const partitions = this.#byTopic.get(topic)
    if (partitions?.delete(partition) && partitions.size === 0) this.#byTopic.delete(topic)
  }

  has(topic: string, partition: number): boolean {
    return this.#byTopic.get(topic)?.has(partition) ?? false
  }

  hasAll(others: TopicPartitions): boolean {
    for (const [topic, partitions] of others.#byTopic) {
      for (const partition of partitions) if (!this.has(topic, partition)) return false
    }
    return true
  }

  /** Returns the union of both sets. */
  with(others: TopicPartitions): TopicPartitions {
    return TopicPartitions.of([...this.topics(), ...others.topics()])
  }

  /** Returns the partitions in the iteration order of Kafka's hash set. */
  inHashOrder(): TopicPartitions {
    const all = this.topics().flatMap(({ topic, partitionIds }) =>
      partitionIds.map((partition) => ({ topic, partition })),
    )
    const hashCodeOf = (each: { topic: string; partition: number }) =>
      topicPartitionHashCode(each.topic, each.partition)
    const ordered = new TopicPartitions()
    const buckets = bucketsOfGrownMap(all.length)
    for (const { topic, partition } of inHashOrder(all, hashCodeOf, buckets)) {
      ordered.add(topic, partition)
    }
    return ordered
  }

  /** Returns the partitions in the format of the transaction log. */
  topics(): { topic: string; partitionIds: number[] }[] {
    return [...this.#byTopic].map(([topic, partitions]) => ({
      topic,
      partitionIds: [...partitions],
    }))
  }
}
