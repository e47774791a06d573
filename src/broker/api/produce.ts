import type { Disk } from '../../env/disk/disk.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clocks } from '../../env/time/clock.ts'
import { WorkBudget, yieldToEventLoop } from '../../env/time/scheduler.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import {
  CLOSE_CONNECTION,
  type Handler,
  type HandlerResponse,
  handler,
  NO_RESPONSE,
  type Peer,
  type RequestContext,
} from '../../network/handler.ts'
import { addRejection, addRepeatedPartitions } from '../../network/rejections.ts'
import { asKafkaError } from '../../network/unexpected-error.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import {
  baseSequence,
  convertUp,
  HEADER_SIZE,
  hasProducerId,
  isTransactional,
  MAGIC_V2,
  magic,
  producerEpoch,
  producerId,
} from '../../protocol/records/index.ts'
import { TooLargeError } from '../../protocol/records/record-error.ts'
import {
  explained,
  invalidField,
  RejectionError,
  unknownTopicId,
} from '../../protocol/rejection.ts'
import { ProduceRequest, ProduceResponse } from '../../protocol/schema/produce.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { MemoryFullError } from '../../storage/directories/memory-quota.ts'
import type { VerificationGuard } from '../../storage/producer/transaction-verification.ts'
import type { PreparedBatch } from '../../storage/validation/batch-preparation.ts'
import { carriesTransaction, validateRequest } from '../../storage/validation/log-validator.ts'
import { RecordValidationError } from '../../storage/validation/record-validation-error.ts'
import { isPromise } from '../../util/is-promise.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import { CurrentLeaders, UNKNOWN_LEADER } from '../current-leader.ts'
import { isInternalTopic } from '../internal-topic.ts'
import {
  PARTITIONS_PER_SLICE,
  type Partition,
  type ProduceCallback,
  type ProducedBatch,
} from '../partition.ts'
import type { ReplicaManager } from '../replica-manager.ts'
import type { SchemaValidator } from '../schema-validator.ts'
import type {
  AddPartitionsToTxnManager,
  PartitionToVerify,
} from '../transactions/add-partitions-to-txn-manager.ts'
import {
  produceOperation,
  VerificationError,
  type VerifiedPartitions,
  verifyProduce,
} from '../transactions/produce-verification.ts'
import { requireTransactionalId } from '../transactions/transaction-access.ts'

/** Client id of Kafka's admin tools, the only client that may write to internal topics. */
const ADMIN_CLIENT_ID = '__admin_client'
/** First version with record batches instead of message sets (KIP-98). */
const VERSION_WITH_BATCHES = 3
/** First version with leader hints in error responses (KIP-951). */
const VERSION_WITH_LEADERS = 10
/** First version that identifies topics by id (KIP-516). */
const VERSION_WITH_TOPIC_IDS = 13
/** First appends per event-loop iteration. Each creates a directory and files, which is slow. */
const NEW_LOGS_PER_SLICE = 8

export interface ProduceServices {
  readonly disk: Disk
  readonly replicas: ReplicaManager
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
  readonly partitionsToTxn: AddPartitionsToTxnManager
  readonly schemaValidator?: SchemaValidator | undefined
  readonly config: DynamicBrokerConfig
  readonly logger: Logger
  /** The logical clock provides LogAppendTime and the bounds for record timestamps. */
  readonly clocks: Clocks
}

/** Log message for internal errors, whose details are not sent to clients. */
const UNEXPECTED = 'Unexpected error while appending records'
const NOT_VERIFIED: VerifiedPartitions = new Map()

