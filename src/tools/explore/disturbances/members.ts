import type { HandlerResponse, Peer } from '../../../network/handler.ts'
import type { Exchange } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import type { InitProducerIdRequest } from '../../../protocol/schema/init-producer-id.ts'
import type { GroupMemberView } from '../../admin/views.ts'
import type { RunningBrokers } from '../../embedded/api/running-broker.ts'
import type { GroupFaults } from '../../embedded/faults/group-faults.ts'
import { messageOf } from '../evidence/traffic.ts'

export const HEARTBEATS: ReadonlySet<number> = new Set([
  ApiKey.Heartbeat,
  ApiKey.ConsumerGroupHeartbeat,
  ApiKey.ShareGroupHeartbeat,
  ApiKey.StreamsGroupHeartbeat,
])
/** Kafka Streams' default, in ms. It relies on this timeout to abort the transactions of a dead instance. */
const SHORT_TRANSACTION_TIMEOUT_MS = 10_000

interface Membership {
  readonly groupId: string
  readonly memberId?: string | null
  readonly memberEpoch?: number
  readonly groupInstanceId?: string | null
  readonly instanceId?: string | null
}

/** The group members and transactional producers of the disturbed clients. The test's own members are never evicted. */
export class Members {
  /** Whether any client has joined a group. */
  hasJoined = false
  /** The latest transactional id or static member id that a client has claimed a second time. */
  reusedId: string | undefined
  readonly #claimedIds = new Set<string>()
  readonly #members = new Map<string, { readonly groupId: string; readonly peer: Peer }>()
  readonly #shortTransactions = new Set<string>()
  private readonly brokers: Pick<RunningBrokers, 'faults' | 'group'>
  private readonly faults: GroupFaults

  /** @param faults unlike the test API, does not fail for a member that has already left */
  constructor(brokers: Pick<RunningBrokers, 'faults' | 'group'>, faults: GroupFaults) {
    this.brokers = brokers
    this.faults = faults
  }

  static concerns({ context: { apiKey } }: Exchange): boolean {
    return apiKey === ApiKey.JoinGroup || HEARTBEATS.has(apiKey)
  }

  /** Notes the member id in a JoinGroup or heartbeat request, or in its response. */
  add({ context: { peer }, request }: Exchange, response?: HandlerResponse<unknown>): void {
    const {
      groupId,
      memberId,
      memberEpoch,
      groupInstanceId,
      instanceId = groupInstanceId,
    } = request as Membership
    const isNew = response === undefined && (!memberId || memberEpoch === 0)
    if (isNew && instanceId) this.#claim(`group.instance.id ${instanceId} in ${groupId}`)
    const id = (messageOf(response) as Membership | undefined)?.memberId || memberId
    if (id) this.#members.set(id, { groupId, peer })
    this.hasJoined = true
  }

  /**
   * Evicts the disconnected members of a group that a new member joins. A client that could not leave
   * during a disturbance would otherwise wait for its own previous session to expire.
   */
  async evictReplaced({ request }: Exchange): Promise<void> {
    const { groupId, memberId, memberEpoch } = request as Membership
    if (memberId && memberEpoch !== 0) return
    for (const [id, member] of [...this.#members]) {
      if (id !== memberId && member.groupId === groupId && member.peer.hasEnded) {
        await this.#evict(id, groupId)
      }
    }
  }

  /** Skips the session timeouts of an instance that has exited without leaving. */
  async evictDisconnected(): Promise<void> {
    for (const [id, { groupId, peer }] of [...this.#members]) {
      if (peer.hasEnded) await this.#evict(id, groupId)
    }
  }

  ids(): readonly string[] {
    return [...this.#members.keys()]
  }

  groups(): readonly string[] {
    return [...new Set([...this.#members.values()].map(({ groupId }) => groupId))]
  }

  /** Returns the members of the groups that are not rebalancing. */
  async stable(groups = this.groups()): Promise<readonly GroupMemberView[]> {
    const all = await Promise.all(groups.map((each) => this.brokers.group(each).describe()))
    return all.flatMap(({ state, members }) => (state === 'Stable' ? members : []))
  }

  #claim(id: string): void {
    if (this.#claimedIds.has(id)) this.reusedId = id
    this.#claimedIds.add(id)
  }

  addProducer({ transactionalId: id, transactionTimeoutMs: ms }: InitProducerIdRequest): void {
    if (id) this.#claim(`transactional.id ${id}`)
    if (id && ms <= SHORT_TRANSACTION_TIMEOUT_MS) this.#shortTransactions.add(id)
  }

  /** Skips the session timeouts and the short transaction timeouts of a dead service. */
  async expireAll(): Promise<void> {
    await this.evictAll()
    for (const id of this.#shortTransactions)
      await unlessRefused(this.brokers.faults.fenceProducer(id))
    this.#shortTransactions.clear()
  }

  async evictAll(): Promise<void> {
    for (const [memberId, { groupId }] of [...this.#members]) await this.#evict(memberId, groupId)
  }

  async rebalance(): Promise<void> {
    for (const groupId of this.groups()) await unlessRefused(this.faults.rebalance(groupId))
  }

  async #evict(memberId: string, groupId: string): Promise<void> {
    this.#members.delete(memberId)
    await unlessRefused(this.faults.evict(groupId, { memberId }))
  }
}

/** Ignores Kafka errors: the test may have deleted a group, and share and streams groups cannot be rebalanced. */
async function unlessRefused(action: Promise<unknown>): Promise<void> {
  try {
    await action
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
  }
}
