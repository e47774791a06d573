import type { RequestClient } from '../../../client/node-client.ts'
import { hasCode, isRetriable } from '../../../client/retry.ts'
import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import { ProduceRequest, ProduceResponse } from '../../../protocol/schema/produce.ts'
import { addToMessage } from '../../../util/error-message.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { noLeaderError } from '../../cluster-client/metadata.ts'
import { produceRequest } from '../../cluster-client/produce.ts'
import type { Producer } from '../../cluster-client/producer-batches.ts'
import { findProducerBatches, type LoggedBatch } from '../../cluster-client/producer-batches.ts'
import {
  type BatchFailure,
  GapError,
  overtakenError,
  possibleDuplicateError,
  requestFailure,
  responseFailure,
} from './batch-failure.ts'
import type { DuplicateWatch } from './duplicate-watch.ts'
import type { LateBatches } from './late-batches.ts'
import { PartitionQueue, type QueuedBatch } from './partition-queue.ts'
import { MAX_BATCH_BYTES, type PartitionRows, placeOf } from './partitioning.ts'
import { SendWindow } from './send-window.ts'

/** The last version that does not add partitions to a transaction implicitly (KIP-890). */
const PRODUCE_VERSION = 11

export interface ProducedBatch {
  readonly partition: number
  /** Base offset. */
  readonly offset: number
  readonly count: number
}

export interface TargetTopic {
  readonly name: string
  /** The partition count. */
  readonly partitions: number
  /** The topic's `max.message.bytes`, if it is known. */
  readonly maxBatchBytes?: number
}

/** Sends a request, or throws to end the write. If it throws synchronously, it has sent nothing. */
export type Guard = <T>(send: () => Promise<T>) => Promise<T>

export interface WriterOptions {
  /** Supplies missing timestamps. */
  readonly nowMs: () => number
  /** Without it, a partition has one batch in flight, which is not repeated if it may have been appended. */
  readonly producer?: Producer | undefined
  /** The batches of a failed attempt that this write resumes. */
  readonly late?: LateBatches
  readonly guard?: Guard | undefined
  /** Receives the batches of each partition in order. */
  readonly onWritten?: (batch: PartitionRows, produced: ProducedBatch) => void
}

/**
 * Produces records in batches that a topic accepts. A round has one request per leader, with a batch for each of
 * its partitions, and several rounds are in flight. After a failed write, the writer cannot be used again.
 */
export class TopicWriter {
  readonly #queues = new Map<number, PartitionQueue>()
  /** The queues with batches, oldest first. */
  readonly #active = new Set<PartitionQueue>()
  /** Whether a batch needs a retry, so that no further one is sent. */
  #hasFailure = false
  /** The error for a repeated batch that the log may have twice. */
  #doubt: Error | undefined
  /** The requests in flight. They do not reject. */
  readonly #requests = new Set<Promise<void>>()
  readonly #window = new SendWindow()
  #maxBatchBytes: number
  /** The size of the largest batch that the topic is expected to accept. */
  #usualBytes = MAX_BATCH_BYTES
  readonly #guard: Guard
  private readonly brokers: Brokers
  private readonly topic: Omit<TargetTopic, 'partitions'>
  private readonly options: WriterOptions

  constructor(brokers: Brokers, topic: Omit<TargetTopic, 'partitions'>, options: WriterOptions) {
    this.brokers = brokers
    this.topic = topic
    this.options = options
    this.#guard = options.guard ?? ((send) => send())
    this.#maxBatchBytes = Math.min(topic.maxBatchBytes ?? MAX_BATCH_BYTES, MAX_BATCH_BYTES)
  }

