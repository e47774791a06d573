// The invariant of the sentences: a count, a start offset or a group is the true one, or is marked as
// uncertain. Model consumers share a client id and a partition, and record what they did.

import { t } from '#tap'
import { type Random, seededRandom } from '../../../../../src/env/random.ts'
import type { Clock } from '../../../../../src/env/time/clock.ts'
import { WorkBudget } from '../../../../../src/env/time/scheduler.ts'
import type { Peer, RequestContext } from '../../../../../src/network/handler.ts'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import { ZERO_UUID } from '../../../../../src/protocol/codec/index.ts'
import { HEADER_SIZE, LOG_OVERHEAD } from '../../../../../src/protocol/records/batch.ts'
import { clientRuns } from '../../../../../src/tools/diagnostics/diagnosis/activity/client-runs.ts'
import { partitionReads } from '../../../../../src/tools/diagnostics/diagnosis/activity/partition-reads.ts'
import { HistoryView } from '../../../../../src/tools/diagnostics/diagnosis/evidence/history-view.ts'
import {
  ClientHistory,
  MAX_CLOSED,
} from '../../../../../src/tools/diagnostics/history/client-history.ts'
import { fetchBody } from '../../../../support/requests/fetch-requests.ts'
import { ASSIGNMENT, joinBody } from '../../../../support/requests/group-requests.ts'
import { ciOrSoak } from '../../../../support/soak.ts'

const SEEDS = ciOrSoak(300, 20_000)
const TOPIC = { topic: 'a', topicId: ZERO_UUID }

class World {
  nowMs = 0
  readonly history = new ClientHistory(1, { monotonicMs: () => this.nowMs } as Clock)

  /** A record is written every 100 ms. */
  get endOffset(): number {
    return 5 + Math.floor(this.nowMs / 100)
  }

  /** @param owner becomes the address, which the attribution ignores */
  connect(owner: string): Peer {
    return { clientAddress: owner, endListeners: new Set() } as Peer
  }

  send(peer: Peer, apiKey: ApiKey, request: object, response: object): void {
    const context = {
      principal: 'User:ANONYMOUS',
      peer,
      apiKey,
      clientId: 'shared',
      throttleTimeMs: 0,
    } as RequestContext
    this.history.received(context, request)
    this.history.responded(context, request, response)
  }

  /** @returns the number of records */
  fetch(peer: Peer, fetchOffset: number): number {
    const count = this.endOffset - fetchOffset
    const records = count > 0 ? batchHeader(fetchOffset, count) : null
    const request = fetchBody(11, TOPIC, [{ fetchOffset }], { replicaState: { replicaId: -1 } })
    const responses = [{ ...TOPIC, partitions: [{ partitionIndex: 0, records }] }]
    this.send(peer, ApiKey.Fetch, request, { responses })
    return count
  }

  close(peer: Peer): void {
    for (const listener of peer.endListeners) listener()
  }
}

function batchHeader(baseOffset: number, count: number): Buffer {
  const header = Buffer.alloc(HEADER_SIZE)
  header.writeBigInt64BE(BigInt(baseOffset))
  header.writeInt32BE(HEADER_SIZE - LOG_OVERHEAD, 8)
  header.writeInt8(2, 16)
  header.writeInt32BE(count - 1, 23)
  header.writeInt32BE(count, 57)
  return header
}

interface Truth {
  readonly name: string
  readonly groupId: string | undefined
  startOffset: number
  received: number
  hasReconnected: boolean
}

/** Yields the time in ms before its next step. */
function* consumer(world: World, truth: Truth, random: Random): Generator<number> {
  const { name: memberId, groupId } = truth
  const latency = (): number => 1 + random.fraction() * 50
  yield random.int(4) * 3000 + random.fraction() * [20, 2000][random.int(2)]!
  const main = world.connect(memberId)
  const committed = groupId !== undefined && random.int(2) === 0 ? random.int(5) : -1
  if (groupId !== undefined) {
    world.send(main, ApiKey.JoinGroup, joinBody(groupId), { memberId, leader: memberId })
    world.send(main, ApiKey.SyncGroup, { groupId, memberId }, { assignment: ASSIGNMENT })
    yield latency()
    const partitions = [{ partitionIndex: 0, committedOffset: BigInt(committed) }]
    world.send(main, ApiKey.OffsetFetch, { groupId }, { topics: [{ name: 'a', partitions }] })
  }
  truth.startOffset = committed >= 0 ? committed : random.int(2) * world.endOffset
  let fetcher = random.int(4) === 0 ? main : world.connect(memberId)
  yield latency()
  for (let fetches = 1 + random.int(20); fetches > 0; fetches--) {
    truth.received += world.fetch(fetcher, truth.startOffset + truth.received)
    yield 500
    if (fetcher === main || fetches === 1 || random.int(30) > 0) continue
    world.close(fetcher)
    truth.hasReconnected = true
    fetcher = world.connect(memberId)
    yield latency()
  }
  for (const peer of new Set([fetcher, main])) world.close(peer)
}

