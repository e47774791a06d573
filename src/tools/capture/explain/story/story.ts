import type { ReportedReason } from '../../../../network/rejections.ts'
import { ApiKey } from '../../../../protocol/api-keys.ts'
import { apis } from '../../../../protocol/apis.ts'
import { hasVersion } from '../../../../protocol/codec/message.ts'
import { MISTAKES } from '../../../../protocol/mistakes/mistake.ts'
import { listed } from '../../../../util/format.ts'
import type { Exchange } from '../../exchange.ts'
import { isFromBroker } from '../../inter-broker.ts'
import { explainResponse } from '../explain.ts'
import { connectionSummarizers } from './connection.ts'
import { controllerSummarizers } from './controllers.ts'
import { fetchSummarizer } from './fetch.ts'
import { groupSummarizers } from './groups.ts'
import { recordSummarizers } from './produce.ts'
import { readExchange } from './reading.ts'
import type { Background, Summary, Tone } from './sentence.ts'
import { describeErrors, typicalCauses } from './sentence.ts'
import { shareSummarizers } from './share-groups.ts'
import { streamsSummarizer } from './streams-groups.ts'
import { topicSummarizers } from './topics.ts'
import { transactionSummarizers } from './transactions.ts'

/** A plain-language summary of an exchange. */
export interface ExchangeDescription {
  /** `billing fetches orders-0 from offset 42: no new records, the high watermark is 42` */
  readonly text: string
  readonly tone: Tone
  /** Causes and remedies, as complete sentences with names in backticks. */
  readonly causes: readonly string[]
}

const summarizers = new Map(
  [
    fetchSummarizer,
    ...recordSummarizers,
    ...groupSummarizers,
    ...shareSummarizers,
    streamsSummarizer,
    ...transactionSummarizers,
    ...topicSummarizers,
    ...controllerSummarizers,
    ...connectionSummarizers,
  ].map((each) => [each.request.key, each]),
)

/** Summarizes a request and its result, followed by the recorded reasons or else the typical causes of its errors. */
export function describeExchange(exchange: Exchange, background: Background): ExchangeDescription {
  const observed = describeObserved(exchange, background)
  if (describeMalformed(exchange) !== undefined) return observed
  const { reasons = [], errors } = exchange
  const recorded = new Set(reasons.map(describeRecorded))
  const unexplained = errors.filter((each) => !reasons.some(({ error }) => error === each))
  const typical = observed.tone === 'bad' ? typicalCauses(unexplained) : []
  const losesData = observed.tone !== 'bad' && reasons.some(({ error }) => error === undefined)
  const tone = losesData ? 'warn' : observed.tone
  return { ...observed, tone, causes: [...recorded, ...observed.causes, ...typical] }
}

function describeRecorded({ error, message, topic }: ReportedReason): string {
  const subject = topic === undefined ? '' : ` for \`${topic}\``
  return `${error === undefined ? 'Data loss on Apache Kafka' : `Reason of ${error}`}${subject}: ${message}.`
}

/** Summarizes a request and its result. */
export function describeObserved(exchange: Exchange, background: Background): ExchangeDescription {
  const malformed = describeMalformed(exchange)
  if (malformed !== undefined) return malformed
  const { action, result, tone, causes = [] } = summarizeExchange(exchange, background)
  const outcome = outcomeOf(exchange)
  return {
    text: `${subjectOf(exchange)} ${action}: ${result ?? outcome.result}`,
    tone: tone ?? outcome.tone,
    causes: [...new Set([...causes, ...(result === undefined ? outcome.causes : [])])],
  }
}

