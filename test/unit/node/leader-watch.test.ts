import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { LeaderWatch } from '../../../src/node/leader-watch.ts'
import { parseQuorumVoters } from '../../../src/raft/quorum.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { VirtualWorld } from '../../support/virtual-world.ts'

function watch(voters: readonly string[], isTakenForLeader = false) {
  const world = new VirtualWorld()
  const warnings: [object, string][] = []
  const set = parseQuorumVoters(voters)
  const watcher = new LeaderWatch({
    nodeId: 1,
    raft: { voters: set, addressOf: (id) => set.get(id)?.endpoints[0] },
    isTakenForLeader: () => isTakenForLeader,
    clock: world.clock,
    logger: {
      ...silentLogger,
      warn: (fields: object, text: string) => warnings.push([fields, text]),
    },
  })
  return { watcher, pass: (ms: number) => world.pass(ms), warnings }
}

t.test('a node that waits for a leader logs the cause once', async (t) => {
  const { watcher, pass, warnings } = watch(['1@a:9093', '2@b:9093'])
  await pass(5000)
  watcher.onControllerChange({ leaderId: -1, epoch: 2 })
  t.strictSame(warnings, [], 'no warning during a normal election')
  await pass(5000)
  assertMatch(t, warnings, [
    [{ voters: ['1@a:9093', '2@b:9093'] }, /^The metadata quorum has no leader: a majority/],
  ])
  watcher.onControllerChange({ leaderId: -1, epoch: 3 })
  await pass(60_000)
  t.equal(warnings.length, 1)
  watcher.onControllerChange({ leaderId: 2, epoch: 4 })
  await pass(60_000)
  t.equal(warnings.length, 1)
  watcher.onControllerChange({ leaderId: -1, epoch: 5 })
  await pass(60_000)
  t.equal(warnings.length, 2)
})

t.test('an uninitialized quorum and a duplicate node.id are reported', async (t) => {
  const uninitialized = watch([])
  await uninitialized.pass(10_000)
  assertMatch(t, uninitialized.warnings, [
    [{}, /formatted with --standalone or --initial-controllers$/],
  ])
  const duplicate = watch([], true)
  await duplicate.pass(10_000)
  assertMatch(t, duplicate.warnings, [[{ nodeId: 1 }, /^Duplicate node\.id/]])
})

t.test('a stopping node does not wait for a leader', async (t) => {
  const { watcher, pass, warnings } = watch(['1@a:9093'])
  watcher.close()
  watcher.onControllerChange({ leaderId: -1, epoch: 2 })
  await pass(60_000)
  t.strictSame(warnings, [])
})
