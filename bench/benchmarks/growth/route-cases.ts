import type { ResetPlan } from '../../../src/tools/console/groups/reset.ts'
import type { SearchPage } from '../../../src/tools/console/search/search-step.ts'
import {
  ALL,
  type Axis,
  type Case,
  type CaseOptions,
  CHANGES,
  CLUSTER,
  type Fixture,
  type FromFixture,
  GROUPS,
  LIVE,
  METADATA,
  ONE_TOPIC,
  PARTITIONS,
  RECORDS,
  resolve,
  type Step,
  TOPICS,
  WITH_JOURNAL,
} from './case.ts'

interface RouteOptions extends CaseOptions {
  readonly query?: string
  readonly body?: FromFixture<object>
  /** Path parameters that differ from {@link PARAMETERS}. */
  readonly parameters?: Readonly<Record<string, string>>
  /** Replaces the single request, as for a route that returns pages. */
  readonly run?: (post: (body: object) => Promise<string>, fixture: Fixture) => Promise<unknown>
}

const PARAMETERS: Readonly<Record<string, string>> = {
  name: 'events',
  topic: 'events',
  groupId: 'billing',
  subject: 'event',
  partition: '0',
  offset: '1',
  node: '1',
  log: 'events-0',
  segment: '0',
  position: '0',
}

const routeOf =
  (kind: string, prefix: string) =>
  (route: string, axes: readonly Axis[], options: RouteOptions = {}): Case => {
    const { query, body, parameters, run, ...rest } = options
    const path = route
      .replace(' ', ` ${prefix}`)
      .replace(/\{(\w+)\}/g, (_, name: string) => parameters?.[name] ?? PARAMETERS[name]!)
    const request = query === undefined ? path : `${path}?${query}`
    const step: Step = (fixture) =>
      run?.((each) => fixture.send(request, each), fixture) ??
      fixture.send(request, body && resolve(body, fixture))
    return { entry: `${kind} ${route}`, axes, run: step, ...rest }
  }

const control = routeOf('control', '')
const page = routeOf('console', '/console/api')

const TO_EMPTY = { ...CHANGES, parameters: { name: 'empty', topic: 'empty' } }
const OF_WORKERS = { parameters: { groupId: 'workers' } }
const OF_LIVE = { ...LIVE, parameters: { groupId: 'live' } }
const ALL_RECORDS = ({ records }: Fixture) => ({ records })
const NEW_TOPIC = ({ partitions }: Fixture) => ({ name: 'new', partitions: partitions.length })
const NO_MATCH = [{ place: 'json', name: 'id', operator: 'is', text: '-1' }]
const TO_EARLIEST = { topic: 'events', to: 'earliest' }
/** One record in each of the first partitions, as on a page of the console. */
const PAGE_OF_RECORDS = ({ partitions }: Fixture, fields: object) => ({
  records: partitions.slice(0, 100).map((partition) => ({ partition, offset: 0, ...fields })),
})

const exportOverControlApi: Step = ({ samsa, broker }) =>
  samsa([
    'export',
    'events',
    '--control',
    broker.controlUrl!,
    `--control-token=${broker.controlToken}`,
  ])

const controlCases: readonly Case[] = [
  { entry: 'control POST /kafka', axes: ONE_TOPIC, run: exportOverControlApi },
  control('GET /metrics', CLUSTER),
  control('GET /topics', METADATA),
  control('POST /topics', PARTITIONS, { ...CHANGES, body: NEW_TOPIC }),
  control('GET /topics/{name}', PARTITIONS),
  control('DELETE /topics/{name}', CLUSTER, CHANGES),
  control('GET /topics/{name}/records', ONE_TOPIC, { query: 'max=10000' }),
  control('POST /topics/{name}/records', ONE_TOPIC, { ...TO_EMPTY, body: ALL_RECORDS }),
  control('GET /groups', GROUPS),
  control('GET /groups/{groupId}', METADATA, OF_LIVE),
  control('DELETE /groups/{groupId}', METADATA, CHANGES),
  control('GET /groups/{groupId}/offsets', CLUSTER),
  control('PUT /groups/{groupId}/offsets', METADATA, {
    ...CHANGES,
    body: (f) => f.seed.groups!.billing!,
  }),
  control('GET /transactions', GROUPS),
  control('GET /share-groups/{groupId}/records', ONE_TOPIC, OF_WORKERS),
  control('GET /journal', METADATA, WITH_JOURNAL),
  control('GET /journal/warnings', METADATA, WITH_JOURNAL),
  control('GET /report', CLUSTER),
  control('POST /wait/messages', ONE_TOPIC, {
    body: (f) => ({ topic: 'events', count: f.records.length }),
  }),
  control('POST /wait/assignment', METADATA, { ...LIVE, body: { groupId: 'live' } }),
  control('POST /wait/processed', CLUSTER, { ...LIVE, body: { groupId: 'live' } }),
  control('POST /wait/idle', CLUSTER, { ...LIVE, body: {} }),
  control('POST /seed', ALL, { ...CHANGES, body: (f) => JSON.parse(f.read('seed.json')) }),
]

type Post = (body: object) => Promise<string>

/** Requests pages up to the end of the topic. */
async function readPages(post: Post, body: object): Promise<void> {
  for (let at: object = { edge: 'oldest' }; ;) {
    const { after, ends } = JSON.parse(await post({ ...body, at }))
    if (Object.keys(ends).every((partition) => after[partition] >= ends[partition])) return
    at = { offsets: after }
  }
}

