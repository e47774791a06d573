import { ErrorCode, errorName } from '../../../../protocol/errors.ts'
import { FetchRequest, FetchResponse } from '../../../../protocol/schema/fetch.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, formatDuration, listed } from '../../../../util/format.ts'
import type { KnownPartition } from './fetch-sessions.ts'
import { countRecords, type RecordCounts } from './record-counts.ts'
import {
  type DecodedExchange,
  describeErrors,
  type Summary,
  summarizer,
  type Tone,
  topicOf,
} from './sentence.ts'

const READ_COMMITTED = 1
/** Maximum number of partitions explained individually. */
const MAX_EXPLAINED = 10

type DecodedFetch = DecodedExchange<FetchRequest, FetchResponse>
type PartitionResponse = FetchResponse['responses'][number]['partitions'][number]

/** The result for one partition. */
interface Outcome {
  /** Omits the partition name so that identical results can be grouped. */
  readonly result: string
  readonly tone: Tone
  readonly cause?: string
  readonly records: number
}

export const fetchSummarizer = summarizer(FetchRequest, FetchResponse, (decoded): Summary => {
  const { request, response, exchange, background } = decoded
  const ofSession = response?.errorCode ? undefined : background.sessionPartitions?.(exchange)
  const partitions = ofSession ?? partitionsIn(request)
  const action = describeAction(decoded, withRecordsFirst(partitions, response))
  if (response === undefined) return { action, ...waiting(decoded) }
  if (response.errorCode !== ErrorCode.NONE) {
    return { action, causes: describeErrors([errorName(response.errorCode)]) }
  }
  if (partitions.length === 0) return { action, ...describeEmptyRequest(decoded) }
  const responses = new Map(
    response.responses.flatMap(({ topic, topicId, partitions }) =>
      partitions.map((each) => [keyOf(topic, topicId, each.partitionIndex), each] as const),
    ),
  )
  const outcomes = partitions.map((each) => {
    const partitionResponse = responses.get(keyOf(each.topic, each.topicId, each.partition))
    return { name: nameOf(decoded, each), ...outcomeOf(decoded, each, partitionResponse) }
  })
  return { action, ...combineOutcomes(outcomes), causes: causesOf(outcomes, decoded) }
})

const keyOf = (topic: string, topicId: string, partition: number): string =>
  `${topic}/${topicId}/${partition}`

/** A summary names only the first partitions. */
function withRecordsFirst(
  partitions: readonly KnownPartition[],
  response: FetchResponse | undefined,
): readonly KnownPartition[] {
  const filled = new Set<string>()
  for (const { topic, topicId, partitions: results } of response?.responses ?? []) {
    for (const { partitionIndex, records } of results) {
      if (records?.length) filled.add(keyOf(topic, topicId, partitionIndex))
    }
  }
  const rank = ({ topic, topicId, partition }: KnownPartition): number =>
    filled.has(keyOf(topic, topicId, partition)) ? 0 : 1
  return partitions.toSorted((a, b) => rank(a) - rank(b))
}

const partitionsIn = ({ topics }: FetchRequest): KnownPartition[] =>
  topics.flatMap(({ topic, topicId, partitions }) =>
    partitions.map(({ partition, fetchOffset }) => ({ topic, topicId, partition, fetchOffset })),
  )

const nameOf = (
  { background }: DecodedFetch,
  { topic, topicId, partition }: KnownPartition,
): string => partitionName({ topic: topicOf(background, topic, topicId), partition })

function describeAction(decoded: DecodedFetch, partitions: readonly KnownPartition[]): string {
  const { request, response, exchange, background } = decoded
  const isReplica = request.replicaId >= 0 || request.replicaState.replicaId >= 0
  const verb = isReplica ? 'replicates' : 'fetches'
  if (partitions.length > 0) {
    const partitionNames = partitions.map(
      (each) => `${nameOf(decoded, each)} from offset ${each.fetchOffset}`,
    )
    return `${verb} ${listed(partitionNames)}`
  }
  const isSessionUnknown =
    request.sessionEpoch > 0 &&
    (response?.errorCode || background.sessionPartitions?.(exchange) === undefined)
  return isSessionUnknown
    ? `${verb} incrementally in fetch session ${request.sessionId}`
    : `${verb} no partitions`
}

function waiting({ request, exchange }: DecodedFetch): Partial<Summary> {
  if (exchange.outcome !== 'waiting') return {}
  const { maxWaitMs, minBytes } = request
  return {
    result: `no records yet, waiting up to ${formatDuration(maxWaitMs)}`,
    tone: 'waiting',
    causes: [
      `The broker delays the response until it has ${counted(minBytes, 'byte')} of records or ` +
        `${formatDuration(maxWaitMs)} have passed. This long poll saves the client from sending repeated requests.`,
    ],
  }
}

function describeEmptyRequest({
  request,
  response,
  exchange,
  background,
}: DecodedFetch): Partial<Summary> {
  if (exchange.errors.length > 0) return {}
  const count = response!.responses.flatMap(({ partitions }) => partitions).length
  if (
    request.sessionEpoch > 0 &&
    count === 0 &&
    background.sessionPartitions?.(exchange) === undefined
  ) {
    return {
      result: 'no new records',
      tone: 'quiet',
      causes: [
        'Incremental fetch requests and responses contain only changes. Earlier requests of this session ' +
          'were not captured, so its partitions are unknown.',
      ],
    }
  }
  if (count > 0) return { result: `a response for ${counted(count, 'partition')}`, tone: 'good' }
  return { result: 'empty response', tone: 'quiet' }
}

