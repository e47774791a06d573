import { createHash } from '../../../env/crypto.ts'
import { CLOSE_CONNECTION, type HandlerResponse, PooledResponse } from '../../../network/handler.ts'
import type { Exchange } from '../../../network/interceptor.ts'
import { apiName } from '../../../protocol/api-keys.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import {
  batchesOf,
  hasProducerId,
  isControl,
  isTransactional,
  type LogRecord,
  producerId,
  recordsOf,
} from '../../../protocol/records/index.ts'
import type { EndTxnRequest } from '../../../protocol/schema/end-txn.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import type { ListOffsetsRequest } from '../../../protocol/schema/list-offsets.ts'
import type { MetadataRequest } from '../../../protocol/schema/metadata.ts'
import type { OffsetCommitRequest } from '../../../protocol/schema/offset-commit.ts'
import type { ProduceRequest } from '../../../protocol/schema/produce.ts'
import type { ShareAcknowledgeRequest } from '../../../protocol/schema/share-acknowledge.ts'
import { counted, listed } from '../../../util/format.ts'
import { errorsIn } from '../../cluster-client/response-errors.ts'
import type { TopicNames } from '../../embedded/faults/entities.ts'
import { isSetup, type StepApi } from '../planning/plan.ts'
import { CommitTimer } from './commit-timer.ts'

/** Limits on what one trial retains. Beyond them, requests are still counted and disturbed. */
const MAX_STEPS = 10_000
const MAX_WRITTEN_RECORDS = 100_000
const MAX_BATCH_BYTES = 64 * 1024 * 1024

const EARLIEST_TIMESTAMP = -2

/** A client setting or behaviour that the requests reveal. */
export type ClientBehaviour =
  'plain-producer' | 'no-acks' | 'read-uncommitted' | 'earliest' | 'transactions' | 'rewinds'

/** A request that can be disturbed. */
export interface Step {
  readonly api: StepApi
  readonly atMs: number
  /** The numbers of its first and last record or request, by topic. The empty topic counts all. */
  readonly numbers: ReadonlyMap<string, readonly [first: number, last: number]>
  readonly text: string
  /** Hashes of the non-transactional records that it writes, or the offsets that it commits. */
  readonly effects: readonly (readonly [key: string, value: string])[]
  /** Undefined while it is in flight; empty if it succeeded. */
  problem?: string
  respondedMs?: number
  /** For an applied OffsetCommit, the time at which the newest record that it covers was delivered. */
  deliveredMs?: number
}

/** The first record that the service received from a topic. */
export interface Sample extends Pick<LogRecord, 'offset' | 'key' | 'value' | 'headers'> {
  readonly partition: number
}

/** One partition's share of a step. */
interface Part {
  readonly topic: string
  readonly count: number
  readonly text: string
  readonly effects?: Step['effects']
  readonly onReceived?: () => void
}

/** Records the steps of the disturbed clients in one trial. */
export class Traffic {
  /** The requests that move records or offsets. */
  readonly steps: Step[] = []
  readonly setupSteps: Step[] = []
  readonly behaviours = new Set<ClientBehaviour>()
  readonly groups = new Set<string>()
  /** The topics that the clients wrote to. */
  readonly outputs = new Set<string>()
  /** The offset after the last record that the running service has received, by `topic/partition`. */
  readonly receivedEnds = new Map<string, number>()
  /** The APIs and records whose latest request failed. */
  readonly unretried = new Set<string>()
  readonly samples = new Map<string, Sample>()
  /** The partitions that delivered records, by topic. */
  readonly inputs = new Map<string, Set<number>>()
  /** The latest fetch offsets, by topic and partition. */
  readonly positions = new Map<string, Map<number, number>>()
  /** The first fetch offsets, by `topic/partition`. */
  readonly starts = new Map<string, number>()
  /** The topics whose earliest offset a client has looked up. */
  readonly earliestTopics = new Set<string>()
  /** The number of records that were written again with the same key and value, by topic. */
  readonly duplicates = new Map<string, number>()
  /** The number of records that a client fetched again, by topic. */
  readonly redelivered = new Map<string, number>()
  /** The number of records or requests, by API. */
  readonly totals = new Map<StepApi, number>()
  readonly commitTimer: CommitTimer
  /** The first offset and the time of each delivery, by `topic/partition`. */
  readonly #deliveries = new Map<string, { offset: number; atMs: number }[]>()
  readonly #parts = new WeakMap<Step, readonly Part[]>()
  readonly #counts = new Map<string, number>()
  readonly #effects = new Map<string, string>()
  /** The offsets of the open transaction, and those that are committed. */
  #pendingOffsets: Step['effects'] = []
  readonly #offsets = new Map<string, number>()
  readonly #deliveredEnds = new Map<string, number>()
  private readonly topicNames: TopicNames
  private readonly nowMs: () => number

