import t from 'tap'
import { silentLogger } from '../../../src/env/logger.js'
import { LeaderWatch } from '../../../src/node/leader-watch.js'
import { parseQuorumVoters } from '../../../src/raft/quorum.js'
import { assertMatch } from '../../support/assert-match.js'
import { VirtualWorld } from '../../support/virtual-world.js'

function watch(voters: readonly string[], isTakenForLeader = false) {
  const world = new VirtualWorld()
  const told: [object, string][] = []
  const set = parseQuorumVoters(voters)
  const watching = new LeaderWatch({
    nodeId: 1,
    raft: { voters: set, addressOf: (id) => set.get(id)?.endpoints[0] },
    isTakenForLeader: () => isTakenForLeader,
    clock: world.clock,
    logger: { ...silentLogger, warn: (fields: object, text: string) => told.push([fields, text]) },
  })
  return { watching, pass: (ms: number) => world.pass(ms), told }
}

t.test('a node that waits for a leader logs the cause once', async (t) => {
  const { watching, pass, told } = watch(['1@a:9093', '2@b:9093'])
  await pass(5000)
  watching.onControllerChange({ leaderId: -1, epoch: 2 })
  t.strictSame(told, [], 'an election may take its time')
  await pass(5000)
  assertMatch(t, told, [
    [{ voters: ['1@a:9093', '2@b:9093'] }, /^The metadata quorum has no leader: a majority/],
  ])
  watching.onControllerChange({ leaderId: -1, epoch: 3 })
  await pass(60_000)
  t.equal(told.length, 1)
  watching.onControllerChange({ leaderId: 2, epoch: 4 })
  await pass(60_000)
  t.equal(told.length, 1)
  watching.onControllerChange({ leaderId: -1, epoch: 5 })
  await pass(60_000)
  t.equal(told.length, 2)
})

t.test('an uninitialized quorum and a duplicate node.id are reported', async (t) => {
  const nobody = watch([])
  await nobody.pass(10_000)
  assertMatch(t, nobody.told, [[{}, /formatted with --standalone or --initial-controllers$/]])
  const twice = watch([], true)
  await twice.pass(10_000)
  assertMatch(t, twice.told, [[{ nodeId: 1 }, /^Duplicate node\.id/]])
})

t.test('a stopping node does not wait for a leader', async (t) => {
  const { watching, pass, told } = watch(['1@a:9093'])
  watching.close()
  watching.onControllerChange({ leaderId: -1, epoch: 2 })
  await pass(60_000)
  t.strictSame(told, [])
})
