import { evictOldest } from '../../../util/evict-oldest.ts'
import type { FetchPosition, FetchRun } from '../history/fetch-position.ts'
import { partitionKey, type WatchedPartition } from './watched-connection.ts'

const MAX_CLIENT_IDS = 1000

/** By topic, one offset for all of its partitions, or the offsets by partition. */
export type ChosenOffsets = Readonly<Record<string, number | Readonly<Record<number, number>>>>

/** A group's commits in one partition since the last reset. */
export interface Commits {
  /** The highest offset that a test or an admin client has set. */
  deliberate: number
  /** The highest offset in any client's request. */
  requested: number
  /** The offset in the latest request. */
  latest?: number
  /** The highest offset without a member id. */
  simple: number
  /** The position in a deleted topic that a consumer has committed without having received the new records. */
  obsolete: number
  /** Whether the latest commit was of that kind. */
  isObsolete: boolean
  /** An offset that a reconnecting consumer or an admin client has committed. Only the latter is read back. */
  undecided?: number
}

/** The evidence from the requests of one group's clients. Times are request counts. */
export class WatchedGroup {
  /** The client ids of its consumers. */
  readonly clientIds = new Set<string>()
  /** The time of its first join. Earlier fetches were not its own. */
  joinedAt = -1
  assignedAt = -1
  /** Whether a member has sent a request since the last reset. */
  hasMembers = false
  /** The client library of its latest member (KIP-511), if it has named one. */
  software: string | undefined
  hasSimpleCommit = false
  /** Whether a test, an admin client or a consumer after `assign()` has set any of its offsets. */
  isPositioned = false
  /** Whether a client has requested an offset that the group lacked, as before `auto.offset.reset` applies. */
  hasLackedOffset = false
  readonly commits = new Map<string, Commits>()
  /** For a share group, the lowest acquired offsets. */
  readonly acquired = new Map<string, number>()
  /** The end offsets of runs at the time at which the group started again without a committed offset. */
  readonly abandoned = new WeakMap<FetchRun, number>()

  addClient(clientId: string): void {
    evictOldest(this.clientIds.add(clientId), MAX_CLIENT_IDS)
  }

  commitsIn(partition: Omit<WatchedPartition, 'topicId'>): Commits {
    const key = partitionKey(partition)
    if (!this.commits.has(key))
      this.commits.set(key, {
        deliberate: 0,
        requested: 0,
        simple: 0,
        obsolete: 0,
        isObsolete: false,
      })
    return this.commits.get(key)!
  }

  /** Makes the offsets that a test has set count as deliberate. */
  position(offsets: ChosenOffsets): void {
    this.isPositioned = true
    for (const [key, commits] of this.commits) {
      const [topic, partition] = key.split('/')
      const chosen = offsets[topic!]
      if (typeof chosen !== 'number' && chosen?.[Number(partition)] === undefined) continue
      commits.requested = 0
      commits.isObsolete = false
    }
  }

  /** Returns a function that restores them, for a commit that is rejected. */
  saveDeliberateOffsets(): () => void {
    const saved = new Map(
      [...this.commits].map(([key, { deliberate, simple }]) => [key, { deliberate, simple }]),
    )
    return () => {
      for (const [key, commits] of this.commits)
        Object.assign(commits, saved.get(key) ?? { deliberate: 0, simple: 0 })
    }
  }

  /** Returns the runs that can be its own by their time. */
  runsOf({ runs }: FetchPosition): readonly FetchRun[] {
    return runs.filter(({ at }) => at > this.joinedAt)
  }

  clear(): void {
    this.hasMembers = false
    this.hasSimpleCommit = false
    this.hasLackedOffset = false
    this.commits.clear()
    this.acquired.clear()
    this.isPositioned = false
  }
}