  constructor(topicNames: TopicNames, nowMs: () => number) {
    this.topicNames = topicNames
    this.nowMs = nowMs
    this.commitTimer = new CommitTimer(nowMs)
  }

  /** Numbers the following steps from 1 again. */
  restartNumbers(): void {
    this.#counts.clear()
  }

  /** Forgets the progress that a restart of the service discards. */
  forgetPositions(): void {
    this.positions.clear()
    this.receivedEnds.clear()
  }

  /** Forgets the records and offsets of a test that has ended. The numbering continues. */
  forgetRecords(): void {
    this.forgetPositions()
    for (const each of [
      this.#effects,
      this.#offsets,
      this.#deliveredEnds,
      this.#deliveries,
      this.duplicates,
      this.redelivered,
      this.unretried,
      this.outputs,
      this.starts,
    ])
      each.clear()
  }

  /** Returns the number of the latest record or request. */
  numberOf(api: StepApi, topic: string): number {
    return this.#counts.get(`${api}/${topic}`) ?? 0
  }

  /** Records a request. A fetch becomes a step only in {@link fetched}. */
  requested(exchange: Exchange): Step | undefined {
    const { context, request } = exchange
    this.commitTimer.observe(exchange)
    const api = apiName(context.apiKey)
    const { groupId, transactionalId } = request as Record<string, unknown>
    if (typeof groupId === 'string') this.groups.add(groupId)
    if (transactionalId) this.behaviours.add('transactions')
    if (api === 'ListOffsets') this.#noteLookups(request as ListOffsetsRequest)
    // Such a request lists only the brokers.
    if (api === 'Metadata' && (request as MetadataRequest).topics?.length === 0) return undefined
    if (isSetup(api)) return this.#add(api, [{ topic: '', count: 1, text: 'request' }])
    switch (api) {
      case 'Produce':
        return this.#add(api, this.#produced(request as ProduceRequest))
      case 'OffsetCommit':
      case 'TxnOffsetCommit':
        return this.#add(api, this.#committed(request as OffsetCommitRequest))
      case 'ShareAcknowledge':
        return this.#add(api, this.#acknowledged(request as ShareAcknowledgeRequest))
      case 'EndTxn': {
        const isCommit = (request as EndTxnRequest).committed
        if (!isCommit) this.#pendingOffsets = []
        return this.#add(api, isCommit ? [{ topic: '', count: 1, text: 'commit' }] : [])
      }
      case 'Fetch':
        this.#notePositions(request as FetchRequest)
        return undefined
      default:
        return undefined
    }
  }

