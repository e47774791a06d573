import { type Clock, pause, systemClock } from '../../../env/time/clock.ts'
import { WorkBudget } from '../../../env/time/scheduler.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { isInRange } from '../../cluster-client/consumer/time-range.ts'
import { partitionsOf } from '../../cluster-client/metadata.ts'
import { badRequest, withBadRequestErrors } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { anyObject, flag, integer, list, number, object, text } from '../../http/schema.ts'
import { decodedRows } from '../../record-io/display/decoded-rows.ts'
import { exportedLine, exportText } from '../../record-io/display/export-lines.ts'
import type { StoredRecord } from '../../record-io/display/message-row.ts'
import { acceptDeclaredNames } from '../../record-io/schemas/declared-names.ts'
import { SchemaCollector } from '../../record-io/schemas/exported-schemas.ts'
import { parseWithRecords } from '../../record-io/values/exact-records.ts'
import { checkRecord, type RecordSeed } from '../../record-io/values/record-seed.ts'
import { produceRecords } from '../../record-io/write/produce-records.ts'
import type { ConsoleContext } from '../context.ts'
import { groupsOfTopic } from '../groups/overview.ts'
import { ReassignmentProbe } from '../reassignment-probe.ts'
import { searchRoutes } from '../search/routes.ts'
import { requireSameTopic, topicIdOf } from '../target.ts'
import { changeRoutes } from './change-routes.ts'
import { requireHeapForExport } from './export-limit.ts'
import { importRoutes } from './import-route.ts'
import { latestValues } from './latest-values.ts'
import {
  MAX_PREVIEW_BYTES,
  type MessagePage,
  messagePage,
  type Row,
  requireLeaders,
  startOfLast,
} from './message-page.ts'
import {
  DeserializerNames,
  displayedRow,
  MAX_ROWS,
  Offsets,
  PageRequest,
  Position,
  previewRows,
  queryOf,
  Selection,
} from './page-query.ts'
import { readable } from './positions.ts'
import { recordStates } from './record-states.ts'
import { planEdited, resendConfirmed, selectForResend } from './resend.ts'
import { RunningWrites, writeRoutes } from './running-writes.ts'
import { schemaRoutes } from './schema-routes.ts'
import { topicDetail, topicsOverview } from './topic-views.ts'
import { checkTyped } from './typed-record.ts'

/** Maximum for "last N messages". */
const MAX_LAST = 10_000
const MAX_WAIT_MS = 20_000
/** Poll interval while waiting for new records. */
const POLL_MS = 100
/** Default limit for the key and value of a single message. */
const DETAIL_BYTES = 256 * 1024
/** Budget for one export response. The last record may exceed it. */
const EXPORT_BUDGET = { bytes: 4 * 1024 * 1024, ms: 2000 }
const MAX_EXPORTED = 10_000
const OPEN_WARNING =
  'The file omits the records of open transactions. Export again when they have ended'

export function topicsRoutes(): readonly Route<ConsoleContext>[] {
  const views = viewRoutes(new ReassignmentProbe(systemClock))
  const writes = new RunningWrites()
  return [
    ...views,
    ...changeRoutes(),
    ...messageRoutes(),
    ...recordRoutes(),
    ...importRoutes(writes),
    resendRoute(writes),
    ...writeRoutes(writes),
    ...searchRoutes(),
  ]
}

const viewRoutes = (reassignments: ReassignmentProbe): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/topics',
    query: { search: text(), all: flag() },
    handle: ({ context, query }) =>
      topicsOverview(context.brokers(), query.search, query.all, reassignments.finder(context)),
  }),
  route({
    method: 'GET',
    path: '/topics/{topic}',
    handle: ({ context, params }) =>
      topicDetail(context.brokers(), params.topic!, reassignments.finder(context)),
  }),
  route({
    method: 'GET',
    path: '/topics/{topic}/groups',
    handle: ({ context, params }) =>
      groupsOfTopic(context.brokers(), params.topic!, context.localEvidence?.().localState),
  }),
]