/** Appends record batches to partitions (Kafka's `KafkaApis.handleProduceRequest`). */
export const produce = (services: ProduceServices): Handler => {
  const order = new SubmissionOrder()
  return handler(ProduceRequest, ProduceResponse, {
    // Requests may overlap because offsets are assigned on submission, which happens in request
    // order.
    overlaps: true,
    handle: (context, request) => {
      requireAllowed(services, context, request)
      const produce = new Produce(services, context, request)
      produce.prepare()
      const submitted = order.submit(context.peer, () => produce.submit())
      if (submitted === undefined) return produce.response()
      return submitted.then(() => produce.response())
    },
    refuse: (request, error) =>
      request.acks === 0 ? CLOSE_CONNECTION : { responses: errorResponses(request, error) },
  })
}

/** Authorizes the transactional id. Like Kafka, it scans all batches before any other check. */
function requireAllowed(
  { authorizer }: ProduceServices,
  context: RequestContext,
  { topicData, transactionalId }: ProduceRequest,
): void {
  let isTransactional = false
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      if (carriesTransaction(records)) isTransactional = true
    }
  }
  if (!isTransactional) return
  if (transactionalId === null) {
    throw new RejectionError(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, {
      kind: 'missing-transactional-id',
    })
  }
  requireTransactionalId(authorizer, context, AclOperation.WRITE, transactionalId)
}

function errorResponses({ topicData }: ProduceRequest, { code, message }: KafkaError) {
  const isGeneric = code === ErrorCode.UNKNOWN_SERVER_ERROR || message === errorName(code)
  const errorMessage = isGeneric ? null : message
  const topics = topicData.filter(({ partitionData }) => partitionData.length > 0)
  return topics.map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitionResponses: partitionData.map(({ index }) => ({
      index,
      errorCode: code,
      baseOffset: -1,
      recordErrors: [],
      errorMessage,
    })),
  }))
}

/** Resolves with the batch if its records pass the topic's schema checks. */
async function validateSchemas(
  validator: SchemaValidator,
  partition: Partition,
  prepared: PreparedBatch | Promise<PreparedBatch>,
): Promise<PreparedBatch> {
  const batch = await prepared
  await validator.validate(partition.topic, batch, partition.settings.schemaChecks)
  // A move to another log directory may have paused appends in the meantime.
  await partition.pause.end
  return batch
}

/** A validated batch that is ready to append. */
interface Append {
  readonly partition: Partition
  readonly batch: PreparedBatch
  readonly guard: VerificationGuard | undefined
  readonly response: ProducePartitionResponse
}

/** Undefined if the partition already has its result. */
type Prepared = Append | undefined | Promise<Append | undefined>

/** One partition's records that passed the initial checks. */
interface Entry {
  readonly topic: string
  readonly index: number
  readonly records: Buffer
  /** Batch size in bytes, or 0 for a legacy message set. */
  readonly size: number
  readonly response: ProducePartitionResponse
}

const topicOf = ({ topic }: Entry): string => topic
const indexOf = ({ index }: Entry): number => index

class Produce {
  readonly #leaders: CurrentLeaders
  readonly #pending: PendingProduce
  readonly #entries: Entry[] = []
  #appends: readonly Prepared[] | Promise<readonly Prepared[]> = []
  private readonly services: ProduceServices
  private readonly context: RequestContext
  private readonly request: ProduceRequest

  constructor(services: ProduceServices, context: RequestContext, request: ProduceRequest) {
    this.services = services
    this.context = context
    this.request = request
    this.#leaders = new CurrentLeaders(services.metadata, context.listener)
    this.#pending = new PendingProduce(request, this.#leaders, context)
  }

