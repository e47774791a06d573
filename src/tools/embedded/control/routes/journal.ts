import { ApiKey, type ApiName } from '../../../../protocol/api-keys.ts'
import { ErrorCode, type ErrorName } from '../../../../protocol/errors.ts'
import { Done } from '../../../admin/models.ts'
import { clientWarnings } from '../../../diagnostics/diagnosis/checks/warnings/client-warnings.ts'
import { historyEvidence } from '../../../diagnostics/diagnosis/evidence/evidence.ts'
import { HTTP_SELECTOR, type HttpSelector } from '../../../diagnostics/http-selector.ts'
import type {
  JournalEntry,
  JournalError,
  JournalFilter,
} from '../../../diagnostics/journal-entry.ts'
import { withBadRequestErrors } from '../../../http/http-error.ts'
import { toJsonValue } from '../../../http/json.ts'
import { type Route, route } from '../../../http/route.ts'
import { either, flag, integer, matching, oneOf, text } from '../../../http/schema.ts'
import { StreamedJson } from '../../../http/streamed-json.ts'
import type { ControlContext } from '../context.ts'
import { Entries, type Entry, Warnings } from '../models.ts'

const DEFAULT_MAX_ENTRIES = 1000
/** The maximum wire size of a request and its response whose bodies a timeout includes. */
const MAX_OBSERVED_BYTES = 16 * 1024

export const journalFilter = {
  api: either(
    oneOf(Object.keys(ApiKey) as ApiName[], 'A Kafka API name.'),
    matching<HttpSelector>(
      HTTP_SELECTOR,
      'Schema registry requests, such as GET /schemas/ids/*. * matches one path segment and ** the rest.',
    ),
  ),
  clientId: text('An exact name or a /regular expression/.'),
  connection: text('A connection id.'),
  broker: integer('Node id of the broker that received the request.'),
  error: either(
    oneOf(Object.keys(ErrorCode) as ErrorName[], 'The name of a Kafka error in the response.'),
    matching<JournalError>(/^\d+$/, 'An error_code of the schema registry.'),
  ),
  after: integer('Entries after this number.', 0),
} as const

export const journalRoutes = (): readonly Route<ControlContext>[] => [
  route({
    method: 'GET',
    path: '/journal',
    operationId: 'getJournal',
    summary: 'List recent requests and responses, oldest first',
    query: {
      ...journalFilter,
      all: flag('Without max, return all entries. During a test, fail if some were evicted.'),
      bodies: flag('With false, each request is empty and each response is null (default: true).'),
      max: integer(`Maximum number of most recent entries (default: ${DEFAULT_MAX_ENTRIES}).`, 1),
    },
    responseSchema: Entries,
    handle: async ({ context: { broker, journal, checks }, query }) => {
      const { all, max, bodies = true, ...filter } = query
      const isAll = all === true && max === undefined
      if (!isAll) checks.registryPath(filter.api)
      const found = await withBadRequestErrors(() =>
        (isAll ? broker.journal : journal).entries(filter as JournalFilter),
      )
      const selected = isAll ? found : found.slice(-(max ?? DEFAULT_MAX_ENTRIES))
      const entries = selected.values().map(bodies ? entryModel : summaryModel)
      const truncated =
        selected.length < found.length || journal.hasEvicted(filter.api, filter.after ?? 0)
      const { lastNumber } = journal
      return new StreamedJson('entries', entries, { lastNumber, ...(truncated && { truncated }) })
    },
  }),
  route({
    method: 'GET',
    path: '/journal/warnings',
    operationId: 'getJournalWarnings',
    summary: 'List risky client behaviour in the journal, with the requests that show it',
    responseSchema: Warnings,
    handle: async ({ context: { journal, running, nodes } }) => {
      const { topicsById } = running().services.metadata
      const topicName = (id: string) => topicsById.get(id)?.name
      const histories = nodes.map(({ history }) => history)
      const evidence = () => historyEvidence(running(), histories)
      return { warnings: await clientWarnings(journal.entries(), topicName, evidence) }
    },
  }),
  route({
    method: 'DELETE',
    path: '/journal',
    operationId: 'clearJournal',
    summary: 'Clear the journal',
    responseSchema: Done,
    handle: ({ context: { broker } }) => {
      broker.journal.clear()
      return { done: true }
    },
  }),
]

export function entryModel(entry: JournalEntry): Entry {
  const { request, response } = entry
  return {
    ...summaryModel(entry),
    request: toJsonValue(request) as Entry['request'],
    response: response === undefined ? null : (toJsonValue(response) as Entry['response']),
  }
}

/** Converts one of the entries that a wait lists when it times out. */
export function observedEntryModel(entry: JournalEntry): Entry {
  const isSmall = entry.requestBytes + entry.responseBytes <= MAX_OBSERVED_BYTES
  return isSmall ? entryModel(entry) : summaryModel(entry)
}

/** Omits the bodies, which as JSON are many times larger than their frames. */
function summaryModel(entry: JournalEntry): Entry {
  return {
    number: entry.number,
    broker: entry.broker,
    api: entry.api,
    version: entry.version,
    correlationId: entry.correlationId,
    clientId: entry.clientId,
    connection: entry.connection,
    listener: entry.listener,
    atMs: entry.atMs,
    outcome: entry.outcome ?? null,
    durationMs: entry.durationMs ?? null,
    errors: entry.errors,
    ...(entry.reasons && { reasons: entry.reasons }),
    faults: entry.faults,
    requestBytes: entry.requestBytes,
    responseBytes: entry.responseBytes,
    request: {},
    response: null,
  }
}
