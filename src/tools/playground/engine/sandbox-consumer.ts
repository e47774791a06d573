import { pause, systemClock } from '../../../env/time/clock.ts'
import { ErrorCode, requireNone } from '../../../protocol/errors.ts'
import { batchesOf, lastOffset } from '../../../protocol/records/index.ts'
import { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import { ClassicMembership } from '../../cluster-client/classic-membership.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import { fetchOffsets } from '../../cluster-client/group-offsets.ts'
import { EARLIEST, listOffsets } from '../../cluster-client/list-offsets.ts'
import { range, split } from '../../labs/client/assignors.ts'
import { assignedIn, encodeAssignment, encodeSubscription } from '../../labs/client/subscription.ts'
import { type Outcome, TOPIC } from '../messages.ts'
import { describeError } from './describe-error.ts'
import { LeaderCache } from './leader-cache.ts'

const MEMBERSHIP = {
  groupInstanceId: null,
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 10_000,
  failsWhenFenced: false,
}
const HEARTBEAT_MS = 1000
/** A failed request is retried with each heartbeat, so an older error has ended. */
const ERROR_MS = 3 * HEARTBEAT_MS
/** `auto.commit.interval.ms` */
const COMMIT_MS = 5000
const FETCH_VERSION = 12
const FETCH = { maxWaitMs: 500, minBytes: 1, forgottenTopicsData: [] }
const PARTITION_MAX_BYTES = 1024 * 1024

/** A classic group member with the range assignor and automatic commits. It continues after any error. */
export class SandboxConsumer {
  #progress: Outcome = { text: 'Joining the group' }
  #failure: { readonly outcome: Outcome; readonly atMs: number } | undefined
  readonly #membership: ClassicMembership
  readonly #leaders: LeaderCache
  readonly #loop: Promise<void>
  /** The brokers with a Fetch request in flight. */
  readonly #fetching = new Set<number>()
  /** The next offset to read, by assigned partition. Each rebalance creates a new map. */
  #positions = new Map<number, number>()
  #partitionCount = 0
  #commitDueMs = 0
  #mustJoin = true
  #isClosed = false
  readonly groupId: string
  private readonly brokers: ClusterClient
  private readonly fetcher: ClusterClient

  /** @param fetcher separate connections for long polls, which would delay the other requests */
  constructor(groupId: string, brokers: ClusterClient, fetcher: ClusterClient) {
    this.groupId = groupId
    this.brokers = brokers
    this.fetcher = fetcher
    this.#membership = new ClassicMembership({ ...MEMBERSHIP, groupId }, brokers)
    this.#leaders = new LeaderCache(fetcher)
    this.#loop = this.#run()
  }

  /** Its last progress, or an error for as long as that recurs. */
  get outcome(): Outcome {
    const { outcome, atMs = Number.NEGATIVE_INFINITY } = this.#failure ?? {}
    return systemClock.monotonicMs() - atMs < ERROR_MS ? outcome! : this.#progress
  }

  /** Commits and leaves the group. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.fetcher.close()
    await this.#loop
    await this.#revoke()
    await this.#membership.leave().finally(() => this.brokers.close())
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      await this.#poll().catch(this.#fail)
      await pause(systemClock, HEARTBEAT_MS)
    }
  }

  async #poll(): Promise<void> {
    const leaders = await this.#leaders.get()
    this.#mustJoin ||=
      leaders.length !== this.#partitionCount || (await this.#membership.heartbeat())
    this.#partitionCount = leaders.length
    while (this.#mustJoin && !this.#isClosed) await this.#join()
    for (const leader of leaders) {
      if (leader < 0 || this.#fetching.has(leader)) continue
      this.#fetching.add(leader)
      void this.#fetchFrom(leader)
        .catch(this.#fail)
        .finally(() => this.#fetching.delete(leader))
    }
    if (systemClock.monotonicMs() >= this.#commitDueMs) await this.#commit(this.#positions)
  }

  async #join(): Promise<void> {
    await this.#revoke()
    this.#progress = { text: 'Joining the group' }
    const metadata = encodeSubscription({
      topics: [TOPIC],
      owned: [],
      generation: -1,
      isEager: true,
    })
    const assignment = await this.#membership.join('range', metadata, async (members) => {
      const counts = new Map([[TOPIC, this.#partitionCount]])
      const assigned = range(counts, new Map(members.map(({ memberId }) => [memberId, []])))
      return [...assigned].map(([memberId, own]) => ({
        memberId,
        assignment: encodeAssignment(own),
      }))
    })
    if (assignment === undefined) return
    const names = assignedIn(assignment)
    const partitions = names.map(split).map(([topic, partition]) => ({ topic, partition }))
    const committed = await fetchOffsets(this.brokers, this.groupId, partitions)
    for (const { partition } of partitions) {
      const offset = committed.find((each) => each.partition === partition)?.offset ?? 0
      this.#positions.set(partition, Math.max(0, offset))
    }
    this.#mustJoin = false
    this.#progress = { text: `Assigned ${names.join(', ') || 'no partitions'}` }
  }

  async #revoke(): Promise<void> {
    const positions = this.#positions
    this.#positions = new Map()
    await this.#commit(positions).catch(this.#fail)
  }

  #commit(positions: ReadonlyMap<number, number>): Promise<void> {
    this.#commitDueMs = systemClock.monotonicMs() + COMMIT_MS
    return this.#membership.commit(
      [...positions].map(([partition, offset]) => ({ topic: TOPIC, partition, offset })),
    )
  }

  /** Fetches from a broker while it leads an assigned partition. */
  async #fetchFrom(leader: number): Promise<void> {
    while (!this.#isClosed) {
      const positions = this.#positions
      const partitions = [...positions]
        .filter(([partition]) => this.#leaders.cached[partition] === leader)
        .map(([partition, fetchOffset]) => {
          return { partition, fetchOffset, partitionMaxBytes: PARTITION_MAX_BYTES }
        })
      if (partitions.length === 0) return
      const request = { ...FETCH, topics: [{ topic: TOPIC, partitions }] }
      const { responses } = await this.fetcher
        .transport(leader)
        .send(FetchRequest, FetchResponse, FETCH_VERSION, request)
      if (positions !== this.#positions) continue
      for (const each of responses[0]?.partitions ?? []) await this.#consume(positions, each)
    }
  }

  async #consume(
    positions: Map<number, number>,
    fetched: FetchResponse['responses'][number]['partitions'][number],
  ): Promise<void> {
    const { partitionIndex: partition, errorCode, records } = fetched
    const name = `${TOPIC}-${partition}`
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      const earliest = await listOffsets(this.brokers, [{ topic: TOPIC, partition }], EARLIEST)
      positions.set(partition, earliest.get(name) ?? 0)
    }
    requireNone(errorCode)
    if (records === null) return
    for (const at of batchesOf(records)) {
      const offset = lastOffset(records, at)
      positions.set(partition, offset + 1)
      this.#progress = { text: `Received ${name}, offset ${offset}` }
    }
  }

  readonly #fail = (error: unknown): void => {
    this.#leaders.invalidate()
    const outcome = { text: describeError(error), isError: true }
    this.#failure = { outcome, atMs: systemClock.monotonicMs() }
  }
}
