import type { Random } from '../../src/env/random.js'
import { batchOf, produceTo } from '../support/requests/fixtures.js'
import type { Session } from '../support/requests/session.js'
import {
  AckType,
  beginShare,
  configureGroup,
  createShared,
  loadShare,
  Mode,
  type Part,
  REDELIVERY_WAIT,
  SHORT_WAIT,
  ShareSessionMember,
} from './share-requests.js'

const MEMBERS = ['a', 'b', 'c']
const FINAL_KINDS: readonly number[] = [AckType.ACCEPT, AckType.REJECT, AckType.GAP]
const KINDS = [...FINAL_KINDS, AckType.ACCEPT, AckType.RELEASE, AckType.RELEASE, AckType.RELEASE]
const MODES = Object.values(Mode)
const MOST_IN_A_BATCH = 8
const MOST_WANTED = 20
const MOST_IN_PIECE = 10

/** Members of a share group who do anything that they may, drawn by chance. */
export class ShareHistory {
  readonly #members: readonly ShareSessionMember[]
  /** Who has which offsets, by what was answered. */
  readonly #held = new Map<number, ShareSessionMember>()
  /** How often each was delivered; those that are done aren't in it any more. */
  readonly #counts = new Map<number, number>()
  readonly #maxDeliveryCount: number
  #topicId = ''
  /** The offset of the next record. */
  #next = 0

  constructor(
    private readonly t: Session,
    private readonly random: Random,
    readonly groupId: string,
  ) {
    this.#members = MEMBERS.map((id) => new ShareSessionMember(t, groupId, id))
    this.#maxDeliveryCount = 2 + random.int(6)
  }

  async play(steps: number): Promise<void> {
    const { t, groupId } = this
    await configureGroup(t, groupId, { 'share.delivery.count.limit': `${this.#maxDeliveryCount}` })
    this.#topicId = await createShared(t, groupId)
    await beginShare(t, groupId, this.#topicId)
    await loadShare(t, groupId, this.#topicId, 1)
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
    const values = Array.from({ length: 1 + this.random.int(MOST_IN_A_BATCH) }, (_, at) => `${at}`)
    const first = this.#next
    await produceTo(this.t, this.groupId, batchOf(values))
    for (const at of values.keys()) this.#counts.set(first + at, 0)
    this.#next += values.length
  }

  async #fetch(member: ShareSessionMember, step: number): Promise<void> {
    const { random } = this
    const limits = {
      maxRecords: 1 + random.int(MOST_WANTED),
      batchSize: 1 + random.int(MOST_IN_PIECE),
      shareAcquireMode: MODES[random.int(MODES.length)]!,
    }
    const isFirst = member.epoch === 0
    // What is given back with a fetch may or may not be in its answer.
    const said = isFirst || random.int(3) > 0 ? [] : this.#said(member, FINAL_KINDS)
    const isAny = [...this.#counts.keys()].some((offset) => !this.#held.has(offset))
    const parts: Part[] = isFirst || said.length > 0 ? [{ topicId: this.#topicId, said }] : []
    const { maxRecords, batchSize, shareAcquireMode } = limits
    const label = `${step}: ${maxRecords} in ${batchSize}, mode ${shareAcquireMode}`
    const wait = isAny ? REDELIVERY_WAIT : SHORT_WAIT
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
    const said = this.#said(member)
    if (said.length === 0) return
    await member.acknowledge(`${step}: ${said.join(' ')}`, [{ topicId: this.#topicId, said }])
  }

  /** What a member says of some of the records that it has, as clients put it: neighbours together. */
  #said(member: ShareSessionMember, kinds: readonly number[] = KINDS, isAll = false): number[][] {
    const said: number[][] = []
    for (const [offset] of [...this.#held].sort(([one], [other]) => one - other)) {
      if (this.#held.get(offset) !== member || (!isAll && this.random.int(3) === 0)) continue
      const type = kinds[this.random.int(kinds.length)]!
      this.#held.delete(offset)
      const isOver = this.#counts.get(offset)! >= this.#maxDeliveryCount
      if (type !== AckType.RELEASE || isOver) this.#counts.delete(offset)
      const last = said.at(-1)
      if (last?.[1] === offset - 1) {
        last[1] = offset
        last.push(type)
      } else {
        said.push([offset, offset, type])
      }
    }
    return said
  }

  /** It says something of all that it has: what it says nothing of may come back a moment later. */
  async #leave(member: ShareSessionMember, step: number): Promise<void> {
    if (member.epoch === 0) return
    const said = this.#said(member, KINDS, true)
    const parts = said.length > 0 ? [{ topicId: this.#topicId, said }] : []
    await member.leave(`${step}: leaves, ${said.join(' ')}`, parts)
  }
}
