import { ErrorCode } from '../../../src/protocol/errors.ts'
import { FindCoordinatorRequest } from '../../../src/protocol/schema/find-coordinator.ts'
import { OffsetFetchRequest } from '../../../src/protocol/schema/offset-fetch.ts'
import type { Body } from '../../../test/support/requests/session.ts'
import { cpuSeconds } from '../process-stats.ts'
import { ClassicMember } from './classic-member.ts'
import { Connection } from './connection.ts'
import { consumerHeartbeat } from './consumer-member.ts'
import { type Group, type GroupMember, pause } from './group-member.ts'
import { HeartbeatMember } from './heartbeat-member.ts'
import { streamsHeartbeat } from './streams-member.ts'

/** The clients' default heartbeat interval. */
const HEARTBEAT_EVERY_MS = 3000
const CONNECT_CONCURRENCY = 32

interface Cost {
  readonly ms: number
  /** CPU time of the broker. */
  readonly cpuMs: number
  /** CPU time of this process, which runs all members. */
  readonly membersCpuMs: number
}

export interface GroupCosts {
  /** All members join concurrently. */
  readonly start: Cost
  /** One member of each group leaves. */
  readonly leave: Cost
  /** That member rejoins. */
  readonly join: Cost
  /** CPU time of the broker per heartbeat. */
  readonly heartbeatCpuMicros: number
}

const protocols = {
  classic: (group: Group, connection: Connection) => new ClassicMember(group, connection),
  consumer: (group: Group, connection: Connection) =>
    new HeartbeatMember(consumerHeartbeat, group, connection),
  streams: (group: Group, connection: Connection) =>
    new HeartbeatMember(streamsHeartbeat, group, connection),
}

/** The members of all groups, by group. */
type Members = readonly (readonly GroupMember[])[]

/**
 * Forms groups of `size` members, removes and re-adds one member of each, then sends heartbeats.
 *
 * @param pid the broker process, whose CPU time is measured
 */
export async function groupLoad(
  protocol: keyof typeof protocols,
  port: number,
  topic: string,
  pid: number,
  count: number,
  size: number,
  seconds: number,
): Promise<GroupCosts> {
  const groups = Array.from({ length: count }, (_, index) => {
    const id = `${topic}-${protocol}-${index}`
    return { id, topic, partitions: size * (size - 1), size }
  })
  const members = await openAll(protocol, port, groups)
  const last = members.map((each) => each.at(-1)!)
  const others = members.map((each) => each.slice(0, -1))
  const cost = (run: () => Promise<unknown>) => costOf(pid, run)

  const start = await cost(() => all(members, (member) => member.settle()))
  const leave = await cost(async () => {
    for (const group of groups) group.size--
    await each(others, async (rest, index) => {
      await last[index]!.leave()
      await Promise.all(rest.map((member) => member.resettle()))
    })
  })
  const join = await cost(async () => {
    for (const group of groups) group.size++
    await each(others, async (rest, index) => {
      await Promise.all([last[index]!.settle(), ...rest.map((member) => member.resettle())])
    })
  })
  let beats = 0
  const heartbeats = await cost(async () => {
    beats = await heartbeat(members.flat(), seconds)
  })
  await all(members, (member) => member.leave())
  await all(members, async (member) => member.close())
  return { start, leave, join, heartbeatCpuMicros: (heartbeats.cpuMs * 1000) / beats }
}

/**
 * Forms one large group whose members all join concurrently, then sends heartbeats.
 *
 * @param partitions a multiple of `size`
 */
export async function largeGroupLoad(
  protocol: keyof typeof protocols,
  port: number,
  topic: string,
  pid: number,
  size: number,
  partitions: number,
  seconds: number,
): Promise<Pick<GroupCosts, 'start' | 'heartbeatCpuMicros'>> {
  const groups = [{ id: `${topic}-${protocol}`, topic, partitions, size }]
  const members = await openAll(protocol, port, groups)
  const start = await costOf(pid, () => all(members, (member) => member.settle()))
  let beats = 0
  const heartbeats = await costOf(pid, async () => {
    beats = await heartbeat(members.flat(), seconds)
  })
  await all(members, (member) => member.leave())
  await all(members, async (member) => member.close())
  return { start, heartbeatCpuMicros: (heartbeats.cpuMs * 1000) / beats }
}

