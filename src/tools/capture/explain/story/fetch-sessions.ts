import { ZERO_UUID } from '../../../../protocol/codec/index.ts'
import { FetchRequest, FetchResponse } from '../../../../protocol/schema/fetch.ts'
import type { Exchange } from '../../exchange.ts'
import { readExchange } from './reading.ts'

/** A fetched partition, with the offsets that its leader last reported. */
export interface KnownPartition {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly fetchOffset: number
  /** This field and the next two are undefined until the leader reports them. */
  readonly highWatermark?: number
  readonly lastStableOffset?: number
  readonly logStartOffset?: number
}

type Partitions = ReadonlyMap<string, KnownPartition>

/** Looks up the current partitions of a fetch session in its broker; undefined if unavailable. */
export type KnownSession = (
  broker: number | undefined,
  sessionId: number,
) => readonly KnownPartition[] | undefined

/** The session epochs for a sessionless fetch and for a new session (KIP-227). */
const SESSIONLESS = -1
const NEW_SESSION = 0
/** Maximum number of exchanges searched backwards for the start of a session. */
const MAX_STEPS = 2000

/**
 * Reconstructs the partitions of each Fetch. Incremental requests and responses (KIP-227) contain only
 * changes, so the rest comes from earlier exchanges.
 */
export class FetchSessions {
  readonly #after = new WeakMap<Exchange, { isFinal: boolean; partitions: Partitions }>()

  /**
   * @param all all retained exchanges, oldest first
   * @param known the broker's state, for sessions that started before recording
   * @returns the partitions after the response; undefined if the start of the session was not captured
   */
  of(
    exchange: Exchange,
    all: readonly Exchange[],
    known: KnownSession = () => undefined,
  ): readonly KnownPartition[] | undefined {
    const partitions = this.#partitions(exchange, all, known)
    return partitions && [...partitions.values()]
  }

  #partitions(
    exchange: Exchange,
    all: readonly Exchange[],
    knownSession: KnownSession,
  ): Partitions | undefined {
    const steps: Exchange[] = []
    let partitions: Partitions | undefined
    for (const each of sessionHistory(exchange, all)) {
      const known = this.#after.get(each)
      if (known?.isFinal) {
        partitions = known.partitions
        break
      }
      steps.push(each)
      if (!isIncremental(each)) {
        partitions = new Map()
        break
      }
      if (steps.length > MAX_STEPS) break
    }
    partitions ??= partitionsFromBroker(exchange, knownSession)
    if (partitions === undefined) return undefined
    for (const each of steps.reverse()) {
      partitions = applyExchange(each, partitions)
      this.#after.set(each, { isFinal: each.outcome !== 'waiting', partitions })
    }
    return partitions
  }
}

function partitionsFromBroker(exchange: Exchange, known: KnownSession): Partitions | undefined {
  const partitions = known(exchange.connection.broker, read(exchange).request.sessionId)
  return (
    partitions &&
    new Map(partitions.map((each) => [keyOf(each.topic, each.topicId, each.partition), each]))
  )
}

/** Yields the exchange and the earlier ones in its session, newest first, until one is missing. */
function* sessionHistory(exchange: Exchange, all: readonly Exchange[]): Generator<Exchange> {
  yield exchange
  const id = read(exchange).request.sessionId
  let epoch = read(exchange).request.sessionEpoch
  for (let i = all.lastIndexOf(exchange) - 1; i >= 0; i--) {
    const each = all[i]!
    if (each.api !== 'Fetch' || each.connection.id !== exchange.connection.id) continue
    const { request, response } = read(each)
    if (request.sessionId !== id && response?.sessionId !== id) continue
    if (each.outcome === 'unknown') return
    if (request.sessionEpoch < epoch - 1 && !lacksOnlyRoutine(each, exchange)) return
    epoch = request.sessionEpoch
    yield each
  }
}

/** Whether the requests that are missing between two fetches left their session unchanged. */
const lacksOnlyRoutine = ({ connection, errors }: Exchange, later: Exchange): boolean =>
  connection === later.connection && connection.missing === 'routine' && errors.length === 0

const read = (exchange: Exchange) => readExchange(FetchRequest, FetchResponse, exchange)

function isIncremental(exchange: Exchange): boolean {
  const { sessionEpoch } = read(exchange).request
  return sessionEpoch !== SESSIONLESS && sessionEpoch !== NEW_SESSION
}

function applyExchange(exchange: Exchange, before: Partitions): Partitions {
  const { request, response } = read(exchange)
  const { topics, forgottenTopicsData: forgotten } = request
  if (topics.length + forgotten.length + (response?.responses.length ?? 0) === 0) return before
  if (response?.errorCode) return before
  const after = new Map(before)
  for (const { topic, topicId, partitions } of forgotten) {
    for (const partition of partitions) after.delete(keyOf(topic, topicId, partition))
  }
  for (const { topic, topicId, partitions } of topics) {
    for (const { partition, fetchOffset } of partitions) {
      const key = keyOf(topic, topicId, partition)
      after.set(key, { ...after.get(key), topic, topicId, partition, fetchOffset })
    }
  }
  for (const { topic, topicId, partitions } of response?.responses ?? []) {
    for (const { partitionIndex, errorCode, ...offsets } of partitions) {
      const key = keyOf(topic, topicId, partitionIndex)
      const known = after.get(key)
      if (known === undefined || errorCode !== 0) continue
      const { highWatermark, lastStableOffset, logStartOffset } = offsets
      after.set(key, { ...known, highWatermark, lastStableOffset, logStartOffset })
    }
  }
  return after
}

const keyOf = (topic: string, topicId: string, partition: number): string =>
  `${topicId === ZERO_UUID ? topic : topicId}/${partition}`
