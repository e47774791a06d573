import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { t } from '#tap'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { settle } from '../tracked-request.ts'
import { TestConsumerGroups } from './consumer/consumer-fixture.ts'
import { type Member, memberOf, TestGroups } from './group-fixture.ts'

const TIMEOUT_MS = 200
const FAST = { disconnectedMemberTimeoutMs: TIMEOUT_MS, groupInitialRebalanceDelayMs: 0 }

/** Uses a new connection for the following requests. @returns a function that closes it */
function connect(groups: TestGroups): (by?: 'client' | 'broker') => void {
  const clientClosedMs = undefined as number | undefined
  const peer = { hasEnded: false, clientClosedMs, clientSoftwareName: 'librdkafka' }
  groups.peer = peer
  return (by = 'client') => {
    peer.hasEnded = true
    if (by === 'client') peer.clientClosedMs = groups.pacing.monotonicMs()
  }
}

async function pass({ pacing }: TestGroups, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 50) {
    pacing.advance(50)
    await settle()
  }
}

async function groupOfOne(config: object = FAST, instanceId: string | null = null) {
  const groups = new TestGroups(config)
  const close = connect(groups)
  const [first] = (await groups.stable(instanceId)) as [Member]
  await pass(groups, 1000)
  return { groups, first, close }
}

async function joinAndPass(groups: TestGroups, ms: number) {
  connect(groups)
  const join = await groups.joinTwice()
  await pass(groups, ms)
  return join
}

const memberIds = async (groups: TestGroups) =>
  (await groups.describe()).members.map(({ memberId }) => memberId)

t.test('a join removes and fences a disconnected member, whose offsets remain', async (t) => {
  const { groups, first, close } = await groupOfOne()
  await groups.commit({ topic: 7n }, first)
  close()
  await pass(groups, 1000)
  t.same(await memberIds(groups), [first.memberId], 'it stays until a member joins')
  const join = await joinAndPass(groups, 50)
  t.same(await memberIds(groups), [join.response!.memberId])
  t.same(await groups.commit({ topic: 9n }, first), [ErrorCode.UNKNOWN_MEMBER_ID])
  t.same(await groups.committed(), { topic: 7n })
  t.same(groups.warnings, [])
})

t.test('librdkafka gets longer to reconnect after a queued heartbeat', async (t) => {
  // The waits for a heartbeat's response on successive connections, and the time until the removal.
  const cases = [
    [[49], TIMEOUT_MS],
    [[50], 3000],
    [[50, 50], 12_000],
    [[49, 50], 3000],
    [[50, 49], TIMEOUT_MS],
  ] as const
  for (const [waits, removalMs] of cases) {
    const { groups, first, close } = await groupOfOne()
    let closeLatest = close
    for (const [index, waitedMs] of waits.entries()) {
      if (index > 0) {
        closeLatest = connect(groups)
        await groups.heartbeat(first)
      }
      Object.assign(groups.peer!, { abandonedHeartbeat: { waitedMs, isQueued: true } })
      closeLatest()
      // A delayed request reaches the coordinator after its connection has closed.
      await groups.heartbeat(first)
    }
    await joinAndPass(groups, removalMs - 50)
    t.ok((await memberIds(groups)).includes(first.memberId), `${waits}: not before ${removalMs}`)
    await pass(groups, 100)
    t.notOk((await memberIds(groups)).includes(first.memberId), `${waits}: then it is removed`)
    t.same(groups.warnings, [])
  }
})

t.test('librdkafka keeps its session if its heartbeat itself was held', async (t) => {
  const { groups, first, close } = await groupOfOne()
  Object.assign(groups.peer!, { abandonedHeartbeat: { waitedMs: 50, isQueued: false } })
  close()
  await joinAndPass(groups, 13_000)
  t.ok((await memberIds(groups)).includes(first.memberId))
})

t.test('without removals, a member with an unanswered heartbeat causes the warning', async (t) => {
  const { groups, close } = await groupOfOne({ groupInitialRebalanceDelayMs: 0 })
  Object.assign(groups.peer!, { abandonedHeartbeat: { waitedMs: 50, isQueued: false } })
  close()
  await joinAndPass(groups, 2000)
  assertMatch(t, groups.warnings, [/its client has disconnected/])
})

t.test('a member that disconnects during a join gets time to reconnect', async (t) => {
  const { groups, first, close } = await groupOfOne()
  const join = await joinAndPass(groups, 1000)
  close()
  await pass(groups, TIMEOUT_MS - 50)
  const closeAgain = connect(groups)
  t.equal(await groups.heartbeat(first), ErrorCode.REBALANCE_IN_PROGRESS)
  await pass(groups, 1000)
  t.equal(join.response, undefined)
  closeAgain()
  await pass(groups, TIMEOUT_MS + 50)
  t.same(await memberIds(groups), [join.response!.memberId])
})

