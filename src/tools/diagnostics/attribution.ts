// Attributes connections to group members. A Fetch request names no member, most clients fetch on a
// separate connection, and default clients share one client id. This file has the rules for waits,
// resets, the diagram and the diagnosis's checks. Their evidence comes from live requests
// (`FetchWatch`) or from the history. The sentences and the console's client table have their own rules,
// in `diagnosis/activity/consumer-runs.ts`.

/** The APIs that maintain group membership. */
export const MEMBERSHIP_APIS: ReadonlySet<string> = new Set([
  'ConsumerGroupHeartbeat',
  'Heartbeat',
  'JoinGroup',
  'LeaveGroup',
  'ShareGroupHeartbeat',
  'StreamsGroupHeartbeat',
  'SyncGroup',
])

export interface MemberIdentity {
  readonly groupId: string
  readonly memberId: string
  readonly clientId: string
}

export interface Candidate extends MemberIdentity {
  /** Its assignment; undefined if unknown. */
  readonly partitions?: Pick<ReadonlySet<string>, 'has'>
}

export interface AssignedMember extends MemberIdentity {
  /** Partition names, such as `orders-0`. */
  readonly partitions: ReadonlySet<string>
}

export interface ConnectionIdentity {
  readonly clientId: string | null
  /** The groups and members that its requests have named. */
  readonly groupIds: ReadonlySet<string>
  readonly memberIds: Pick<ReadonlySet<string>, 'has'>
  /** See {@link Opening}. */
  readonly openedFor?: string | undefined
}

export interface FetchingConnection extends ConnectionIdentity {
  readonly broker: number | undefined
  /** The partition names of its last Fetch; empty if unknown. */
  readonly partitions: ReadonlySet<string>
}

/** The members that a connection belongs to. */
export interface Senders<M = MemberIdentity> {
  /** Undefined if the evidence does not decide. */
  readonly certain: M | undefined
  /** Includes the certain member. Empty for a consumer without a group. */
  readonly possible: readonly M[]
  /** The distinct groups of the possible members. */
  readonly groupIds: readonly string[]
}

/**
 * Returns a connection's certain and possible members.
 * @param all the connections that compete for the members
 */
export function attribute<M extends Candidate>(
  connection: FetchingConnection,
  all: readonly FetchingConnection[],
  members: readonly M[],
): Senders<M> {
  const possible = possibleSenders(connection, members)
  const isContested = (member: M): boolean =>
    !connection.memberIds.has(member.memberId) &&
    rivalsOf(connection, all).some((each) => possibleSenders(each, members).includes(member))
  return {
    certain: possible.length === 1 && !isContested(possible[0]!) ? possible[0] : undefined,
    possible,
    groupIds: [...new Set(possible.map(({ groupId }) => groupId))],
  }
}

/** Whether a connection can belong to a member, whatever its assignment is or was. */
export function mayBelongTo(
  { clientId, groupIds, openedFor }: ConnectionIdentity,
  member: Omit<MemberIdentity, 'memberId'>,
): boolean {
  if ((clientId ?? '') !== member.clientId) return false
  if (groupIds.size > 0) return groupIds.has(member.groupId)
  return openedFor === undefined || openedFor === member.groupId
}

/** Returns {@link Senders.possible}, which does not depend on other connections. */
export function possibleSenders<M extends Candidate>(
  connection: FetchingConnection,
  members: readonly M[],
): readonly M[] {
  const named = members.filter((each) => mayBelongTo(connection, each))
  // An obsolete member id proves nothing: the client may have rejoined on another connection.
  const identified = named.filter(({ memberId }) => connection.memberIds.has(memberId))
  if (identified.length > 0) return identified
  const fetched = [...connection.partitions]
  const owns = ({ partitions }: M, name: string): boolean => partitions?.has(name) ?? true
  const owners = named.filter((member) => fetched.every((name) => owns(member, name)))
  if (owners.length > 0) return owners
  // The last Fetch can predate a revocation.
  return named.filter((member) => fetched.some((name) => owns(member, name)))
}

/** The evidence from the moment at which a connection began to fetch. */
export interface Opening {
  /** The only group that lacked a reader. */
  readonly openedFor: string | undefined
  /** Whether no group lacked a reader, as for a consumer without a group. */
  readonly isSurplus: boolean
}

/**
 * Attributes a new reader by the order of connections.
 * @param all the open connections with its client id
 * @param readers those of them that would fetch its partitions from its broker
 */
export function openingOf(
  all: readonly (ConnectionIdentity & { readonly hasJoined: boolean })[],
  readers: readonly ConnectionIdentity[],
): Opening {
  const joins = (groupId: string): number =>
    all.filter(({ groupIds, hasJoined }) => hasJoined && groupIds.has(groupId)).length
  const [groupId, other] = [...new Set(all.flatMap(({ groupIds }) => [...groupIds]))].filter(
    (id) => readers.filter(({ openedFor }) => openedFor === id).length < Math.max(1, joins(id)),
  )
  // After a restart, members reconnect in any order, and some are still unknown.
  const isDecided = groupId !== undefined && other === undefined && joins(groupId) > 0
  return { openedFor: isDecided ? groupId : undefined, isSurplus: groupId === undefined }
}

/** Returns the other connections that fetch one of the same partitions with the same client id. */
export function rivalsOf<C extends FetchingConnection>(connection: C, all: readonly C[]): C[] {
  const { clientId, broker, partitions } = connection
  return all.filter(
    (other) =>
      other !== connection &&
      other.clientId === clientId &&
      other.broker === broker &&
      !other.partitions.isDisjointFrom(partitions),
  )
}