const messageRoutes = (): readonly Route<ConsoleContext>[] => [
  // Returns the page of messages that starts or ends at a position.
  route({
    method: 'POST',
    path: '/topics/{topic}/messages',
    body: PageRequest,
    handle: async ({ context, params, body, onAbandoned }) => {
      let isAbandoned = false
      onAbandoned(() => {
        isAbandoned = true
      })
      const brokers = context.brokers()
      const query = await queryOf(context, params.topic!, body)
      const rowOf = previewRows(context, query.topic, body)
      const read = () => messagePage(brokers, systemClock, query, rowOf)
      const page = await pollForRecords(systemClock, read, body.waitMs ?? 0, () => isAbandoned)
      // A poll for new records sees too few of them to judge a filter.
      if (!body.waitMs) await query.checkFilter()
      const rows = await decodedRows(context, query.topic, page.rows, MAX_PREVIEW_BYTES)
      const { lookups, notices } = query.mismatches
      return { ...page, rows, lookups, mismatch: notices[0] }
    },
  }),
  // Returns the offsets at which the last messages start.
  route({
    method: 'POST',
    path: '/topics/{topic}/last',
    body: object({ count: integer(undefined, 1, MAX_LAST) }, { partitions: Selection.partitions }),
    handle: async ({ context, params, body }) => {
      const [brokers, topic] = [context.brokers(), params.topic!]
      const partitions = body.partitions ?? (await partitionsOf(brokers, topic))
      return startOfLast(brokers, systemClock, { topic, partitions }, body.count)
    },
  }),
  // Returns the offsets of the latest value of each key.
  route({
    method: 'POST',
    path: '/topics/{topic}/latest-values',
    body: object(
      {},
      { partitions: Selection.partitions, floor: Selection.floor, times: Selection.times },
    ),
    handle: async ({ context, params, body, onAbandoned }) => {
      const abort = new AbortController()
      onAbandoned(() => abort.abort())
      const [brokers, topic] = [context.brokers(), params.topic!]
      const partitions = body.partitions ?? (await partitionsOf(brokers, topic))
      return latestValues(brokers, topic, partitions, body, abort.signal)
    },
  }),
  // Returns one message with a prefix of its key and value.
  route({
    method: 'GET',
    path: '/topics/{topic}/messages/{partition}/{offset}',
    query: {
      ...DeserializerNames,
      bytes: integer('Maximum bytes of the key and of the value (default: 256 KiB).', 0),
    },
    handle: async ({ context, params, query }) => {
      const [partition, offset] = [Number(params.partition), Number(params.offset)]
      const { readers } = await readable(context.brokers(), params.topic!, [partition])
      let found: StoredRecord | undefined
      await readers[0]!
        .read(offset, offset + 1, Number.POSITIVE_INFINITY, (stored) => {
          found = stored
          return false
        })
        .catch((error: unknown) => {
          const isAbsent =
            error instanceof KafkaError && error.code === ErrorCode.OFFSET_OUT_OF_RANGE
          if (!isAbsent) throw error
        })
      const maxBytes = query.bytes ?? DETAIL_BYTES
      if (found !== undefined) {
        const row = displayedRow(context, params.topic!, found, query, maxBytes)
        return (await decodedRows(context, params.topic!, [row], maxBytes))[0]
      }
      const message = `Partition ${params.topic}-${partition} has no record at offset ${offset}. It may have been deleted.`
      throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, message)
    },
  }),
]

const recordRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'POST',
    path: '/topics/{topic}/records',
    body: object({ records: list(anyObject()) }),
    parseJson: parseWithRecords,
    handle: ({ context, params, body: { records } }) =>
      withBadRequestErrors(async () => {
        await new WorkBudget(MAX_ROWS).map(records, (each, i) => checkRecord(`records[${i}]`, each))
        if (records.length === 1) await checkTyped(context, params.topic!, records[0] as RecordSeed)
        return produced(context, params.topic!, records as readonly RecordSeed[])
      }),
  }),
  // Returns the partition and the warnings that Resend would have for an edited record.
  route({
    method: 'POST',
    path: '/topics/{topic}/edited-record',
    body: object({ records: list(anyObject()), isKeyEdited: flag() }),
    parseJson: parseWithRecords,
    handle: ({ context, params, body: { records, isKeyEdited } }) =>
      withBadRequestErrors(() => {
        checkRecord('records[0]', records[0])
        return planEdited(context, params.topic!, records[0] as RecordSeed, isKeyEdited)
      }),
  }),
  route({
    method: 'POST',
    path: '/topics/{topic}/record-states',
    body: object({
      records: list(
        object({
          partition: integer(undefined, 0),
          offset: integer(undefined, 0),
          timestampMs: number(),
        }),
      ),
    }),
    handle: ({ context, params, body: { records } }) => {
      if (records.length > MAX_ROWS) throw badRequest(`Too many records: the limit is ${MAX_ROWS}`)
      return recordStates(context.brokers(), params.topic!, records)
    },
  }),
  ...schemaRoutes(),
  // Returns as many records as fit in one response, as JSON Lines.
  route({
    method: 'POST',
    path: '/topics/{topic}/export',
    body: object({ at: Position }, Selection),
    handle: async ({ context, params, body }) => {
      const brokers = context.brokers()
      const request = { ...body, direction: 'after', max: MAX_EXPORTED } as const
      const query = await queryOf(context, params.topic!, request)
      const rowOf = (stored: StoredRecord) => ({
        offset: stored.record.offset,
        timestampMs: stored.record.timestamp,
        stored,
      })
      const page = await messagePage(brokers, systemClock, query, rowOf, EXPORT_BUDGET)
      if ('edge' in body.at) await query.checkFilter()
      const { rows, after, starts, ends, looked, untested } = page
      requireLeaders(query, ends)
      const collector = new SchemaCollector(context.schemas, query.topic)
      const { length: partitionCount } = await partitionsOf(brokers, query.topic)
      const all = rows.map(({ stored }) => stored)
      const records = all.filter(({ transaction = 'committed' }) => transaction === 'committed')
      requireHeapForExport(query.topic, records)
      const exported = await new WorkBudget(MAX_ROWS).map(records, exportedLine)
      const lines = await exportText(exported, collector, partitionCount)
      const warnings = [
        ...collector.warnings,
        ...(page.warnings ?? []),
        ...query.mismatches.notices,
      ]
      if (all.some(({ transaction }) => transaction === 'open')) warnings.push(OPEN_WARNING)
      const late = records.filter(({ record }) => !isInRange(body.times ?? {}, record.timestamp))
      return {
        lines,
        count: records.length,
        late: late.length,
        after,
        starts,
        ends,
        looked,
        warnings,
        untested,
      }
    },
  }),
]

/** Counts the selected records or, with `confirm`, produces them again. */
const resendRoute = (writes: RunningWrites): Route<ConsoleContext> =>
  route({
    method: 'POST',
    path: '/topics/{topic}/resend',
    query: { writeId: text() },
    body: object(
      {},
      {
        ...Selection,
        until: Offsets,
        topicId: text(),
        confirm: object(
          { count: integer() },
          { to: text(), resume: text(), ignoreWarnings: flag() },
        ),
      },
    ),
    handle: ({
      context,
      params,
      query: { writeId },
      body: { until, topicId, confirm, ...selection },
      onAbandoned,
    }) =>
      withBadRequestErrors(async () => {
        const abort = new AbortController()
        onAbandoned(() => abort.abort())
        await requireSameTopic(context.brokers(), params.topic!, topicId)
        const currentId = await topicIdOf(context.brokers(), params.topic!)
        const request = { ...selection, at: { edge: 'oldest' }, direction: 'after' } as const
        const query = await queryOf(context, params.topic!, request)
        const { records, preview } = await selectForResend(
          context,
          { ...query, topicId: currentId, until },
          abort.signal,
        )
        await query.checkFilter()
        const binding = context.bindings?.().get(params.topic!)
        await acceptDeclaredNames(
          query.mismatches,
          selection.conditions ?? [],
          params.topic!,
          binding,
          () => context.schemas(),
        )
        query.mismatches.requireFields()
        query.mismatches.requireSymbols()
        const warnings = [...preview.warnings, ...query.mismatches.notices]
        if (confirm === undefined) return { ...preview, warnings, topicId: currentId }
        return await resendConfirmed(context, records, confirm, writes.get(writeId))
      }),
  })

async function produced(context: ConsoleContext, name: string, records: readonly RecordSeed[]) {
  const brokers = context.brokers()
  const partitions = (await partitionsOf(brokers, name)).length
  const batches = await produceRecords(brokers, { name, partitions }, records, () => {
    return context.nowMs()
  })
  return { produced: batches }
}

/** Polls until a page advances past its position or the wait times out. */
async function pollForRecords<R extends Row>(
  clock: Clock,
  read: () => Promise<MessagePage<R>>,
  waitMs: number,
  isAbandoned: () => boolean,
): Promise<MessagePage<R>> {
  const untilMs = clock.monotonicMs() + Math.min(waitMs, MAX_WAIT_MS)
  for (;;) {
    const page = await read()
    const isNew = Object.entries(page.after).some(([each, offset]) => offset > page.before[+each]!)
    if (isNew || isAbandoned() || clock.monotonicMs() >= untilMs) return page
    await pause(clock, POLL_MS)
  }
}