  /** After a failure, the batches of each partition that may have been written. */
  get unconfirmed(): (readonly QueuedBatch[])[] {
    return [...this.#active].map((queue) => queue.unconfirmed).filter(({ length }) => length > 0)
  }

  /**
   * Resolves when all rounds have been acknowledged. A failure first waits for the requests in flight.
   *
   * @throws KafkaError, which names the invalid record if the broker reports one
   */
  async write(rounds: Iterable<readonly PartitionRows[]>): Promise<void> {
    try {
      await this.#writeRounds(rounds)
    } catch (error) {
      // The next attempt would not find them.
      const duplicates = await this.#findDuplicates(false).catch(() => [])
      if (duplicates.length > 0) addToMessage(error as Error, `. Also, ${duplicates.join('. ')}`)
      throw error
    }
    const duplicates = await this.#findDuplicates(true)
    if (duplicates.length > 0) throw new Error(duplicates.join('. '))
  }

  async #findDuplicates(isComplete: boolean): Promise<string[]> {
    const watches = [...this.#queues.values()].flatMap((queue) => queue.watches)
    if (watches.length === 0) return []
    const find = (watch: DuplicateWatch) => watch.find(this.brokers, isComplete)
    const found = await this.#guard(() => Promise.all(watches.map(find)))
    return found.filter((each) => each !== undefined)
  }

  async #writeRounds(rounds: Iterable<readonly PartitionRows[]>): Promise<void> {
    for (const parts of rounds) {
      const largest = this.#enqueue(parts)
      // The user may have to delete a record that is too large, so no later one is written before it.
      const isUnusual = largest > this.#usualBytes
      await this.#sendWhile((queue) => isUnusual || queue.hasUnsent)
      this.#usualBytes = Math.max(this.#usualBytes, largest)
    }
    await this.#sendWhile(() => true)
    if (this.#doubt !== undefined) throw this.#doubt
  }

  /** @returns the size of the largest batch */
  #enqueue(parts: readonly PartitionRows[]): number {
    const timestamp = this.options.nowMs()
    let largest = 0
    for (const part of parts) {
      if (part.rows.length === 0) continue
      const queue = this.#queues.getOrInsertComputed(part.partition, (partition) => {
        const fence = this.options.late?.fenceOf(this.topic.name, partition)
        return new PartitionQueue(partition, this.options.producer, fence)
      })
      queue.add(part, this.#maxBatchBytes, timestamp)
      this.#active.add(queue)
      for (const { size } of queue.batches) largest = Math.max(largest, size)
    }
    return largest
  }

  async #sendWhile(isPending: (queue: PartitionQueue) => boolean): Promise<void> {
    while (this.#active.values().some(isPending)) {
      // The previous round reaches the socket before the next one is encoded.
      if (this.#requests.size > 0 && this.#hasSendable) await yieldToEventLoop()
      if (this.#hasFailure) await this.#recover()
      else if (this.#hasSendable) this.#sendRound()
      else if (this.#requests.size > 0) await Promise.race(this.#requests)
    }
  }

  get #hasSendable(): boolean {
    const nowMs = this.options.nowMs()
    return this.#window.roundBytes > 0 && this.#active.values().some((each) => each.peek(nowMs))
  }

  /** Sends the next batch of each partition that may have one in flight. */
  #sendRound(): void {
    const nowMs = this.options.nowMs()
    const maxBytes = this.#window.roundBytes
    const batches: QueuedBatch[] = []
    let bytes = 0
    for (const queue of this.#active) {
      const size = queue.peek(nowMs)?.size
      if (size === undefined) continue
      if (batches.length > 0 && bytes + size > maxBytes) break
      batches.push(queue.take())
      bytes += size
    }
    const byLeader = Map.groupBy(batches, ({ partition }) => this.#leaderOf(partition))
    for (const [leader, own] of byLeader) {
      const request = this.#send(leader, own).finally(() => this.#requests.delete(request))
      this.#requests.add(request)
    }
  }

  #leaderOf(partition: number): RequestClient | undefined {
    const { brokers, topic } = this
    if (brokers.knownLeader === undefined) return brokers.leader(topic.name, partition)
    return brokers.knownLeader(topic.name, partition)
  }

  async #send(leader: RequestClient | undefined, batches: readonly QueuedBatch[]): Promise<void> {
    const { name: topic } = this.topic
    if (leader === undefined) {
      for (const batch of batches)
        this.#onFailure(batch, requestFailure(noLeaderError(topic, batch.partition), false))
      return
    }
    const { clock } = this.brokers
    const startMs = clock.monotonicMs()
    const bytes = batches.reduce((sum, { size }) => sum + size, 0)
    const data = batches.map(({ partition, bytes }) => ({ index: partition, records: bytes! }))
    const transactionalId = this.options.producer?.transactionalId
    const request = produceRequest({ topic, transactionalId }, data)
    let isSent = false
    let response: ProduceResponse
    this.#window.onSent(bytes)
    try {
      response = await this.#guard(() => {
        isSent = true
        return leader.send(ProduceRequest, ProduceResponse, PRODUCE_VERSION, request)
      })
    } catch (error) {
      this.#window.onLost(bytes)
      for (const batch of batches) this.#onFailure(batch, requestFailure(error as Error, isSent))
      return
    }
    this.#window.onResponse(bytes, clock.monotonicMs() - startMs, response.throttleTimeMs)
    const results = response.responses[0]?.partitionResponses ?? []
    const byPartition = new Map(results.map((each) => [each.index, each]))
    for (const batch of batches) {
      const result = byPartition.get(batch.partition)
      if (result?.errorCode === ErrorCode.NONE) this.#onAcknowledged(batch, result.baseOffset)
      else this.#onFailure(batch, responseFailure(topic, batch, result))
    }
  }

  #onAcknowledged(batch: QueuedBatch, offset: number): void {
    const { queue, partition, rows } = batch
    if (batch !== queue.batches[0]) {
      // The earlier batch has no offset yet. Both are repeated, and the leader recognizes them.
      batch.isAhead = true
      batch.mayBeAppended = true
      this.#hasFailure = true
      return
    }
    // An earlier copy needs as many offsets between the previous batch and this one.
    if (batch.isUnchecked && offset - (queue.nextOffset ?? 0) >= rows.length) {
      this.#doubt ??= possibleDuplicateError(this.topic.name, batch)
      this.#hasFailure = true
    }
    queue.acknowledge(offset)
    if (queue.batches.length === 0) this.#active.delete(queue)
    this.options.onWritten?.(batch, { partition, offset, count: rows.length })
  }

  #onFailure(batch: QueuedBatch, failure: BatchFailure): void {
    this.#hasFailure = true
    batch.mayBeAppended ||= failure.mayBeAppended
    const isBehind = batch !== batch.queue.batches[0]
    if (isBehind && hasCode(failure.error, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)) return
    batch.failure = failure
  }

  /** Retries until a round succeeds. @throws the cause of a lasting failure */
  async #recover(): Promise<void> {
    const { brokers, topic } = this
    let temporary = await this.#settle()
    if (temporary === undefined) return
    if (brokers.withFailover === undefined) throw temporary
    const attempt = async (): Promise<void> => {
      await this.#guard(() => brokers.requireTopic!(topic.name))
      const nowMs = this.options.nowMs()
      const risky = [...this.#active].filter((queue) => queue.mayDuplicate(nowMs))
      const logged = await this.#guard(() =>
        Promise.all(risky.map((each) => this.#findLogged(each))),
      )
      for (const [index, queue] of risky.entries()) this.#skipLogged(queue, logged[index])
      this.#sendRound()
      temporary = await this.#settle()
      if (temporary !== undefined) throw temporary
    }
    // A topic that the metadata lacks is not retried, unlike one that only its leader lacks.
    await brokers.withFailover(attempt, (error) => error === temporary || isRetriable(error))
  }

  #findLogged(queue: PartitionQueue): Promise<LoggedBatch[] | undefined> {
    const { producer, baseSequence } = queue.batches[0]!
    const from = queue.positionIn(this.topic.name)
    queue.watch(from, producer!, baseSequence)
    return findProducerBatches(this.brokers, from, producer!.producerId)
  }

  /** Acknowledges the batches that the log has. @param logged undefined if the log is unreadable */
  #skipLogged(queue: PartitionQueue, logged: readonly LoggedBatch[] | undefined): void {
    for (const batch of queue.unconfirmed) {
      batch.isUnchecked = logged === undefined
      const found = logged?.find(({ baseSequence }) => baseSequence === batch.baseSequence)
      if (found !== undefined) this.#onAcknowledged(batch, found.offset)
    }
  }

  /**
   * Waits for the requests in flight, and prepares the retry of their failed batches.
   *
   * @returns the first temporary error
   * @throws the first other one
   */
  async #settle(): Promise<Error | undefined> {
    await Promise.all(this.#requests)
    this.#hasFailure = false
    if (this.#doubt !== undefined) throw this.#doubt
    for (const queue of this.#active) this.#requireNoGap(queue)
    let temporary: Error | undefined
    for (const queue of this.#active) {
      const first = queue.batches[0]!
      const { failure } = first
      if (canBeSplit(first)) {
        this.#maxBatchBytes = Math.min(this.#maxBatchBytes, Math.floor(first.size / 2))
        queue.split(this.#maxBatchBytes)
        continue
      }
      if (isOvertaken(first)) throw overtakenError(this.topic.name, first)
      const canRepeat = queue.producer !== undefined || !first.mayBeAppended
      if (failure !== undefined && !(failure.isTemporary && canRepeat)) throw failure.error
      temporary ??= failure?.error
      queue.rewind()
    }
    return temporary
  }

  /** @throws GapError */
  #requireNoGap(queue: PartitionQueue): void {
    const [missing, written] = queue.findGap() ?? []
    if (missing === undefined) return
    const startOf = ({ records, rows }: QueuedBatch): string => placeOf(records, rows[0]!)
    const cause = missing.failure?.error
    throw new GapError(
      `${this.topic.name}-${queue.partition} has accepted the batch that starts with ${startOf(written!)}, but lacks the earlier one that starts with ${startOf(missing)} (${cause?.message})`,
      { cause },
    )
  }
}

/** Tests whether a late batch of an earlier attempt has taken this one's sequence number. */
const isOvertaken = ({ failure, producer, queue }: QueuedBatch): boolean =>
  producer !== queue.producer && hasCode(failure?.error, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)

const canBeSplit = ({ failure, rows }: QueuedBatch): boolean =>
  hasCode(failure?.error, ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE) &&
  rows.length > 1