async function costOf(pid: number, run: () => Promise<unknown>): Promise<Cost> {
  const before = cpuSeconds(pid)
  const ownBefore = process.cpuUsage()
  const startedNs = process.hrtime.bigint()
  await run()
  const ms = Number(process.hrtime.bigint() - startedNs) / 1e6
  const own = process.cpuUsage(ownBefore)
  return {
    ms,
    cpuMs: (cpuSeconds(pid) - before) * 1000,
    membersCpuMs: (own.user + own.system) / 1000,
  }
}

/** Waits until the group coordinator is available and has loaded the groups. */
export async function waitForCoordinator(port: number, groupIds: readonly string[]): Promise<void> {
  const connection = await Connection.open(port)
  const isNone = ({ errorCode }: Body) => errorCode === ErrorCode.NONE
  const body = { keyType: 0, coordinatorKeys: groupIds }
  for (;;) {
    const { coordinators } = await connection.call(FindCoordinatorRequest, 4, body)
    if (coordinators.every(isNone)) break
    await pause()
  }
  const none = { groups: groupIds.map((groupId) => ({ groupId, topics: [] })) }
  for (;;) {
    const response = await connection.call(OffsetFetchRequest, 8, none)
    if (response.groups.every(isNone)) break
    await pause()
  }
  connection.close()
}

/**
 * Connects the members of all groups, after a trial group confirms that the coordinator knows the topic.
 * Apache Kafka's coordinator learns of it only once the partition logs exist, which can take many seconds.
 */
async function openAll(
  protocol: keyof typeof protocols,
  port: number,
  groups: readonly Group[],
): Promise<Members> {
  const { topic, partitions } = groups[0]!
  const first = { id: `${topic}-${protocol}-first`, topic, partitions, size: 1 }
  await waitForCoordinator(
    port,
    [first, ...groups].map(({ id }) => id),
  )
  await all(await open(protocol, port, [first]), async (member) => {
    await member.settle()
    await member.leave()
    member.close()
  })
  return open(protocol, port, groups)
}

/** Opens the members' connections a few at a time, because the listen backlog is small. */
async function open(
  protocol: keyof typeof protocols,
  port: number,
  groups: readonly Group[],
): Promise<Members> {
  const wanted = groups.flatMap((group) => Array.from({ length: group.size }, () => group))
  const opened: GroupMember[] = []
  while (opened.length < wanted.length) {
    const next = wanted.slice(opened.length, opened.length + CONNECT_CONCURRENCY)
    const connections = await Promise.all(next.map(() => Connection.open(port)))
    opened.push(...next.map((group, index) => protocols[protocol](group, connections[index]!)))
  }
  const [{ size }] = groups as [Group, ...Group[]]
  return groups.map((_, index) => opened.slice(index * size, (index + 1) * size))
}

const each = (members: Members, run: (of: readonly GroupMember[], index: number) => unknown) =>
  Promise.all(members.map(run))

const all = (members: Members, run: (member: GroupMember) => Promise<void>) =>
  Promise.all(members.flat().map(run))

/** Sends evenly spaced heartbeats at the clients' default interval, and returns their count. */
async function heartbeat(members: readonly GroupMember[], seconds: number): Promise<number> {
  const startedMs = performance.now()
  const total = Math.ceil((members.length * seconds * 1000) / HEARTBEAT_EVERY_MS)
  const pending: Promise<void>[] = []
  while (pending.length < total) {
    const dueMs = performance.now() - startedMs
    const due = Math.min(total, Math.ceil((dueMs * members.length) / HEARTBEAT_EVERY_MS))
    while (pending.length < due) {
      pending.push(members[pending.length % members.length]!.heartbeat())
    }
    await new Promise((resolve) => setTimeout(resolve, 1))
  }
  await Promise.all(pending)
  return total
}