  /** Starts the validation that does not depend on the connection's earlier requests. */
  prepare(): void {
    let at = 0
    for (const topic of this.request.topicData) {
      this.#addTopic(topic, this.#pending.responses[at++]!.partitionResponses)
    }
    addRepeatedPartitions(this.context, this.#entries, topicOf, indexOf)
    if (this.request.transactionalId === null) this.#prepareAll(NOT_VERIFIED)
  }

  /**
   * Submits all valid batches to their logs.
   *
   * @returns a promise if that could not finish synchronously
   * @throws KafkaError INVALID_PRODUCER_ID_MAPPING (or rejects with it) if the batches have
   * different producers
   */
  submit(): Promise<void> | undefined {
    if (this.request.transactionalId === null) return this.#appendAll()
    const verified = this.#verify(this.request.transactionalId)
    const prepareAndAppend = (results: VerifiedPartitions) => {
      this.#prepareAll(results)
      return this.#appendAll()
    }
    return isPromise(verified) ? verified.then(prepareAndAppend) : prepareAndAppend(verified)
  }

  /** Returns the response once all submitted batches are complete. */
  response() {
    return this.#pending.response()
  }

  #addTopic(
    { name: givenName, topicId, partitionData }: TopicRequest,
    partitionResponses: readonly ProducePartitionResponse[],
  ): void {
    const { replicas } = this.services
    const byId = this.context.apiVersion >= VERSION_WITH_TOPIC_IDS
    const name = byId ? replicas.topicById(topicId)?.name : givenName
    let at = 0
    for (const { index, records } of partitionData) {
      const response = partitionResponses[at++]!
      try {
        if (name === undefined) {
          throw new RejectionError(ErrorCode.UNKNOWN_TOPIC_ID, unknownTopicId(topicId))
        }
        const size = this.#check(name, index, records)
        this.#entries.push({ topic: name, index, records: records!, size, response })
      } catch (error) {
        this.#fail(response, error, name ?? topicId, undefined)
      }
    }
  }

