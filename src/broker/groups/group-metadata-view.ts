import type { GroupMetadata, GroupTopic } from '../../coordinator/group/group-metadata.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { TopicImage } from '../../metadata/topic.ts'

/** The group coordinator's view of the cluster metadata (Kafka's `KRaftCoordinatorMetadataImage`). */
export class GroupMetadataView implements GroupMetadata {
  private readonly image: MetadataImage

  /** @param image a live view of the metadata */
  constructor(image: MetadataImage) {
    this.image = image
  }

  get version(): number {
    return this.image.provenance.offset
  }

  topicNames(): Iterable<string> {
    return this.image.topicsByName.keys()
  }

  topic(name: string): GroupTopic | undefined {
    return this.#topic(this.image.topicsByName.get(name))
  }

  topicById(id: string): GroupTopic | undefined {
    return this.#topic(this.image.topicsById.get(id))
  }

  groupConfigs(groupId: string): ReadonlyMap<string, string> {
    return this.image.configs(ConfigResourceType.GROUP, groupId)
  }

  #topic(topic: TopicImage | undefined): GroupTopic | undefined {
    if (topic === undefined) return undefined
    const { name, id, partitions } = topic
    return {
      name,
      id,
      partitionCount: partitions.size,
      racksOf: (partition) =>
        (partitions.get(partition)?.replicas ?? []).flatMap(
          (replica) => this.image.brokers.get(replica)?.rack ?? [],
        ),
    }
  }
}
