import type { Random } from '../../../src/env/random.ts'
import { batchOf, produceTo } from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import {
  AckType,
  awaitShareLoaded,
  configureGroup,
  createShareTopic,
  initializeShareState,
  Mode,
  REDELIVERY_WAIT,
  SHORT_WAIT,
  type SharePartition,
  ShareSessionMember,
} from './share-requests.ts'

const MEMBERS = ['a', 'b', 'c']
const FINAL_KINDS: readonly number[] = [AckType.ACCEPT, AckType.REJECT, AckType.GAP]
const KINDS = [...FINAL_KINDS, AckType.ACCEPT, AckType.RELEASE, AckType.RELEASE, AckType.RELEASE]
const MODES = Object.values(Mode)
const MAX_PRODUCED_RECORDS = 8
const MAX_FETCHED_RECORDS = 20
const MAX_BATCH_SIZE = 10

/** Runs a random sequence of valid operations by the members of a share group. */
export class ShareHistory {
  readonly #members: readonly ShareSessionMember[]
  /** The member that has acquired each offset, according to the responses. */
  readonly #held = new Map<number, ShareSessionMember>()
  /** The delivery count of each offset that is not yet acknowledged or archived. */
  readonly #counts = new Map<number, number>()
  readonly #maxDeliveryCount: number
  #topicId = ''
  /** The offset of the next record. */
  #next = 0
  private readonly t: Session
  private readonly random: Random
  readonly groupId: string

  constructor(t: Session, random: Random, groupId: string) {
    this.t = t
    this.random = random
    this.groupId = groupId
    this.#members = MEMBERS.map((id) => new ShareSessionMember(t, groupId, id))
    this.#maxDeliveryCount = 2 + random.int(6)
  }

  async play(steps: number): Promise<void> {
    const { t, groupId } = this
    await configureGroup(t, groupId, { 'share.delivery.count.limit': `${this.#maxDeliveryCount}` })
    this.#topicId = await createShareTopic(t, groupId)
    await initializeShareState(t, groupId, this.#topicId)
    await awaitShareLoaded(t, groupId, this.#topicId, 1)
    for (let i = 0; i < 3; i++) await this.#produce()
    for (let step = 0; step < steps; step++) {
      const member = this.#members[this.random.int(MEMBERS.length)]!
      const dice = this.random.int(20)
      if (dice === 0) await this.#produce()
      else if (dice === 1) await this.#leave(member, step)
      else if (dice < 11) await this.#fetch(member, step)
      else await this.#acknowledge(member, step)
    }
  }

  async #produce(): Promise<void> {
    const values = Array.from(
      { length: 1 + this.random.int(MAX_PRODUCED_RECORDS) },
      (_, at) => `${at}`,
    )
    const first = this.#next
    await produceTo(this.t, this.groupId, batchOf(values))
    for (const at of values.keys()) this.#counts.set(first + at, 0)
    this.#next += values.length
  }

  async #fetch(member: ShareSessionMember, step: number): Promise<void> {
    const { random } = this
    const limits = {
      maxRecords: 1 + random.int(MAX_FETCHED_RECORDS),
      batchSize: 1 + random.int(MAX_BATCH_SIZE),
      shareAcquireMode: MODES[random.int(MODES.length)]!,
    }
    const isFirst = member.epoch === 0
    // Do not release in a fetch, because the response may or may not contain the released records.
    const acks = isFirst || random.int(3) > 0 ? [] : this.#chooseAcks(member, FINAL_KINDS)
    const hasAvailable = [...this.#counts.keys()].some((offset) => !this.#held.has(offset))
    const parts: SharePartition[] =
      isFirst || acks.length > 0 ? [{ topicId: this.#topicId, acks }] : []
    const { maxRecords, batchSize, shareAcquireMode } = limits
    const label = `${step}: maxRecords ${maxRecords}, batchSize ${batchSize}, mode ${shareAcquireMode}`
    const wait = hasAvailable ? REDELIVERY_WAIT : SHORT_WAIT
    const { responses } = await member.fetch(label, parts, { ...limits, ...wait })
    for (const acquired of responses[0]?.partitions[0].acquiredRecords ?? []) {
      const { firstOffset, lastOffset, deliveryCount } = acquired
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        this.#held.set(offset, member)
        this.#counts.set(offset, deliveryCount)
      }
    }
  }

  async #acknowledge(member: ShareSessionMember, step: number): Promise<void> {
    const acks = this.#chooseAcks(member)
    if (acks.length === 0) return
    await member.acknowledge(`${step}: ${acks.join(' ')}`, [{ topicId: this.#topicId, acks }])
  }

  /** Chooses acknowledgements for a member's records, and merges adjacent offsets as clients do. */
  #chooseAcks(
    member: ShareSessionMember,
    kinds: readonly number[] = KINDS,
    isAll = false,
  ): number[][] {
    const acks: number[][] = []
    for (const [offset] of [...this.#held].sort(([one], [other]) => one - other)) {
      if (this.#held.get(offset) !== member || (!isAll && this.random.int(3) === 0)) continue
      const type = kinds[this.random.int(kinds.length)]!
      this.#held.delete(offset)
      const isAtLimit = this.#counts.get(offset)! >= this.#maxDeliveryCount
      if (type !== AckType.RELEASE || isAtLimit) this.#counts.delete(offset)
      const last = acks.at(-1)
      if (last?.[1] === offset - 1) {
        last[1] = offset
        last.push(type)
      } else {
        acks.push([offset, offset, type])
      }
    }
    return acks
  }

  /**
   * Acknowledges all of a member's records and closes its session. An implicit release would be
   * asynchronous.
   */
  async #leave(member: ShareSessionMember, step: number): Promise<void> {
    if (member.epoch === 0) return
    const acks = this.#chooseAcks(member, KINDS, true)
    const parts = acks.length > 0 ? [{ topicId: this.#topicId, acks }] : []
    await member.leave(`${step}: leaves, ${acks.join(' ')}`, parts)
  }
}
