import { t } from '#tap'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import type { Snapshot } from '../../../../src/raft/client.ts'
import { defaultRaftConfig } from '../../../../src/raft/core/replica.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { OBSERVER, QuorumOnTheWire } from './quorum-on-the-wire.ts'

/** Starts three voters. */
async function startQuorum(t: Teardown): Promise<QuorumOnTheWire> {
  const quorum = new QuorumOnTheWire()
  t.teardown(() => quorum.close())
  for (const id of [1, 2, 3]) await quorum.start(id)
  return quorum
}

t.test('three voters elect a leader, lose it and elect another', async (t) => {
  const voters = await startQuorum(t)
  const first = await voters.leader()
  await voters.append('a', 'b')
  await voters.kill(first.nodeId)
  const killedMs = voters.world.passedMs
  const second = await voters.leader()
  t.not(second.nodeId, first.nodeId)
  t.ok(second.leaderAndEpoch.epoch > first.leaderAndEpoch.epoch)
  t.ok(voters.world.passedMs - killedMs < 10_000)
  await voters.append('c')
  await voters.start(first.nodeId)
  await voters.append('d')
  t.equal(voters.log(2), voters.log(1))
  t.equal(voters.log(3), voters.log(1))
})

t.test('voters that start together elect without waiting for a timeout', async (t) => {
  const voters = await startQuorum(t)
  await voters.leader()
  await voters.append('a')
  t.ok(voters.world.passedMs < 200, `${voters.world.passedMs} ms`)
})

t.test('the quorum recovers promptly after waiting for a dead leader', async (t) => {
  const voters = await startQuorum(t)
  const observer = await voters.start(OBSERVER)
  const first = await voters.leader()
  // The append synchronizes the followers' fetches, so they all time out together.
  await voters.append('a')
  const before = voters.world.passedMs
  await voters.kill(first.nodeId)
  const second = await voters.leader()
  const afterMs = voters.world.passedMs - before - defaultRaftConfig.fetchTimeoutMs
  t.ok(afterMs < 50, `${afterMs} ms`)
  t.equal(observer.leaderAndEpoch.leaderId, second.nodeId)
})

t.test('a broker rediscovers a leader that was unresponsive for a long time', async (t) => {
  const voters = await startQuorum(t)
  const observer = await voters.start(OBSERVER)
  const { nodeId } = await voters.leader()
  const { network } = voters.world
  network.cut(`node-${nodeId}`, `node-${OBSERVER}`)
  await voters.world.pass(20_000)
  t.equal(observer.leaderAndEpoch.leaderId, nodeId, 'the other voters report the leader')
  network.heal()
  const before = voters.world.passedMs
  await voters.append('a')
  t.ok(voters.world.passedMs - before < 5_000, `${voters.world.passedMs - before} ms`)
})

t.test('voters whose Vote version has no pre-vote elect a leader', async (t) => {
  const voters = new QuorumOnTheWire()
  t.teardown(() => voters.close())
  for (const id of [1, 2, 3]) await voters.start(id, { voteVersion: 1 })
  await voters.leader()
  await t.resolves(voters.append('a'), 'the leader commits a record')
})

t.test('a closing leader hands over immediately', async (t) => {
  const voters = await startQuorum(t)
  const first = await voters.leader()
  await voters.append('a')
  const before = voters.world.passedMs
  await voters.world.run(first.close())
  t.ok(voters.world.passedMs - before < 100, 'the resignation is acknowledged promptly')
  await voters.kill(first.nodeId)
  await voters.leader()
  t.ok(voters.world.passedMs - before < 500, `${voters.world.passedMs - before} ms`)
})

t.test('a closing leader without live peers waits only briefly', async (t) => {
  const voters = await startQuorum(t)
  const leader = await voters.leader()
  for (const id of [1, 2, 3]) if (id !== leader.nodeId) await voters.kill(id)
  const before = voters.world.passedMs
  await voters.world.run(leader.close())
  t.ok(voters.world.passedMs - before <= 2_100, `${voters.world.passedMs - before} ms`)
})

t.test('unreplicated records of a former leader are truncated', async (t) => {
  const voters = await startQuorum(t)
  const first = await voters.leader()
  await voters.append('a')
  const others = [1, 2, 3].filter((id) => id !== first.nodeId)
  for (const id of others) {
    voters.world.network.cut(`node-${first.nodeId}`, `node-${id}`)
    voters.world.network.cut(`node-${id}`, `node-${first.nodeId}`)
  }
  first.scheduleAppend(first.leaderAndEpoch.epoch, [Buffer.from('lost')])
  await voters.world.runUntil(() =>
    others.some((id) => voters.raft(id).core.state.name === 'leader'),
  )
  voters.world.network.heal()
  await voters.append('b')
  t.equal(voters.log(2), voters.log(1))
  t.equal(voters.log(3), voters.log(1))
  t.notOk(voters.log(1).includes(Buffer.from('lost').toString('hex')))
})

t.test('a replica that fell too far behind fetches a snapshot', async (t) => {
  const voters = await startQuorum(t)
  const leader = await voters.leader()
  const laggingId = [1, 2, 3].find((id) => id !== leader.nodeId)!
  await voters.append('a')
  await voters.kill(laggingId)
  // The log begins at a snapshot once there is a newer one.
  for (const text of ['b', 'c']) {
    await voters.append(text.repeat(50_000))
    const id = { offset: leader.highWatermark!, epoch: leader.leaderAndEpoch.epoch }
    for (const raft of [1, 2, 3].filter((id) => id !== laggingId).map((id) => voters.raft(id))) {
      const writer = raft.createSnapshot(id, Math.floor(voters.world.clock.now()))!
      writer.append([Buffer.from(`until ${text}`), Buffer.from(text.repeat(50_000))])
      await voters.world.run(writer.freeze())
    }
  }
  await voters.append('d')
  const restarted = await voters.start(laggingId)
  const seen: string[] = []
  restarted.register({
    handleLoadSnapshot: (snapshot: Snapshot) => {
      for (const batch of snapshot.batches()) seen.push(...batch.map(String))
    },
    handleCommit: ({ records }) => seen.push(...records.map(String)),
    handleLeaderChange: () => {},
  })
  await voters.append('e')
  t.strictSame(
    seen.map((text) => text.slice(0, 7)),
    ['until c', 'ccccccc', 'd', 'e'],
  )
})

t.test('a stopped voter responds with an error', async (t) => {
  const voters = await startQuorum(t)
  const { leaderAndEpoch } = await voters.leader()
  voters.raft(1).stop()
  const response = await voters.world.run(voters.requestVote(1, leaderAndEpoch.epoch))
  assertMatch(t, response, { errorCode: ErrorCode.BROKER_NOT_AVAILABLE, topics: [] })
})

t.test('voters of another cluster are rejected', async (t) => {
  const voters = new QuorumOnTheWire()
  t.teardown(() => voters.close())
  await voters.start(1)
  await voters.start(2, { clusterId: 'another-one-altogether' })
  await voters.world.pass(30_000)
  t.equal(voters.raft(1).leaderAndEpoch.leaderId, -1)
  await voters.start(3)
  await voters.world.pass(10_000)
  t.ok([1, 3].includes(voters.raft(1).leaderAndEpoch.leaderId))
  t.equal(voters.raft(2).leaderAndEpoch.leaderId, -1)
})