async function searchTopics(post: Post, { topics }: Fixture): Promise<void> {
  const queue: object[] = ['events', ...topics].map((topic) => ({ topic }))
  while (queue.length > 0) {
    const cursors = queue.slice(0, 100)
    const pages: SearchPage[] = JSON.parse(await post({ cursors, conditions: NO_MATCH }))
    queue.splice(0, pages.length, ...pages.flatMap(({ next }) => next))
  }
}

async function resendAll(post: Post): Promise<void> {
  const { count, until } = JSON.parse(await post({}))
  await post({ until, confirm: { count, to: 'empty', ignoreWarnings: true } })
}

const exportedLines = ({ records }: Fixture) => ({
  lines: records.map((record) => JSON.stringify(record)).join('\n'),
  firstLine: 1,
})

const consoleTopicCases = [
  page('GET /topics', METADATA, { query: 'all=true' }),
  page('GET /topics/{topic}', METADATA),
  page('GET /topics/{topic}/groups', CLUSTER),
  page('GET /topics/{topic}/clients', CLUSTER),
  page('GET /topic-clients', CLUSTER),
  page('POST /topics', PARTITIONS, { ...CHANGES, body: NEW_TOPIC }),
  page('POST /topics/{topic}/partitions', PARTITIONS, {
    ...CHANGES,
    body: (f) => ({ count: 2 * f.partitions.length }),
  }),
  page('POST /topics/{topic}/purge', ONE_TOPIC, { ...CHANGES, body: {} }),
  page('POST /topics/{topic}/messages', ONE_TOPIC, {
    body: { at: { edge: 'newest' }, direction: 'before' },
  }),
  page('POST /topics/{topic}/messages', ONE_TOPIC, {
    variant: 'with a filter',
    run: (post) => readPages(post, { direction: 'after', conditions: NO_MATCH }),
  }),
  page('POST /topics/{topic}/last', ONE_TOPIC, { body: { count: 100 } }),
  page('POST /topics/{topic}/latest-values', ONE_TOPIC, { body: {} }),
  page('GET /topics/{topic}/messages/{partition}/{offset}', ONE_TOPIC),
  page('POST /topics/{topic}/records', ONE_TOPIC, { ...TO_EMPTY, body: ALL_RECORDS }),
  page('POST /topics/{topic}/record-states', ONE_TOPIC, {
    body: (f) => PAGE_OF_RECORDS(f, { timestampMs: 0 }),
  }),
  page('POST /topics/{topic}/import', ONE_TOPIC, { ...TO_EMPTY, body: exportedLines }),
  page('POST /topics/{topic}/import-file', ONE_TOPIC, {
    ...TO_EMPTY,
    body: ({ read }) => ({ name: 'events.csv', base64: btoa(read('events.csv')) }),
  }),
  page('POST /topics/{topic}/export', ONE_TOPIC, { run: (post) => readPages(post, {}) }),
  page('POST /topics/{topic}/resend', ONE_TOPIC, { ...CHANGES, run: resendAll }),
  page('GET /search/topics', TOPICS),
  page('POST /search/records', [...ONE_TOPIC, ...TOPICS], { run: searchTopics }),
  page('POST /search/groups', CLUSTER, { body: (f) => PAGE_OF_RECORDS(f, { topic: 'events' }) }),
]

async function resetGroup(post: Post, { send }: Fixture): Promise<void> {
  const plan = await send('POST /console/api/groups/billing/plan', TO_EARLIEST)
  const { topic, topicId, steps }: ResetPlan = JSON.parse(plan)
  const confirmed = steps.map(({ partition, from, to }) => ({ partition, from, to }))
  await post({ topic, topicId, steps: confirmed })
}

const consoleGroupCases = [
  page('GET /groups', CLUSTER, { query: 'all=true' }),
  page('GET /groups/{groupId}', CLUSTER),
  page('GET /groups/{groupId}/rebalances', METADATA, OF_LIVE),
  page('GET /groups/{groupId}/records', ONE_TOPIC, OF_WORKERS),
  page('POST /groups/{groupId}/plan', ONE_TOPIC, { body: TO_EARLIEST }),
  page('POST /groups/{groupId}/reset', ONE_TOPIC, { ...CHANGES, run: resetGroup }),
  page('GET /group-starts', CLUSTER, LIVE),
  page('GET /transactions', GROUPS),
]

const consoleClusterCases = [
  page('GET /diagnosis', CLUSTER),
  page('GET /clients', CLUSTER, LIVE),
  page('GET /diagram', CLUSTER),
  page('GET /schemas', TOPICS, { query: 'all=true' }),
  page('GET /schemas/{subject}', TOPICS),
  page('GET /acls', TOPICS),
  page('GET /log-files', METADATA),
  page('GET /log-files/{node}/{log}', RECORDS),
  page('GET /log-files/{node}/{log}/segments/{segment}', RECORDS),
  page('GET /log-files/{node}/{log}/segments/{segment}/{position}', RECORDS),
  page('GET /log-files/{node}/{log}/file', RECORDS, { query: 'name=00000000000000000000.index' }),
  page('GET /cluster', METADATA, { query: 'all=true' }),
  page('GET /cluster/decisions', METADATA),
  page('GET /exchanges', METADATA, LIVE),
  page('GET /exchanges.pcapng', METADATA, LIVE),
]

export const ROUTE_CASES: readonly Case[] = [
  ...controlCases,
  ...consoleTopicCases,
  ...consoleGroupCases,
  ...consoleClusterCases,
]
