import { ErrorCode } from '../../../protocol/errors.ts'
import { type JoinResponse, joinError, type SyncResponse, syncError } from './responses.ts'

/** A protocol that a member supports. For consumers, the metadata is the subscription. */
export interface MemberProtocol {
  readonly name: string
  readonly metadata: Buffer
}

export interface ClassicMemberOptions {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  /** In Java's address format: `/127.0.0.1`. */
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly sessionTimeoutMs: number
  readonly protocols: readonly MemberProtocol[]
  readonly assignment?: Buffer
}

const NO_ASSIGNMENT = Buffer.alloc(0)

/** A member of a classic group (Kafka's `ClassicGroupMember`). Soft state, like the group. */
export class ClassicMember {
  readonly memberId: string
  /** Set for a static member (KIP-345), null for a dynamic one. */
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  rebalanceTimeoutMs: number
  sessionTimeoutMs: number
  /** In order of preference. */
  protocols: readonly MemberProtocol[]
  assignment: Buffer
  /** Whether its first JoinGroup is still pending, so that it cannot send heartbeats yet. */
  isNew = false
  #joining: PromiseWithResolvers<JoinResponse> | undefined
  #syncing: PromiseWithResolvers<SyncResponse> | undefined

  constructor(options: ClassicMemberOptions) {
    this.memberId = options.memberId
    this.groupInstanceId = options.groupInstanceId
    this.clientId = options.clientId
    this.clientHost = options.clientHost
    this.rebalanceTimeoutMs = options.rebalanceTimeoutMs
    this.sessionTimeoutMs = options.sessionTimeoutMs
    this.protocols = options.protocols
    this.assignment = options.assignment ?? NO_ASSIGNMENT
  }

  get isStatic(): boolean {
    return this.groupInstanceId !== null
  }

  get isAwaitingJoin(): boolean {
    return this.#joining !== undefined
  }

  get isAwaitingSync(): boolean {
    return this.#syncing !== undefined
  }

  /** A pending request counts as a heartbeat, except for new members, which have a join timeout. */
  get hasSatisfiedHeartbeat(): boolean {
    return !this.isNew && (this.isAwaitingJoin || this.isAwaitingSync)
  }

  /** Waits for the join to complete. An earlier pending request gets REBALANCE_IN_PROGRESS. */
  awaitJoin(): Promise<JoinResponse> {
    this.completeJoin(joinError(ErrorCode.REBALANCE_IN_PROGRESS, this.memberId))
    const waiter = Promise.withResolvers<JoinResponse>()
    this.#joining = waiter
    return waiter.promise
  }

  awaitSync(): Promise<SyncResponse> {
    this.completeSync(syncError(ErrorCode.REBALANCE_IN_PROGRESS))
    const waiter = Promise.withResolvers<SyncResponse>()
    this.#syncing = waiter
    return waiter.promise
  }

  /** @returns whether a request was pending */
  completeJoin(response: JoinResponse): boolean {
    const waiter = this.#joining
    this.#joining = undefined
    waiter?.resolve(response)
    return waiter !== undefined
  }

  completeSync(response: SyncResponse): boolean {
    const waiter = this.#syncing
    this.#syncing = undefined
    waiter?.resolve(response)
    return waiter !== undefined
  }

  /** Fails the member's pending JoinGroup and SyncGroup requests. */
  failPending(errorCode: ErrorCode, memberId = this.memberId): void {
    this.completeJoin(joinError(errorCode, memberId))
    this.completeSync(syncError(errorCode))
  }

  clearAssignment(): void {
    this.assignment = NO_ASSIGNMENT
  }

  metadata(protocolName: string): Buffer {
    const protocol = this.protocols.find(({ name }) => name === protocolName)
    if (protocol === undefined) {
      throw new RangeError(`member ${this.memberId} does not support protocol ${protocolName}`)
    }
    return protocol.metadata
  }

  /** Returns the member's most preferred protocol among the candidates. */
  vote(candidates: ReadonlySet<string>): string {
    const protocol = this.protocols.find(({ name }) => candidates.has(name))
    if (protocol === undefined) {
      throw new RangeError(`member ${this.memberId} supports none of the group's protocols`)
    }
    return protocol.name
  }

  /** Checks whether the protocols and their metadata are unchanged. */
  matches(protocols: readonly MemberProtocol[]): boolean {
    return (
      protocols.length === this.protocols.length &&
      this.protocols.every(
        ({ name, metadata }, index) =>
          protocols[index]!.name === name && metadata.equals(protocols[index]!.metadata),
      )
    )
  }
}
