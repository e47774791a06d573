import { Client, type ClientEnvironment } from './client.ts'
import { CopiedRecords } from './copied-records.ts'
import { Copier } from './copier.ts'
import type { GroupProtocol } from './group-member.ts'
import { Operator, type TopicPartition } from './operator.ts'
import { ProducedRecords, RETRYING_PREFIX } from './produced-records.ts'
import { Producer } from './producer.ts'

export const ORDERS = 'orders'
export const INVOICES = 'invoices'
export const COPIER_GROUP = 'movers'
const PRODUCERS = [`${RETRYING_PREFIX}-1`, `${RETRYING_PREFIX}-2`, 'once-1']
const COPIERS = ['mover-1', 'mover-2']

const OPERATOR = 'operator'

export interface WorkloadOptions {
  /** The partition count of each topic. */
  readonly partitions: number
  /** The mean pause between the batches of a producer. */
  readonly pauseMs: number
  /** The maximum number of records copied in one transaction. */
  readonly recordsMax: number
  /** The protocol of the transactional clients' group (default: classic). */
  readonly groupProtocol?: GroupProtocol
}

/** The client workload: producers write orders, and transactional clients turn them into invoices. */
export class Workload {
  /** The names of the client machines. */
  readonly names = [...PRODUCERS, ...COPIERS]
  readonly partitions: readonly TopicPartition[]
  readonly #produced = new ProducedRecords()
  readonly #copies = new CopiedRecords()
  readonly #producers: readonly Producer[]
  readonly #copiers: readonly Copier[]
  readonly #admin: Client
  readonly #operator: Operator
  #operating: Promise<unknown> = Promise.resolve()
  #producing: Promise<unknown> = Promise.resolve()
  #copying: Promise<unknown> = Promise.resolve()
  private readonly options: WorkloadOptions

  constructor(environment: ClientEnvironment, options: WorkloadOptions) {
    this.options = options
    const { partitions: count, pauseMs, recordsMax } = options
    this.#admin = new Client(environment, OPERATOR)
    this.partitions = [ORDERS, INVOICES].flatMap((topic) =>
      Array.from({ length: count }, (_, partition) => ({ topic, partition })),
    )
    const operatorPauseMs = [1_000, 4_000][environment.random.int(2)]!
    this.#operator = new Operator(
      this.#admin,
      environment.brokerIds,
      this.partitions,
      operatorPauseMs,
    )
    this.#producers = PRODUCERS.map((name) => {
      return new Producer({
        client: new Client(environment, name),
        produced: this.#produced,
        topic: ORDERS,
        partitions: count,
        acks: name.startsWith(RETRYING_PREFIX) ? -1 : 1,
        pauseMs,
      })
    })
    this.#copiers = COPIERS.map((name) => {
      return new Copier({
        client: new Client(environment, name),
        copies: this.#copies,
        groupId: COPIER_GROUP,
        groupProtocol: options.groupProtocol ?? 'classic',
        from: ORDERS,
        to: INVOICES,
        partitions: count,
        recordsMax,
      })
    })
  }

  /** The number of acknowledged batches of each producer. */
  get acknowledged(): ReadonlyMap<string, number> {
    return new Map(this.#producers.map((each) => [each.name, each.acknowledged]))
  }

  /** The number of acknowledged operations of each client. */
  get progress(): ReadonlyMap<string, number> {
    return new Map([
      ...this.acknowledged,
      ...this.#copiers.map((each) => [each.name, each.copied] as const),
    ])
  }

  /** The number of records in confirmed transactions. */
  get copied(): number {
    return this.#copiers.reduce((sum, { copied }) => sum + copied, 0)
  }

  async createTopics(): Promise<void> {
    for (const name of [ORDERS, INVOICES]) {
      await this.#admin.createTopic(name, this.options.partitions, 3)
    }
  }

  /** @param onError receives unexpected client errors */
  start(onError: (error: unknown) => void): void {
    this.#producing = Promise.all(this.#producers.map((producer) => producer.run()))
    this.#operating = this.#operator.run()
    this.#operating.catch(onError)
    this.#copying = Promise.all(this.#copiers.map((copier) => copier.run()))
    this.#producing.catch(onError)
    this.#copying.catch(onError)
  }

  /** Adds a committed batch to the model. */
  committed(partition: string, batch: Buffer): void {
    if (partition.startsWith(ORDERS)) this.#produced.add(partition, batch)
    else if (partition.startsWith(INVOICES)) this.#copies.add(partition, batch)
  }

  /** Checks the acknowledged records. Runs after every event. */
  check(): void {
    this.#produced.check()
  }

  /** Stops reassigning partitions. */
  async stopOperating(): Promise<void> {
    this.#operator.stop()
    await this.#operating
  }

  /** Resolves when no producer has a batch left to retry. */
  async stopProducing(): Promise<void> {
    for (const producer of this.#producers) producer.stop()
    await this.#producing
  }

  /** Whether every order has become an invoice. */
  get isAllCopied(): boolean {
    return this.#copies.isComplete(this.options.partitions, this.#produced.ends)
  }

  async stopCopying(): Promise<void> {
    for (const copier of this.#copiers) copier.stop()
    await this.#copying
  }

  describe(): string {
    return `${[...this.progress].map((each) => each.join(' '))}; ${this.#copies.describe()}`
  }
}
