import {
  LOAD_TOPIC,
  type RetryingClient,
  readCommittedOffset,
  readFrom,
} from '../../support/workload/workload.ts'
import { TransactionalClient, type TransactionVersion } from './transactional-client.ts'

export const TRANSACTIONS = 'transactions'
export const TRANSACTIONS_PARTITIONS = 8
export const COPIES = 'copies'
/** Long enough that no transaction times out during a restart. */
const TIMEOUT_MS = 300_000
/** Short, because the test waits for abandoned transactions to time out. */
const ABANDONED_TIMEOUT_MS = 1000
const ABANDONED = 'abandoned'
const MAX_BATCHES = 4
const MAX_COPIED = 50
/** On average, one in this many transactions is aborted. */
const ABORT_ONE_IN = 4

/** `unknown`: the commit got no response, so only reading the records reveals the outcome. */
type Outcome = 'open' | 'aborted' | 'unknown' | 'committed'

interface Transaction {
  readonly number: number
  /** The values sent, by partition. */
  readonly values: Map<number, string[]>
  outcome: Outcome
}

/** A producer that commits or aborts at random, using each transaction's number as its offset. */
export class TransactionalWriter {
  readonly group: string
  readonly #client: TransactionalClient
  readonly #transactions: Transaction[] = []
  #isReady = false
  readonly id: string
  readonly topic
  readonly partitions

  constructor(
    id: string,
    version: TransactionVersion,
    topic = TRANSACTIONS,
    partitions = TRANSACTIONS_PARTITIONS,
    timeoutMs = TIMEOUT_MS,
  ) {
    this.id = id
    this.topic = topic
    this.partitions = partitions
    this.#client = new TransactionalClient(id, version, timeoutMs)
    this.group = `group of ${id}`
  }

  async transact(connection: RetryingClient, randomInt: (bound: number) => number): Promise<void> {
    await this.recover(connection)
    this.begin()
    for (let left = 1 + randomInt(MAX_BATCHES); left > 0; left--) {
      await this.write(connection, randomInt(this.partitions), 1 + randomInt(MAX_BATCHES))
    }
    await this.addOffset(connection)
    await this.end(connection, randomInt(ABORT_ONE_IN) > 0)
  }

  /** Reinitializes the producer after a crash, which ends its open transaction. */
  async recover(connection: RetryingClient): Promise<void> {
    if (this.#isReady) return
    await this.#client.init(connection)
    this.#isReady = true
  }

  /** Requires reinitialization. Call this after the broker is killed. */
  reset(): void {
    this.#isReady = false
  }

  begin(): void {
    const number = this.#transactions.length + 1
    this.#transactions.push({ number, values: new Map(), outcome: 'open' })
  }

  async write(connection: RetryingClient, partition: number, count: number): Promise<void> {
    const { number, values } = this.#transactions.at(-1)!
    const sent = values.get(partition) ?? []
    values.set(partition, sent)
    const next = Array.from({ length: count }, (_, i) => {
      return `${this.id} ${number} ${sent.length + i}`
    })
    sent.push(...next)
    await this.#client.produce(connection, this.topic, partition, next)
  }

  async addOffset(connection: RetryingClient): Promise<void> {
    const { number } = this.#transactions.at(-1)!
    await this.#client.commitOffset(connection, this.group, this.topic, 0, number)
  }

  async end(connection: RetryingClient, committed: boolean): Promise<void> {
    const transaction = this.#transactions.at(-1)!
    transaction.outcome = committed ? 'unknown' : 'aborted'
    await this.#client.end(connection, committed)
    transaction.outcome = committed ? 'committed' : 'aborted'
  }

  /**
   * Compares a `read_committed` read with the committed transactions, and returns the problems.
   * @param read the values read, by partition
   * @param offset the group's committed offset
   */
  check(read: readonly (readonly string[])[], offset: number): string[] {
    const own = read.map((values) => values.filter((value) => value.startsWith(`${this.id} `)))
    const visible = new Set(own.flat())
    for (const transaction of this.#transactions) {
      if (transaction.outcome !== 'unknown') continue
      const [first] = [...transaction.values.values()][0]!
      transaction.outcome = visible.has(first!) ? 'committed' : 'aborted'
    }
    const committed = this.#transactions.filter(({ outcome }) => outcome === 'committed')
    const problems = own.flatMap((values, partition) => {
      const expected = committed.flatMap((each) => each.values.get(partition) ?? [])
      if (values.join() === expected.join()) return []
      return [`${this.topic}-${partition} has ${values.join()}, not ${expected.join()}`]
    })
    const last = committed.at(-1)?.number ?? -1
    if (offset !== last) problems.push(`${this.group} is at ${offset}, not ${last}`)
    return problems
  }
}

/** Begins transactions and leaves them to time out. */
export class AbandoningProducer {
  #count = 0
  private readonly idOf: (name: string) => string

