import type { Capture } from '../../capture/capture.ts'
import type { CaptureGap, Evictions, Exchange } from '../../capture/exchange.ts'
import { describeObserved } from '../../capture/explain/story/story.ts'
import { exchangeMatcher, FilterError } from '../../capture/filter.ts'
import { OpenedFiles } from '../../capture/opened-files.ts'
import { pcapngOf } from '../../capture/pcap/write.ts'
import { frameOf, requestInput } from '../../capture/request-input.ts'
import { search } from '../../capture/search.ts'
import { sendAndCapture } from '../../capture/sender.ts'
import { TopicNames } from '../../capture/topic-names.ts'
import {
  detailOf,
  type ExchangeDetail,
  type ExchangeSummary,
  summaryOf,
} from '../../capture/views.ts'
import type { ProblemMonitor } from '../../diagnostics/diagnosis/report/monitor.ts'
import { badRequest, notFound } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { flag, integer, type Of, object, text } from '../../http/schema.ts'
import type { ConsoleContext } from '../context.ts'

/** A page of captured exchanges, or the changes since a revision. */
export interface ExchangeList {
  /** Pass as `after` to receive later changes. */
  readonly revision: number
  /** Sorted by number. An exchange that was returned before has changed. */
  readonly exchanges: readonly ExchangeSummary[]
  /** Pass as `before` to search for older matches; null if there are none. */
  readonly goOnBefore: number | null
  /** Number of exchanges that arrived too fast to be captured. */
  readonly onlyCounted: number
  readonly gaps: readonly CaptureGap[]
  readonly evictions: Evictions
}

const DEFAULT_LIMIT = 200
const MAX_LIMIT = 2000
const MAX_WAIT_MS = 30_000
/** Placeholder number for a request sent from the console. The capture assigns the real number. */
const NOT_LISTED = 0
const TOPIC_CRITERION = /(^|\s)-?topic:/

const filter = text('Filter expression, for example `api:Fetch client:billing error:*`')
const file = integer('ID of an opened capture file')
const listQuery = {
  filter,
  file,
  after: integer('Return only exchanges that changed after this revision', 0),
  before: integer('Return only exchanges with a lower number', 0),
  limit: integer('Maximum number of exchanges; the newest are returned', 1, MAX_LIMIT),
  waitMs: integer('Maximum time in ms to wait for a change', 0, MAX_WAIT_MS),
}
type ListQuery = { readonly [K in keyof typeof listQuery]?: Of<(typeof listQuery)[K]> }

/** Routes for captured requests and for sending requests from the console. */
export function captureRoutes(monitor: ProblemMonitor): readonly Route<ConsoleContext>[] {
  const names = new TopicNames()
  const files = new OpenedFiles()
  const captureOf = ({ recording }: ConsoleContext, file: number | undefined) =>
    file === undefined ? recording.capture : files.capture(file)
  return [
    keepAliveRoute(monitor),
    route({
      method: 'GET',
      path: '/exchanges',
      query: listQuery,
      handle: ({ context, query }) =>
        listExchanges(context, captureOf(context, query.file), names, query),
    }),
    route({
      method: 'GET',
      path: '/exchanges.pcapng',
      query: { filter, file },
      responseSchema: { mediaType: 'application/x-pcapng' },
      handle: async ({ context, query }) => {
        const matches = await matcherOf(query.filter ?? '', names, context)
        const { exchanges } = captureOf(context, query.file)
        return pcapngOf(exchanges.filter(matches))
      },
    }),
    ...fileRoutes(files),
    route({
      method: 'GET',
      path: '/exchanges/{number}',
      query: { file },
      handle: ({ context, params, query }) => {
        const capture = captureOf(context, query.file)
        const found = capture.exchanges.find(({ number }) => number === Number(params.number))
        if (found === undefined)
          throw notFound(`Request ${params.number} is not in the capture buffer`)
        return exchangeDetail(context, names, found, capture)
      },
    }),
    route({
      method: 'DELETE',
      path: '/exchanges',
      handle: ({ context }) => {
        context.recording.capture.clear()
        return {}
      },
    }),
    route({
      method: 'POST',
      path: '/requests',
      body: requestInput,
      handle: async ({ context, body, onAbandoned }) => {
        const { findBroker, recording } = context
        if (findBroker === undefined) throw notFound('This console cannot send requests')
        const abort = new AbortController()
        onAbandoned(() => abort.abort())
        const options = { broker: body.broker, signal: abort.signal }
        const seen = await sendAndCapture(findBroker, recording.capture, frameOf(body), options)
        return { ...(await exchangeDetail(context, names, seen)), number: NOT_LISTED }
      },
    }),
  ]
}

