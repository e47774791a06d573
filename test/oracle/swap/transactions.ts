import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { dataOf, readPartition } from '../../support/requests/partition-log.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { committedOffsets } from './content.ts'
import type { Ledger } from './ledger.ts'
import { TOPICS, TRANSACTIONAL, TRANSACTIONS } from './names.ts'
import { awaitGroup, type ReportProblem } from './workload.ts'

export const UNSTABLE_OFFSET_COMMIT = 88
const PARTITIONS = TOPICS[TRANSACTIONS]!.partitions
const BATCHES = 3
const TRANSACTION_TIMEOUT_MS = 15 * 60 * 1000

/** The transaction of a record, or `undefined` if it is not transactional. */
type Owner = Transaction | undefined

interface Written {
  readonly offset: number
  readonly value: string
  readonly owner: Owner
}

/** One transaction of a pre-KIP-890 producer. */
export class Transaction {
  state: 'open' | 'committed' | 'aborted' = 'open'
  readonly #sequences = new Map<string, number>()
  readonly id: string
  private readonly producerId: number
  private readonly producerEpoch: number

  private constructor(id: string, producerId: number, producerEpoch: number) {
    this.id = id
    this.producerId = producerId
    this.producerEpoch = producerEpoch
  }

  /** @param topics the partition count of each topic; all partitions are added */
  static async begin(
    session: Session,
    id: string,
    topics: Readonly<Record<string, number>> = { [TRANSACTIONS]: PARTITIONS },
  ): Promise<Transaction> {
    const untilSuccess = { until: (body: Body) => body.errorCode === 0 }
    await session.requestUnrecorded(
      ApiKey.FindCoordinator,
      3,
      { key: id, keyType: 1 },
      untilSuccess,
    )
    const init = { transactionalId: id, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS }
    const { producerId, producerEpoch } = await session.requestUnrecorded(
      ApiKey.InitProducerId,
      4,
      init,
      untilSuccess,
    )
    const transaction = new Transaction(id, producerId, producerEpoch)
    await transaction.#send(session, ApiKey.AddPartitionsToTxn, 3, {
      v3AndBelowTransactionalId: id,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: Object.entries(topics).map(([name, length]) => ({
        name,
        partitions: Array.from({ length }, (_, i) => i),
      })),
    })
    return transaction
  }

  /** Builds a single-record batch with the producer's next sequence. */
  next(topic: string, partition: number, value: string, ledger: Ledger): Buffer {
    const { producerId, producerEpoch } = this
    const where = `${topic}-${partition}`
    const baseSequence = this.#sequences.get(where) ?? 0
    this.#sequences.set(where, baseSequence + 1)
    const numbers = { producerId, producerEpoch, baseSequence, transactional: true }
    return ledger.batchOf([{ value: Buffer.from(value) }], numbers)
  }

  /** Commits the offset of partition 0. */
  async commitOffset(
    session: Session,
    offset: bigint,
    groupId: string = TRANSACTIONAL,
    name: string = TRANSACTIONS,
  ): Promise<void> {
    await awaitGroup(session, groupId)
    const request = { ...this.#identity(), groupId }
    await this.#send(session, ApiKey.AddOffsetsToTxn, 3, request)
    const partitions = [{ partitionIndex: 0, committedOffset: offset, committedMetadata: this.id }]
    const topics = [{ name, partitions }]
    await this.#send(session, ApiKey.TxnOffsetCommit, 3, { ...request, topics })
  }

  /** Ends the transaction and waits until all its markers are written. */
  async end(session: Session, state: 'committed' | 'aborted'): Promise<void> {
    await this.endWithoutWaiting(session, state)
    await session.requestUnrecorded(
      ApiKey.DescribeTransactions,
      0,
      { transactionalIds: [this.id] },
      { until: (body) => body.transactionStates[0].transactionState.startsWith('Complete') },
    )
    this.state = state
  }

  /** Ends the transaction without waiting for its markers. */
  async endWithoutWaiting(session: Session, state: 'committed' | 'aborted'): Promise<void> {
    const request = { ...this.#identity(), committed: state === 'committed' }
    await this.#send(session, ApiKey.EndTxn, 3, request)
  }

  #identity() {
    const { id, producerId, producerEpoch } = this
    return { transactionalId: id, producerId, producerEpoch }
  }

  async #send(session: Session, apiKey: number, version: number, body: object): Promise<void> {
    const isSuccess = (response: Body) =>
      errorCodesOf(response).every((errorCode) => errorCode === 0)
    const response = await session.requestUnrecorded(apiKey, version, body, { until: isSuccess })
    if (!isSuccess(response))
      throw new Error(`${this.id}, API ${apiKey}: ${errorCodesOf(response)}`)
  }
}

function errorCodesOf({ errorCode, topics = [], resultsByTopicV3AndBelow = [] }: Body): number[] {
  return [
    ...(errorCode === undefined ? [] : [errorCode]),
    ...topics.flatMap((topic: Body) => topic.partitions.map((each: Body) => each.errorCode)),
    ...resultsByTopicV3AndBelow.flatMap((topic: Body) =>
      topic.resultsByPartition.map((each: Body) => each.partitionErrorCode),
    ),
  ]
}

