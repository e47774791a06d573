import { AddOffsetsToTxn, AddPartitionsToTxn, InitProducerId, transactionalApis } from './apis.js'
import { encodeBatch } from './batches.js'
import { REINITIALIZE } from './errors.js'

const TRANSACTION_TIMEOUT_MS = 60_000
const REPLICATION_TIMEOUT_MS = 5_000
const SEQUENCE_LIMIT = 2 ** 31

/** A transactional producer for one topic. */
export class Producer {
  #cluster
  #topic
  #coordinator
  #identity
  #isVersion2
  #apis
  /** The next sequence number of each partition. */
  #sequences = new Map()
  /** Whether the coordinator may have an open transaction. */
  #isOpen = false
  /** The cluster's number of unanswered requests when the epoch started. */
  #unansweredBefore = 0

  constructor(cluster, topic, transactionalId) {
    this.#cluster = cluster
    this.#topic = topic
    this.#coordinator = cluster.transactionCoordinator(transactionalId)
    this.#identity = { transactionalId, producerId: -1n, producerEpoch: -1 }
  }

  /** Fences the previous instance, and aborts its open transaction. */
  async start() {
    this.#isVersion2 = (await this.#cluster.transactionVersion()) >= 2
    this.#apis = transactionalApis(this.#isVersion2)
    await this.#initProducerId()
  }

  async send(partition, records) {
    const name = this.#topic
    await this.#add(AddPartitionsToTxn, { topics: [{ name, partitions: [partition] }] })
    const sequence = this.#sequences.get(partition) ?? 0
    const batch = encodeBatch(records, this.#identity, sequence)
    const body = {
      transactionalId: this.#identity.transactionalId,
      acks: -1,
      timeoutMs: REPLICATION_TIMEOUT_MS,
      topicData: [{ name, partitionData: [{ index: partition, records: batch }] }],
    }
    const leader = this.#cluster.leader(name, partition)
    await this.#cluster.send(this.#apis.Produce, leader, body, REINITIALIZE)
    this.#sequences.set(partition, (sequence + records.length) % SEQUENCE_LIMIT)
  }

  /** Adds the next offset of each input partition to the transaction. */
  async sendOffsets({ groupId, memberId, memberEpoch, topic }, offsets) {
    await this.#add(AddOffsetsToTxn, { groupId })
    const partitions = [...offsets].map(([partitionIndex, committedOffset]) => ({
      partitionIndex,
      committedOffset,
      committedLeaderEpoch: -1,
      metadata: '',
    }))
    await this.#cluster.send(this.#apis.TxnOffsetCommit, this.#cluster.groupCoordinator(groupId), {
      ...this.#identity,
      groupId,
      generationId: memberEpoch,
      memberId,
      groupInstanceId: null,
      topics: [{ name: topic, partitions }],
    })
  }

  commit() {
    return this.#end(1)
  }

  async abort() {
    if (this.#isOpen) await this.#end(0)
  }

  /** Aborts, and continues with a new epoch. In transaction version 2, every EndTxn returns one. */
  async reinitialize() {
    await this.abort()
    if (!this.#isVersion2) await this.#initProducerId()
  }

  /** Adds a partition or group to the transaction. In transaction version 2, the brokers do that. */
  async #add(api, body) {
    if (!this.#isVersion2) await this.#toCoordinator(api, body)
    this.#isOpen = true
  }

  async #end(committed) {
    const response = await this.#toCoordinator(this.#apis.EndTxn, { committed })
    this.#isOpen = false
    if (this.#isVersion2) this.#adopt(response)
    // Without a new epoch, a delayed request could become part of the next transaction.
    else if (this.#cluster.unanswered > this.#unansweredBefore) await this.#initProducerId()
  }

  async #initProducerId() {
    const body = { transactionTimeoutMs: TRANSACTION_TIMEOUT_MS }
    this.#adopt(await this.#toCoordinator(InitProducerId, body))
  }

  #adopt({ producerId, producerEpoch }) {
    this.#identity = { ...this.#identity, producerId, producerEpoch }
    this.#sequences.clear()
    this.#unansweredBefore = this.#cluster.unanswered
  }

  #toCoordinator(api, body) {
    return this.#cluster.send(api, this.#coordinator, { ...this.#identity, ...body })
  }
}