t.test('a member keeps its session while one of its connections is open', async (t) => {
  const { groups, first } = await groupOfOne()
  const closeSecond = connect(groups)
  await groups.heartbeat(first)
  closeSecond()
  t.equal((await joinAndPass(groups, 2000)).response, undefined)
})

t.test('a member that disconnects while its own join is pending is removed', async (t) => {
  const { groups, first } = await groupOfOne()
  const close = connect(groups)
  await groups.joinTwice()
  close()
  await pass(groups, TIMEOUT_MS + 50)
  t.same(await memberIds(groups), [first.memberId])
})

t.test('the successor of a classic static member causes no rebalance', async (t) => {
  const { groups, first, close } = await groupOfOne(FAST, 'instance')
  close()
  await pass(groups, 1000)
  connect(groups)
  const join = groups.join({ groupInstanceId: 'instance' })
  await pass(groups, 1000)
  t.equal(join.response!.generationId, first.generationId)
})

t.test('live members that close every connection do not remove each other in a loop', async (t) => {
  const { groups, first, close } = await groupOfOne()
  close()
  const closeSecond = connect(groups)
  const join = await groups.joinTwice()
  await pass(groups, 500)
  const second = memberOf(join.response!)
  groups.sync(second)
  closeSecond()
  await pass(groups, 500)
  connect(groups)
  t.equal(await groups.heartbeat(first), ErrorCode.UNKNOWN_MEMBER_ID)
  await joinAndPass(groups, 3000)
  t.equal(await groups.heartbeat(second), ErrorCode.REBALANCE_IN_PROGRESS)
  t.match(groups.warnings[0], /was still running/)
})

t.test('by default, a join waits, and one warning names the member', async (t) => {
  const { groups, first, close } = await groupOfOne({})
  close()
  t.equal((await joinAndPass(groups, 4000)).response, undefined)
  t.equal(groups.warnings.length, 1)
  t.match(
    groups.warnings[0],
    new RegExp(`waits up to \\d+ s .* ${first.memberId} .*--profile fast`),
  )
})

t.test('a member that the broker disconnected keeps its session', async (t) => {
  const { groups, close } = await groupOfOne()
  close('broker')
  t.equal((await joinAndPass(groups, 2000)).response, undefined)
  t.same(groups.warnings, [])
})

t.test('after a restart, a member that does not return is named, but not removed', async (t) => {
  // A static member's id differs from the ids that the restarted fixture generates again.
  const { groups, first } = await groupOfOne(FAST, 'instance')
  const restarted = groups.restart(FAST)
  await restarted.coordinator.partitions.allLoaded()
  t.equal((await joinAndPass(restarted, 7000)).response, undefined)
  t.equal(restarted.warnings.length, 1)
  t.match(restarted.warnings[0], new RegExp(`waits up to .* ${first.memberId} .* sent no request`))
})

/** Uses a new connection for one step. @returns a test of whether the coordinator still references it */
async function connectFor(groups: TestGroups, step: () => Promise<unknown>) {
  const close = connect(groups)
  const reference = new WeakRef(groups.peer!)
  await step()
  await settle()
  close()
  groups.peer = undefined
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  return async (): Promise<boolean> => {
    // A dereferenced WeakRef target stays alive until the end of the current job.
    await new Promise((resolve) => setImmediate(resolve))
    collect()
    return reference.deref() !== undefined
  }
}

async function expireSessions({ logical }: TestGroups): Promise<void> {
  logical.advance(5 * 60_000)
  await settle()
}

t.test('a classic group releases the connections of departed members', async (t) => {
  const groups = new TestGroups({ groupInitialRebalanceDelayMs: 0 })
  const stable = () => groups.stable('instance')
  const departures = {
    leave: [stable, () => groups.leave({ memberId: '', groupInstanceId: 'instance' })],
    expiry: [stable, () => expireSessions(groups)],
    'expiry before the second join': [async () => groups.join(), () => expireSessions(groups)],
    replacement: [stable, () => groups.joinTwice({ groupInstanceId: 'instance' })],
  } as const
  for (const [name, [join, depart]] of Object.entries(departures)) {
    const isRetained = await connectFor(groups, join)
    t.ok(await isRetained(), `before the ${name}`)
    await depart()
    t.notOk(await isRetained(), `after the ${name}`)
  }
})

t.test('a consumer group releases the connections of departed members', async (t) => {
  const consumers = new TestConsumerGroups()
  const { groups } = consumers
  await settle()
  const member = consumers.member('a')
  for (const depart of [() => member.leave(), () => expireSessions(groups)]) {
    const isRetained = await connectFor(groups, () => member.join())
    t.ok(await isRetained())
    await depart()
    t.notOk(await isRetained())
  }
})