  /** Verifies the transactional batches with the transaction coordinator. */
  #verify(transactionalId: string): VerifiedPartitions | Promise<VerifiedPartitions> {
    const transactional = this.#entries.filter(({ records, size }) => {
      return size > 0 && isTransactional(records, 0) && hasProducerId(records, 0)
    })
    const first = transactional[0]?.records
    if (first === undefined) return NOT_VERIFIED
    const [id, epoch] = [producerId(first, 0), producerEpoch(first, 0)]
    for (const { records } of transactional) {
      if (producerId(records, 0) === id && producerEpoch(records, 0) === epoch) continue
      throw new KafkaError(
        ErrorCode.INVALID_PRODUCER_ID_MAPPING,
        'Transactional records contained more than one producer ID',
      )
    }
    const operation = produceOperation(this.context.apiVersion)
    const writer = { transactionalId, producerId: id, producerEpoch: epoch, operation }
    const { partitionsToTxn, config, clocks } = this.services
    const found = this.#map(transactional, ({ topic, index, records }) => {
      const partition = this.#find(topic, index)
      return partition && { partition, sequence: baseSequence(records, 0) }
    })
    const verify = (all: (PartitionToVerify | undefined)[]) => {
      const partitions = all.filter((each) => each !== undefined)
      return verifyProduce({ partitionsToTxn, config, clock: clocks.pacing }, writer, partitions)
    }
    return isPromise(found) ? found.then(verify) : verify(found)
  }

  /** Maps the entries, yielding to the event loop if there are many. */
  #map<T>(entries: readonly Entry[], visit: (entry: Entry) => T): T[] | Promise<T[]> {
    if (entries.length <= PARTITIONS_PER_SLICE) return entries.map(visit)
    return new WorkBudget(PARTITIONS_PER_SLICE, this.services.disk).map(entries, visit)
  }

  /** Returns undefined if there is no usable local replica. The append reports the error. */
  #find(topic: string, index: number): Partition | undefined {
    try {
      return this.services.replicas.partition(topic, index)
    } catch (error) {
      if (error instanceof KafkaError) return undefined
      throw error
    }
  }

  #prepareAll(verified: VerifiedPartitions): void {
    const nowMs = this.services.clocks.logical.now()
    this.#appends = this.#map(this.#entries, (entry) => this.#prepare(entry, verified, nowMs))
  }

  /** @returns a promise if it must wait for validation or yield to the event loop */
  #appendAll(appends = this.#appends): Promise<void> | undefined {
    if (isPromise(appends)) return appends.then((all) => this.#appendAll(all))
    if (appends.some(isPromise)) {
      return Promise.all(appends).then((prepared) => this.#appendFrom(prepared, 0))
    }
    return this.#appendFrom(appends as (Append | undefined)[], 0)
  }

  #appendFrom(appends: readonly (Append | undefined)[], from: number): Promise<void> | undefined {
    let newLogs = 0
    for (let at = from; at < appends.length; at++) {
      const append = appends[at]
      if (append === undefined) continue
      if (append.partition.log.logEndOffset === 0) newLogs++
      if (newLogs > NEW_LOGS_PER_SLICE || at - from >= PARTITIONS_PER_SLICE) {
        return yieldToEventLoop(this.services.disk).then(() => this.#appendFrom(appends, at))
      }
      this.#append(append)
    }
    return undefined
  }

  /**
   * Runs the initial checks in Kafka's order.
   *
   * @returns the batch size in bytes, or 0 for a legacy message set
   */
  #check(name: string, index: number, records: Buffer | null): number {
    const { replicas, authorizer } = this.services
    if (!authorizer.isAllowed(this.context, AclOperation.WRITE, ResourceType.TOPIC, name)) {
      throw new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    }
    if (!replicas.exists(name, index)) {
      throw new RejectionError(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        replicas.whyMissing(name, index),
      )
    }
    if (this.#isLegacy(records)) return 0
    return validateRequest(this.context.apiVersion, records)
  }

  #prepare(entry: Entry, verified: VerifiedPartitions, nowMs: number): Prepared {
    const { topic, response } = entry
    let partition: Partition | undefined
    try {
      const { opened, guard } = this.#open(entry, verified)
      partition = opened
      const prepared = this.#prepareBatch(opened, entry, nowMs)
      if (prepared === undefined) return undefined
      const { schemaValidator } = this.services
      const hasSchemas = schemaValidator !== undefined && opened.settings.schemaChecks.length > 0
      const batch = hasSchemas ? validateSchemas(schemaValidator, opened, prepared) : prepared
      if (!isPromise(batch)) return { partition, batch, guard, response }
      return this.#whenPrepared(batch, { partition, guard, response })
    } catch (error) {
      return this.#fail(response, error, topic, partition)
    }
  }

  #whenPrepared(batch: Promise<PreparedBatch>, append: Omit<Append, 'batch'>): Prepared {
    const { response, partition } = append
    return batch.then(
      (batch) => ({ ...append, batch }),
      (error: unknown) => this.#fail(response, error, partition.topic, partition),
    )
  }

  #open({ topic, index }: Entry, verified: VerifiedPartitions) {
    const partition = this.#find(topic, index)
    const { error, guard } = (partition && verified.get(partition)) ?? {}
    if (error !== undefined) throw error
    const { acks } = this.request
    if (acks < -1 || acks > 1) {
      throw invalidField(ErrorCode.INVALID_REQUIRED_ACKS, 'acks', '-1, 0 or 1', acks)
    }
    if (isInternalTopic(topic) && this.context.clientId !== ADMIN_CLIENT_ID) {
      throw explained(ErrorCode.INVALID_TOPIC_EXCEPTION, `${topic} is an internal topic`)
    }
    return { opened: partition ?? this.services.replicas.partition(topic, index), guard }
  }

  /** Up-converts a legacy message set to a batch. Completes an empty one and returns undefined. */
  #prepareBatch(partition: Partition, { records, size, response }: Entry, nowMs: number) {
    const { acks } = this.request
    const behindMs = this.services.clocks.logical.behindMs?.()
    if (size > 0) return partition.prepare(records, size, acks, nowMs, behindMs)
    const { maxMessageBytes } = partition.settings.validation
    const batch = convertUp(records, partition.name, maxMessageBytes)
    if (batch !== undefined) return partition.prepare(batch, batch.length, acks, nowMs, behindMs)
    const emptyBatch = { baseOffset: -1, endOffset: 0, logAppendTimeMs: -1, isDuplicate: false }
    this.#pending.appended(response, emptyBatch, partition.leaderLog().logStartOffset)
    this.#pending.complete()
    return undefined
  }

  /** Old versions carry message sets, but a record batch is also accepted, as in Kafka 3.9. */
  #isLegacy(records: Buffer | null): boolean {
    if (this.context.apiVersion >= VERSION_WITH_BATCHES || records === null) return false
    return records.length < HEADER_SIZE || magic(records, 0) < MAGIC_V2
  }

  #append({ partition, batch, guard, response }: Append): void {
    const { acks, timeoutMs } = this.request
    const done = (error: KafkaError | null): void => {
      if (error === null) this.#pending.complete()
      else this.#fail(response, error, partition.topic, partition)
    }
    const appended: ProduceCallback = (error, produced) => {
      if (error !== null) return done(error)
      if (produced.isDuplicate) this.#addDuplicate(partition, batch.records, produced.baseOffset)
      this.#pending.appended(response, produced, partition.log.logStartOffset)
      if (acks !== -1) return done(null)
      this.services.replicas.whenCommitted(partition, produced.endOffset, timeoutMs, done)
    }
    // After an immediate error, the client would find the same leader and back off twice. A client with
    // acks=0 does not wait, so a delay would lose more of its records.
    if (partition.isResigning && acks !== 0) {
      const reject = (): void => done(new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER))
      this.services.replicas.whenReached(partition, () => !partition.isLeader, timeoutMs, reject)
      return
    }
    try {
      partition.append(batch, acks, appended, guard)
    } catch (error) {
      this.#fail(response, error, partition.topic, partition)
    }
  }

  #addDuplicate(partition: Partition, batch: Buffer, baseOffset: number): void {
    this.context.duplicates ??= []
    this.context.duplicates.push({
      topic: partition.topic,
      topicId: partition.topicId,
      partition: partition.partition,
      baseOffset,
      batch,
      compare: (copy) => partition.compareDuplicate(copy, baseOffset),
    })
  }

  #fail(
    response: ProducePartitionResponse,
    cause: unknown,
    topic: string,
    partition: Partition | undefined,
  ): undefined {
    const error = asKafkaError(cause, this.services.logger, UNEXPECTED)
    addRejection(this.context, error, { topic, partition: response.index })
    const hasLeaderHints = this.context.apiVersion >= VERSION_WITH_LEADERS
    const { NOT_LEADER_OR_FOLLOWER } = ErrorCode
    if (hasLeaderHints && error.code === NOT_LEADER_OR_FOLLOWER) {
      response.currentLeader = this.#leaders.of(topic, response.index)
    }
    this.#pending.fail(response, error, partition?.log.logStartOffset ?? -1)
  }
}

