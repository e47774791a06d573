import type { ConfigResourceType } from './config/resource.ts'
import type { PartitionImage, TopicImage } from './topic.ts'

/** One partition before and after; `before` is undefined for a new one, `after` for a deleted one. */
export interface PartitionChange {
  readonly topicName: string
  readonly topicId: string
  readonly partition: number
  readonly before: PartitionImage | undefined
  readonly after: PartitionImage | undefined
}

/**
 * The changes made by one committed batch, metadata transaction or snapshot. Each item appears once, however
 * many records changed it. A topic that was deleted and recreated appears in both `deletedTopics` (with its
 * old id) and `createdTopics`.
 */
export interface MetadataDelta {
  readonly createdTopics: readonly TopicImage[]
  readonly deletedTopics: readonly TopicImage[]
  /** All changed partitions, including those of created and deleted topics. */
  readonly partitions: readonly PartitionChange[]
  /** Ids of brokers that were registered, changed or removed. */
  readonly brokers: ReadonlySet<number>
  /** Resources whose configuration changed. */
  readonly configs: readonly { readonly type: ConfigResourceType; readonly name: string }[]
  readonly featuresChanged: boolean
  /** Whether any client quota was set, changed or removed. */
  readonly quotasChanged: boolean
}
