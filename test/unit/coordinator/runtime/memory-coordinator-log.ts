import type {
  CoordinatorAppendCallback,
  CoordinatorLog,
} from '../../../../src/coordinator/runtime/coordinator-log.ts'
import {
  type CoordinatorRecord,
  type CoordinatorRecordTypes,
  decodeCoordinatorRecord,
} from '../../../../src/coordinator/runtime/record.ts'
import type { TransactionalWriter } from '../../../../src/coordinator/runtime/transaction.ts'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.ts'
import { groupRecords } from '../../../../src/protocol/record-types.ts'
import { nextOffset, recordsOf, setBaseOffset } from '../../../../src/protocol/records/index.ts'
import type { LogSlice, TransactionContext } from '../../../../src/storage/log/log.ts'
import type { VerificationGuard } from '../../../../src/storage/producer/transaction-verification.ts'

/** An in-memory coordinator log whose appends can be delayed or fail. */
export class MemoryCoordinatorLog implements CoordinatorLog {
  readonly name = '__consumer_offsets-0'
  leaderEpoch = 1
  logStartOffset = 0
  isReplicated = true
  maxBatchBytes = 1_000_000
  /** Appends throw this while it is set. */
  appendError: KafkaError | undefined
  /** While set, appends wait for {@link completeAppends}. */
  holdsAppends = false
  /** While set, the high watermark waits for {@link commit}. */
  holdsCommits = false
  /** The number of reads. */
  reads = 0
  highWatermark = 0
  /** The writers passed to {@link verifyTransaction}, in order. */
  readonly verified: TransactionalWriter[] = []
  /** If set, verification fails with this error instead of returning {@link guard}. */
  verificationError: KafkaError | undefined
  readonly guard = Symbol('guard')
  /** The transaction context of each append. */
  readonly contexts: (TransactionContext | undefined)[] = []
  readonly #batches: Buffer[] = []
  readonly #inFlight: { readonly batch: Buffer; readonly done: CoordinatorAppendCallback }[] = []
  readonly #listeners = new Set<(highWatermark: number) => void>()
  private readonly recordTypes: CoordinatorRecordTypes

  /** @param recordTypes the schemas with which {@link records} decodes the log */
  constructor(recordTypes: CoordinatorRecordTypes = groupRecords) {
    this.recordTypes = recordTypes
  }

  get logEndOffset(): number {
    const last = this.#batches.at(-1)
    return last === undefined ? this.logStartOffset : nextOffset(last, 0)
  }

  get listenerCount(): number {
    return this.#listeners.size
  }

  get batches(): readonly Buffer[] {
    return this.#batches
  }

  /** The decoded records in the log. */
  get records(): CoordinatorRecord[] {
    return this.#batches.flatMap((batch) =>
      [...recordsOf(batch, 0)].flatMap(
        ({ key, value }) => decodeCoordinatorRecord(this.recordTypes, { key: key!, value }) ?? [],
      ),
    )
  }

  read(offset: number, maxBytes: number): LogSlice {
    this.reads++
    if (offset < this.logStartOffset) throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE)
    const from = this.#batches.findIndex((batch) => nextOffset(batch, 0) > offset)
    const batches: Buffer[] = []
    let size = 0
    for (const batch of this.#batches.slice(from)) {
      size += batch.length
      if (batches.length > 0 && size > maxBytes) break
      batches.push(batch)
    }
    return { records: Buffer.concat(batches), firstEntryIncomplete: false, release: () => {} }
  }

  verifyTransaction(writer: TransactionalWriter): Promise<VerificationGuard | undefined> {
    this.verified.push(writer)
    if (this.verificationError !== undefined) return Promise.reject(this.verificationError)
    return Promise.resolve(this.guard)
  }

  append(batch: Buffer, done: CoordinatorAppendCallback, context?: TransactionContext): number {
    this.contexts.push(context)
    if (this.appendError !== undefined) throw this.appendError
    const last = this.#inFlight.at(-1)?.batch
    setBaseOffset(batch, 0, last === undefined ? this.logEndOffset : nextOffset(last, 0))
    this.#inFlight.push({ batch, done })
    if (!this.holdsAppends) this.completeAppends()
    return nextOffset(batch, 0)
  }

  deleteBefore(offset: number): void {
    while (this.#batches.length > 0 && nextOffset(this.#batches[0]!, 0) <= offset) {
      this.#batches.shift()
    }
    this.logStartOffset = offset
  }

  watchHighWatermark(listener: (highWatermark: number) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Completes the appends in flight, or discards them if an error is given. */
  completeAppends(error: KafkaError | null = null): void {
    const completed = this.#inFlight.splice(0)
    if (error === null) this.#batches.push(...completed.map(({ batch }) => batch))
    for (const { done } of completed) done(error)
    if (!this.holdsCommits) this.commit()
  }

  commit(offset = this.logEndOffset): void {
    if (this.highWatermark === offset) return
    this.highWatermark = offset
    for (const listener of [...this.#listeners]) listener(this.highWatermark)
  }

  /** Adds and commits a batch, as if another coordinator had written it. */
  add(batch: Buffer): void {
    setBaseOffset(batch, 0, this.logEndOffset)
    this.#batches.push(batch)
    this.commit()
  }
}