type ProduceResponseData = Input<typeof ProduceResponse>
type Mutable<T> = { -readonly [K in keyof T]: T[K] }
type ProducePartitionResponse = Mutable<
  ProduceResponseData['responses'][number]['partitionResponses'][number]
>

const NO_RECORD_ERRORS: readonly never[] = []

type TopicRequest = ProduceRequest['topicData'][number]

const partitionResponse = ({
  index,
}: TopicRequest['partitionData'][number]): ProducePartitionResponse => ({
  index,
  errorCode: ErrorCode.NONE,
  baseOffset: -1,
  logAppendTimeMs: -1,
  logStartOffset: -1,
  recordErrors: NO_RECORD_ERRORS,
  errorMessage: null,
  currentLeader: UNKNOWN_LEADER,
})

const topicResponse = ({ name, topicId, partitionData }: TopicRequest) => ({
  name,
  topicId,
  partitionResponses: partitionData.map(partitionResponse),
})

/** Errors for which Kafka omits the log start offset. */
const WITHOUT_LOG_START: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
])

/** Tracks the in-flight appends of one Produce request and builds the response. */
class PendingProduce {
  /** In request order. Call {@link complete} or {@link fail} once for each partition. */
  readonly responses: readonly ReturnType<typeof topicResponse>[]
  /** Number of incomplete partitions, plus one until all have been submitted. */
  #remaining = 1
  #hasErrors = false
  #resolve: ((response: HandlerResponse<ProduceResponseData>) => void) | undefined
  private readonly request: ProduceRequest
  private readonly leaders: CurrentLeaders
  private readonly context: Pick<RequestContext, 'isDoneWithBytes'>