  /** Records the response to a Fetch or ShareFetch request, if it has records. */
  fetched({ context }: Exchange, response: HandlerResponse<unknown>): Step | undefined {
    const message = messageOf(response) as Partial<FetchResponse> | undefined
    const parts = (message?.responses ?? []).flatMap(({ topic: name, topicId, partitions }) => {
      const topic = this.topicOf(name, topicId)
      return partitions.flatMap(({ partitionIndex: partition, records }) => {
        const position = this.positions.get(topic)?.get(partition) ?? 0
        const all = decode(records).filter(({ offset }) => offset >= position)
        return all.length === 0 ? [] : [this.#delivered(context.clientId, topic, partition, all)]
      })
    })
    return this.#add('Fetch', parts)
  }

  /** Records the broker's own response to a step, which the client may never receive. */
  applied(step: Step, response: HandlerResponse<unknown>): void {
    step.problem = problemOf(response)
    if (step.problem !== '') return
    if (step.api === 'OffsetCommit') step.deliveredMs = this.#newestDeliveryMs(step)
    if (step.api === 'TxnOffsetCommit') this.#pendingOffsets = step.effects
    if (step.api === 'OffsetCommit' || step.api === 'EndTxn') {
      for (const [key, offset] of step.api === 'EndTxn' ? this.#pendingOffsets : step.effects)
        this.#offsets.set(key, Number(offset))
    }
    for (const [key, value] of step.effects) {
      if (step.api === 'Produce' && value !== '' && this.#effects.has(key))
        increase(this.duplicates, value, 1)
      if (this.#effects.size < MAX_WRITTEN_RECORDS) this.#effects.set(key, value)
    }
  }

  /** Records the outcome of a step as its client sees it. */
  responded(step: Step, response: HandlerResponse<unknown>): void {
    const problem = problemOf(response)
    // The broker's own errors for other APIs are part of normal operation, such as a rebalance.
    let isFailure = step.api === 'Produce' || response === CLOSE_CONNECTION
    if (step.problem === undefined) {
      step.problem = `not applied, ${problem}`
      isFailure = true
    } else if (step.problem === '' && problem !== '') {
      step.problem = step.api === 'Fetch' ? problem : `applied, ${problem}`
      isFailure ||= step.api !== 'Fetch'
    }
    step.respondedMs = this.nowMs()
    const isReceived = step.problem === ''
    for (const key of [step.api, ...step.effects.map(([each]) => each)]) {
      if (isReceived) this.unretried.delete(key)
      else if (isFailure && this.unretried.size < MAX_WRITTEN_RECORDS) this.unretried.add(key)
    }
    if (isReceived) for (const part of this.#parts.get(step) ?? []) part.onReceived?.()
    this.#parts.delete(step)
  }

  #newestDeliveryMs(commit: Step): number {
    const times = commit.effects.map(([key, committed]) => {
      const deliveries = this.#deliveries.get(key.split('/', 2).join('/'))
      return deliveries?.findLast(({ offset }) => offset < Number(committed))?.atMs ?? 0
    })
    return Math.max(...times)
  }

  #delivered(clientId: string | null, topic: string, partition: number, all: LogRecord[]): Part {
    const { offset, key, value, headers } = all[0]!
    if (!this.samples.has(topic)) {
      const copied = headers.map((each) => ({ ...each, value: copy(each.value) }))
      this.samples.set(topic, {
        partition,
        offset,
        key: copy(key),
        value: copy(value),
        headers: copied,
      })
    }
    this.inputs.getOrInsertComputed(topic, () => new Set()).add(partition)
    const place = `${topic}/${partition}/${clientId}`
    const last = all.at(-1)!.offset
    const onReceived = (): void => {
      const committed = [...this.groups].map(
        (id) => this.#offsets.get(`${topic}/${partition}/${id}`) ?? 0,
      )
      if (committed.length > 0 && offset < Math.min(...committed)) this.behaviours.add('rewinds')
      const known = this.#deliveredEnds.get(place) ?? 0
      increase(this.redelivered, topic, all.filter((each) => each.offset < known).length)
      this.#deliveredEnds.set(place, Math.max(known, last + 1))
      this.receivedEnds.set(`${topic}/${partition}`, last + 1)
      const deliveries = this.#deliveries.getOrInsert(`${topic}/${partition}`, [])
      if (this.steps.length < MAX_STEPS) deliveries.push({ offset, atMs: this.nowMs() })
    }
    const offsets = last === offset ? `offset ${offset}` : `offsets ${offset}-${last}`
    return { topic, count: all.length, text: `${topic}-${partition} ${offsets}`, onReceived }
  }

  #produced({ topicData, acks }: ProduceRequest): readonly Part[] {
    if (acks === 0) this.behaviours.add('no-acks')
    return topicData.flatMap(({ name, topicId, partitionData }) => {
      const topic = this.topicOf(name, topicId)
      return partitionData.flatMap(({ index, records }) => {
        const all = decode(records)
        if (all.length === 0) return []
        this.outputs.add(topic)
        if (!hasProducerId(records!, 0)) this.behaviours.add('plain-producer')
        // The broker discards an idempotent retry, and an aborted record is no duplicate.
        const duplicateIn = this.#isRetry(records!, all[0]!) ? '' : topic
        const effects = isTransactional(records!, 0)
          ? []
          : all.map((each) => [hashOf(topic, each), duplicateIn] as const)
        const text = `${counted(all.length, 'record')} to ${topic}-${index}`
        return [{ topic, count: all.length, text, effects }]
      })
    })
  }

  #isRetry(batch: Buffer, first: LogRecord): boolean {
    if (!hasProducerId(batch, 0)) return false
    const key = `${producerId(batch, 0)}/${first.sequence}/${hashOf('', first)}`
    const isKnown = this.#effects.has(key)
    if (this.#effects.size < MAX_WRITTEN_RECORDS) this.#effects.set(key, '')
    return isKnown
  }

  /** Omits periodic commits that change nothing, whose number depends on timing. */
  #committed({ groupId, topics }: OffsetCommitRequest): readonly Part[] {
    return topics.flatMap(({ name, topicId, partitions }) => {
      const topic = this.topicOf(name, topicId)
      return partitions.flatMap(({ partitionIndex: index, committedOffset: offset }) => {
        const effect = [`${topic}/${index}/${groupId}`, `${offset}`] as const
        if (!this.inputs.get(topic)?.has(index)) return []
        if ((this.#effects.get(effect[0]) ?? '0') === effect[1]) return []
        return [{ topic, count: 1, text: `${topic}-${index} at ${offset}`, effects: [effect] }]
      })
    })
  }

  #acknowledged({ topics }: ShareAcknowledgeRequest): readonly Part[] {
    return topics.map(({ topicId }) => {
      const topic = this.topicOf('', topicId)
      return { topic, count: 1, text: topic }
    })
  }

  #noteLookups({ topics }: ListOffsetsRequest): void {
    for (const { name, partitions } of topics) {
      if (!partitions.some(({ timestamp }) => Number(timestamp) === EARLIEST_TIMESTAMP)) continue
      this.behaviours.add('earliest')
      this.earliestTopics.add(name)
    }
  }

  #notePositions({ topics, isolationLevel }: FetchRequest): void {
    if (isolationLevel === 0) this.behaviours.add('read-uncommitted')
    for (const { topic: name, topicId, partitions } of topics) {
      const topic = this.topicOf(name, topicId)
      const positions = this.positions.getOrInsertComputed(topic, () => new Map())
      for (const { partition, fetchOffset } of partitions) {
        positions.set(partition, fetchOffset)
        const place = `${topic}/${partition}`
        this.starts.getOrInsert(place, fetchOffset)
      }
    }
  }

