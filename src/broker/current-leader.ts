import type { MetadataImage } from '../metadata/image.ts'
import { NO_LEADER } from '../metadata/topic.ts'
import { aliveNodeOf, type Node } from './cluster/metadata-view.ts'

/** The leader hint in an error response (KIP-951). */
export interface CurrentLeader {
  readonly leaderId: number
  readonly leaderEpoch: number
}

export const UNKNOWN_LEADER: CurrentLeader = { leaderId: NO_LEADER, leaderEpoch: -1 }
/** The value that share group responses carry when there is no leader hint. */
export const NO_LEADER_HINT: CurrentLeader = { leaderId: 0, leaderEpoch: 0 }

/** Collects the endpoints of the leaders that one response refers to. */
export class CurrentLeaders {
  /** Allocated on first use, because most responses have no leader hints. */
  #endpoints: Map<number, Node> | undefined
  private readonly metadata: MetadataImage
  private readonly listener: string

  constructor(metadata: MetadataImage, listener: string) {
    this.metadata = metadata
    this.listener = listener
  }

  get nodeEndpoints(): Node[] {
    return this.#endpoints === undefined ? [] : [...this.#endpoints.values()]
  }

  of(topic: string, partition: number): CurrentLeader {
    const image = this.metadata.topicsByName.get(topic)?.partitions.get(partition)
    if (image === undefined) return UNKNOWN_LEADER
    const node = aliveNodeOf(this.metadata, image.leader, this.listener)
    if (node !== undefined) {
      this.#endpoints ??= new Map()
      this.#endpoints.set(node.nodeId, node)
    }
    return { leaderId: image.leader, leaderEpoch: image.leaderEpoch }
  }
}
