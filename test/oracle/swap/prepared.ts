import { readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { partitionForKey } from '../../../src/coordinator/partition-for-key.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { batchSize } from '../../../src/protocol/records/index.ts'
import { createTopic } from '../../support/requests/fixtures.ts'
import { dataOf, readPartition } from '../../support/requests/partition-log.ts'
import type { Session } from '../../support/requests/session.ts'
import { until } from '../../support/until.ts'
import { logSize, spinUntil, transactionsIn } from '../../support/workload/on-disk.ts'
import { STATE_PARTITIONS } from './brokers.ts'
import { committedOffsets } from './content.ts'
import type { Ledger } from './ledger.ts'
import { Transaction, UNSTABLE_OFFSET_COMMIT } from './transactions.ts'
import { awaitGroup, type ReportProblem } from './workload.ts'

const TOPIC = 'prepared'
const PARTITIONS = 20
const ID = 'prepared'
const GROUP = 'prepared'
const FIRST_SEGMENT = '00000000000000000000.log'
/** PrepareCommit and PrepareAbort in Kafka's `TransactionState`. */
const PREPARE: readonly number[] = [2, 3]
const FINAL_STATES = { committed: 'CompleteCommit', aborted: 'CompleteAbort' } as const

interface Pending {
  readonly state: 'committed' | 'aborted'
  readonly values: readonly string[]
  readonly offset: bigint
}

/**
 * Tests transactions whose broker is killed after it logs PrepareCommit or PrepareAbort, possibly before
 * it writes the markers. The next broker must complete them.
 */
export class PreparedTransactions {
  readonly #expected: string[][] = Array.from({ length: PARTITIONS }, () => [])
  #offset: bigint | undefined
  #round = 0
  #pending: Pending | undefined
  private readonly ledger: Ledger

  constructor(ledger: Ledger) {
    this.ledger = ledger
  }

  /** Runs a transaction that completes on the current broker. */
  async round(session: Session): Promise<void> {
    if (this.#round === 0) await createTopic(session, TOPIC, PARTITIONS)
    const { transaction, pending } = await this.#begin(session)
    await transaction.end(session, pending.state)
    this.#expectOutcome(pending)
  }

  /** Ends a transaction, and kills the broker as soon as it has logged the prepare record. */
  async prepareAndKill(session: Session, data: string, kill: () => Promise<void>): Promise<void> {
    const { transaction, pending } = await this.#begin(session)
    const partition = partitionForKey(ID, STATE_PARTITIONS)
    const before = logSize(data, '__transaction_state', partition)
    const isWritten = () => logSize(data, '__transaction_state', partition) > before
    // The broker may be killed before it responds.
    const ended = transaction.endWithoutWaiting(session, pending.state).catch(() => {})
    await spinUntil(isWritten, 'the prepare record')
    await kill()
    await ended
    truncateAfterPrepare(join(data, `__transaction_state-${partition}`, FIRST_SEGMENT))
    this.#pending = pending
  }

  /**
   * Waits until the coordinator has completed the transaction that the previous broker prepared.
   *
   * @returns whether every partition has its marker, including the group's offsets partition
   */
  async awaitCompletion(session: Session): Promise<boolean> {
    if (!this.#pending) return true
    await this.#awaitFinalState(session)
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const { lastStableOffset, highWatermark } = await readPartition(session, TOPIC, partition)
      if (lastStableOffset !== highWatermark) return false
    }
    await awaitGroup(session, GROUP)
    const offsets = await committedOffsets(session, GROUP, true)
    return !offsets[`${TOPIC}-0`]?.endsWith(` ${UNSTABLE_OFFSET_COMMIT}`)
  }

  async check(session: Session, reportProblem: ReportProblem): Promise<void> {
    if (this.#round === 0) return
    if (this.#pending) {
      const transactionState = await this.#awaitFinalState(session)
      const expectedState = FINAL_STATES[this.#pending.state]
      if (transactionState !== expectedState)
        reportProblem(`${ID} is ${transactionState}, not ${expectedState}`)
      this.#expectOutcome(this.#pending)
    }
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const log = await until(async () => {
        const read = await readPartition(session, TOPIC, partition, 'read_committed')
        return read.lastStableOffset === read.highWatermark ? read : undefined
      }, `the transaction in ${TOPIC}-${partition} to end`)
      const read = [...dataOf(log)].map(({ value }) => `${value}`).join()
      const expected = this.#expected[partition]!.join()
      if (read !== expected) reportProblem(`${TOPIC}-${partition}: ${read}, not ${expected}`)
    }
    await awaitGroup(session, GROUP)
    const offsets = await committedOffsets(session, GROUP, true)
    const committedOffset = offsets[`${TOPIC}-0`]?.split(' ')[0]
    if (committedOffset !== this.#offset?.toString())
      reportProblem(`${GROUP} is at ${committedOffset}, not ${this.#offset}`)
  }

  async #awaitFinalState(session: Session): Promise<string> {
    const { transactionStates } = await session.requestUnrecorded(
      ApiKey.DescribeTransactions,
      0,
      { transactionalIds: [ID] },
      { until: (body) => body.transactionStates[0].transactionState.startsWith('Complete') },
    )
    return transactionStates[0].transactionState
  }

  async #begin(session: Session) {
    const number = ++this.#round
    const transaction = await Transaction.begin(session, ID, { [TOPIC]: PARTITIONS })
    const values: string[] = []
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const value = `${number} ${partition}`
      const batch = transaction.next(TOPIC, partition, value, this.ledger)
      await this.ledger.produce(session, TOPIC, partition, batch, ID)
      values.push(value)
    }
    await transaction.commitOffset(session, BigInt(number), GROUP, TOPIC)
    // Cover both outcomes.
    const state = number % 3 === 0 ? 'aborted' : 'committed'
    const pending: Pending = { state, values, offset: BigInt(number) }
    return { transaction, pending }
  }

  #expectOutcome({ state, values, offset }: Pending): void {
    this.#pending = undefined
    if (state === 'aborted') return
    for (const [partition, value] of values.entries()) this.#expected[partition]!.push(value)
    this.#offset = offset
  }
}

/** Truncates the transaction log after the prepare record, in case the broker also logged the completion. */
function truncateAfterPrepare(file: string): void {
  const log = readFileSync(file)
  const prepareRecord = [...transactionsIn(log)].findLast(
    ({ id, value }) => id === ID && PREPARE.includes(value?.transactionStatus ?? -1),
  )
  if (prepareRecord === undefined) throw new Error(`no prepare record for ${ID} in ${file}`)
  truncateSync(file, prepareRecord.at + batchSize(log, prepareRecord.at))
}