  #add(api: StepApi, parts: readonly Part[]): Step | undefined {
    if (parts.length === 0) return undefined
    if (api === 'OffsetCommit') this.commitTimer.noteCommit()
    const numbers = new Map<string, readonly [number, number]>()
    for (const topic of new Set(['', ...parts.map((part) => part.topic)])) {
      const own = parts.filter((part) => topic === '' || part.topic === topic)
      const countsRecords = api === 'Produce' || api === 'Fetch'
      const count = countsRecords ? own.reduce((sum, part) => sum + part.count, 0) : 1
      const last = increase(this.#counts, `${api}/${topic}`, count)
      numbers.set(topic, [last - count + 1, last])
      if (topic === '') increase(this.totals, api, count)
    }
    const text = `${api} ${listed(parts.map((part) => part.text))}`
    const effects = parts.flatMap((part) => part.effects ?? [])
    const step: Step = { api, atMs: this.nowMs(), numbers, text, effects }
    const steps = isSetup(api) ? this.setupSteps : this.steps
    if (steps.length < MAX_STEPS) steps.push(step)
    this.#parts.set(step, parts)
    return step
  }

  topicOf(name: string | undefined, id: string | undefined): string {
    return name || (this.topicNames(id ?? '') ?? '')
  }
}

/** Returns the errors in a response, or an empty string. */
export const problemOf = (response: HandlerResponse<unknown>): string =>
  response === CLOSE_CONNECTION ? 'connection closed' : errorsOf(response).join(', ')

/** Returns the names of a response's errors. */
export const errorsOf = (response: HandlerResponse<unknown>): readonly string[] =>
  errorsIn(messageOf(response))

export function messageOf(response: HandlerResponse<unknown>): unknown {
  if (typeof response === 'symbol') return undefined
  return response instanceof PooledResponse ? response.message : response
}

function increase<K>(counts: Map<K, number>, key: K, by: number): number {
  const count = (counts.get(key) ?? 0) + by
  if (count > 0) counts.set(key, count)
  return count
}

const copy = <T extends Buffer | null>(bytes: T): T => (bytes && Buffer.from(bytes)) as T

export const hashOf = (topic: string, { key, value }: Pick<LogRecord, 'key' | 'value'>): string =>
  createHash('sha256')
    .update(`${topic}/${key?.length}/${value?.length}/`)
    .update(key ?? '')
    .update(value ?? '')
    .digest('base64')

/** Returns the data records, or none if a batch is invalid. The broker reports that to the client. */
function decode(records: Buffer | readonly Buffer[] | null): LogRecord[] {
  const bytes = Buffer.isBuffer(records) ? records : Buffer.concat(records ?? [])
  try {
    return [...batchesOf(bytes)].flatMap((at) =>
      isControl(bytes, at) ? [] : [...recordsOf(bytes, at, MAX_BATCH_BYTES)],
    )
  } catch (error) {
    if (error instanceof KafkaError) return []
    throw error
  }
}
