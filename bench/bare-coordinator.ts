// The least that has members go through the steps of a rebalance. Nothing is checked, nothing is written to a log, and
// no member has a timer.
import { ErrorCode } from '../src/protocol/errors.js'
import type { Body } from '../test/oracle/conversation.js'

export type Answer = (response: Body) => void

const NOTHING = Buffer.alloc(0)
const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAg'
const LEAVE_EPOCH = -1

let lastMemberId = 0

/** A group of the classic protocol. */
export class ClassicGroup {
  readonly #members = new Set<string>()
  /** Those who have an id, and haven't joined with it yet. */
  readonly #pending = new Set<string>()
  readonly #joining = new Map<string, Answer>()
  readonly #syncing: Answer[] = []
  #state: 'preparing' | 'completing' | 'stable' = 'preparing'
  #generationId = 0
  #assignment: Buffer = NOTHING

  get isEmpty(): boolean {
    return this.#members.size + this.#pending.size === 0
  }

  join({ memberId }: Body, answer: Answer): void {
    if (memberId === '') {
      const given = `member-${++lastMemberId}`
      this.#pending.add(given)
      answer({ errorCode: ErrorCode.MEMBER_ID_REQUIRED, memberId: given, leader: '', members: [] })
      return
    }
    this.#pending.delete(memberId)
    this.#members.add(memberId)
    this.#joining.set(memberId, answer)
    this.#rebalance()
  }

  sync({ assignments }: Body, answer: Answer): void {
    this.#syncing.push(answer)
    if (this.#state === 'completing' && assignments.length > 0) {
      this.#assignment = assignments[0].assignment
      this.#state = 'stable'
    }
    if (this.#state !== 'completing') this.#answerSyncs()
  }

  heartbeat(_: Body, answer: Answer): void {
    answer({ errorCode: this.#errorCode })
  }

  leave({ members }: Body, answer: Answer): void {
    this.#members.delete(members[0].memberId)
    this.#rebalance()
    answer({ errorCode: ErrorCode.NONE, members: [] })
  }

  get #errorCode(): number {
    return this.#state === 'preparing' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE
  }

  #answerSyncs(): void {
    const response = { errorCode: this.#errorCode, assignment: this.#assignment }
    for (const answer of this.#syncing.splice(0)) answer(response)
  }

  #rebalance(): void {
    this.#state = 'preparing'
    this.#answerSyncs()
    if (this.#pending.size > 0 || this.#joining.size < this.#members.size) return
    this.#state = 'completing'
    const generationId = ++this.#generationId
    const [leader] = this.#members
    const all = [...this.#members].map((memberId) => ({ memberId, metadata: NOTHING }))
    for (const [memberId, answer] of this.#joining) {
      const members = memberId === leader ? all : []
      answer({ errorCode: ErrorCode.NONE, generationId, leader, memberId, members })
    }
    this.#joining.clear()
  }
}

interface Consumer {
  /** What it was told to own. */
  readonly told: number[]
  /** What it was told to give back, and hasn't yet. */
  readonly revoked: number[]
}

/** A group of KIP-848 with one topic, whose partitions its members share evenly. */
export class ConsumerGroup {
  readonly #members = new Map<string, Consumer>()
  readonly #free: number[]

  constructor(private readonly partitions: number) {
    this.#free = Array.from({ length: partitions }, (_, index) => index)
  }

  get isEmpty(): boolean {
    return this.#members.size === 0
  }

  heartbeat({ memberId, memberEpoch, topicPartitions }: Body): Body {
    const member = this.#members.get(memberId) ?? { told: [], revoked: [] }
    const { told } = member
    const response = { errorCode: ErrorCode.NONE, memberId, memberEpoch: 1, heartbeatIntervalMs: 0 }
    if (memberEpoch === LEAVE_EPOCH) {
      this.#free.push(...told, ...member.revoked)
      this.#members.delete(memberId)
      return response
    }
    this.#members.set(memberId, member)
    if (topicPartitions !== null) this.#free.push(...member.revoked.splice(0))
    const share = this.partitions / this.#members.size
    const before = told.length
    member.revoked.push(...told.splice(share))
    told.push(...this.#free.splice(0, share - told.length))
    if (told.length === before) return response
    return {
      ...response,
      assignment: { topicPartitions: [{ topicId: TOPIC_ID, partitions: told }] },
    }
  }
}
