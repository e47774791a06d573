// The contents of a broker as plain data, and the documented effects of each operation. It shares no code with samsa.

/** The partition count of each topic that a history can use. */
export const PARTITIONS: Readonly<Record<string, number>> = {
  orders: 2,
  payments: 1,
  events: 1,
  jobs: 2,
}
export const GROUPS = ['billing', 'audit']
/** The owner of a seed's open transaction. */
export const SEED = 'seed'

export interface Entry {
  /** Unique in a history. */
  readonly value: string
  state: 'committed' | 'aborted' | 'open'
  /** The transactional id, or {@link SEED}. */
  readonly owner?: string | undefined
  /** Whether a seed has written it, and not a client. */
  readonly isSeeded?: boolean
  /** Undefined until the broker has reported it. */
  offset?: number | undefined
}

export interface Topic {
  readonly partitions: Entry[][]
  readonly replicas: number
  /** Whether it has had records besides its entries. */
  wasTrimmed: boolean
  /** The name of the clone that supplied its first records. */
  origin?: string | undefined
}

export interface Commit {
  readonly topic: string
  readonly partition: number
  /** Undefined until the broker has reported it. */
  offset: number | undefined
  /** The value of the record from which `offset` counts, after a reset has moved the records. */
  anchor?: string | undefined
}

export interface Contents {
  readonly topics: Map<string, Topic>
  readonly groups: Map<string, Commit[]>
}

export interface SeedRecord {
  readonly value: string
  readonly partition: number
  readonly timestamp?: number
  readonly transaction?: Entry['state']
}

/** The part of the seed format that histories use. */
export interface PlainSeed {
  readonly topics: Record<string, { partitions: number; records: SeedRecord[] }>
  readonly groups: Record<string, { offsets: Record<string, number> }>
}

export interface Clone {
  readonly name: string
  readonly contents: Contents
}

export const emptyContents = (): Contents => ({ topics: new Map(), groups: new Map() })

export const hasHadRecords = (topic: Topic | undefined): boolean =>
  topic !== undefined && (topic.wasTrimmed || topic.partitions.flat().length > 0)

export const entriesOf = ({ topics }: Contents): Entry[] =>
  [...topics.values()].flatMap(({ partitions }) => partitions.flat())

/** Returns the entries before the last stable offset. */
function stable(entries: readonly Entry[]): Entry[] {
  const firstOpen = entries.findIndex(({ state }) => state === 'open')
  return entries.slice(0, firstOpen === -1 ? undefined : firstOpen)
}

/** Returns the entries that a `read_committed` consumer receives. */
export const readable = (entries: readonly Entry[]): Entry[] =>
  stable(entries).filter(({ state }) => state === 'committed')

/** Returns a topic, which it creates if necessary. */
export function ensureTopic({ topics }: Contents, name: string, replicas: number): Topic {
  if (!topics.has(name)) {
    const partitions = Array.from({ length: PARTITIONS[name]! }, () => [])
    topics.set(name, { partitions, replicas, wasTrimmed: false })
  }
  return topics.get(name)!
}

export function setCommit({ groups }: Contents, groupId: string, commit: Commit): void {
  const others = (groups.get(groupId) ?? []).filter(
    ({ topic, partition }) => topic !== commit.topic || partition !== commit.partition,
  )
  groups.set(groupId, [...others, { ...commit }])
}

/** Ends the open transactions of an owner (default: all). */
export function endTransactions(
  contents: Contents,
  state: 'committed' | 'aborted',
  owner?: string,
): void {
  for (const entry of entriesOf(contents)) {
    if (entry.state === 'open' && (owner === undefined || entry.owner === owner))
      entry.state = state
  }
}

/** Returns a copy without open transactions, except those of seeds in `reopened` topics. */
export function imageOf(contents: Contents, reopened: readonly string[] = []): Contents {
  const image = structuredClone(contents)
  for (const [name, { partitions }] of image.topics) {
    for (const [index, entries] of partitions.entries()) {
      partitions[index] = entries.filter(
        ({ state, owner }) => state !== 'open' || (owner === SEED && reopened.includes(name)),
      )
    }
  }
  return image
}

/** A single broker cannot choose a replication factor, so a copy of its topics gets the default of its cluster. */
export function withReplicasOf(brokers: number, copy: Contents): Contents {
  if (brokers > 1) return copy
  for (const [name, topic] of copy.topics) copy.topics.set(name, { ...topic, replicas: Infinity })
  return copy
}

/** Returns a copy for a cluster with this number of brokers. */
export function fitted(contents: Contents, brokers: number): Contents {
  const copy = structuredClone(contents)
  for (const [name, topic] of copy.topics) {
    copy.topics.set(name, { ...topic, replicas: Math.min(topic.replicas, brokers) })
  }
  return copy
}