/** Describes an exchange with an invalid frame, whose decoded values cannot be trusted. */
function describeMalformed(exchange: Exchange): ExchangeDescription | undefined {
  const { api, malformed } = exchange
  const outcome = outcomeOf(exchange)
  const results: string[] = []
  const causes: string[] = []
  let tone: Tone = outcome.tone === 'bad' && exchange.outcome !== 'silent' ? 'bad' : 'warn'
  for (const side of ['request', 'response'] as const) {
    const { severity, symptom, mistake, description } = malformed[side] ?? {}
    // Data of another protocol is not a malformed request.
    if (severity === undefined || (api === undefined && severity === 'error' && !mistake)) continue
    if (severity === 'error') tone = 'bad'
    results.push(
      mistake ? `malformed ${side} (${MISTAKES[mistake.kind][0]})` : `in the ${side}, ${symptom}`,
    )
    causes.push(`In the ${side}, ${description}`)
  }
  const embedded = results.length === 0 && invalidMemberData(exchange)
  if (embedded) results.push(embedded)
  if (results.length === 0) return undefined
  const isReadable = malformed.response?.severity !== 'error' && !malformed.response?.mistake
  if (isReadable && outcome.tone !== 'good') results.push(outcome.result)
  const text = `${subjectOf(exchange)} sends ${api ?? 'data'}: ${results.join('; ')}`
  return { text, tone, causes }
}

/** Describes a subscription or assignment that consumers cannot read. Brokers pass these on without checking them. */
function invalidMemberData({ api, version, response }: Exchange): string | undefined {
  if (api !== 'JoinGroup' && api !== 'SyncGroup' && api !== 'DescribeGroups') return undefined
  if (response === undefined || response.bytes.length < response.length) return undefined
  for (const { path, inside } of explainResponse(response.bytes, api, version!).parts) {
    const last = inside?.length ? inside.parts.at(-1) : undefined
    if (last?.type === 'malformed') return `in the response's ${path}, ${last.value}`
  }
  return undefined
}

/** Returns the client id or, without one, the client's address. */
export const clientNameOf = ({ clientId, connection }: Exchange): string =>
  clientId || `the client at ${connection.clientAddress}:${connection.clientPort}`

/** Nodes use their node id as the client id, which does not read as a name. */
function subjectOf(exchange: Exchange): string {
  const name = clientNameOf(exchange)
  if (!/^\d+$/.test(name)) return name
  return `${isFromBroker(exchange) ? 'node' : 'client'} ${name}`
}

function summarizeExchange(exchange: Exchange, background: Background): Summary {
  const { api: name, version } = exchange
  if (name === undefined || version === undefined) return { action: describeNonRequest(exchange) }
  const api = apis.get(ApiKey[name])!
  if (!hasVersion(api.request, version))
    return { action: `sends ${name} with unsupported version ${version}` }
  const found = summarizers.get(api.key)
  if (found === undefined) return { action: `sends ${name}` }
  return found.summarize({
    ...readExchange(found.request, found.response, exchange),
    exchange,
    background,
  })
}

function describeNonRequest({ content, request }: Exchange): string {
  if (content === 'token') return 'authenticates'
  return request.length === 0 ? 'connects' : 'sends data that is not a Kafka request'
}

function outcomeOf({
  outcome,
  errors,
  refusal,
}: Exchange): Required<Omit<ExchangeDescription, 'text'>> & { result: string } {
  if (refusal !== undefined) return { result: 'connection closed', tone: 'bad', causes: [refusal] }
  if (errors.length > 0)
    return { result: `failed with ${listed(errors)}`, tone: 'bad', causes: describeErrors(errors) }
  switch (outcome) {
    case 'waiting':
      return { result: 'no response yet', tone: 'waiting', causes: [] }
    case 'silent':
      return {
        result: 'no response',
        tone: 'bad',
        causes: [
          'Later requests on this connection received responses, but responses must follow the order of the requests. Apache Kafka does not skip requests: a fault was injected, the request or response was lost between client and broker, or the server responds out of order.',
        ],
      }
    case 'closed':
      return { result: 'connection closed before the response', tone: 'warn', causes: [] }
    case 'unknown':
      return { result: 'the capture stopped before the response', tone: 'quiet', causes: [] }
    default:
      return { result: 'OK', tone: 'good', causes: [] }
  }
}
