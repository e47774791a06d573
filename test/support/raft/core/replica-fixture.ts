import { seededRandom } from '../../../../src/env/random.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import type { OffsetAndEpoch } from '../../../../src/raft/client.ts'
import { RaftCore } from '../../../../src/raft/core/core.ts'
import type { Effect, QuorumState } from '../../../../src/raft/core/effects.ts'
import type { EpochStart } from '../../../../src/raft/core/epoch-history.ts'
import type {
  EntryBatch,
  FetchRequest,
  FetchResponse,
  RaftRequest,
  RaftResponse,
  VoteRequest,
} from '../../../../src/raft/core/messages.ts'
import { defaultRaftConfig, type RaftConfig } from '../../../../src/raft/core/replica.ts'
import { buildDataBatch } from '../../../../src/raft/records.ts'
import { VoterHistory } from '../../../../src/raft/voter-history.ts'
import { NO_DIRECTORY_ID, type VoterEndpoint, VoterSet } from '../../../../src/raft/voter-set.ts'

export interface ReplicaOptions {
  readonly id?: number
  readonly voters?: readonly number[]
  /** Overrides `voters`. */
  readonly membership?: VoterHistory
  readonly endpoints?: readonly VoterEndpoint[]
  readonly quorumState?: QuorumState
  readonly epochs?: readonly EpochStart[]
  readonly endOffset?: number
  /** The snapshot that the log follows. */
  readonly base?: OffsetAndEpoch
  readonly config?: Partial<RaftConfig>
}

type Of<T extends Effect['type']> = Extract<Effect, { type: T }>

/** A Raft core with a manual clock. Buffers its effects until the test takes them. */
export class TestReplica {
  readonly core: RaftCore
  readonly id: number
  nowMs = 1_000_000
  #effects: Effect[] = []
  #lastToken = 0

  constructor(options: ReplicaOptions = {}) {
    const { id = 1, voters = [1, 2, 3], base, quorumState, epochs = [], endOffset = 0 } = options
    this.id = id
    this.core = new RaftCore(
      {
        key: { id, directoryId: NO_DIRECTORY_ID },
        endpoints: options.endpoints ?? [],
        membership: options.membership ?? VoterHistory.ofConfigured(VoterSet.ofIds(voters)),
        quorumState,
        log: { epochs, endOffset, ...(base ? { base, latestSnapshotId: base } : {}) },
        config: { ...defaultRaftConfig, ...options.config },
        random: seededRandom(id),
      },
      this.nowMs,
    )
    this.#collect()
  }

  get stateName(): string {
    return this.core.state.name
  }

