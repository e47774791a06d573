import { type Commit, type Contents, type Entry, readable } from './contents.ts'

export interface ReadRecord {
  readonly value: string
  readonly offset: number
}

export interface ReadPartition {
  readonly replicas: number
  readonly records: readonly ReadRecord[]
  readonly highWatermark: number
  readonly hasOpenTransaction: boolean
}

/** The contents that a `read_committed` client sees. */
export interface Observation {
  readonly topics: ReadonlyMap<string, readonly ReadPartition[]>
  /** Offsets by {@link commitKey}. */
  readonly commits: ReadonlyMap<string, number>
}

export const commitKey = (groupId: string, topic: string, partition: number): string =>
  `${groupId} in ${topic}-${partition}`

/** Describes the first difference as `KIND: DETAILS`. Returns undefined if there is none. */
export function findDifference(expected: Contents, actual: Observation): string | undefined {
  const [wanted, found] = [expected, actual].map(({ topics }) => [...topics.keys()].sort().join())
  if (wanted !== found) return `wrong topics: [${found}] instead of [${wanted}]`
  return recordDifference(expected, actual) ?? commitDifference(expected, actual)
}

function recordDifference(expected: Contents, actual: Observation): string | undefined {
  for (const [name, topic] of expected.topics) {
    const partitions = actual.topics.get(name)!
    if (partitions.length !== topic.partitions.length)
      return `wrong partition count: ${name} has ${partitions.length}`
    for (const [index, partition] of partitions.entries()) {
      const difference = partitionDifference(
        `${name}-${index}`,
        topic.partitions[index]!,
        partition,
      )
      if (difference !== undefined) return difference
      if (partition.replicas !== topic.replicas)
        return `wrong replication factor: ${name} has ${partition.replicas} instead of ${topic.replicas}`
    }
  }
  return undefined
}

function partitionDifference(
  name: string,
  expected: readonly Entry[],
  { records, hasOpenTransaction }: ReadPartition,
): string | undefined {
  const entries = readable(expected)
  const wanted = entries.map(({ value }) => value)
  const found = records.map(({ value }) => value)
  const details = `${name} has [${found}] instead of [${wanted}]`
  if (wanted.some((value) => !found.includes(value))) return `missing record: ${details}`
  if (found.length > wanted.length) return `extra record: ${details}`
  if (found.join() !== wanted.join()) return `wrong order: ${details}`
  for (const [i, { value, offset }] of entries.entries()) {
    if (offset === undefined || offset === records[i]!.offset) continue
    return `moved record: ${value} in ${name} is at ${records[i]!.offset} instead of ${offset}`
  }
  if (hasOpenTransaction === expected.some(({ state }) => state === 'open')) return undefined
  return `${hasOpenTransaction ? 'extra' : 'missing'} open transaction: in ${name}`
}

function commitDifference(expected: Contents, actual: Observation): string | undefined {
  const unexpected = new Set(actual.commits.keys())
  for (const [groupId, commits] of expected.groups) {
    for (const commit of commits) {
      const key = commitKey(groupId, commit.topic, commit.partition)
      const [wanted, found] = [offsetOf(commit, actual), actual.commits.get(key)]
      if (found === undefined) return `missing offset: ${key}`
      if (wanted !== undefined && wanted !== found)
        return `wrong offset: ${key} has ${found} instead of ${wanted}`
      unexpected.delete(key)
    }
  }
  return unexpected.size > 0 ? `extra offset: ${[...unexpected]}` : undefined
}

function offsetOf({ topic, partition, offset, anchor }: Commit, actual: Observation) {
  if (anchor === undefined) return offset
  const { records } = actual.topics.get(topic)![partition]!
  return Math.max(0, records.find(({ value }) => value === anchor)!.offset + offset!)
}

/** Distinguishes contents with the same readable records: a partition may have had others, such as aborted ones. */
export const hasSamePast = ({ topics }: Contents, actual: Observation): boolean =>
  [...topics].every(([name, { partitions, wasTrimmed }]) => {
    const isUsed = actual.topics.get(name)!.map(({ highWatermark }) => highWatermark > 0)
    if (wasTrimmed) return isUsed.includes(true)
    return partitions.every((entries, index) => entries.length > 0 === isUsed[index])
  })

/** Copies the offsets that the model does not predict from a matching observation. From then on, they must not change. */
export function learnOffsets(contents: Contents, actual: Observation): void {
  for (const [name, { partitions }] of contents.topics) {
    for (const [index, entries] of partitions.entries()) {
      const { records } = actual.topics.get(name)![index]!
      for (const [i, entry] of readable(entries).entries()) entry.offset = records[i]!.offset
    }
  }
  for (const [groupId, commits] of contents.groups) {
    for (const commit of commits) {
      commit.offset = actual.commits.get(commitKey(groupId, commit.topic, commit.partition))
      commit.anchor = undefined
    }
  }
}
