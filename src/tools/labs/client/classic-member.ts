import type { RequestClient } from '../../../client/node-client.ts'
import type { JoinGroupResponse } from '../../../protocol/schema/join-group.ts'
import { SyncGroupRequest } from '../../../protocol/schema/sync-group.ts'
import { ClassicMembership } from '../../cluster-client/classic-membership.ts'
import type { Offsets } from '../../cluster-client/list-offsets.ts'
import { type Assign, cooperativeSticky, range, roundRobin, sticky } from './assignors.ts'
import { type Member, MemberAssignment, type MemberOptions, toCommits } from './member.ts'
import { assignedIn, encodeAssignment, encodeSubscription, ownedIn } from './subscription.ts'

const SETTINGS = {
  groupInstanceId: null,
  sessionTimeoutMs: 45_000,
  // A lab can hold a rebalance while the learner reads.
  rebalanceTimeoutMs: 86_400_000,
  failsWhenFenced: true,
}

/** Assignors by the protocol names that the Java consumer uses. */
export const ASSIGNORS = {
  range,
  roundrobin: roundRobin,
  sticky,
  'cooperative-sticky': cooperativeSticky,
} satisfies Record<string, Assign>

export interface ClassicMemberOptions extends MemberOptions {
  readonly assignor: keyof typeof ASSIGNORS
}

/**
 * A classic group member, modelled on the Java consumer (`group.protocol=classic`). Members join, the group
 * leader assigns, and all rejoin on any change. Eager members revoke all partitions before rejoining.
 * Cooperative members revoke only those they lose, and then rejoin once more (KIP-429).
 */
export class ClassicMember implements Member {
  readonly heartbeatLoop: Promise<void>
  readonly #assigned: MemberAssignment
  readonly #isEager: boolean
  readonly #membership: ClassicMembership
  #generation: number | undefined
  #isStopped = false
  private readonly options: ClassicMemberOptions

  constructor(options: ClassicMemberOptions) {
    this.options = options
    this.#assigned = new MemberAssignment(options.name, options.history)
    this.#isEager = options.assignor !== 'cooperative-sticky'
    this.#membership = new ClassicMembership(
      { ...SETTINGS, groupId: options.groupId },
      options.brokers,
      { coordinator: () => ({ send: this.#sendInRebalance }) },
    )
    this.heartbeatLoop = this.#run()
  }

  get name(): string {
    return this.options.name
  }

  get partitions() {
    return this.#assigned.partitions
  }

  get generation(): number | undefined {
    return this.#generation
  }

  async commit(offsets: Offsets): Promise<void> {
    await this.#membership.commit(toCommits(offsets))
  }

  stop(): Promise<void> {
    this.#isStopped = true
    this.options.pacer.wake()
    return this.heartbeatLoop
  }

  async leave(): Promise<void> {
    await this.stop()
    this.#assigned.change([])
    await this.#membership.leave()
  }

  /** Holds an eager member between JoinGroup and SyncGroup, where no request can time out. */
  readonly #sendInRebalance: RequestClient['send'] = async (...request) => {
    const { brokers, groupId, pacer } = this.options
    if (this.#isEager && request[0].key === SyncGroupRequest.key) await pacer.halfway()
    return brokers.coordinator('group', groupId).send(...request)
  }

  async #run(): Promise<void> {
    let mustJoin = true
    while (!this.#isStopped) {
      if (mustJoin) mustJoin = await this.#join()
      else {
        await this.options.pacer.idle()
        if (!this.#isStopped) mustJoin = await this.#membership.heartbeat()
      }
    }
  }

  /** @returns whether the member must rejoin */
  async #join(): Promise<boolean> {
    const { topics, assignor } = this.options
    const owned = this.partitions
    const generation = this.#generation ?? -1
    const metadata = encodeSubscription({ topics, owned, generation, isEager: this.#isEager })
    if (this.#isEager) this.#assigned.change([])
    this.#generation = undefined
    const assignment = await this.#membership.join(assignor, metadata, (all) => this.#assign(all))
    if (assignment === undefined) return true
    this.#generation = this.#membership.generationId
    // Partitions that a cooperative member revokes are reassigned only in the next rebalance.
    const hasRevoked = this.#assigned.change(assignedIn(assignment))
    if (hasRevoked) await this.options.pacer.halfway()
    return hasRevoked
  }

  /** Computes the assignment. Runs only on the group leader. */
  async #assign(members: JoinGroupResponse['members']) {
    const { brokers, topics, assignor } = this.options
    const found = await brokers.topics(topics)
    const counts = new Map(found.map(({ name, partitions }) => [name!, partitions.length]))
    const owned = new Map(members.map(({ memberId, metadata }) => [memberId, ownedIn(metadata)]))
    return [...ASSIGNORS[assignor](counts, owned)].map(([memberId, partitions]) => {
      return { memberId, assignment: encodeAssignment(partitions) }
    })
  }
}
