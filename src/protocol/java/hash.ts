/** Java's `String.hashCode`. */
export function javaHashCode(text: string): number {
  let hash = 0
  for (let at = 0; at < text.length; at++) hash = (Math.imul(hash, 31) + text.charCodeAt(at)) | 0
  return hash
}

/** `TopicPartition.hashCode` of Kafka's clients. */
export function topicPartitionHashCode(topic: string, partition: number): number {
  return (Math.imul(31, 31 + partition) + javaHashCode(topic)) | 0
}

/** Buckets of a Java `HashMap` that was made without a size and holds at most twelve entries. */
const DEFAULT_BUCKETS = 16

/** A `HashMap` doubles its buckets when it is fuller than this. */
const LOAD_FACTOR = 0.75

/**
 * How many buckets a Java `HashMap` has once so many entries were put into it one by one.
 *
 * @param from how many it began with
 */
export function bucketsOfGrownMap(entries: number, from = DEFAULT_BUCKETS): number {
  let buckets = from
  while (entries > buckets * LOAD_FACTOR) buckets *= 2
  return buckets
}

/** How many it has that was made for so many entries. */
export function bucketsOfMapFor(entries: number): number {
  return bucketsOfCapacity(Math.trunc(entries / LOAD_FACTOR + 1))
}

/** How many it has right after it was made of a map of so many entries. */
export function bucketsOfCopiedMap(entries: number): number {
  return entries === 0 ? DEFAULT_BUCKETS : bucketsOfMapFor(entries)
}

/** How many buckets a Java `HashSet` has that was made of a collection of that size. */
export function bucketsOfCopiedSet(entries: number): number {
  return bucketsOfCapacity(Math.max(Math.trunc(entries / LOAD_FACTOR) + 1, DEFAULT_BUCKETS))
}

/** How many buckets a Java `ConcurrentHashMap` has once so many entries were put into it one by one. */
export function bucketsOfGrownConcurrentMap(entries: number): number {
  let buckets = DEFAULT_BUCKETS
  while (entries >= buckets * LOAD_FACTOR) buckets *= 2
  return buckets
}

/** How many buckets a Java `HashMap` has that was made with that capacity: powers of two only. */
export function bucketsOfCapacity(capacity: number): number {
  return 1 << (32 - Math.clz32(Math.max(capacity, 1) - 1))
}

/**
 * The keys as a Java `HashMap` with so many buckets hands them out: bucket by bucket, and within one
 * as they were put in. It decides where Kafka takes the first of several that are equal.
 *
 * @param hashOf Java's `hashCode` of a key
 */
export function inHashOrder<Key>(
  keys: Iterable<Key>,
  hashOf: (key: Key) => number,
  buckets: number,
): Key[] {
  return byPlace([...keys], buckets, (key) => {
    const hash = hashOf(key)
    return (hash ^ (hash >>> 16)) & (buckets - 1)
  })
}

/**
 * Sorts keys by their places in a table; those that share one stay as they are.
 *
 * @param keys may be what is returned
 * @param size of the table
 */
function byPlace<Key>(keys: Key[], size: number, placeOf: (key: Key) => number): Key[] {
  const count = keys.length
  if (count < 2) return keys
  const places: number[] = []
  let isSorted = true
  for (let at = 0; at < count; at++) {
    const place = placeOf(keys[at]!)
    if (at > 0 && place < places[at - 1]!) isSorted = false
    places.push(place)
  }
  if (isSorted) return keys
  // How many keys come before those of a place says where they go, without a comparison.
  const next = new Array<number>(size + 1).fill(0)
  for (const place of places) next[place + 1]!++
  for (let place = 1; place < size; place++) next[place]! += next[place - 1]!
  const sorted = keys.slice()
  for (let at = 0; at < count; at++) sorted[next[places[at]!]!++] = keys[at]!
  return sorted
}

/** Texts as a Java `HashMap` or `HashSet` hands them out that they were put into one by one. */
export function textsInHashOrder(texts: Iterable<string>): string[] {
  const distinct = new Set(texts)
  return inHashOrder(distinct, javaHashCode, bucketsOfGrownMap(distinct.size))
}

/** Kafka's timeline tables are doubled when they hold more than so many times their slots. */
const TIMELINE_LOAD_FACTOR = 0.75
/** Its factor of 64 bits, in halves. */
const FIBONACCI_HIGH = 0x9e3779b9
const FIBONACCI_LOW = 0x7f4a7c15

/** The upper half of the 64 bits that a hash is multiplied to. */
function fibonacciHash(hash: number): number {
  const low = hash >>> 0
  const a = low & 0xffff
  const b = low >>> 16
  const c = FIBONACCI_LOW & 0xffff
  const d = FIBONACCI_LOW >>> 16
  const middle = b * c + ((a * c) >>> 16)
  const carried = b * d + (middle >>> 16) + (((middle & 0xffff) + a * d) >>> 16)
  const ofSign = hash < 0 ? -FIBONACCI_LOW : 0
  return (carried + Math.imul(low, FIBONACCI_HIGH) + ofSign) >>> 0
}

/**
 * The keys as Kafka's `TimelineHashMap` hands them out.
 *
 * @param keys in the order in which they were put in
 * @param most how many it ever held: it never shrinks
 */
export function inTimelineOrder<Key>(
  keys: Iterable<Key>,
  hashOf: (key: Key) => number,
  most: number,
): Key[] {
  let bits = 1
  while (most * TIMELINE_LOAD_FACTOR > 1 << bits) bits++
  // Of those that share a slot, the last comes first.
  const places = 1 << bits
  return byPlace([...keys].reverse(), places, (key) => fibonacciHash(hashOf(key)) >>> (32 - bits))
}
