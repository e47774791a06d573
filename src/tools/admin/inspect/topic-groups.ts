// The groups that read a topic, and how far they have committed.

import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import { counted } from '../../../util/format.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import type { GroupDescription } from '../views.ts'
import { type KnownOffset, topicsOfMember } from './group-rows.ts'
import { committedOffsets, describeGroup, groupIdListing } from './groups.ts'
import { completedShareOffsets, startedShareOffsets } from './share-groups.ts'

/** The number of groups that are queried concurrently, before yielding to the event loop. */
export const GROUPS_PER_SLICE = 20
export const MAX_EXAMINED_GROUPS = 2000

export interface GroupReads {
  readonly description: GroupDescription
  /** For a share group, its start offsets. */
  readonly committed: readonly KnownOffset[]
  /** The subscribed, assigned and committed topics. */
  readonly topics: readonly string[]
}

/** A missing group is reported as Dead. @throws KafkaError */
export async function groupReads(brokers: Brokers, groupId: string): Promise<GroupReads> {
  const [description, consumed] = await Promise.all([
    describeGroup(brokers, groupId),
    committedOffsets(brokers, groupId),
  ])
  const committed =
    description.type === 'share' ? await startedShareOffsets(brokers, groupId) : consumed
  const topics = [
    ...committed.map(({ topic }) => topic),
    ...description.members.flatMap(topicsOfMember),
  ]
  return { description, committed, topics: [...new Set(topics)] }
}

/** The first offset that a group has fetched. Only the history of a samsa broker has it. */
export interface GroupStart extends TopicPartition {
  readonly group: string
  readonly offset: number
}

/** By partition name. */
export type GroupStarts = ReadonlyMap<string, readonly GroupStart[]>

/** Committed offsets by partition. */
type Commits = Map<number, number>

interface Member {
  readonly clientId: string
  readonly topics: ReadonlySet<string>
}

/** A snapshot of the groups that read some topics. */
export class TopicGroups {
  /** The reasons why groups may be missing. */
  readonly warnings: string[] = []
  /** By topic, and then by group id in sorted order. */
  readonly #commits: ReadonlyMap<string, Map<string, Commits>>

  /** By group id, the client id and the topics of each member. */
  readonly #members = new Map<string, readonly Member[]>()

  private constructor(topics: readonly string[]) {
    this.#commits = new Map(topics.map((topic) => [topic, new Map()]))
  }

  /** Reports failures in {@link warnings}, instead of throwing. */
  static async load(brokers: Brokers, topics: readonly string[]): Promise<TopicGroups> {
    const groups = new TopicGroups(topics)
    try {
      const { items, gaps } = await groupIdListing(brokers)
      if (gaps.length > 0) groups.#warn('a group coordinator is unavailable')
      await groups.#addAll(brokers, items)
    } catch (error) {
      groups.#warn((error as Error).message)
    }
    return groups
  }

  /** Returns the sorted ids of the groups that subscribe to a topic, or have offsets in it. */
  groupsOf(topic: string): string[] {
    return [...(this.#commits.get(topic)?.keys() ?? [])]
  }

  /** Returns the client id of each member of a group that subscribes to a topic, or is assigned it. */
  clientsOf(groupId: string, topic: string): string[] {
    const members = this.#members.get(groupId) ?? []
    return members.filter(({ topics }) => topics.has(topic)).map(({ clientId }) => clientId)
  }

  /** Returns the {@link groupsOf} a record's topic that have not committed past the record. */
  notCommittedPast({ topic, partition, offset }: TopicPartition & { offset: number }): string[] {
    const ids: string[] = []
    for (const [groupId, commits] of this.#commits.get(topic) ?? []) {
      if ((commits.get(partition) ?? -1) <= offset) ids.push(groupId)
    }
    return ids
  }

  /** Returns the {@link groupsOf} a record's topic that started after it, and have not been reset to read it. */
  startedAfter(record: TopicPartition & { offset: number }, starts: GroupStarts): string[] {
    const later = (starts.get(partitionName(record)) ?? []).filter(({ group, offset }) => {
      const commits = this.#commits.get(record.topic)?.get(group)
      if (commits === undefined || offset <= record.offset) return false
      return (commits.get(record.partition) ?? offset) > record.offset
    })
    return later.map(({ group }) => group).sort()
  }

  async #addAll(brokers: Brokers, all: readonly string[]): Promise<void> {
    const ids = all.slice(0, MAX_EXAMINED_GROUPS)
    if (ids.length < all.length) {
      this.#warn(`only the first ${ids.length} of ${all.length} groups were examined`)
    }
    const failures: string[] = []
    for (let start = 0; start < ids.length; start += GROUPS_PER_SLICE) {
      if (start > 0) await yieldToEventLoop()
      const some = ids.slice(start, start + GROUPS_PER_SLICE)
      const outcomes = await Promise.allSettled(some.map((id) => this.#read(brokers, id)))
      for (const [i, outcome] of outcomes.entries()) {
        if (outcome.status === 'fulfilled') this.#add(some[i]!, outcome.value)
        else failures.push(`${some[i]} (${(outcome.reason as Error).message})`)
      }
    }
    if (failures.length === 0) return
    this.#warn(
      `cannot read the offsets of ${counted(failures.length, 'group')}, such as ${failures[0]}`,
    )
  }

  async #read(brokers: Brokers, groupId: string): Promise<GroupReads> {
    const reads = await groupReads(brokers, groupId)
    const started = reads.committed.filter(({ topic }) => this.#commits.has(topic))
    if (reads.description.type !== 'share' || started.length === 0) return reads
    return { ...reads, committed: await completedShareOffsets(brokers, groupId, started) }
  }

  #add(groupId: string, { description, topics, committed }: GroupReads): void {
    const members = description.members.map((member) => ({
      clientId: member.clientId,
      topics: new Set(topicsOfMember(member)),
    }))
    this.#members.set(groupId, members)
    for (const topic of topics) this.#commits.get(topic)?.set(groupId, new Map())
    for (const { topic, partition, offset } of committed) {
      this.#commits.get(topic)?.get(groupId)?.set(partition, offset)
    }
  }

  #warn(reason: string): void {
    this.warnings.push(`The lists of groups may be incomplete: ${reason}`)
  }
}