  /** @param idOf returns a transactional id with the given prefix */
  constructor(idOf: (name: string) => string) {
    this.idOf = idOf
  }

  async abandon(connection: RetryingClient): Promise<void> {
    const id = this.idOf(`${ABANDONED} ${this.#count++}`)
    const client = new TransactionalClient(id, this.#count % 2 ? 1 : 2, ABANDONED_TIMEOUT_MS)
    await client.init(connection)
    const begunMs = Date.now()
    try {
      await client.produce(connection, TRANSACTIONS, this.#count % TRANSACTIONS_PARTITIONS, [id])
      await client.commitOffset(connection, `group of ${id}`, TRANSACTIONS, 0, 1)
    } catch (error) {
      // On a busy machine, the transaction can time out before these requests complete.
      if (Date.now() - begunMs < ABANDONED_TIMEOUT_MS) throw error
    }
  }

  /** Returns a problem for each abandoned record that is visible. */
  check(read: readonly (readonly string[])[]): string[] {
    const visible = read.flat().filter((value) => value.startsWith(ABANDONED))
    return visible.map((value) => `${value} is visible`)
  }
}

/** Copies a partition, committing the records and the consumed offset in one transaction. */
export class Copier {
  readonly #group: string
  readonly #client: TransactionalClient
  #position: number | undefined
  readonly partition: number

  constructor(id: string, partition: number, version: TransactionVersion) {
    this.partition = partition
    this.#group = `group of ${id}`
    this.#client = new TransactionalClient(id, version, TIMEOUT_MS)
  }

  async copy(connection: RetryingClient, randomInt: (bound: number) => number): Promise<void> {
    await this.recover(connection)
    const { values } = await readFrom(connection, LOAD_TOPIC, this.partition, this.#position!)
    const copied = values.slice(0, 1 + randomInt(MAX_COPIED))
    if (copied.length === 0) return
    const next = this.#position! + copied.length
    await this.#client.produce(connection, COPIES, this.partition, copied)
    await this.#client.commitOffset(connection, this.#group, LOAD_TOPIC, this.partition, next)
    const commits = randomInt(ABORT_ONE_IN) > 0
    await this.#client.end(connection, commits)
    if (commits) this.#position = next
  }

  async recover(connection: RetryingClient): Promise<void> {
    if (this.#position !== undefined) return
    await this.#client.init(connection)
    this.#position = Math.max(0, await this.offset(connection))
  }

  /** Requires reinitialization. Call this after the broker is killed. */
  reset(): void {
    this.#position = undefined
  }

  /** Returns the group's committed offset, or -1. */
  offset(connection: RetryingClient): Promise<number> {
    return readCommittedOffset(connection, this.#group, LOAD_TOPIC, this.partition)
  }

  /** Returns a problem unless each record below the committed offset was copied once, in order. */
  async check(connection: RetryingClient, copies: readonly string[]): Promise<string[]> {
    const offset = Math.max(0, await this.offset(connection))
    const expected = Array.from({ length: offset }, (_, i) => `${i}`)
    if (copies.join() === expected.join()) return []
    return [`${COPIES}-${this.partition} has ${copies.join()}, not ${offset} numbers`]
  }
}
