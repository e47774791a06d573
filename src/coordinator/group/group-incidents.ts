import { LogRateLimiter } from '../../env/log-rate-limiter.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clock } from '../../env/time/clock.ts'
import type { Peer } from '../../network/handler.ts'
import type { AnyGroup } from './group-store.ts'

const RETENTION_MS = 5 * 60_000
const MAX_LIST_LENGTH = 200
const MAX_EXPIRED_MEMBERS = 100
/** Time in ms for which an expired member is retained if the broker has closed its connection. */
const DISCONNECTED_RETENTION_MS = 60 * 60_000

export type MemberPeer = Readonly<
  Pick<Peer, 'hasEnded' | 'clientClosedMs' | 'abandonedHeartbeat' | 'clientSoftwareName'>
>

/** An event whose cause the client's error code does not show. */
export interface GroupIncident {
  readonly kind:
    | 'disconnected-member'
    | 'absent-member'
    | 'session-expired'
    | 'inconsistent-protocol'
  readonly text: string
  readonly memberId?: string | undefined
  readonly ageMs: number
}

interface Protocols {
  readonly protocolType: string | undefined
  readonly protocols: readonly { readonly name: string }[]
}

/** Logs incidents, and retains each group's latest one of each kind for diagnoses. */
export class GroupIncidents {
  readonly #latest = new WeakMap<
    AnyGroup,
    Map<GroupIncident['kind'], { text: string; memberId: string | undefined; atMs: number }>
  >()
  readonly #limiter: LogRateLimiter
  private readonly clock: Clock
  private readonly logger: Logger

  constructor(clock: Clock, logger: Logger) {
    this.clock = clock
    this.logger = logger
    this.#limiter = new LogRateLimiter(clock, { periodMs: 60_000, maxMessages: 10 })
  }

  of(group: AnyGroup): GroupIncident[] {
    return [...(this.#latest.get(group) ?? [])]
      .map(([kind, { atMs, ...incident }]) => ({
        kind,
        ...incident,
        ageMs: this.clock.monotonicMs() - atMs,
      }))
      .filter(({ ageMs }) => ageMs < RETENTION_MS)
  }

  add(group: AnyGroup, kind: GroupIncident['kind'], text: string, memberId?: string): void {
    const incident = { text, memberId, atMs: this.clock.monotonicMs() }
    this.#latest.set(group, new Map(this.#latest.get(group)).set(kind, incident))
    if (this.#limiter.next(() => text)) this.logger.warn({}, text)
  }

  /** @param supported the protocols that all members support */
  rejectedProtocols(
    group: AnyGroup,
    clientId: string | null,
    offered: Protocols,
    supported: Protocols,
  ): void {
    const describe = ({ protocolType, protocols }: Protocols): string =>
      (offered.protocolType === supported.protocolType
        ? `the assignors [${protocols.map(({ name }) => name).join(', ')}]`
        : `the protocol type "${protocolType}"`
      ).slice(0, MAX_LIST_LENGTH)
    const text = `Group ${group.groupId} rejected client ${clientId} with INCONSISTENT_GROUP_PROTOCOL: it offers ${describe(offered)}, but the members support ${describe(supported)}`
    this.add(group, 'inconsistent-protocol', text)
  }
}

export interface ExpiredMember {
  readonly groupId: string
  readonly memberId: string
  readonly timeoutMs: number
  readonly ageMs: number
  /** False if the broker has closed the connection, as after `connections.max.idle.ms`. */
  readonly isConnected: boolean
}

interface Expiry extends Pick<ExpiredMember, 'groupId' | 'memberId' | 'timeoutMs'> {
  readonly peer: MemberPeer
  readonly atMs: number
}

/** The expired members whose clients have neither rejoined nor disconnected. They can outlast their group. */
export class ExpiredMembers {
  #all: readonly Expiry[] = []
  /** The latest expiries, also of clients that have rejoined or disconnected. Times are monotonic. */
  recent: readonly Pick<Expiry, 'groupId' | 'atMs'>[] = []
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
  }

  list(): ExpiredMember[] {
    return this.#all
      .filter(({ peer }) => peer.clientClosedMs === undefined)
      .map(({ peer, atMs, ...member }) => ({
        ...member,
        ageMs: this.clock.monotonicMs() - atMs,
        isConnected: !peer.hasEnded,
      }))
      .filter(({ isConnected, ageMs }) => isConnected || ageMs < DISCONNECTED_RETENTION_MS)
  }

  add(expiry: Omit<Expiry, 'atMs'>): void {
    const atMs = this.clock.monotonicMs()
    this.#all = [...this.#all, { ...expiry, atMs }].slice(-MAX_EXPIRED_MEMBERS)
    this.recent = [...this.recent, { groupId: expiry.groupId, atMs }].slice(-MAX_EXPIRED_MEMBERS)
  }

  /** Removes the members that a new member may replace. */
  joined(groupId: string, peer: MemberPeer): void {
    this.#all = this.#all.filter(
      (each) => each.groupId !== groupId || (each.peer !== peer && !each.peer.hasEnded),
    )
  }
}
