import type { GroupMetadata, GroupMetadataChange } from '../group-metadata.js'
import { groupHash, topicHash } from './topic-hash.js'

/**
 * The hashes of topics that groups subscribe to (KIP-1101). Each is kept until the topic changes, so
 * that there are never more than there are topics.
 */
export class TopicHashes {
  readonly #hashes = new Map<string, bigint>()
  /** Members come one after the other, with the same topics. */
  #last: { readonly names: readonly string[]; readonly hash: bigint } | undefined

  constructor(private readonly metadata: GroupMetadata) {}

  /** The hash of all of a group's topics; those that don't exist count for nothing. */
  ofGroup(topicNames: Iterable<string>): bigint {
    const names = [...topicNames]
    const last = this.#last
    if (last?.names.length === names.length && names.every((name, at) => name === last.names[at])) {
      return last.hash
    }
    const hashes = new Map<string, bigint>()
    for (const name of names) {
      const hash = this.#hashes.get(name) ?? this.#compute(name)
      if (hash !== undefined) hashes.set(name, hash)
    }
    const hash = groupHash(hashes)
    // A topic that is missing may be there before anybody tells of it.
    if (hashes.size === names.length) this.#last = { names, hash }
    return hash
  }

  onMetadataUpdate({ changedTopics }: GroupMetadataChange): void {
    this.#last = undefined
    for (const name of changedTopics) this.#hashes.delete(name)
  }

  #compute(name: string): bigint | undefined {
    const topic = this.metadata.topic(name)
    if (topic === undefined) return undefined
    const hash = topicHash(topic)
    this.#hashes.set(name, hash)
    return hash
  }
}
