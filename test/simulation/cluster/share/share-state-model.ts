import { isDeepStrictEqual } from 'node:util'
import { AcknowledgeType } from '../../../../src/broker/share/in-flight-records.ts'
import { RecordState } from '../../../../src/broker/share/run-list.ts'
import { SHARE_STATE_TOPIC } from '../../../../src/coordinator/share/share-coordinator-config.ts'
import { shareStateRecords } from '../../../../src/protocol/record-types.ts'
import type { LogRecord } from '../../../../src/protocol/records/index.ts'
import {
  ShareSnapshotKey,
  type ShareUpdateValue,
} from '../../../../src/protocol/schema/share-state-records.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { decodeBatch, type StoredRecord } from '../coordinators/records.ts'
import { recordsIn } from '../model/batch.ts'
import { getOrCreate } from '../model/get-or-create.ts'
import type { PartitionHistory } from '../model/partition-history.ts'
import { DELIVERY_LIMIT } from '../scenario.ts'
import type { SimulationContext } from '../simulated-workload.ts'
import { DEAD_LETTER_TOPIC, SHARED_TOPIC } from '../topics.ts'

const { AVAILABLE, ACKNOWLEDGED, ARCHIVING, ARCHIVED } = RecordState

/** Everything known about one record of the shared topic. */
export interface SharedRecord {
  /** The committed delivery state and count. */
  state: number
  count: number
  /** All delivery states that were committed for it. */
  readonly written: Set<number>
  /** The acknowledge types that have reached a broker. */
  readonly requested: Set<number>
  hasDeadLetter: boolean
}

export const offsetsOf = (range: { firstOffset: number; lastOffset: number }): number[] =>
  Array.from(
    { length: range.lastOffset - range.firstOffset + 1 },
    (_, at) => range.firstOffset + at,
  )

/** Checks `__share_group_state` and the dead-letter topic of one share partition. */
export class ShareStateModel {
  readonly #records = new Map<number, SharedRecord>()
  #source: PartitionHistory | undefined
  #startOffset = 0
  #leaderEpoch = 0
  private readonly context: SimulationContext

  constructor(context: SimulationContext) {
    this.context = context
    context.observer.onCommitted.push((batch, history) => {
      if (history.topic === SHARED_TOPIC) this.#source = history
      if (history.topic === DEAD_LETTER_TOPIC) {
        for (const letter of recordsIn(batch)) this.#addDeadLetter(letter)
      }
      if (history.topic !== SHARE_STATE_TOPIC) return
      for (const record of decodeBatch(shareStateRecords, batch)) this.#committed(record, history)
    })
    context.observer.onAppended.push((batch, { topic }) => {
      if (topic !== SHARE_STATE_TOPIC) return
      for (const { value } of decodeBatch(shareStateRecords, batch)) {
        this.#checkCauses(value as ShareUpdateValue)
      }
    })
  }

  at(offset: number): SharedRecord {
    return getOrCreate(this.#records, offset, () => ({
      state: AVAILABLE,
      count: 0,
      written: new Set(),
      requested: new Set(),
      hasDeadLetter: false,
    }))
  }

  /** Returns whether a record's acceptance or dead letter is committed. */
  isFinished(offset: number): boolean {
    const { written, hasDeadLetter } = this.at(offset)
    return hasDeadLetter || written.has(ACKNOWLEDGED)
  }

  get isDrained(): boolean {
    for (let offset = this.#startOffset; offset < (this.#source?.endOffset ?? 0); offset++) {
      if (!this.isFinished(offset)) return false
    }
    return true
  }

  #addDeadLetter({ key, value, headers }: LogRecord): void {
    const header = (name: string): number =>
      Number(`${headers.find((each) => `${each.key}` === `__dlq.errors.${name}`)?.value}`)
    const offset = header('offset')
    const original = this.#source!.entries[offset]!.record
    assertInvariant(
      'only rejected and undeliverable records become dead letters',
      this.#hasFailed(offset, header('delivery.count')),
      () => `offset ${offset} has one after ${header('delivery.count')} deliveries`,
    )
    // A dead letter has only headers if its record cannot be read.
    const isUnreadable = key === null && this.context.cluster.hasDiskErrors
    assertInvariant(
      'a dead letter is a copy of its record',
      isUnreadable || isDeepStrictEqual([key, value], [original.key, original.value]),
      () => `offset ${offset} is ${original.key}=${original.value}, not ${key}=${value}`,
    )
    this.at(offset).hasDeadLetter = true
    this.context.counters['dead letters']++
  }

  #hasFailed(offset: number, deliveryCount: number): boolean {
    return deliveryCount >= DELIVERY_LIMIT || this.at(offset).requested.has(AcknowledgeType.REJECT)
  }

  #checkCauses({ startOffset, stateBatches }: ShareUpdateValue): void {
    for (let offset = this.#startOffset; offset < startOffset; offset++) {
      assertInvariant('a share group skips no record', this.isFinished(offset), () => {
        return `the start offset ${startOffset} is beyond ${offset}`
      })
    }
    for (const batch of stateBatches) {
      const { deliveryState, deliveryCount } = batch
      for (const offset of offsetsOf(batch)) {
        const { requested, hasDeadLetter } = this.at(offset)
        const isAllowed: Record<number, boolean> = {
          [AVAILABLE]: deliveryCount < DELIVERY_LIMIT,
          [ACKNOWLEDGED]: requested.has(AcknowledgeType.ACCEPT),
          [ARCHIVING]: this.#hasFailed(offset, deliveryCount),
          [ARCHIVED]: hasDeadLetter,
        }
        assertInvariant(
          'each delivery state has a cause',
          isAllowed[deliveryState] === true,
          () => {
            return `offset ${offset} has state ${deliveryState} after ${deliveryCount} deliveries`
          },
        )
      }
    }
  }

  #committed({ type, value, offset: logOffset }: StoredRecord, history: PartitionHistory): void {
    const update = value as ShareUpdateValue
    const { leaderEpoch, stateBatches } = update
    const startOffset = Math.max(0, update.startOffset)
    assertInvariant(
      'the start offset and leader epoch of a share partition never decrease',
      startOffset >= this.#startOffset && leaderEpoch >= this.#leaderEpoch,
      () => `${JSON.stringify(update)} follows ${this.#startOffset} in epoch ${this.#leaderEpoch}`,
    )
    this.#startOffset = startOffset
    this.#leaderEpoch = leaderEpoch
    for (const batch of stateBatches) {
      for (const offset of offsetsOf(batch)) {
        const record = this.at(offset)
        record.written.add(batch.deliveryState)
        if ((batch.deliveryCount - record.count || batch.deliveryState - record.state) < 0) continue
        record.state = batch.deliveryState
        record.count = batch.deliveryCount
      }
    }
    if (type !== ShareSnapshotKey.key) return
    this.#checkSnapshot(update)
    // The coordinator may prune its log only up to a committed snapshot.
    history.requestedStarts.add(logOffset)
    this.context.counters['share snapshots']++
  }

  #checkSnapshot({ startOffset, stateBatches }: ShareUpdateValue): void {
    for (const [offset, { state, count }] of this.#records) {
      if (offset < startOffset || count === 0) continue
      const batch = stateBatches.find(
        (each) => each.firstOffset <= offset && offset <= each.lastOffset,
      )
      assertInvariant(
        'a share snapshot includes all earlier updates',
        batch?.deliveryState === state && batch.deliveryCount === count,
        () =>
          `offset ${offset} had state ${state} and count ${count}, not ${JSON.stringify(batch)}`,
      )
    }
  }
}
