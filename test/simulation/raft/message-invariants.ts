import type { Clock } from '../../../src/env/time/clock.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { NO_LEADER } from '../../../src/raft/client.ts'
import type { RaftRequest, RaftResponse } from '../../../src/raft/core/messages.ts'
import { assertInvariant } from '../../support/broken-invariant.ts'
import type { Listener } from './network.ts'

const { INVALID_REQUEST } = ErrorCode

/**
 * The maximum requests of each type per second from one replica to another. Retries are 20 ms apart, and a
 * leader announces its epoch once per half fetch timeout.
 */
const REQUESTS_MAX = { Vote: 100, EndQuorumEpoch: 100, BeginQuorumEpoch: 8 }
/** The maximum successful responses per second that carry no new information. */
const RESPONSES_MAX = 10

/** Checks the messages between replicas for double votes, conflicting leaders and request loops. */
export class MessageInvariants implements Listener {
  /** The chosen candidate, by voter and epoch. */
  readonly #votes = new Map<string, number>()
  /** The first leader reported for each epoch. */
  readonly #leaders = new Map<number, number>()
  #counts = new Map<string, number>()
  #countingSinceMs = 0
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
  }

  onRequestSent(from: number, to: number, request: RaftRequest): void {
    if (request.type === 'Fetch' || request.type === 'FetchSnapshot') return
    if (request.type === 'Vote' && !request.preVote) this.#checkVote(from, request.epoch, from)
    if (request.type !== 'Vote') this.#checkLeader(request.leaderId, request.epoch, from)
    const { type, epoch } = request
    this.#count(`${from} sends ${type} of epoch ${epoch} to ${to}`, REQUESTS_MAX[type])
  }

  onResponseSent(from: number, to: number, request: RaftRequest, response: RaftResponse): void {
    this.#checkLeader(response.leaderId, response.epoch, from)
    assertInvariant('no request is rejected as invalid', response.error !== INVALID_REQUEST, () => {
      return `${from} rejects ${request.type} of epoch ${request.epoch} from ${to}`
    })
    if (request.type !== 'Vote' || response.type !== 'Vote' || request.preVote) return
    if (response.granted) this.#checkVote(from, request.epoch, request.candidateId)
  }

  onResponseReceived(from: number, to: number, request: RaftRequest, response: RaftResponse): void {
    if (response.error !== ErrorCode.NONE || hasNewInformation(request, response)) return
    const { type, epoch } = request
    this.#count(`${to} receives a ${type} response of epoch ${epoch} from ${from}`, RESPONSES_MAX)
  }

  /** Drops the votes of a node that has lost its disk. */
  removeNode(id: number): void {
    for (const key of this.#votes.keys()) if (key.startsWith(`${id}/`)) this.#votes.delete(key)
  }

  /** Apache Kafka's controllers exit on a response that names a different leader for an epoch. */
  #checkLeader(leaderId: number, epoch: number, from: number): void {
    if (leaderId === NO_LEADER) return
    const known = this.#leaders.get(epoch) ?? leaderId
    assertInvariant('all nodes report the same leader for an epoch', known === leaderId, () => {
      return `${from} reports leader ${leaderId} for epoch ${epoch} instead of ${known}`
    })
    this.#leaders.set(epoch, leaderId)
  }

  #checkVote(voter: number, epoch: number, candidate: number): void {
    const key = `${voter}/${epoch}`
    const known = this.#votes.get(key) ?? candidate
    assertInvariant('a voter votes once per epoch', known === candidate, () => {
      return `in epoch ${epoch} ${voter} votes for ${known} and for ${candidate}`
    })
    this.#votes.set(key, candidate)
  }

  #count(description: string, max: number): void {
    const now = this.clock.now()
    if (now - this.#countingSinceMs >= 1_000) {
      this.#countingSinceMs = now
      this.#counts.clear()
    }
    const count = (this.#counts.get(description) ?? 0) + 1
    this.#counts.set(description, count)
    assertInvariant(
      'no request is repeated endlessly',
      count <= max,
      () => `${count} times: ${description}`,
    )
  }
}

/** Returns whether a response to a fetch carries new information. */
function hasNewInformation(request: RaftRequest, response: RaftResponse): boolean {
  if (request.type !== 'Fetch' || response.type !== 'Fetch')
    return response.type === 'FetchSnapshot'
  const { batches, highWatermark, divergingEpoch, snapshotId } = response
  const mustResync = divergingEpoch !== undefined || snapshotId !== undefined
  return mustResync || batches.length > 0 || highWatermark > request.highWatermark
}
