// Finds the consumers among the connections with one client id. A Fetch request names no group, but
// a consumer fetches a partition only after it has requested its group's offset or was assigned the
// partition, and on one connection at a time.

import type { WorkBudget } from '../../../../env/time/scheduler.ts'
import type { ConnectionHistory } from '../../history/connection-history.ts'
import type { MemberHistory } from '../../history/member-history.ts'
import { NEVER } from '../../history/read-history.ts'
import type { HistoryView, Reader } from '../evidence/history-view.ts'
import { ClientRun, closedMsOf } from './client-run.ts'

/** The order of first fetches within this time, in ms, does not show which one is a member's. */
const SIMULTANEOUS_MS = 1000
/** A connection that is opened this long after an assignment, in ms, can be another client's. */
const LATE_MS = 5000
/** Maximum number of consumers whose lookups can explain a reader that is not attributed. */
const MAX_POSSIBLE = 10
/** With more concurrent groups for one partition and client id, the order of fetches is not analyzed. */
const MAX_CLAIMS = 20

/** A group consumer's reason to fetch a partition. Times are monotonic, in ms. */
interface Claim {
  readonly run: ClientRun
  readonly firstMs: number
  readonly lastMs: number
  /** The readers that are or may be its own. */
  readonly matches: Match[]
}

interface Match {
  readonly reader: Reader
  candidates: readonly Claim[]
  isCertain: boolean
}

/** @param connections those with one client id, oldest first */
export async function consumerRuns(
  connections: readonly ConnectionHistory[],
  members: readonly MemberHistory[],
  history: HistoryView,
  budget: WorkBudget,
): Promise<readonly ClientRun[]> {
  const inGroups = groupRuns(connections, members)
  const claims = new Map<string, Claim[]>()
  for (const run of inGroups) {
    collectOffsets(run, history)
    addClaims(run, claims, history)
    await budget.spend(run.offsets.size)
  }
  const wasRemoved = history.failures.some(
    ({ connection, error }) => error === 'UNKNOWN_MEMBER_ID' && connections.includes(connection),
  )
  const matches: Match[] = []
  const readers = connections.flatMap((connection) =>
    connection.reads.map((read) => ({ connection, read })),
  )
  for (const reader of readers.sort((a, b) => a.read.firstMs - b.read.firstMs)) {
    const own = claims.get(history.nameOf(reader.read)) ?? []
    matches.push(matchReader(reader, own, wasRemoved))
    await budget.spend(1 + own.length)
  }
  const others: ClientRun[] = []
  for (const [connection, own] of Map.groupBy(matches, ({ reader }) => reader.connection)) {
    const rest = assignReaders(own)
    if (rest.length > 0) addWithoutGroup(connection, rest, others)
    await budget.spend(own.length + others.length)
  }
  // An admin client also requests a group's offsets.
  const consumers = inGroups.filter(
    (run) => run.join !== undefined || run.members.length + run.readers.length > 0,
  )
  return [...consumers, ...others]
}

/** Returns a run for each member, each attempt to join, and each other user of a group's offsets. */
function groupRuns(
  connections: readonly ConnectionHistory[],
  members: readonly MemberHistory[],
): readonly ClientRun[] {
  const uses = connections.flatMap((connection) =>
    [...connection.lookups.groups]
      .filter(([, { join, offsets }]) => join !== undefined || offsets.size > 0)
      .map(([groupId, { join }]) => ({ connection, groupId, isJoin: join !== undefined })),
  )
  const usesByGroup = Map.groupBy(uses, ({ groupId }) => groupId)
  const membersByGroup = Map.groupBy(members, ({ groupId }) => groupId)
  return [...new Set([...usesByGroup.keys(), ...membersByGroup.keys()])].flatMap((groupId) => {
    const own = usesByGroup.get(groupId) ?? []
    const runs = memberRuns(
      membersByGroup.get(groupId) ?? [],
      own.map(({ connection }) => connection),
    )
    const joinsFirst = own.toSorted((a, b) => Number(b.isJoin) - Number(a.isJoin))
    for (const { connection, isJoin } of joinsFirst) {
      if (runs.some((run) => run.connections.has(connection))) continue
      const shareMemberId = connection.lookups.groups.get(groupId)!.join?.shareMemberId
      const sharer = shareMemberId && runs.find((run) => run.join?.shareMemberId === shareMemberId)
      // Some clients join on one connection, and request offsets on another.
      const joined = runs.filter((run) => run.join !== undefined && run.overlaps(connection))
      const isHelper =
        !isJoin &&
        joined.length === 1 &&
        connection.openedMs <= joined[0]!.openedMs + SIMULTANEOUS_MS
      if (sharer) sharer.add(connection)
      else if (isHelper) joined[0]!.add(connection)
      else runs.push(new ClientRun('consumer', connection, groupId))
    }
    return runs
  })
}

