import type { ConfigResourceType } from '../../metadata/config/resource.ts'
import type { MetadataImage } from '../../metadata/image.ts'

/**
 * Delegates to the latest metadata image. Loading a snapshot replaces the image, so a direct
 * reference would become stale.
 */
export class LiveMetadata implements MetadataImage {
  private readonly latest: () => MetadataImage

  constructor(latest: () => MetadataImage) {
    this.latest = latest
  }

  get clusterId() {
    return this.latest().clusterId
  }

  get provenance() {
    return this.latest().provenance
  }

  get revision() {
    return this.latest().revision
  }

  get features() {
    return this.latest().features
  }

  get brokers() {
    return this.latest().brokers
  }

  get controllers() {
    return this.latest().controllers
  }

  get topicsByName() {
    return this.latest().topicsByName
  }

  get topicsById() {
    return this.latest().topicsById
  }

  get nextProducerId() {
    return this.latest().nextProducerId
  }

  get security() {
    return this.latest().security
  }

  configs(type: ConfigResourceType, name: string) {
    return this.latest().configs(type, name)
  }

  configuredResources(type: ConfigResourceType) {
    return this.latest().configuredResources(type)
  }
  copy() {
    return this.latest().copy()
  }
}