/** Returns the result of a reset that keeps the topics: the baseline's records move to the end of each partition. */
export function withKeptTopics(current: Contents, baseline: Contents): Contents {
  const result = structuredClone(baseline)
  for (const commit of [...result.groups.values()].flat()) {
    const entries = result.topics.get(commit.topic)!.partitions[commit.partition]!
    const anchor = readable(entries).find(({ offset }) => offset !== undefined)
    commit.offset = anchor === undefined ? undefined : commit.offset! - anchor.offset!
    commit.anchor = anchor?.value
  }
  for (const entry of entriesOf(result)) entry.offset = undefined
  for (const [name, kept] of current.topics) {
    const topic = ensureTopic(result, name, kept.replicas)
    const wasTrimmed = topic.wasTrimmed || hasHadRecords(kept)
    result.topics.set(name, { ...topic, replicas: kept.replicas, wasTrimmed })
  }
  return result
}

/** The topics and groups that get nothing from a seed. */
export interface Skipped {
  readonly topics: ReadonlySet<string>
  readonly groups: ReadonlySet<string>
  /** The topics in which no group gets an offset. */
  readonly offsets?: ReadonlySet<string>
}

const NOTHING: Skipped = { topics: new Set(), groups: new Set() }

/** Adds seeds. Their open transactions come last. */
export function addSeeds(
  contents: Contents,
  seeds: readonly PlainSeed[],
  replicas: number,
  skipped = NOTHING,
): void {
  const open: [Entry[], Entry][] = []
  for (const { topics, groups } of seeds) {
    for (const [name, { records }] of Object.entries(topics)) {
      const topic = ensureTopic(contents, name, replicas)
      if (skipped.topics.has(name)) continue
      for (const { value, partition, transaction: state = 'committed' } of records) {
        const entries = topic.partitions[partition]!
        const offset = entries.length === 0 && !topic.wasTrimmed ? 0 : undefined
        if (state === 'open') open.push([entries, { value, state, owner: SEED, isSeeded: true }])
        else entries.push({ value, state, offset, isSeeded: true })
      }
    }
    for (const [groupId, { offsets }] of Object.entries(groups)) {
      if (!skipped.groups.has(groupId)) addOffsets(contents, groupId, offsets, skipped)
    }
  }
  for (const [entries, entry] of open) entries.push(entry)
}

function addOffsets(
  contents: Contents,
  groupId: string,
  offsets: Record<string, number>,
  skipped: Skipped,
): void {
  for (const [topic, offset] of Object.entries(offsets)) {
    if (skipped.offsets?.has(topic)) continue
    for (let partition = 0; partition < PARTITIONS[topic]!; partition++)
      setCommit(contents, groupId, { topic, partition, offset })
  }
}

/** @param startsAtGroups whether a partition starts at its lowest committed offset */
export function cloneOf(
  source: Contents,
  names: readonly string[],
  groupIds: readonly string[],
  startsAtGroups: boolean,
): Contents {
  const clone = emptyContents()
  for (const groupId of groupIds) {
    const commits = source.groups.get(groupId)!.filter(({ topic }) => names.includes(topic))
    clone.groups.set(groupId, commits)
  }
  for (const name of names) {
    const { partitions, replicas, wasTrimmed } = source.topics.get(name)!
    const copied = partitions.map((entries, index) => {
      const offsets = [...clone.groups.values()]
        .flat()
        .filter(({ topic, partition }) => topic === name && partition === index)
        .map(({ offset }) => offset!)
      const start = startsAtGroups && offsets.length > 0 ? Math.min(...offsets) : 0
      return readable(entries).filter(({ offset }) => offset! >= start)
    })
    clone.topics.set(name, {
      partitions: copied,
      replicas,
      wasTrimmed: wasTrimmed || partitions.flatMap(stable).length > 0,
    })
  }
  return structuredClone(clone)
}

/** Removes a clone's topics and groups, and all offsets in those topics. The other records may move. */
export function clearFor({ contents: cloned }: Clone, contents: Contents): void {
  for (const name of cloned.topics.keys()) contents.topics.delete(name)
  for (const [groupId, commits] of contents.groups) {
    const others = commits.filter(({ topic }) => !cloned.topics.has(topic))
    if (cloned.groups.has(groupId) || others.length === 0) contents.groups.delete(groupId)
    else contents.groups.set(groupId, others)
  }
  for (const entry of entriesOf(contents)) entry.offset = undefined
}

export function addClone(
  contents: Contents,
  clone: Clone,
  brokers: number,
  skipped = NOTHING,
): void {
  const { topics, groups } = fitted(clone.contents, brokers)
  for (const [name, topic] of topics) {
    if (skipped.topics.has(name)) continue
    const { replicas } = contents.topics.get(name) ?? topic
    contents.topics.set(name, { ...topic, replicas, origin: clone.name })
  }
  for (const [groupId, commits] of groups) {
    for (const commit of commits) {
      // An existing group keeps its progress in the topics that are loaded already.
      if (skipped.groups.has(groupId) && skipped.topics.has(commit.topic)) continue
      setCommit(contents, groupId, commit)
    }
  }
}
