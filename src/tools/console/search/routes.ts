import { partitionName } from '../../../protocol/topic-partition.ts'
import { TopicGroups } from '../../admin/inspect/topic-groups.ts'
import { selectsTopic, splitTopicList } from '../../cluster-client/topic-selection.ts'
import { badRequest, withBadRequestErrors } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { integer, list, object, text } from '../../http/schema.ts'
import { TypeMismatches } from '../../record-io/display/record-filter.ts'
import type { ConsoleContext } from '../context.ts'
import { recordedStarts } from '../topics/client-routes.ts'
import { Columns } from '../topics/columns.ts'
import { limitedFilter } from '../topics/limited-filter.ts'
import { MAX_ROWS, Offsets, Selection } from '../topics/page-query.ts'
import { findTopics } from '../topics/topic-views.ts'
import { searchStep } from './search-step.ts'

/** The listed topics that a search reads, and the internal ones that it omits. */
export interface SearchedTopics {
  readonly topics: readonly string[]
  readonly omitted: readonly string[]
}

/** The groups that read a record's topic, by whether they have committed past the record. */
export interface RecordGroups {
  readonly committedBy: readonly string[]
  readonly notCommittedBy: readonly string[]
  /** The groups that never received the record. They are not in `committedBy`. */
  readonly startedAfter: readonly string[]
}

export interface GroupsResponse {
  /** In the order of the requested records. */
  readonly records: readonly RecordGroups[]
  /** The reasons why groups may be missing. */
  readonly warnings: readonly string[]
}

const Cursor = object(
  { topic: text() },
  { topicId: text(), partitions: Selection.partitions, offsets: Offsets },
)
const RecordPosition = object({
  topic: text(),
  partition: integer(undefined, 0),
  offset: integer(undefined, 0),
})

export const searchRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/search/topics',
    query: { search: text() },
    handle: async ({ context, query: { search = '' } }): Promise<SearchedTopics> => {
      const names = (await findTopics(context.brokers(), search)).map(({ name }) => name!)
      const selectors = ['*', ...splitTopicList(search)]
      const isSearched = (name: string) => selectors.some((each) => selectsTopic(each, name))
      return {
        topics: names.filter(isSearched),
        omitted: names.filter((name) => !isSearched(name)),
      }
    },
  }),
  route({
    method: 'POST',
    path: '/search/records',
    body: object(
      { cursors: list(Cursor), conditions: Selection.conditions },
      { deserializers: Selection.deserializers, columns: Columns, times: Selection.times },
    ),
    handle: async ({ context, body: { cursors, ...filter }, onAbandoned }) => {
      const abort = new AbortController()
      onAbandoned(() => abort.abort())
      // An invalid filter is an error of the request, not of each topic.
      await withBadRequestErrors(() => limitedFilter(filter.conditions, new TypeMismatches()))
      return searchStep(context, cursors, filter, abort.signal)
    },
  }),
  route({
    method: 'POST',
    path: '/search/groups',
    body: object({ records: list(RecordPosition) }),
    handle: async ({ context, body: { records } }): Promise<GroupsResponse> => {
      if (records.length > MAX_ROWS) throw badRequest(`Too many records: the limit is ${MAX_ROWS}`)
      const topics = [...new Set(records.map(({ topic }) => topic))]
      const groups = await TopicGroups.load(context.brokers(), topics)
      const starts = Map.groupBy(await recordedStarts(context), partitionName)
      return {
        records: records.map((record) => {
          const notCommittedBy = groups.notCommittedPast(record)
          const startedAfter = groups.startedAfter(record, starts)
          const others = new Set([...notCommittedBy, ...startedAfter])
          const committedBy = groups.groupsOf(record.topic).filter((id) => !others.has(id))
          return { committedBy, notCommittedBy, startedAfter }
        }),
        warnings: groups.warnings,
      }
    },
  }),
]