const fileRoutes = (files: OpenedFiles): readonly Route<ConsoleContext>[] => [
  route({
    method: 'POST',
    path: '/exchanges/open',
    body: object(
      { base64: text('A pcap or pcapng file, or its next chunk') },
      { name: text(), file, hasMore: flag() },
    ),
    handle: ({ body: { base64, ...chunk } }) => files.open(Buffer.from(base64, 'base64'), chunk),
  }),
  route({
    method: 'GET',
    path: '/capture-files/{file}',
    handle: ({ params }) => files.describe(Number(params.file)),
  }),
]

/** Every open tab requests this route periodically. */
const keepAliveRoute = (monitor: ProblemMonitor): Route<ConsoleContext> =>
  route({
    method: 'GET',
    path: '/capture',
    handle: ({ context: { recording } }) => {
      recording.keepAlive()
      monitor.keepAlive()
      return { gaps: recording.capture.gaps }
    },
  })

async function listExchanges(
  context: ConsoleContext,
  capture: Capture,
  names: TopicNames,
  query: ListQuery,
): Promise<ExchangeList> {
  const { after = 0, before = Infinity, limit = DEFAULT_LIMIT, waitMs = 0 } = query
  const { recording, brokers } = context
  const session = sessionOf(context, capture)
  const matches = await matcherOf(query.filter ?? '', names, context)
  recording.keepAlive()
  // The journal records which requests a fault has changed.
  context.startJournal?.()
  await capture.changed(after, waitMs)
  const collect = () => {
    const { revision, onlyCounted, gaps, evictions, exchanges: all } = capture
    const { exchanges, goOnBefore = null } = search(all, { matches, after, before, limit })
    const background = names.background(all, session)
    const summaries = exchanges.map((each) => summaryOf(each, background))
    return {
      found: exchanges,
      list: { revision, exchanges: summaries, goOnBefore, onlyCounted, gaps, evictions },
    }
  }
  const { found, list } = await recording.pace.run(collect, waitMs)
  if (!(await names.learn(found, brokers))) return list
  const background = names.background(capture.exchanges, session)
  return { ...list, exchanges: found.map((each) => summaryOf(each, background)) }
}

/** @throws HttpError 400 */
async function matcherOf(
  text: string,
  names: TopicNames,
  { brokers }: ConsoleContext,
): Promise<(exchange: Exchange) => boolean> {
  if (TOPIC_CRITERION.test(text)) await names.renew(brokers)
  try {
    return exchangeMatcher(text, names.nameOf)
  } catch (error) {
    if (error instanceof FilterError) throw badRequest(error.message, error)
    throw error
  }
}

async function exchangeDetail(
  context: ConsoleContext,
  names: TopicNames,
  exchange: Exchange,
  capture = context.recording.capture,
): Promise<ExchangeDetail> {
  await names.learn([exchange], context.brokers)
  const background = names.background(capture.exchanges, sessionOf(context, capture))
  const detail = detailOf(exchange, background)
  // A file does not record whether an error was injected, so its usual causes may not apply.
  if (capture !== context.recording.capture)
    return { ...detail, story: describeObserved(exchange, background) }
  const entry = context.journal
    ?.entries({ connection: exchange.connection.id })
    .findLast(({ correlationId }) => correlationId === exchange.correlationId)
  if (!entry?.faults.length) return detail
  // The usual causes of an error do not apply to an injected one.
  const observed = exchange.errors.length > 0 ? [] : detail.story.causes
  const causes = [
    `An injected fault affected this request (fault ${entry.faults.join(', ')}).`,
    ...observed,
  ]
  return { ...detail, story: { ...detail.story, causes } }
}

/** The local brokers' fetch sessions do not apply to an opened capture file. */
const sessionOf = ({ recording, fetchSession }: ConsoleContext, capture: Capture) =>
  capture === recording.capture ? fetchSession : undefined
