import type { ConnectionHistory } from '../../history/connection-history.ts'
import type { GroupOffset, JoinAttempt } from '../../history/lookup-history.ts'
import type { MemberHistory } from '../../history/member-history.ts'
import type { Reader } from '../evidence/history-view.ts'

/** One run of a producer, a consumer or another client: the connections that belong together. */
export class ClientRun {
  readonly connections = new Set<ConnectionHistory>()
  /** Its successive memberships in its group. */
  readonly members: MemberHistory[] = []
  /** In the order of their first fetches. */
  readonly readers: Reader[] = []
  /** Its requests for its group's offsets, by partition name. */
  readonly offsets = new Map<string, GroupOffset>()
  /** For fetches that cannot be attributed: the groups that they may belong to. */
  possibleGroups: readonly string[] = []
  /** The connections of those groups' members, on which it may have looked up its offsets. */
  possibleConnections: readonly ConnectionHistory[] = []
  /** Whether some fetches that cannot be attributed may be its own. */
  hasUncertainReaders = false
  /** Whether its earliest connection neither produced, fetched nor joined. */
  hasBootstrap = false
  /** Monotonic, in ms. */
  openedMs = Number.POSITIVE_INFINITY
  /** Infinite while it is connected. */
  closedMs = Number.NEGATIVE_INFINITY
  readonly role: 'consumer' | 'producer' | 'other'
  readonly first: ConnectionHistory
  readonly groupId: string | undefined

  constructor(role: 'consumer' | 'producer' | 'other', first: ConnectionHistory, groupId?: string) {
    this.role = role
    this.first = first
    this.groupId = groupId
    this.add(first)
  }

  get isConnected(): boolean {
    return this.closedMs === Number.POSITIVE_INFINITY
  }

  get join(): JoinAttempt | undefined {
    const all = [...this.connections].flatMap(
      ({ lookups }) => lookups.groups.get(this.groupId!)?.join ?? [],
    )
    return all.find(({ topics }) => topics !== undefined) ?? all[0]
  }

  add(connection: ConnectionHistory): void {
    this.connections.add(connection)
    this.openedMs = Math.min(connection.openedMs, this.openedMs)
    this.closedMs = Math.max(closedMsOf(connection), this.closedMs)
  }

  /** Adds a connection that is less certain, and therefore does not show that the client is still running. */
  addHelper(connection: ConnectionHistory): void {
    const { closedMs } = this
    this.hasBootstrap ||= connection.openedMs < this.openedMs
    this.add(connection)
    if (this.role !== 'other') this.closedMs = closedMs
  }

  overlaps(connection: ConnectionHistory): boolean {
    return connection.openedMs <= this.closedMs && closedMsOf(connection) >= this.openedMs
  }
}

export const closedMsOf = ({ closedMs }: ConnectionHistory): number =>
  closedMs ?? Number.POSITIVE_INFINITY
