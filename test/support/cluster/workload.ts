import { Client, type ClientEnvironment } from './client.js'
import type { GroupProtocol } from './group-member.js'
import { Mover } from './mover.js'
import { Moves } from './moves.js'
import { Operator, type TopicPartition } from './operator.js'
import { Producer } from './producer.js'
import { RETRYING_PREFIX, Written } from './written.js'

export const ORDERS = 'orders'
export const INVOICES = 'invoices'
export const MOVER_GROUP = 'movers'
const PRODUCERS = [`${RETRYING_PREFIX}-1`, `${RETRYING_PREFIX}-2`, 'once-1']
const MOVERS = ['mover-1', 'mover-2']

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
  readonly names = [...PRODUCERS, ...MOVERS]
  readonly partitions: readonly TopicPartition[]
  readonly #written = new Written()
  readonly #moves = new Moves()
  readonly #producers: readonly Producer[]
  readonly #movers: readonly Mover[]
  readonly #admin: Client
  readonly #operator: Operator
  #operating: Promise<unknown> = Promise.resolve()
  #producing: Promise<unknown> = Promise.resolve()
  #moving: Promise<unknown> = Promise.resolve()

  constructor(
    environment: ClientEnvironment,
    private readonly options: WorkloadOptions,
  ) {
    const { partitions: count, pauseMs, recordsMax } = options
    this.#admin = new Client(environment, OPERATOR)
    this.partitions = [ORDERS, INVOICES].flatMap((topic) =>
      Array.from({ length: count }, (_, partition) => ({ topic, partition })),
    )
    const restMs = [1_000, 4_000][environment.random.int(2)]!
    this.#operator = new Operator(this.#admin, environment.brokerIds, this.partitions, restMs)
    this.#producers = PRODUCERS.map((name) => {
      return new Producer({
        client: new Client(environment, name),
        written: this.#written,
        topic: ORDERS,
        partitions: count,
        acks: name.startsWith(RETRYING_PREFIX) ? -1 : 1,
        pauseMs,
      })
    })
    this.#movers = MOVERS.map((name) => {
      return new Mover({
        client: new Client(environment, name),
        moves: this.#moves,
        groupId: MOVER_GROUP,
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
      ...this.#movers.map((each) => [each.name, each.moved] as const),
    ])
  }

  /** The number of records in confirmed transactions. */
  get moved(): number {
    return this.#movers.reduce((sum, { moved }) => sum + moved, 0)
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
    this.#moving = Promise.all(this.#movers.map((mover) => mover.run()))
    this.#producing.catch(onError)
    this.#moving.catch(onError)
  }

  /** Adds a committed batch to the model. */
  committed(partition: string, batch: Buffer): void {
    if (partition.startsWith(ORDERS)) this.#written.add(partition, batch)
    else if (partition.startsWith(INVOICES)) this.#moves.add(partition, batch)
  }

  /** Checks the acknowledged records. Runs after every event. */
  check(): void {
    this.#written.check()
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
  get isAllMoved(): boolean {
    return this.#moves.isComplete(this.options.partitions, this.#written.ends)
  }

  async stopMoving(): Promise<void> {
    for (const mover of this.#movers) mover.stop()
    await this.#moving
  }

  describe(): string {
    return `${[...this.progress].map((each) => each.join(' '))}; ${this.#moves.describe()}`
  }
}
