import { bucketsOfGrownMap, inHashOrder, javaHashCode } from '../../../protocol/java/hash.ts'

/** Partition names, such as `topic-3`. */
export type Partitions = readonly string[]
/** Partitions by member id. */
export type Assignment = ReadonlyMap<string, Partitions>

/**
 * A partition assignor. All members subscribe to the same topics.
 * @param topics partition count by topic
 * @param owned the previous assignment, empty for new members
 */
export type Assign = (topics: ReadonlyMap<string, number>, owned: Assignment) => Assignment

/** Kafka's `RangeAssignor`: every member gets a contiguous range of each topic's partitions. */
export const range: Assign = (topics, owned) => {
  const assigned = emptyFor(owned)
  const members = [...assigned.keys()].sort()
  for (const [topic, count] of topics) {
    const share = Math.floor(count / members.length)
    const larger = count % members.length
    let next = 0
    for (const [at, member] of members.entries()) {
      const end = next + share + (at < larger ? 1 : 0)
      while (next < end) assigned.get(member)!.push(`${topic}-${next++}`)
    }
  }
  return assigned
}

/** Kafka's `RoundRobinAssignor`: assigns the partitions of all topics to the members in turn. */
export const roundRobin: Assign = (topics, owned) => {
  const assigned = emptyFor(owned)
  const members = [...assigned.keys()].sort()
  for (const [at, partition] of partitionsOf(topics).entries()) {
    assigned.get(members[at % members.length]!)!.push(partition)
  }
  return assigned
}

/**
 * Kafka's `StickyAssignor`, for identical subscriptions: each member keeps its partitions up to its fair
 * share, and only the rest are distributed.
 */
export const sticky: Assign = (topics, owned) => {
  const all = partitionsOf(topics)
  const { assigned, underfilled, satisfied } = retainOwned(all.length, owned)
  const taken = new Set([...assigned.values()].flat())
  const share = Math.floor(all.length / owned.size)
  let turn = 0
  for (const partition of all.filter((each) => !taken.has(each))) {
    if (underfilled.length === 0) {
      assigned.get(satisfied.shift()!)!.push(partition)
      continue
    }
    turn %= underfilled.length
    const member = underfilled[turn]!
    assigned.get(member)!.push(partition)
    if (assigned.get(member)!.length < share) {
      turn++
    } else {
      underfilled.splice(turn, 1)
      satisfied.push(member)
    }
  }
  return assigned
}

/**
 * Kafka's `CooperativeStickyAssignor` (KIP-429): like {@link sticky}, but withholds partitions that another
 * member still owns. The owner revokes them first, and a second rebalance assigns them.
 */
export const cooperativeSticky: Assign = (topics, owned) => {
  const owners = new Map([...owned].flatMap(([id, those]) => those.map((each) => [each, id])))
  return new Map(
    [...sticky(topics, owned)].map(([member, partitions]) => [
      member,
      partitions.filter((each) => (owners.get(each) ?? member) === member),
    ]),
  )
}

const emptyFor = (owned: Assignment): Map<string, string[]> =>
  new Map([...owned.keys()].map((member) => [member, []]))

/** Lists all partitions, sorted by topic name and then by number. */
const partitionsOf = (topics: ReadonlyMap<string, number>): Partitions =>
  [...topics]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([topic, count]) => Array.from({ length: count }, (_, i) => `${topic}-${i}`))

/** Computes the retained partitions, the members below their fair share, and those that can take one extra. */
function retainOwned(total: number, owned: Assignment) {
  const share = Math.floor(total / owned.size)
  let larger = total % owned.size
  const assigned = emptyFor(owned)
  const underfilled: string[] = []
  let satisfied: string[] = []
  // Java's HashMap iteration order decides which members keep the larger shares.
  const members = inHashOrder(owned.keys(), javaHashCode, bucketsOfGrownMap(owned.size))
  for (const member of members) {
    const own = [...owned.get(member)!].sort(byNumber)
    const keepsMore = own.length > share && larger > 0
    assigned.get(member)!.push(...own.slice(0, keepsMore ? share + 1 : share))
    if (own.length < share) underfilled.push(member)
    else if (keepsMore) larger--
    else satisfied.push(member)
    if (larger === 0) satisfied = []
  }
  return { assigned, underfilled: underfilled.sort(), satisfied: satisfied.sort() }
}

/** Compares by partition number, then by topic name. */
function byNumber(a: string, b: string): number {
  const [topicA, numberA] = split(a)
  const [topicB, numberB] = split(b)
  return numberA - numberB || (topicA < topicB ? -1 : 1)
}

/** Splits a partition name such as `topic-3`. */
export function split(partition: string): readonly [topic: string, number: number] {
  const dash = partition.lastIndexOf('-')
  return [partition.slice(0, dash), Number(partition.slice(dash + 1))]
}