/** Runs transactions that span broker swaps, and checks which records are visible. */
export class Transactions {
  readonly #written: Written[][] = Array.from({ length: PARTITIONS }, () => [])
  #open: Transaction | undefined
  #committedOffset = 0n
  #pendingOffset = 0n
  #round = 0
  private readonly ledger: Ledger

  constructor(ledger: Ledger) {
    this.ledger = ledger
  }

  /** Writes non-transactional records. */
  async writePlain(session: Session): Promise<void> {
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const value = `plain ${this.#written[partition]!.length}`
      const batch = this.ledger.batchOf([{ value: Buffer.from(value) }])
      await this.#write(session, partition, value, batch, undefined)
    }
  }

  /** Ends the open transaction, commits one, aborts one, and leaves a new one open with others after it. */
  async round(session: Session): Promise<void> {
    await this.#endOpen(session)
    const round = this.#round++
    const committed = await Transaction.begin(session, `committed ${round}`)
    const aborted = await Transaction.begin(session, `aborted ${round}`)
    for (let i = 0; i < BATCHES; i++) {
      await this.#writeTo(session, aborted)
      await this.#writeTo(session, committed)
    }
    await committed.commitOffset(session, BigInt(100 * round + 1))
    await committed.end(session, 'committed')
    this.#committedOffset = BigInt(100 * round + 1)
    await aborted.commitOffset(session, BigInt(100 * round + 2))
    await aborted.end(session, 'aborted')
    await this.writePlain(session)

    this.#open = await Transaction.begin(session, `open ${round}`)
    await this.#writeTo(session, this.#open)
    this.#pendingOffset = BigInt(100 * round + 3)
    await this.#open.commitOffset(session, this.#pendingOffset)
    for (const state of ['committed', 'aborted'] as const) {
      const behind = await Transaction.begin(session, `${state} behind ${round}`)
      await this.#writeTo(session, behind)
      await behind.end(session, state)
    }
    await this.#writeTo(session, this.#open)
  }

  async #endOpen(session: Session): Promise<void> {
    if (this.#open === undefined) return
    // Alternate between commit and abort.
    const state = this.#round % 2 ? 'committed' : 'aborted'
    await this.#writeTo(session, this.#open)
    await this.#open.end(session, state)
    if (state === 'committed') this.#committedOffset = this.#pendingOffset
    this.#open = undefined
  }

  async #writeTo(session: Session, transaction: Transaction): Promise<void> {
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const value = `${transaction.id} ${this.#written[partition]!.length}`
      const batch = transaction.next(TRANSACTIONS, partition, value, this.ledger)
      await this.#write(session, partition, value, batch, transaction)
    }
  }

  async #write(session: Session, partition: number, value: string, batch: Buffer, owner: Owner) {
    const id = owner?.id ?? null
    const offset = await this.ledger.produce(session, TRANSACTIONS, partition, batch, id)
    this.#written[partition]!.push({ offset, value, owner })
  }

  async check(session: Session, reportProblem: ReportProblem): Promise<void> {
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const written = this.#written[partition]!
      const firstOpen = written.find(({ owner }) => owner?.state === 'open')
      const uncommitted = await readPartition(session, TRANSACTIONS, partition)
      const committed = await readPartition(session, TRANSACTIONS, partition, 'read_committed')
      const lastStableOffset = firstOpen?.offset ?? uncommitted.highWatermark
      const where = `${TRANSACTIONS}-${partition}`
      if (committed.lastStableOffset !== lastStableOffset) {
        reportProblem(
          `${where}: last stable offset is ${committed.lastStableOffset}, expected ${lastStableOffset}`,
        )
      }
      const isVisible = ({ offset, owner }: Written) =>
        offset < lastStableOffset && (owner === undefined || owner.state === 'committed')
      compare(reportProblem, `${where} uncommitted`, uncommitted, written)
      compare(reportProblem, `${where} committed`, committed, written.filter(isVisible))
    }
    await this.#checkOffsets(session, reportProblem)
  }

  async #checkOffsets(session: Session, reportProblem: ReportProblem): Promise<void> {
    await awaitGroup(session, TRANSACTIONAL)
    for (const requireStable of [false, true]) {
      const offsets = await committedOffsets(session, TRANSACTIONAL, requireStable)
      const committedOffset = offsets[`${TRANSACTIONS}-0`]
      const isUnstable = requireStable && this.#open !== undefined
      const expected = isUnstable ? `-1 ${UNSTABLE_OFFSET_COMMIT}` : `${this.#committedOffset} 0`
      const [offset, errorCode] = [
        committedOffset?.split(' ').at(0),
        committedOffset?.split(' ').at(-1),
      ]
      if (this.#round > 0 && `${offset} ${errorCode}` !== expected) {
        reportProblem(`transactional offset commit is ${committedOffset}, expected ${expected}`)
      }
    }
  }
}

function compare(
  reportProblem: ReportProblem,
  label: string,
  log: Parameters<typeof dataOf>[0],
  expected: readonly Written[],
): void {
  const line = (offset: number, value: unknown) => `${offset} ${value}`
  const read = [...dataOf(log)].map(({ offset, value }) => line(offset, value))
  const wanted = expected.map(({ offset, value }) => line(offset, value))
  for (const each of read)
    if (!wanted.includes(each)) reportProblem(`${label}: unexpected record ${each}`)
  for (const each of wanted)
    if (!read.includes(each)) reportProblem(`${label}: missing record ${each}`)
}