  /**
   * @param leaders the leader hints in the partition responses
   * @param context notified when the logs no longer need the request buffer
   */
  constructor(
    request: ProduceRequest,
    leaders: CurrentLeaders,
    context: Pick<RequestContext, 'isDoneWithBytes'>,
  ) {
    this.request = request
    this.leaders = leaders
    this.context = context
    this.responses = request.topicData.map(topicResponse)
    for (const { partitionData } of request.topicData) this.#remaining += partitionData.length
  }

  /** Records where the batch was written. The response includes that even if replication fails. */
  appended(response: ProducePartitionResponse, batch: ProducedBatch, logStartOffset: number): void {
    response.baseOffset = batch.baseOffset
    response.logAppendTimeMs = batch.logAppendTimeMs
    response.logStartOffset = logStartOffset
  }

  /** Marks one partition as having met the requested acks. */
  complete(): void {
    this.#countDown()
  }

  /** @param logStartOffset -1 if there is no local log */
  fail(response: ProducePartitionResponse, error: KafkaError, logStartOffset: number): void {
    this.#hasErrors = true
    response.errorCode = error.code
    if (!WITHOUT_LOG_START.has(error.code)) response.logStartOffset = logStartOffset
    if (error instanceof RecordValidationError) {
      response.recordErrors = error.recordErrors
      response.errorMessage = error.message
    }
    // Kafka has no such limits, so only the message can explain them to the client.
    if (error instanceof TooLargeError || error instanceof MemoryFullError) {
      response.errorMessage = error.message
    }
    if (error instanceof VerificationError && error.message !== errorName(error.code)) {
      response.errorMessage = error.message
    }
    this.#countDown()
  }

  /** Returns the response once all partitions are complete. Call it after everything is submitted. */
  response(): HandlerResponse<ProduceResponseData> | Promise<HandlerResponse<ProduceResponseData>> {
    this.#countDown()
    if (this.#remaining === 0) return this.#result()
    return new Promise((resolve) => {
      this.#resolve = resolve
    })
  }

  #countDown(): void {
    if (--this.#remaining === 0) this.#resolve?.(this.#result())
  }

  #result(): HandlerResponse<ProduceResponseData> {
    this.context.isDoneWithBytes = true
    if (this.request.acks !== 0) {
      return { responses: this.responses, nodeEndpoints: this.leaders.nodeEndpoints }
    }
    // With acks=0, closing the connection is the only way to make the producer refresh its
    // metadata.
    return this.#hasErrors ? CLOSE_CONNECTION : NO_RESPONSE
  }
}

/**
 * Preserves the order of a connection's requests when one cannot be submitted synchronously, for
 * example during transaction verification. Later requests wait for it.
 */
class SubmissionOrder {
  /** The last unsubmitted request of each connection. These promises never reject. */
  readonly #last = new WeakMap<Peer, Promise<void>>()

  /**
   * Runs `submit` after the connection's earlier submissions, and propagates its result or error.
   *
   * @param submit returns undefined if it finished synchronously
   */
  submit(peer: Peer, submit: () => Promise<void> | undefined): Promise<void> | undefined {
    const previous = this.#last.get(peer)
    const submitted = previous === undefined ? submit() : previous.then(submit)
    if (submitted === undefined) return undefined
    const settled: Promise<void> = submitted
      .catch(() => {})
      .then(() => {
        if (this.#last.get(peer) === settled) this.#last.delete(peer)
      })
    this.#last.set(peer, settled)
    return submitted
  }
}