/** A consumer can reconnect with its member id, and can get a new id on its connection. */
function memberRuns(
  members: readonly MemberHistory[],
  connections: readonly ConnectionHistory[],
): ClientRun[] {
  const runs = new Map<ConnectionHistory, ClientRun>()
  for (const member of members.toSorted((a, b) => a.joinedMs - b.joinedMs)) {
    const named = connections.filter(({ memberIds }) => memberIds.has(member.memberId))
    const own = [...named, member.connection]
    const run =
      own.map((each) => runs.get(each)).find(Boolean) ??
      new ClientRun('consumer', own[0]!, member.groupId)
    run.members.push(member)
    for (const connection of own) {
      run.add(connection)
      runs.set(connection, run)
    }
  }
  return [...new Set(runs.values())]
}

function collectOffsets(run: ClientRun, history: HistoryView): void {
  for (const { lookups } of run.connections) {
    for (const offset of lookups.groups.get(run.groupId!)?.offsets.values() ?? []) {
      const name = history.nameOf(offset)
      const earlier = run.offsets.get(name)
      const merged = { ...earlier, ...offset }
      if (earlier?.fetched !== undefined) {
        merged.fetched = earlier.fetched
        merged.firstFetchedMs = earlier.firstFetchedMs!
      }
      run.offsets.set(name, merged)
    }
  }
}

function addClaims(run: ClientRun, claims: Map<string, Claim[]>, history: HistoryView): void {
  const times = new Map<string, Pick<Claim, 'firstMs' | 'lastMs'>>()
  for (const [name, { firstFetchedMs: firstMs, lastFetchedMs }] of run.offsets) {
    if (firstMs !== undefined) times.set(name, { firstMs, lastMs: lastFetchedMs! })
  }
  for (const { assignment, joinedMs, assignedMs } of run.members) {
    for (const place of assignment) {
      const name = history.nameOf(place)
      const firstMs = Math.min(times.get(name)?.firstMs ?? joinedMs, assignedMs)
      times.set(name, { firstMs, lastMs: times.get(name)?.lastMs ?? assignedMs })
    }
  }
  for (const [name, time] of times) {
    claims.getOrInsert(name, []).push({ run, ...time, matches: [] })
  }
}

/** Finds the claims that can explain a reader. Readers must be matched in the order of their first fetches. */
function matchReader(reader: Reader, claims: readonly Claim[], wasRemoved: boolean): Match {
  const { connection, read } = reader
  const current = claims.filter(
    ({ run, firstMs }) =>
      firstMs <= read.firstMs && read.firstMs <= run.closedMs && mayFetchOn(run, connection),
  )
  if (current.length === 0) return matchEarlyReader(reader, claims, wasRemoved)
  const direct = current.filter(({ run }) => run.connections.has(connection))
  if (direct.length === 0 && current.length > MAX_CLAIMS) {
    for (const { run } of current) run.hasUncertainReaders = true
    return { reader, candidates: current, isCertain: false }
  }
  const vacant = current.filter((claim) => !hasReader(claim, reader))
  const candidates = direct.length > 0 ? direct : latestOwners(vacant, read.firstMs)
  const isCertain =
    candidates.length === 1 && (direct.length > 0 || isConclusive(candidates[0]!, reader))
  const match = { reader, candidates, isCertain }
  const mayBeSurplus = candidates.every((claim) => mayHaveLostReader(claim, read.firstMs))
  if (direct.length === 0 && mayBeSurplus) contest(match, current)
  for (const claim of match.candidates) claim.matches.push(match)
  return match
}

/** A member that a reset or new data has removed continues to fetch, so its reader precedes its next claim. */
function matchEarlyReader(reader: Reader, claims: readonly Claim[], wasRemoved: boolean): Match {
  const { connection, read } = reader
  const lastMs = read.isFetched ? connection.nextFetchMs - connection.maxWaitMs : read.omittedMs
  const later = claims.filter(
    ({ run, firstMs }) =>
      read.firstMs < firstMs && firstMs <= lastMs && mayFetchOn(run, connection),
  )
  const direct = later.filter(({ run }) => run.connections.has(connection))
  const candidates =
    direct.length > 0
      ? direct
      : later.filter(
          ({ run }) => wasRemoved || (connection.predatesReset && run.first.predatesReset),
        )
  const match = { reader, candidates, isCertain: direct.length === 1 }
  for (const claim of candidates) claim.matches.push(match)
  return match
}

/** A consumer that fetches on the connection to its coordinator opens no second one to that broker. */
function mayFetchOn({ connections, groupId }: ClientRun, connection: ConnectionHistory): boolean {
  if (connections.has(connection)) return true
  if (connection.groupIds.size > 0 && !connection.groupIds.has(groupId!)) return false
  for (const own of connections) {
    const isFetching = own.reads.length > 0 && closedMsOf(own) > connection.openedMs
    if (isFetching && own.broker === connection.broker) return false
  }
  return true
}

