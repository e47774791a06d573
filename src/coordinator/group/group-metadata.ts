/** A topic as the group coordinator sees it (Kafka's `CoordinatorMetadataImage.TopicMetadata`). */
export interface GroupTopic {
  readonly name: string
  readonly id: string
  readonly partitionCount: number
  /** Returns the racks of the replicas that have one, unsorted and with duplicates. */
  racksOf(partition: number): readonly string[]
}

/**
 * A live view of the cluster metadata (Kafka's `CoordinatorMetadataImage` and
 * `GroupConfigManager`). Changes are announced through {@link GroupMetadataChange}.
 */
export interface GroupMetadata {
  /** The offset of the last metadata record included. It grows with each change. */
  readonly version: number
  topicNames(): Iterable<string>
  topic(name: string): GroupTopic | undefined
  topicById(id: string): GroupTopic | undefined
  /** Returns the group's dynamic configs (resource type GROUP), which may be empty. */
  groupConfigs(groupId: string): ReadonlyMap<string, string>
}

/** The parts of a metadata update that affect groups. */
export interface GroupMetadataChange {
  /**
   * Names of topics that were created or deleted, or had any partition change. ISR changes count,
   * because a broker may have returned with another rack.
   */
  readonly changedTopics: ReadonlySet<string>
  /** Whether regular expressions may match new topics. */
  readonly hasNewTopics: boolean
}