  #collect(): void {
    this.#effects.push(...this.core.takeEffects())
  }

  /** Returns and clears the buffered effects. */
  take(): Effect[] {
    this.#collect()
    return this.#effects.splice(0)
  }

  /** Returns the buffered effects of one type and discards the others. */
  takeOnly<T extends Effect['type']>(type: T): Of<T>[] {
    return this.take().filter((effect): effect is Of<T> => effect.type === type)
  }

  /** Returns the buffered outgoing requests and discards the other effects. */
  sent(): { to: number; correlationId: number; request: RaftRequest }[] {
    return this.takeOnly('send')
  }

  /** Advances the clock and runs the timers that become due. */
  advance(ms: number): void {
    const end = this.nowMs + ms
    while (this.core.wakeAtMs <= end) {
      this.nowMs = Math.max(this.nowMs + 1, this.core.wakeAtMs)
      this.core.tick(this.nowMs)
      this.#collect()
    }
    this.nowMs = end
    this.core.tick(end)
    this.#collect()
  }

  /** Advances the clock to the next timer. */
  advanceToNextTimer(): void {
    this.advance(Math.max(0, this.core.wakeAtMs - this.nowMs))
  }

  /** Handles a request and returns its effects, including any reply. */
  receive(request: RaftRequest): Effect[] {
    this.take()
    this.core.handleRequest(++this.#lastToken, request, this.nowMs)
    return this.take()
  }

  /** Handles a request and returns its immediate response. */
  responseTo(request: RaftRequest): RaftResponse {
    const effects = this.receive(request)
    const reply = effects.find((effect) => effect.type === 'reply')
    if (!reply) throw new Error(`expected a reply, got ${effects.map(({ type }) => type)}`)
    return reply.response
  }

  respond(to: { to: number; correlationId: number }, response: RaftResponse): Effect[] {
    this.take()
    this.core.handleResponse(to.to, to.correlationId, response, this.nowMs)
    return this.take()
  }

  /** Marks all pending appends as durable. */
  completeAppends(): Effect[] {
    this.core.appendCompleted(Number.MAX_SAFE_INTEGER, this.nowMs)
    return this.take()
  }

  /** Advances past the election timeout and returns the pre-vote requests. */
  becomeProspective(): { to: number; correlationId: number; request: RaftRequest }[] {
    while (this.stateName !== 'prospective') this.advanceToNextTimer()
    return this.sent().filter(({ request }) => request.type === 'Vote')
  }

  /** Grants the replica's vote requests until it becomes leader. */
  becomeLeader(): void {
    let requests = this.becomeProspective()
    while (this.stateName !== 'leader') {
      const [first, ...rest] = requests
      if (first?.request.type !== 'Vote') throw new Error('the replica sent no Vote request')
      const effects = this.respond(first, vote({ epoch: this.core.leaderAndEpoch.epoch }))
      const next = effects.filter((effect) => effect.type === 'send')
      requests = next.length > 0 ? next : rest
    }
  }

  /** Makes the replica follow a leader. */
  follow(leaderId: number, epoch: number): void {
    this.followAndFetch(leaderId, epoch)
  }

  /** Makes the replica follow a leader and returns its first fetch. */
  followAndFetch(leaderId: number, epoch: number): { to: number; correlationId: number } {
    const effects = this.receive(beginQuorumEpoch({ epoch, leaderId, voterId: this.id }))
    const fetch = effects.find((effect) => effect.type === 'send')
    if (fetch?.request.type !== 'Fetch') throw new Error('the replica sent no Fetch request')
    return fetch
  }
}

const NO_LEADER = -1

export const vote = (fields: { epoch: number; granted?: boolean; leaderId?: number }) =>
  ({ type: 'Vote', error: ErrorCode.NONE, leaderId: NO_LEADER, granted: true, ...fields }) as const

export const voteRequest = (fields: Partial<VoteRequest>): VoteRequest => ({
  type: 'Vote',
  epoch: 1,
  candidateId: 2,
  candidateDirectoryId: NO_DIRECTORY_ID,
  voterId: 1,
  voterDirectoryId: NO_DIRECTORY_ID,
  lastEpoch: 0,
  lastOffset: 0,
  preVote: false,
  ...fields,
})

export const beginQuorumEpoch = (fields: { epoch: number; leaderId: number; voterId: number }) =>
  ({ type: 'BeginQuorumEpoch', voterDirectoryId: NO_DIRECTORY_ID, ...fields }) as const

export const fetchRequest = (fields: Partial<FetchRequest>): FetchRequest => ({
  type: 'Fetch',
  epoch: 1,
  replicaId: 2,
  replicaDirectoryId: NO_DIRECTORY_ID,
  fetchOffset: 0,
  lastFetchedEpoch: 0,
  maxWaitMs: 500,
  maxBytes: 1024,
  highWatermark: -1,
  ...fields,
})

export const fetchResponse = (fields: Partial<FetchResponse>): FetchResponse => ({
  type: 'Fetch',
  error: ErrorCode.NONE,
  leaderId: 2,
  epoch: 1,
  highWatermark: -1,
  logStartOffset: 0,
  batches: [],
  ...fields,
})

export const batch = (baseOffset: number, endOffset: number, epoch: number): EntryBatch => ({
  baseOffset,
  endOffset,
  epoch,
  bytes: buildDataBatch(
    Array.from({ length: endOffset - baseOffset }, () => Buffer.from('x')),
    { baseOffset, epoch, timestampMs: 0 },
  ),
})
