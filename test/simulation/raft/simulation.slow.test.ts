import { appendFileSync, writeFileSync } from 'node:fs'
import { t } from '#tap'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { VoterSet } from '../../../src/raft/voter-set.ts'
import { BrokenInvariant } from '../../support/broken-invariant.ts'
import { beginQuorumEpoch, vote, voteRequest } from '../../support/raft/core/replica-fixture.ts'
import { Invariants } from './invariants.ts'
import { MessageInvariants } from './message-invariants.ts'
import type { ObservedReplica } from './observed.ts'
import { type Outcome, simulate } from './simulation.ts'
import { EMPTY, extendPrefix } from './state-machine.ts'
import { VoterInvariants } from './voter-invariants.ts'

const SEEDS = 13
/** The first seed that CI runs. The range does not overlap with that of the soak test. */
const FIRST_SEED = 1_000_000

const chosen = process.env.SIMULATION_SEED
if (chosen) {
  t.test(`seed ${chosen}`, async (t) => {
    const path = process.env.SIMULATION_TRACE
    if (path) writeFileSync(path, '')
    const write = path ? (line: string) => appendFileSync(path, `${line}\n`) : undefined
    t.comment(JSON.stringify(await simulate(Number(chosen), write)))
  })
}

t.test('quorums keep their invariants under all faults', async (t) => {
  const outcomes: Outcome[] = []
  for (let i = 0; i < SEEDS; i++) outcomes.push(await simulate(FIRST_SEED + i))
  const sum = (of: (outcome: Outcome) => number) =>
    outcomes.reduce((total, outcome) => total + of(outcome), 0)
  t.ok(new Set(outcomes.map(({ voters }) => voters)).size > 3, 'quorums have several sizes')
  // Check that the runs were not idle.
  t.ok(sum(({ observers }) => observers) > 0, 'there are observers')
  t.ok(sum(({ epochs }) => epochs) > 3 * SEEDS, 'leaders change')
  t.ok(sum(({ crashes }) => crashes) > 5 * SEEDS, 'nodes crash')
  t.ok(sum(({ closes }) => closes) > SEEDS, 'nodes are closed')
  t.ok(sum(({ disksLost }) => disksLost) > SEEDS, 'disks are lost')
  t.ok(sum(({ snapshots }) => snapshots) > SEEDS, 'snapshots are created')
  t.ok(sum(({ committedRecords }) => committedRecords) > 50 * SEEDS, 'records are committed')
  for (const kind of ['add', 'remove', 'removeLeader', 'update', 'upgrade'] as const) {
    t.ok(sum(({ changes }) => changes?.[kind] ?? 0) > 0, `the voters change: ${kind}`)
  }
})

t.test('the same seed produces the same trace', async (t) => {
  const collectTrace = async () => {
    const lines: string[] = []
    await simulate(7, (line) => lines.push(line))
    return lines
  }
  t.strictSame(await collectTrace(), await collectTrace())
})

/** Returns the name of the invariant that an action breaks. */
function brokenBy(action: () => void): string {
  try {
    action()
  } catch (error) {
    if (error instanceof BrokenInvariant) return error.invariant
    throw error
  }
  return 'none'
}

t.test('diverging listeners are detected', async (t) => {
  const batch = (baseOffset: number, epoch: number, text: string) => ({
    baseOffset,
    epoch,
    appendTimestamp: 0,
    records: [Buffer.from(text)],
  })
  const at = (nodeId: number, nextOffset = 0) => ({
    nodeId,
    epoch: 2,
    highWatermark: 1,
    nextOffset,
  })
  const invariants = new Invariants()
  const a = batch(0, 1, 'a')
  const afterA = extendPrefix(EMPTY, a.records)
  invariants.onApplied(at(1), a, afterA)
  invariants.onApplied(at(2), a, afterA)
  const b = batch(0, 2, 'b')
  t.equal(
    brokenBy(() => invariants.onApplied(at(3), b, extendPrefix(EMPTY, b.records))),
    'nothing committed is lost or changed',
  )
  const other = batch(0, 1, 'b')
  t.equal(
    brokenBy(() => invariants.onApplied(at(3), other, extendPrefix(EMPTY, other.records))),
    'listeners see the same prefix',
  )
  t.equal(
    brokenBy(() => invariants.onApplied(at(3, 5), a, afterA)),
    'listeners apply the log in order',
  )
  // The batch was committed in epoch 2, so that epoch's leader may be notified before applying it.
  t.equal(
    brokenBy(() => invariants.onLeadership(at(3), 2)),
    'none',
  )
  t.equal(
    brokenBy(() => invariants.onLeadership(at(3), 3)),
    'a notified leader has applied earlier epochs',
  )
})

t.test('illegal voter changes are detected', async (t) => {
  const leader = (ids: number[], endOffset: number, highWatermark: number) => {
    const log = { startOffset: 0, endOffset, durableEndOffset: endOffset, lastEpoch: 1 }
    const core = { state: { name: 'leader', epoch: 1 }, kraftVersion: 1, highWatermark }
    return {
      nodeId: 1,
      incarnation: 1,
      core: { ...core, log: { ...log, epochAt: () => 1 } },
      driver: { voters: VoterSet.ofIds(ids) },
      machine: { nextOffset: 0 },
    } as unknown as ObservedReplica
  }
  const broken = (...observations: ObservedReplica[]): string => {
    const invariants = new VoterInvariants()
    return brokenBy(() => {
      for (const observation of observations) invariants.check([observation])
    })
  }
  const before = leader([1, 2, 3], 3, 3)
  t.equal(broken(before, leader([1, 2], 4, 3), leader([1], 5, 4)), 'none')
  t.equal(broken(before, leader([1, 2], 4, 3), leader([1], 5, 3)), 'one voter change at a time')
  t.equal(broken(before, leader([1, 2, 4], 4, 3)), 'voters change one by one')
  t.equal(
    broken(before, { ...leader([1, 2], 3, 3), nodeId: 2 }),
    'the voter set matches the log and snapshot',
  )
})

t.test('a second vote and repeated requests are detected', async (t) => {
  const messageInvariants = new MessageInvariants(new VirtualClock(0))
  const votes = (voter: number, candidateId: number, epoch: number) => () =>
    messageInvariants.onResponseSent(
      voter,
      candidateId,
      voteRequest({ candidateId, epoch }),
      vote({ epoch }),
    )
  votes(1, 2, 5)()
  t.equal(brokenBy(votes(1, 2, 5)), 'none', 'the same vote again')
  t.equal(brokenBy(votes(1, 3, 6)), 'none', 'another epoch')
  t.equal(brokenBy(votes(1, 3, 5)), 'a voter votes once per epoch')
  const request = beginQuorumEpoch({ epoch: 1, leaderId: 1, voterId: 2 })
  const resend = (times: number) => () => {
    for (let i = 0; i < times; i++) messageInvariants.onRequestSent(1, 2, request)
  }
  t.equal(brokenBy(resend(3)), 'none')
  t.equal(brokenBy(resend(30)), 'no request is repeated endlessly')
})