/** Whether other connections were still fetching the partition for a claim when a reader started. */
function hasReader(claim: Claim, { connection, read }: Reader): boolean {
  const active = claim.matches.filter(
    ({ reader }) =>
      reader.connection.broker === connection.broker &&
      closedMsOf(reader.connection) > read.firstMs,
  )
  if (active.some(({ isCertain }) => isCertain)) return true
  if (mayHaveLostReader(claim, read.firstMs)) return false
  return active.length > 0 && active.every(({ candidates }) => candidates.length <= active.length)
}

const mayHaveLostReader = ({ matches }: Claim, atMs: number): boolean =>
  matches.some(({ isCertain, reader }) => !isCertain && closedMsOf(reader.connection) <= atMs)

/** Omits the former owners of the partition in each group. */
function latestOwners(claims: readonly Claim[], atMs: number): readonly Claim[] {
  const sinceMs = ({ firstMs, lastMs }: Claim): number => (lastMs <= atMs ? lastMs : firstMs)
  return [...Map.groupBy(claims, ({ run }) => run.groupId).values()].flatMap((same) => {
    const members = same.filter(({ run }) => run.members.length > 0)
    return members.length === 0 ? same : members.sort((a, b) => sinceMs(b) - sinceMs(a))[0]!
  })
}

/** Whether the only claim that lacks a reader must be the one of a new reader. */
function isConclusive({ run, lastMs, matches }: Claim, { connection, read }: Reader): boolean {
  if (run.hasUncertainReaders || matches.some(({ isCertain }) => !isCertain)) return false
  const previous = matches.at(-1)?.reader.read
  if (previous === undefined || lastMs > previous.firstMs)
    return connection.openedMs <= lastMs + LATE_MS
  // After a lost connection or a leader change, a consumer continues at its position.
  const isContinued =
    read.startOffset >= previous.fetchOffset && read.startOffset <= previous.nextOffset
  return (
    isContinued || previous.startOffset === NEVER || read.outOfRangeOffset === previous.nextOffset
  )
}

/** Handles a reader that no claim may need. Any reader that started just before it can be the surplus one instead. */
function contest(surplus: Match, claims: readonly Claim[]): void {
  const rivals = new Set<Match>()
  const contested = new Set(surplus.candidates)
  for (const claim of claims) {
    for (const rival of claim.matches) {
      const { connection, read } = rival.reader
      if (surplus.reader.read.firstMs - read.firstMs > SIMULTANEOUS_MS) continue
      if (claim.run.connections.has(connection)) continue
      rivals.add(rival)
      contested.add(claim)
    }
  }
  surplus.candidates = [...contested]
  for (const rival of rivals) {
    const known = new Set(rival.candidates)
    const added = surplus.candidates.filter((claim) => !known.has(claim))
    for (const claim of added) claim.matches.push(rival)
    rival.candidates = [...known, ...added]
    rival.isCertain = false
  }
}

/** Adds the readers of one connection to their consumers, and returns the remaining ones. */
function assignReaders(matches: readonly Match[]): readonly Match[] {
  const ownerOf = ({ isCertain, candidates }: Match): ClientRun | undefined =>
    isCertain ? candidates[0]!.run : undefined
  const owners = [...new Set(matches.flatMap((match) => ownerOf(match) ?? []))]
  const rest: Match[] = []
  for (const match of matches) {
    // One partition can identify the whole connection.
    const owner = ownerOf(match) ?? (owners.length === 1 ? owners[0] : undefined)
    if (owner === undefined) rest.push(match)
    owner?.readers.push(match.reader)
    owner?.add(match.reader.connection)
  }
  return rest
}

function addWithoutGroup(
  connection: ConnectionHistory,
  matches: readonly Match[],
  runs: ClientRun[],
): void {
  const possible = new Set<ClientRun>()
  for (const { candidates } of matches) for (const { run } of candidates) possible.add(run)
  for (const run of possible) run.hasUncertainReaders = true
  const known =
    possible.size === 0
      ? runs.findLast((run) => run.possibleGroups.length === 0 && complements(connection, run))
      : undefined
  const run = known ?? new ClientRun('consumer', connection)
  if (known === undefined) runs.push(run)
  run.add(connection)
  run.readers.push(...matches.map(({ reader }) => reader))
  run.possibleConnections = [...possible].slice(0, MAX_POSSIBLE).map(({ first }) => first)
  run.possibleGroups = [...new Set([...possible].map(({ groupId }) => groupId!))].sort()
}

/** Whether a connection started to fetch a run's topic from another broker at the same time. */
const complements = (connection: ConnectionHistory, run: ClientRun): boolean =>
  run.overlaps(connection) &&
  Math.abs(connection.reads[0]!.firstMs - run.readers[0]!.read.firstMs) <= SIMULTANEOUS_MS &&
  [...run.connections].every(({ broker }) => broker !== connection.broker) &&
  run.readers.some(({ read }) => read.topic === connection.reads[0]!.topic)
