import type { Random } from '../../../env/random.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import type { OffsetCommit } from '../../cluster-client/group-offsets.ts'
import type { Offsets } from '../../cluster-client/list-offsets.ts'
import { type Partitions, split } from './assignors.ts'
import type { MemberPacer } from './member-pacer.ts'

/** A consumer group member, for either rebalance protocol. */
export interface Member {
  readonly name: string
  readonly partitions: Partitions
  /** The generation or member epoch of its current assignment; undefined while it has none. */
  readonly generation: number | undefined
  /** The heartbeat loop. Resolves when the member leaves, and rejects on an error. */
  readonly heartbeatLoop: Promise<void>
  /** Commits offsets, from which the next owner of each partition resumes. */
  commit(offsets: Offsets): Promise<void>
  /** Stops the heartbeats without notifying the coordinator, as a crash does. */
  stop(): Promise<void>
  leave(): Promise<void>
}

export interface MemberOptions {
  readonly brokers: ClusterClient
  readonly name: string
  readonly pacer: MemberPacer
  readonly random: Random
  readonly groupId: string
  readonly topics: readonly string[]
  /** The member appends its revocations and assignments here. */
  readonly history: AssignmentChange[]
}

/** A revocation or assignment of partitions for one member. */
export interface AssignmentChange {
  readonly member: string
  readonly event: 'revoked' | 'assigned'
  readonly partitions: Partitions
}

/** A member's current assignment. Records every change in the group's history. */
export class MemberAssignment {
  #partitions: Partitions = []
  readonly member: string
  private readonly history: AssignmentChange[]

  /** @param history shared by the whole group, in chronological order */
  constructor(member: string, history: AssignmentChange[]) {
    this.member = member
    this.history = history
  }

  get partitions(): Partitions {
    return this.#partitions
  }

  /**
   * Revokes the partitions that are not listed, then adds the new ones.
   * @returns whether any partition was revoked
   */
  change(partitions: Partitions): boolean {
    const had = this.#partitions
    const lost = had.filter((each) => !partitions.includes(each))
    this.#record('revoked', lost)
    this.#record(
      'assigned',
      partitions.filter((each) => !had.includes(each)),
    )
    this.#partitions = partitions
    return lost.length > 0
  }

  #record(event: AssignmentChange['event'], partitions: Partitions): void {
    if (partitions.length > 0) this.history.push({ member: this.member, event, partitions })
  }
}

export const toCommits = (offsets: Offsets): OffsetCommit[] =>
  [...offsets].map(([name, offset]) => {
    const [topic, partition] = split(name)
    return { topic, partition, offset }
  })
