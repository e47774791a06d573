const SEED = 0x9747b28c
const M = 0x5bd1e995
const R = 24
const POSITIVE = 0x7fffffff

/** Returns the partition that the Java client's default partitioner chooses for a key. */
export function partitionForKey(
  key: Buffer,
  partitionCount: number,
  start = 0,
  end = key.length,
): number {
  return (murmur2(key, start, end) & POSITIVE) % partitionCount
}

/** Computes the 32-bit MurmurHash2 with the seed of Kafka's `Utils.murmur2`. */
export function murmur2(data: Buffer, start = 0, end = data.length): number {
  let hash = SEED ^ (end - start)
  let at = start
  for (; at + 4 <= end; at += 4) {
    const bytes = data[at]! | (data[at + 1]! << 8) | (data[at + 2]! << 16) | (data[at + 3]! << 24)
    let word = Math.imul(bytes, M)
    word = Math.imul(word ^ (word >>> R), M)
    hash = Math.imul(hash, M) ^ word
  }
  const rest = end - at
  if (rest > 0) {
    for (let i = rest - 1; i >= 0; i--) hash ^= data[at + i]! << (8 * i)
    hash = Math.imul(hash, M)
  }
  hash = Math.imul(hash ^ (hash >>> 13), M)
  return hash ^ (hash >>> 15)
}