function simulate(seed: number): { view: HistoryView; truths: readonly Truth[] } {
  const random = seededRandom(seed)
  const world = new World()
  const truths = Array.from({ length: 1 + random.int(5) }, (_, i) => ({
    name: `consumer-${i}`,
    groupId: random.int(4) === 0 ? undefined : `group-${i}`,
    startOffset: -1,
    received: 0,
    hasReconnected: false,
  }))
  const pending = truths.map((truth) => ({ atMs: 0, steps: consumer(world, truth, random) }))
  while (pending.length > 0) {
    const { atMs, steps } = pending.sort((a, b) => a.atMs - b.atMs).shift()!
    world.nowMs = atMs
    const { done, value } = steps.next()
    if (!done) pending.push({ atMs: atMs + value, steps })
  }
  return { view: new HistoryView([world.history], (name) => name), truths }
}

t.test('every stated count, start offset and group is true', async (t) => {
  const wrong: string[] = []
  const members = { all: 0, certain: 0 }
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { view, truths } = simulate(seed)
    let missing = truths.reduce((sum, { received }) => sum + received, 0)
    for (const run of await clientRuns(view, new WorkBudget(Number.POSITIVE_INFINITY))) {
      const truth = truths.find(({ name }) => name === run.first.address)!
      const [read] = partitionReads(run, view, new Map())
      const check = (isTrue: boolean, claim: string): void => {
        if (!isTrue) wrong.push(`seed ${seed}, ${truth.name}: ${claim}`)
      }
      missing -= read?.received ?? 0
      check(
        run.readers.every(({ connection }) => connection.address === truth.name),
        'connections',
      )
      const groups = [run.groupId, ...run.possibleGroups]
      check(groups.includes(truth.groupId), 'group')
      if (run.groupId !== undefined) members.all++
      // Without a known group, each connection is described separately.
      if (run.hasUncertainReaders || (run.groupId === undefined && truth.hasReconnected)) continue
      if (run.groupId !== undefined) members.certain++
      check(read?.received === truth.received, 'count')
      check(read?.startOffset === truth.startOffset, 'start offset')
    }
    if (missing !== 0) wrong.push(`seed ${seed}: total`)
  }
  t.strictSame(wrong.slice(0, 10), [], `${wrong.length} false statements`)
  t.ok(members.certain > 0.7 * members.all, `${members.certain} of ${members.all} are certain`)
})

t.test('the history knows until when it has evicted connections of a client id', async (t) => {
  const world = new World()
  for (world.nowMs = 1; world.nowMs <= MAX_CLOSED + 2; world.nowMs++) {
    const peer = world.connect('::1')
    world.fetch(peer, 0)
    world.close(peer)
  }
  const view = new HistoryView([world.history], (name) => name)
  t.equal(view.evictedMs('shared'), 2)
  t.equal(view.evictedMs('other'), Number.NEGATIVE_INFINITY)
})

t.test(
  'a consumer has one bootstrap connection, so an earlier one is another client',
  async (t) => {
    const world = new World()
    for (const gapMs of [1000, 2000]) {
      const peer = world.connect('::1')
      world.send(peer, ApiKey.Metadata, { topics: [] }, { topics: [] })
      world.close(peer)
      world.nowMs += gapMs
    }
    world.fetch(world.connect('::1'), 0)
    const view = new HistoryView([world.history], (name) => name)
    const runs = await clientRuns(view, new WorkBudget(Number.POSITIVE_INFINITY))
    t.strictSame(
      runs.map(({ role, openedMs }) => `${role} ${openedMs}`),
      ['consumer 1000', 'other 0'],
    )
  },
)

const runsIn = ({ history }: World) =>
  clientRuns(new HistoryView([history], (name) => name), new WorkBudget(Number.POSITIVE_INFINITY))

t.test('a hung client is not a part of a later producer with its id', async (t) => {
  const world = new World()
  for (const owner of ['hung', 'working']) {
    world.nowMs += 8000
    world.send(world.connect(owner), ApiKey.Metadata, { topics: [] }, { topics: [] })
  }
  world.nowMs++
  world.send(world.connect('working'), ApiKey.Produce, { topicData: [] }, {})
  t.strictSame(
    (await runsIn(world)).map(({ role, first }) => `${role} ${first.address}`),
    ['producer working', 'other hung'],
  )
})

t.test('a member can fetch after a reset, before it rejoins', async (t) => {
  for (const isShared of [true, false]) {
    const world = new World()
    const main = world.connect('::1')
    const fetcher = isShared ? main : world.connect('::1')
    for (const memberId of ['old', 'new']) {
      world.history.clear()
      world.fetch(fetcher, 0)
      world.nowMs += 10
      world.send(main, ApiKey.JoinGroup, joinBody('g'), { memberId, leader: memberId })
      world.send(main, ApiKey.SyncGroup, { groupId: 'g', memberId }, { assignment: ASSIGNMENT })
      world.fetch(fetcher, 5)
    }
    const [member, other] = await runsIn(world)
    t.equal(member!.readers.length, isShared ? 1 : 0)
    t.equal(member!.hasUncertainReaders, !isShared)
    t.strictSame(other?.possibleGroups, isShared ? undefined : ['g'])
  }
})