function outcomeOf(
  { request, exchange }: DecodedFetch,
  requested: KnownPartition,
  partitionResponse: PartitionResponse | undefined,
): Outcome {
  if (partitionResponse !== undefined && partitionResponse.errorCode !== ErrorCode.NONE) {
    return failed(errorName(partitionResponse.errorCode), requested)
  }
  const counts = countRecords(
    partitionResponse?.records ?? null,
    partitionResponse?.abortedTransactions ?? [],
    exchange.response?.bytes.length === exchange.response?.length,
  )
  if (counts.all > 0) return received(counts)
  const { highWatermark = -1, lastStableOffset = -1 } = partitionResponse ?? requested
  const { fetchOffset } = requested
  if (partitionResponse !== undefined && partitionResponse.preferredReadReplica >= 0) {
    const cause = `Broker ${partitionResponse.preferredReadReplica} is the preferred read replica for this client (\`client.rack\`).`
    return {
      result: `redirected to broker ${partitionResponse.preferredReadReplica}`,
      tone: 'quiet',
      cause,
      records: 0,
    }
  }
  if (highWatermark < 0) return { result: 'no new records', tone: 'quiet', records: 0 }
  const hasOpenTransaction =
    request.isolationLevel === READ_COMMITTED && lastStableOffset < highWatermark
  if (hasOpenTransaction && fetchOffset >= lastStableOffset && fetchOffset < highWatermark) {
    return blockedByTransaction(lastStableOffset, highWatermark)
  }
  if (fetchOffset >= highWatermark) return caughtUp(highWatermark, exchange.durationMs)
  return {
    result: `no records in this response, although the high watermark is ${highWatermark}`,
    tone: 'quiet',
    records: 0,
  }
}

const caughtUp = (end: number, durationMs = 0): Outcome => ({
  result: `no new records, the high watermark is ${end}`,
  tone: 'quiet',
  cause:
    `Offset ${end} is the end of the readable log: the consumer has caught up, and the broker waited ` +
    `${formatDuration(durationMs)} for more records.`,
  records: 0,
})

const blockedByTransaction = (stable: number, end: number): Outcome => ({
  result: `no records, an open transaction holds the last stable offset at ${stable}`,
  tone: 'warn',
  cause:
    `The high watermark is ${end}, but a transaction that started at offset ${stable} is neither committed nor aborted. ` +
    'This consumer uses `isolation.level=read_committed`, so it must wait. The Transactions page shows the ' +
    'producer. If that producer has stopped, the transaction is aborted after `transaction.timeout.ms`.',
  records: 0,
})

function failed(
  error: string,
  { fetchOffset, logStartOffset, highWatermark }: KnownPartition,
): Outcome {
  const [cause] = describeErrors([error])
  const range =
    highWatermark === undefined ? '' : ` Valid offsets are ${logStartOffset} to ${highWatermark}.`
  const isOutside = error === 'OFFSET_OUT_OF_RANGE'
  return {
    result: isOutside ? `offset ${fetchOffset} is out of range (${error})` : error,
    tone: 'bad',
    ...(cause && { cause: isOutside ? cause + range : cause }),
    records: 0,
  }
}

function received({ all, control, aborted }: RecordCounts): Outcome {
  if (control + aborted < all) {
    return {
      result: counted(all - control - aborted, 'record'),
      tone: 'good',
      records: all - control - aborted,
    }
  }
  if (aborted === 0) {
    return {
      result: 'only transaction markers',
      tone: 'quiet',
      cause:
        "A control record marks each transaction's commit or abort. It takes up an offset, " +
        'and consumers skip it.',
      records: 0,
    }
  }
  return {
    result: `only ${counted(aborted, 'record')} from aborted transactions`,
    tone: 'warn',
    cause:
      'The records are in the log, but their transaction was aborted. The consumer discards them because it uses ' +
      '`isolation.level=read_committed`.',
    records: 0,
  }
}

function combineOutcomes(
  outcomes: readonly (Outcome & { name: string })[],
): Pick<Summary, 'result' | 'tone'> {
  const records = outcomes.reduce((sum, each) => sum + each.records, 0)
  const bad = outcomes.find(({ tone }) => tone === 'bad')
  const worst = bad ?? outcomes.find(({ tone }) => tone === 'warn') ?? outcomes[0]!
  if (records > 0 && bad === undefined) return { result: counted(records, 'record'), tone: 'good' }
  if (outcomes.length === 1) return { result: worst.result, tone: worst.tone }
  if (worst.tone === 'quiet') return { result: 'no new records in any partition', tone: 'quiet' }
  return { result: `${worst.name}: ${worst.result}`, tone: worst.tone }
}

function causesOf(
  outcomes: readonly (Outcome & { name: string })[],
  { response }: DecodedFetch,
): string[] {
  const byCause = new Map<string, string[]>()
  // If some partitions returned records, the empty ones need no explanation.
  const hasRecords = outcomes.some(({ records }) => records > 0)
  for (const { name, cause, tone } of outcomes.slice(0, MAX_EXPLAINED)) {
    if (cause !== undefined && !(hasRecords && tone === 'quiet'))
      byCause.getOrInsert(cause, []).push(name)
  }
  const causes = [...byCause].map(([cause, names]) =>
    outcomes.length === 1 ? cause : `${listed(names)}: ${cause}`,
  )
  const { throttleTimeMs } = response!
  if (throttleTimeMs === 0) return causes
  return [
    ...causes,
    `The client exceeded its quota and is throttled for ${formatDuration(throttleTimeMs)}.`,
  ]
}
