import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { createTopic, withTopicIds } from '../../support/requests/fixtures.ts'
import { dataOf, readPartition } from '../../support/requests/partition-log.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'
import {
  addPartitions,
  awaitCompleted,
  initBody,
  initProducer,
  onceCompleted,
  type Producer,
  produceBody,
  producerOf,
  type Topic,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'

/** The topic whose offsets the clients commit. */
export const INPUT = 'input'

/** Retries while the leader or the group coordinator waits for the previous transaction's markers. */
const pastPreviousTransaction: RequestOptions = {
  until: ({ responses, topics }) => {
    const [{ errorCode }] = responses?.[0].partitionResponses ?? topics[0].partitions
    return (
      errorCode !== ErrorCode.CONCURRENT_TRANSACTIONS && errorCode !== ErrorCode.NOT_ENOUGH_REPLICAS
    )
  },
}

/** A producer that performs the steps of docs/protocol/exactly-once.md, and records their responses. */
export class TransactionalClient {
  /** The next sequence number in the output partition. */
  sequence = 0
  private readonly t: Session
  /** Whether the client uses the requests of transaction version 2. */
  readonly isVersion2: boolean
  readonly output: Topic
  producer: Producer

  private constructor(t: Session, isVersion2: boolean, output: Topic, producer: Producer) {
    this.t = t
    this.isVersion2 = isVersion2
    this.output = output
    this.producer = producer
  }

  /** Initializes the transactional id `name`. By default, it writes to a new topic of that name. */
  static async start(
    t: Session,
    name: string,
    level: number,
    { output, timeoutMs = 60_000 }: { output?: Topic; timeoutMs?: number } = {},
  ): Promise<TransactionalClient> {
    output ??= { name, topicId: await createTopic(t, name, 1, { 'max.message.bytes': '1000' }) }
    const producer = await initProducer(t, name, { transactionTimeoutMs: timeoutMs })
    return new TransactionalClient(t, level >= 2, output, producer)
  }

  get name(): string {
    return this.producer.transactionalId
  }

  /** Adds the output partition if the version requires that, and writes a record. */
  async write(label: string, value: string): Promise<void> {
    if (!this.isVersion2) {
      await addPartitions(this.t, this.producer, [{ name: this.output.name, partitions: [0] }])
    }
    await this.produce(label, transactionalBatch(this.producer, this.sequence++, [value]))
  }

  produce(label: string, batch: Buffer, version = this.isVersion2 ? 13 : 11): Promise<Body> {
    const body = produceBody(version, this.output, batch, { transactionalId: this.name })
    return this.#request(label, ApiKey.Produce, version, body, pastPreviousTransaction)
  }

  /** Adds the group if the version requires that, and commits offset 1 of the input partitions. */
  async commitOffsets(label: string, member: Body, partitions = [0]): Promise<void> {
    if (!this.isVersion2) {
      const body = { ...this.producer, groupId: member.groupId }
      await this.t.requestUnrecorded(ApiKey.AddOffsetsToTxn, 4, body, onceCompleted)
    }
    await this.txnOffsetCommit(label, member, partitions)
  }

  txnOffsetCommit(
    label: string,
    member: Body,
    partitions = [0],
    version = this.isVersion2 ? 6 : 4,
  ): Promise<Body> {
    const offsets = partitions.map((partitionIndex) => ({
      partitionIndex,
      committedOffset: 1n,
      committedMetadata: '',
    }))
    const body = withTopicIds(this.t, {
      ...this.producer,
      generationId: -1,
      memberId: '',
      ...member,
      topics: [{ name: INPUT, partitions: offsets }],
    })
    return this.#request(label, ApiKey.TxnOffsetCommit, version, body, pastPreviousTransaction)
  }

  /** Sends EndTxn, and adopts the epoch of a version 5 response. */
  async end(label: string, committed: boolean, version = this.isVersion2 ? 5 : 4): Promise<void> {
    const body = { ...this.producer, committed }
    const response = await this.#request(label, ApiKey.EndTxn, version, body, onceCompleted)
    if (version >= 5) this.#adopt(response)
  }

  /** Sends InitProducerId with the current id and epoch. */
  async bumpEpoch(label: string): Promise<void> {
    const body = initBody(this.name, this.producer)
    this.#adopt(await this.#request(label, ApiKey.InitProducerId, 5, body, onceCompleted))
  }

  /** Waits for the markers, and records the values that a read_committed consumer receives. */
  async recordOutput(label: string): Promise<void> {
    await awaitCompleted(this.t, this.name)
    const log = await readPartition(this.t, this.output.name, 0, 'read_committed')
    const values = [...dataOf(log)].map(({ value }) => String(value))
    const result = { kind: 'response', body: { values }, bytes: Buffer.alloc(0) } as const
    this.t.record(`${this.name}, ${label}`, result)
  }

  #adopt(response: Body): void {
    if (response.errorCode !== ErrorCode.NONE) return
    this.producer = producerOf(this.name, response)
    this.sequence = 0
  }

  #request(label: string, api: number, version: number, body: object, options: RequestOptions) {
    return this.t.request(`${this.name}, ${label}`, api, version, body, options)
  }
}
