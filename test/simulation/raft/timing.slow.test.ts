// Bounds on the virtual time of elections and retries, in a quorum with one fault at a time.
import { setImmediate } from 'node:timers/promises'
import { t } from '#tap'
import { seededRandom } from '../../../src/env/random.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import type { RaftRequest } from '../../../src/raft/core/messages.ts'
import { defaultRaftConfig } from '../../../src/raft/core/replica.ts'
import { NO_DIRECTORY_ID } from '../../../src/raft/voter-set.ts'
import { Invariants } from './invariants.ts'
import { RELIABLE_NETWORK, SimulatedNetwork } from './network.ts'
import { SimulatedNode } from './node.ts'

const { electionTimeoutMs, fetchTimeoutMs, retryBackoffMs } = defaultRaftConfig
/** The time limit of an election that waits for no timeout. It includes a competitor's head start. */
const ELECTION_MS = electionTimeoutMs / 3
/** The upper bound of the randomized election timeout. */
const MAX_ELECTION_TIMEOUT_MS = 2 * electionTimeoutMs

/** A static quorum with the default timeouts, exact clocks and a fast network. */
class Quorum {
  readonly nodes: readonly SimulatedNode[]
  readonly #clock = new VirtualClock(1_000_000)
  readonly #invariants = new Invariants()
  readonly #network: SimulatedNetwork
  #error: unknown

  constructor(size: number, seed: number) {
    const random = seededRandom(seed)
    const onError = (error: unknown): void => {
      this.#error ??= error
    }
    const driverOf = (id: number) => this.nodes[id - 1]!.driver
    this.#network = new SimulatedNetwork(this.#clock, random, driverOf, onError)
    const ids = Array.from({ length: size }, (_, index) => index + 1)
    this.nodes = ids.map(
      (id) =>
        new SimulatedNode({
          key: { id, directoryId: NO_DIRECTORY_ID },
          isVoter: true,
          voters: ids.map((voter) => `${voter}@node-${voter}:9093`),
          bootstrapServers: [],
          clock: this.#clock,
          skew: { offsetMs: 0, rate: 1 },
          network: this.#network,
          observer: this.#invariants,
          random,
          config: defaultRaftConfig,
          segmentBytes: 1_000_000,
          retentionBytes: 1_000_000,
          onError,
          onDiskFailure: () => onError(new Error(`the disk of node ${id} failed`)),
        }),
    )
    for (const node of this.nodes) node.start()
  }

  /** The leader, if it has committed a record of its epoch. */
  get leader(): SimulatedNode | undefined {
    return this.nodes.find(
      ({ driver }) => driver?.core.state.name === 'leader' && driver.highWatermark !== undefined,
    )
  }

  /** Makes every request fail. */
  disconnect(): void {
    this.#network.conditions = { ...RELIABLE_NETWORK, loss: 1 }
  }

  reconnect(): void {
    this.#network.conditions = RELIABLE_NETWORK
  }

  async runFor(durationMs: number): Promise<void> {
    // A starting node sets its first timer only after its promises have settled.
    await setImmediate()
    let isOver = false
    this.#clock.after(durationMs, () => {
      isOver = true
    })
    while (!isOver) {
      this.#clock.runNext()
      await setImmediate()
      if (this.#error !== undefined) throw this.#error
      this.#invariants.check(this.nodes.flatMap(({ observed }) => observed ?? []))
    }
  }

  /** Returns an array that receives the time of each later request of this type between two nodes. */
  recordRequests(type: RaftRequest['type'], from: SimulatedNode, to: SimulatedNode): number[] {
    const timesMs: number[] = []
    this.#network.listeners.push({
      onRequestSent: (fromId, toId, request) => {
        const isMatch = fromId === from.id && toId === to.id && request.type === type
        if (isMatch) timesMs.push(this.#clock.now())
      },
    })
    return timesMs
  }
}

for (const size of [3, 5]) {
  t.test(`${size} voters elect a leader without unnecessary timeouts`, async (t) => {
    const quorum = new Quorum(size, size)
    await quorum.runFor(ELECTION_MS)
    t.ok(quorum.leader, 'after startup')

    quorum.leader!.resign()
    await quorum.runFor(ELECTION_MS)
    t.ok(quorum.leader, 'after a resignation')

    quorum.leader!.crash()
    await quorum.runFor(fetchTimeoutMs + ELECTION_MS)
    t.ok(quorum.leader, 'after a crash')

    quorum.disconnect()
    await quorum.runFor(1.5 * fetchTimeoutMs)
    t.notOk(quorum.leader, 'an isolated leader resigns')

    quorum.reconnect()
    await quorum.runFor(MAX_ELECTION_TIMEOUT_MS + ELECTION_MS)
    t.ok(quorum.leader, 'after a network outage')
  })
}

t.test('a failed request is retried when its backoff ends', async (t) => {
  const quorum = new Quorum(3, 1)
  await quorum.runFor(ELECTION_MS)
  const leader = quorum.leader!
  const follower = quorum.nodes.find((node) => node !== leader)!
  const requests = {
    Fetch: quorum.recordRequests('Fetch', follower, leader),
    Vote: quorum.recordRequests('Vote', follower, leader),
    EndQuorumEpoch: quorum.recordRequests('EndQuorumEpoch', leader, follower),
  }
  quorum.disconnect()
  leader.resign()
  await quorum.runFor(fetchTimeoutMs + electionTimeoutMs / 2)

  // Clocks have a resolution of 1 ms, and the network takes time to report the failure.
  const minMs = retryBackoffMs - 1
  const maxMs = retryBackoffMs + RELIABLE_NETWORK.slowestMs + 1
  for (const [type, timesMs] of Object.entries(requests)) {
    const intervalsMs = timesMs.slice(1).map((timeMs, index) => timeMs - timesMs[index]!)
    t.ok(intervalsMs.length > 10, `${type} is retried`)
    const outliers = intervalsMs.filter((ms) => ms < minMs || ms > maxMs)
    t.strictSame(outliers, [], `${type} intervals`)
  }
})
