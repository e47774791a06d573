import { partitionKey } from '../../../../broker/fetch/fetch-session.ts'
import type { Clock } from '../../../../env/time/clock.ts'
import type { Peer } from '../../../../network/handler.ts'
import type { Proceed } from '../../../../network/interceptor.ts'
import { ApiKey } from '../../../../protocol/api-keys.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import {
  baseSequence,
  HEADER_SIZE,
  hasProducerId,
  MAGIC_V2,
  magic,
  producerEpoch,
  producerId,
} from '../../../../protocol/records/index.ts'
import type {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from '../../../../protocol/schema/create-partitions.ts'
import type {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../../../protocol/schema/create-topics.ts'
import type { ListOffsetsRequest } from '../../../../protocol/schema/list-offsets.ts'
import type { MetadataRequest } from '../../../../protocol/schema/metadata.ts'
import type { ProduceRequest } from '../../../../protocol/schema/produce.ts'
import { EntityReader } from '../entities.ts'
import { MessageSplitter, mergeMessages } from '../split.ts'
import { ExpiringStates, MIN_BACKOFF_MS } from './lifetimes.ts'
import {
  mapResponse,
  type Result,
  refuse,
  type StrictCall,
  type TransientState,
  topicNameOf,
} from './strict-call.ts'

/** Time in ms that an idempotent producer has to repeat a rejected batch. */
const RETRY_TIMEOUT_MS = 10_000
const CAUSE = 'the leader of the new partition was not ready'

interface NewPartitions {
  /** The lowest new partition index, which is 0 for a new topic. */
  readonly first: number
  /** The connection that created them. */
  readonly creator: Peer
  /** Whether the creator has looked up the leaders. */
  isConfirmed?: boolean
}

/**
 * Fails the first use of several partitions that were created together. Apache Kafka announces their leaders
 * before it has created all the logs.
 */
export class StartingLeaders implements TransientState {
  readonly #topics: ExpiringStates<NewPartitions>
  /** The sequence number of the rejected batch, by partition, producer id and epoch. */
  readonly #rejected: ExpiringStates<number>
  /** The connection whose ListOffsets has just failed, by topic. */
  readonly #failedListOffsets: ExpiringStates<Peer>

  constructor(clock: Clock) {
    this.#topics = new ExpiringStates(clock)
    this.#rejected = new ExpiringStates(clock, RETRY_TIMEOUT_MS)
    this.#failedListOffsets = new ExpiringStates(clock, MIN_BACKOFF_MS)
  }

  /** Ends a topic's state if one of the partitions that a leader has served is new. */
  reveal(topic: string, partitions: readonly number[]): void {
    const first = this.#topics.get(topic)?.first ?? 0
    if (partitions.some((index) => index >= first)) this.#topics.take(topic)
    this.#failedListOffsets.take(topic)
  }

  intercept(call: StrictCall, proceed: Proceed): Result {
    const { apiKey } = call.context
    if (apiKey === ApiKey.CreateTopics) return this.#create(call, proceed)
    if (apiKey === ApiKey.CreatePartitions) return this.#grow(call, proceed)
    if (apiKey === ApiKey.ListOffsets)
      return failPartitions(call, proceed, this.#inListOffsets(call))
    if (this.#topics.isEmpty && this.#rejected.isEmpty) return proceed()
    if (apiKey === ApiKey.Produce) return failPartitions(call, proceed, this.#inProduce(call))
    if (apiKey === ApiKey.Metadata) this.#countLookup(call)
    return proceed()
  }

  #create(call: StrictCall, proceed: Proceed): Result {
    if ((call.request as CreateTopicsRequest).validateOnly) return proceed()
    return mapResponse(proceed(), (response: CreateTopicsResponse) => {
      for (const { name, errorCode, numPartitions } of response.topics) {
        const count = call.metadata.topicsByName.get(name)?.partitions.size ?? numPartitions
        if (!errorCode && count > 1)
          this.#topics.set(name, { first: 0, creator: call.context.peer })
      }
      return response
    })
  }

  #grow(call: StrictCall, proceed: Proceed): Result {
    const { topics, validateOnly } = call.request as CreatePartitionsRequest
    if (validateOnly) return proceed()
    const added = new Map<string, NewPartitions>()
    for (const { name, count } of topics) {
      const first = call.metadata.topicsByName.get(name)?.partitions.size ?? count
      if (count - first > 1) added.set(name, { first, creator: call.context.peer })
    }
    return mapResponse(proceed(), (response: CreatePartitionsResponse) => {
      for (const { name, errorCode } of response.results) {
        if (!errorCode && added.has(name)) this.#topics.set(name, added.get(name)!)
      }
      return response
    })
  }

  /** Ends the state at the lookup after the creator's own: a client that waits for the leaders succeeds on Kafka. */
  #countLookup(call: StrictCall): void {
    for (const topic of (call.request as MetadataRequest).topics ?? []) {
      const name = topicNameOf(call, topic)
      const state = this.#topics.get(name)
      if (state?.isConfirmed) this.#topics.take(name)
      else if (state?.creator === call.context.peer) state.isConfirmed = true
    }
  }

  /**
   * Fails the first ListOffsets, and one that immediately follows it. librdkafka requests both watermarks
   * together, and only sometimes reports the error if just one fails.
   */
  #inListOffsets({ request, context: { peer } }: StrictCall): ReadonlySet<string> {
    const keys = new Set<string>()
    for (const { name, partitions } of (request as ListOffsetsRequest).topics) {
      if (this.#topics.take(name)?.first === 0) this.#failedListOffsets.set(name, peer)
      else if (this.#failedListOffsets.take(name) !== peer) continue
      for (const { partitionIndex } of partitions) keys.add(partitionKey(name, partitionIndex))
    }
    return keys
  }

  #inProduce(call: StrictCall): ReadonlySet<string> {
    const { acks, topicData } = call.request as ProduceRequest
    const keys = new Set<string>()
    for (const topic of topicData) {
      const name = topicNameOf(call, topic)
      const state = this.#topics.get(name)
      for (const { index, records } of topic.partitionData) {
        const isNew = state !== undefined && index >= state.first
        if (isNew) this.#topics.take(name)
        // Without acknowledgements, a producer cannot retry.
        const isFirst = isNew && acks !== 0
        const key = partitionKey(name, index)
        if (this.#rejects(key, records, isFirst)) keys.add(key)
      }
    }
    return keys
  }

  /** Also rejects the batches behind a rejected one. An empty log would accept them, and then never the retry. */
  #rejects(partition: string, batch: Buffer | null, isFirst: boolean): boolean {
    if (batch === null || batch.length < HEADER_SIZE) return isFirst
    if (magic(batch, 0) !== MAGIC_V2 || !hasProducerId(batch, 0)) return isFirst
    const key = `${partition} ${producerId(batch, 0)} ${producerEpoch(batch, 0)}`
    const sequence = baseSequence(batch, 0)
    if (isFirst) this.#rejected.set(key, sequence)
    if (isFirst || sequence > (this.#rejected.get(key) ?? sequence)) return true
    this.#rejected.take(key)
    return false
  }
}

function failPartitions(call: StrictCall, proceed: Proceed, keys: ReadonlySet<string>): Result {
  if (keys.size === 0) return proceed()
  const { handler, context, request, metadata } = call
  const reader = new EntityReader((id) => metadata.topicsById.get(id)?.name, context.apiVersion)
  const { selectedPart, rest } = new MessageSplitter(reader, {
    partition: (index, topic = '') => {
      const fails = keys.has(partitionKey(topic, Number(index)))
      if (fails) call.explain(CAUSE, topic)
      return fails
    },
  }).split(handler.request, request)
  const refused = refuse(call, ErrorCode.NOT_LEADER_OR_FOLLOWER, CAUSE, selectedPart)
  if (rest === undefined) return refused
  return mapResponse(proceed(rest), (real) =>
    mergeMessages(handler.response, reader, real, refused),
  )
}
