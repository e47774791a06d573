import type { GroupMetadata, GroupMetadataChange, GroupTopic } from '../group-metadata.ts'
import { xxh3 } from './xxh3.ts'

/**
 * A cache of topic hashes (KIP-1101). An entry is dropped when its topic changes, so the number of
 * topics bounds the cache.
 */
export class TopicHashes {
  readonly #hashes = new Map<string, bigint>()
  /** The last result, since consecutive members usually have the same topics. */
  #last: { readonly names: readonly string[]; readonly hash: bigint } | undefined
  private readonly metadata: GroupMetadata

  constructor(metadata: GroupMetadata) {
    this.metadata = metadata
  }

  /** Returns the combined hash of a group's topics, ignoring those that do not exist. */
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
    // A missing topic may appear before the metadata update is announced.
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

/** The version of the hash format. */
const MAGIC = 0

/**
 * Computes a hash that changes if the topic is recreated or its partitions or racks change
 * (KIP-1101, Kafka's `Utils.computeTopicHash`).
 *
 * @returns a signed 64-bit integer
 */
export function topicHash(topic: GroupTopic): bigint {
  const racks = Array.from({ length: topic.partitionCount }, (_, partition) =>
    [...topic.racksOf(partition)].sort(),
  )
  const bytes = Buffer.alloc(bytesOf(topic.name, racks))
  let at = bytes.writeUInt8(MAGIC)
  const id = Buffer.from(topic.id, 'base64url')
  at = bytes.writeBigInt64LE(id.readBigInt64BE(0), at)
  at = bytes.writeBigInt64LE(id.readBigInt64BE(8), at)
  at = putString(bytes, topic.name, at)
  at = bytes.writeInt32LE(topic.partitionCount, at)
  for (const [partition, partitionRacks] of racks.entries()) {
    at = bytes.writeInt32LE(partition, at)
    for (const rack of partitionRacks) {
      at = bytes.writeInt32LE(rack.length, at)
      at = putString(bytes, rack, at)
    }
  }
  return BigInt.asIntN(64, xxh3(bytes))
}

/**
 * Combines the hashes of a group's topics; 0 if it has none (Kafka's `Utils.computeGroupHash`).
 *
 * @param topicHashes by topic name
 * @returns a signed 64-bit integer
 */
export function groupHash(topicHashes: ReadonlyMap<string, bigint>): bigint {
  if (topicHashes.size === 0) return 0n
  const names = [...topicHashes.keys()].sort()
  const bytes = Buffer.alloc(8 * names.length)
  for (const [i, name] of names.entries()) bytes.writeBigInt64LE(topicHashes.get(name)!, 8 * i)
  return BigInt.asIntN(64, xxh3(bytes))
}

function bytesOf(name: string, racks: readonly (readonly string[])[]): number {
  let bytes = 1 + 16 + stringBytes(name) + 4
  for (const partitionRacks of racks) {
    bytes += 4
    for (const rack of partitionRacks) bytes += 4 + stringBytes(rack)
  }
  return bytes
}

/** Writes a string as hash4j does: its UTF-16 code units, then their count. */
function putString(bytes: Buffer, text: string, at: number): number {
  return bytes.writeInt32LE(text.length, at + bytes.write(text, at, 'utf16le'))
}

function stringBytes(text: string): number {
  return 2 * text.length + 4
}
