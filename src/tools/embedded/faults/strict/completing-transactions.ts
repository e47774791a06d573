import { partitionKey } from '../../../../broker/fetch/fetch-session.ts'
import type { Clock } from '../../../../env/time/clock.ts'
import type { Peer } from '../../../../network/handler.ts'
import type { Proceed } from '../../../../network/interceptor.ts'
import { ApiKey } from '../../../../protocol/api-keys.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import type { EndTxnResponse } from '../../../../protocol/schema/end-txn.ts'
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../../protocol/schema/list-offsets.ts'
import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from '../../../../protocol/schema/offset-fetch.ts'
import type { ProduceResponse } from '../../../../protocol/schema/produce.ts'
import type {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '../../../../protocol/schema/txn-offset-commit.ts'
import { ExpiringStates } from './lifetimes.ts'
import {
  mapResponse,
  type Result,
  refuse,
  type StrictCall,
  type TransientState,
  topicNameOf,
} from './strict-call.ts'

const CAUSE = 'the previous transaction was still completing'
/** The default of `transaction.max.timeout.ms`. */
const OPEN_EXPIRY_MS = 900_000
/** The last version of OffsetFetch for a single group. */
const OFFSET_FETCH_VERSION = 7
const READ_COMMITTED = 1
const LATEST_TIMESTAMP = -1n
const UNSTABLE_OFFSET = {
  committedOffset: -1n,
  committedLeaderEpoch: -1,
  metadata: '',
  errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT,
}

type TopicOffsets = OffsetFetchResponse['topics'][number]

/** The values that readers see until a transaction's markers are written. */
interface Transaction {
  /** The offset of its first record, by partition. */
  readonly stableOffsets: Map<string, number>
  /** The previous committed offsets, by {@link offsetKey}. */
  readonly groupOffsets: Map<string, TopicOffsets['partitions'][number]>
}

interface EndedTransaction extends Transaction {
  /** The number of the newest connection at the time. */
  readonly lastPeer: number
}

/**
 * Shows a transaction as incomplete to the first request that depends on it. Apache Kafka responds to EndTxn
 * before it writes the markers.
 */
export class CompletingTransactions implements TransientState {
  readonly #open: ExpiringStates<Transaction>
  readonly #ended: ExpiringStates<EndedTransaction>
  readonly #peers = new WeakMap<Peer, number>()
  #lastPeer = 0

  constructor(clock: Clock) {
    this.#open = new ExpiringStates(clock, OPEN_EXPIRY_MS)
    this.#ended = new ExpiringStates(clock)
  }

  /** Ends the stale reads, because the test may have seen the results of the transactions in another way. */
  reveal(): void {
    for (const [, { stableOffsets, groupOffsets }] of this.#ended.entries()) {
      stableOffsets.clear()
      groupOffsets.clear()
    }
  }

  intercept(call: StrictCall, proceed: Proceed): Result {
    const { apiKey, peer } = call.context
    this.#peers.getOrInsertComputed(peer, () => ++this.#lastPeer)
    switch (apiKey) {
      case ApiKey.ListOffsets:
        return mapResponse(proceed(), (real: ListOffsetsResponse) => this.#listOffsets(call, real))
      case ApiKey.OffsetFetch:
        return mapResponse(proceed(), (real: OffsetFetchResponse) => this.#fetchOffsets(call, real))
      case ApiKey.DescribeTransactions:
      case ApiKey.ListTransactions:
        for (const [id] of this.#ended.entries()) this.#ended.take(id)
        return proceed()
      case ApiKey.Fetch:
      case ApiKey.ShareFetch:
      case ApiKey.OffsetCommit:
      case ApiKey.OffsetDelete:
      case ApiKey.DeleteGroups:
      case ApiKey.DeleteRecords:
        return mapResponse(proceed(), (response) => {
          this.reveal()
          return response
        })
      default:
        return this.#fromProducer(call, proceed)
    }
  }

  #fromProducer(call: StrictCall, proceed: Proceed): Result {
    const request = call.request as Readonly<Record<string, string | null | undefined>>
    const id = request.transactionalId ?? request.v3AndBelowTransactionalId
    if (!id) return proceed()
    const { apiKey } = call.context
    const isCompleting = this.#ended.take(id) !== undefined
    if (apiKey === ApiKey.Produce) return this.#produce(call, proceed, id)
    if (apiKey === ApiKey.TxnOffsetCommit) return this.#commitOffsets(call, proceed, id)
    if (apiKey === ApiKey.EndTxn) return this.#end(proceed, id)
    if (apiKey === ApiKey.InitProducerId) this.#open.take(id)
    return isCompleting ? refuse(call, ErrorCode.CONCURRENT_TRANSACTIONS, CAUSE) : proceed()
  }

  #transaction(id: string): Transaction {
    const transaction = this.#open.get(id) ?? { stableOffsets: new Map(), groupOffsets: new Map() }
    this.#open.set(id, transaction)
    return transaction
  }

  #produce(call: StrictCall, proceed: Proceed, id: string): Result {
    return mapResponse(proceed(), (response: ProduceResponse) => {
      const { stableOffsets } = this.#transaction(id)
      for (const topic of response.responses) {
        for (const { index, errorCode, baseOffset } of topic.partitionResponses) {
          const key = partitionKey(topicNameOf(call, topic), index)
          if (!errorCode && !stableOffsets.has(key)) stableOffsets.set(key, baseOffset)
        }
      }
      return response
    })
  }

  #commitOffsets(call: StrictCall, proceed: Proceed, id: string): Result {
    const { groupId } = call.request as TxnOffsetCommitRequest
    return mapResponse(proceed(), async (response: TxnOffsetCommitResponse) => {
      const topics = response.topics.map((topic) => ({
        name: topicNameOf(call, topic),
        partitionIndexes: topic.partitions.flatMap((each) =>
          each.errorCode ? [] : each.partitionIndex,
        ),
      }))
      const previous = await call.broker.client.send(
        OffsetFetchRequest,
        OffsetFetchResponse,
        OFFSET_FETCH_VERSION,
        { groupId, topics },
      )
      const { groupOffsets } = this.#transaction(id)
      for (const { name, partitions } of previous.topics) {
        for (const each of partitions)
          groupOffsets.set(offsetKey(groupId, name, each.partitionIndex), each)
      }
      return response
    })
  }

  #end(proceed: Proceed, id: string): Result {
    return mapResponse(proceed(), (response: EndTxnResponse) => {
      const transaction = response.errorCode ? undefined : this.#open.take(id)
      if (transaction) this.#ended.set(id, { ...transaction, lastPeer: this.#lastPeer })
      return response
    })
  }

  /**
   * Returns a function that finds a stale value, and completes its transaction. A connection that is newer
   * than the transaction's end gets none, because connecting usually takes longer than writing the markers.
   */
  #staleReader<T>(
    call: StrictCall,
    valuesOf: (transaction: Transaction) => ReadonlyMap<string, T>,
  ) {
    const values = new Map<string, { id: string; value: T; lastPeer: number }>()
    for (const [id, ended] of this.#ended.entries()) {
      for (const [key, value] of valuesOf(ended)) {
        // Of two transactions for one key, only the later one is still completing.
        const earlier = values.get(key)
        if (earlier) this.#ended.take(earlier.id)
        values.set(key, { id, value, lastPeer: ended.lastPeer })
      }
    }
    return (key: string, topic?: string): T | undefined => {
      const found = values.get(key)
      if (found === undefined) return undefined
      this.#ended.take(found.id)
      if (this.#peers.get(call.context.peer)! > found.lastPeer) return undefined
      call.explain(CAUSE, topic)
      return found.value
    }
  }

  #listOffsets(call: StrictCall, response: ListOffsetsResponse): ListOffsetsResponse {
    const { isolationLevel, topics } = call.request as ListOffsetsRequest
    const isLatest = topics.every(({ partitions }) =>
      partitions.every((each) => each.timestamp === LATEST_TIMESTAMP),
    )
    // The high watermark includes the markers.
    if (isolationLevel !== READ_COMMITTED && isLatest) this.reveal()
    if (isolationLevel !== READ_COMMITTED || !isLatest) return response
    const read = this.#staleReader(call, (each) => each.stableOffsets)
    return {
      ...response,
      topics: response.topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map((each) => {
          const stale = each.errorCode
            ? undefined
            : read(partitionKey(name, each.partitionIndex), name)
          return stale === undefined ? each : { ...each, offset: Math.min(each.offset, stale) }
        }),
      })),
    }
  }

  #fetchOffsets(call: StrictCall, response: OffsetFetchResponse): object {
    const request = call.request as OffsetFetchRequest
    const read = this.#staleReader(call, (each) => each.groupOffsets)
    const staleTopics = (groupId: string, topics: readonly TopicOffsets[] = []) =>
      topics.map((topic) => ({
        ...topic,
        partitions: topic.partitions.map((each) => {
          const key = offsetKey(groupId, topicNameOf(call, topic), each.partitionIndex)
          const stale = each.errorCode ? undefined : read(key)
          return stale && request.requireStable ? { ...each, ...UNSTABLE_OFFSET } : (stale ?? each)
        }),
      }))
    if (call.context.apiVersion <= OFFSET_FETCH_VERSION) {
      return { ...response, topics: staleTopics(request.groupId, response.topics) }
    }
    const groups = response.groups.map((each) => ({
      ...each,
      topics: staleTopics(each.groupId, each.topics),
    }))
    return { ...response, groups }
  }
}

const offsetKey = (groupId: string, topic: string, partition: number): string =>
  `${partitionKey(topic, partition)} ${groupId}`
