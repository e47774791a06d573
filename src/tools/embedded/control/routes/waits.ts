import { withHeapLimit } from '../../../admin/inspect/topic-records.ts'
import {
  CommittedOffset,
  Group,
  GroupStateModel,
  Records,
  recordModel,
} from '../../../admin/models.ts'
import { entryMatcher } from '../../../diagnostics/journal.ts'
import { HttpError, withBadRequestErrors } from '../../../http/http-error.ts'
import { type Call, type Route, route } from '../../../http/route.ts'
import { flag, integer, list, object, text } from '../../../http/schema.ts'
import type { WaitOptions } from '../../api/expectations.ts'
import { MAX_SETTLE_MS } from '../../api/processing-waits.ts'
import { withNumericTimes } from '../../api/query-times.ts'
import type { WaitFinding } from '../../api/test-warnings.ts'
import { WaitTimeoutError } from '../../checks/errors.ts'
import { DEFAULT_WAIT_MS } from '../../checks/wait-timeout.ts'
import type { ControlContext } from '../context.ts'
import {
  DoneWithWarnings,
  Entry,
  findingsModel,
  ShareRecords,
  shareRecordModel,
  shareRecordQuery,
} from '../models.ts'
import { stringifyRecords } from '../records-json.ts'
import { entryModel, journalFilter, observedEntryModel } from './journal.ts'
import { recordQuery } from './topics.ts'

/** Node's fetch and other HTTP clients time out after five minutes. */
const MAX_WAIT_MS = 240_000
/** Maximum number of observed items in a timeout response. The most recent are kept. */
const MAX_OBSERVED = 100

export const timeoutMs = integer(
  `Timeout in ms of system time (default: ${DEFAULT_WAIT_MS}).`,
  0,
  MAX_WAIT_MS,
)

const allowSkipped = flag(
  "Count the test's records before a consumer's start, or that no group reads, as processed.",
)

const done = (findings: readonly WaitFinding[]) => ({ done: true, ...findingsModel(findings) })

const { api: _, ...filterOfRequest } = journalFilter

/** Routes that respond when a condition holds, or with 408 and the observed state on timeout. */
export const waitRoutes = (): readonly Route<ControlContext>[] => [
  route({
    method: 'POST',
    path: '/wait/messages',
    operationId: 'waitForMessages',
    summary: 'Wait for records in a topic, and return them',
    body: object(
      { topic: text(), count: integer('Minimum number of records.', 1) },
      { timeoutMs, ...recordQuery },
    ),
    responseSchema: Records,
    stringify: stringifyRecords,
    handle: async (call) => {
      const body = await withBadRequestErrors(() => withNumericTimes(call.body))
      const { topic, count, ...options } = { decode: false, ...body }
      const { broker } = call.context
      const query = withHeapLimit(withDisconnectSignal(call, options))
      const waiting = broker.waitForMessages(topic, count, query)
      const records = await withTimeoutResponse(waiting, recordModel)
      return { records: records.map(recordModel) }
    },
  }),
  route({
    method: 'POST',
    path: '/wait/group',
    operationId: 'waitForGroup',
    summary: 'Wait until a group exists, or has a given member count or state',
    body: object(
      { groupId: text() },
      { members: integer('The exact number of members.', 0), state: GroupStateModel, timeoutMs },
    ),
    responseSchema: Group,
    handle: (call) => {
      const { groupId, ...expected } = call.body
      return withTimeoutResponse(
        call.context.broker.waitForGroup(groupId, withDisconnectSignal(call, expected)),
      )
    },
  }),
  route({
    method: 'POST',
    path: '/wait/assignment',
    operationId: 'waitForAssignment',
    summary: 'Wait until all partitions are assigned and the members fetch from them',
    body: object(
      { groupId: text() },
      {
        topics: list(text(), 'Default: all subscribed topics.'),
        clientId: text('Client id of the member that must hold the assignment.'),
        fetching: flag(
          'Also wait until the members fetch, so that they miss no record (default: true).',
        ),
        timeoutMs,
      },
    ),
    responseSchema: Group,
    handle: (call) => {
      const { groupId, ...expected } = call.body
      return withTimeoutResponse(
        call.context.broker.waitForAssignment(groupId, withDisconnectSignal(call, expected)),
      )
    },
  }),
  route({
    method: 'POST',
    path: '/wait/commit',
    operationId: 'waitForCommit',
    summary: 'Wait until a group has committed an offset',
    body: object(
      { groupId: text(), topic: text() },
      {
        partition: integer('Default: any.', 0),
        offset: integer('The minimum offset (default: any).', 0),
        timeoutMs,
      },
    ),
    responseSchema: CommittedOffset,
    handle: (call) => {
      const { groupId, ...expected } = call.body
      return withTimeoutResponse(
        call.context.broker.waitForCommit(groupId, withDisconnectSignal(call, expected)),
      )
    },
  }),
  route({
    method: 'POST',
    path: '/wait/processed',
    operationId: 'waitForProcessed',
    summary: 'Wait until a group has committed all available records',
    body: object(
      { groupId: text() },
      { topic: text('Default: all topics that the group consumes.'), allowSkipped, timeoutMs },
    ),
    responseSchema: DoneWithWarnings,
    handle: async (call) => {
      const { groupId, topic, ...given } = call.body
      const options = withDisconnectSignal(call, given)
      return done(
        await withTimeoutResponse(call.context.processing.processed(groupId, topic, options)),
      )
    },
  }),
  route({
    method: 'POST',
    path: '/wait/idle',
    operationId: 'waitForIdle',
    summary: 'Wait until the groups have processed all records, and no transaction is open',
    body: object(
      {},
      {
        groups: list(
          text(),
          'The groups to wait for. Each must have members, or commit without joining (default: all groups with members, and at least one if the test has written records).',
        ),
        settleMs: integer(
          'Time in ms for which it must stay idle (default: 50).',
          0,
          MAX_SETTLE_MS,
        ),
        allowSkipped,
        timeoutMs,
      },
    ),
    responseSchema: DoneWithWarnings,
    handle: async (call) => {
      const options = withDisconnectSignal(call, call.body)
      return done(await withTimeoutResponse(call.context.processing.idle(options)))
    },
  }),
  route({
    method: 'POST',
    path: '/wait/share-records',
    operationId: 'waitForShareRecords',
    summary: 'Wait until share group records reach a state or delivery count',
    body: object(
      { groupId: text() },
      {
        count: integer('Minimum number of records (default: 1).', 1),
        ...shareRecordQuery,
        timeoutMs,
      },
    ),
    responseSchema: ShareRecords,
    stringify: stringifyRecords,
    handle: async (call) => {
      const { groupId, count, ...options } = { decode: false, ...call.body }
      const { broker } = call.context
      const waiting = broker.waitForShareRecords(
        groupId,
        count,
        withDisconnectSignal(call, options),
      )
      const records = await withTimeoutResponse(waiting, shareRecordModel)
      return { records: records.map(shareRecordModel) }
    },
  }),
  route({
    method: 'POST',
    path: '/wait/request',
    operationId: 'waitForRequest',
    summary: 'Wait for a completed request, including those already in the journal',
    body: object({ api: journalFilter.api }, { ...filterOfRequest, timeoutMs }),
    responseSchema: Entry,
    handle: async (call) => {
      const { timeoutMs, after, ...filter } = call.body
      const isMatch = await withBadRequestErrors(() => entryMatcher(filter))
      const options = withDisconnectSignal(call, { timeoutMs, after })
      const waiting = call.context.broker.waitForRequest(filter.api, isMatch, options)
      return entryModel(await withTimeoutResponse(waiting, observedEntryModel))
    },
  }),
]

/**
 * Awaits a condition.
 * @param model converts each observed item to JSON
 * @throws HttpError 408 with the observed state
 */
export async function withTimeoutResponse<T, S>(
  waiting: Promise<T>,
  model?: (seen: S) => unknown,
): Promise<T> {
  try {
    return await waiting
  } catch (error) {
    if (!(error instanceof WaitTimeoutError)) throw error
    const { saw } = error
    const last = Array.isArray(saw) ? saw.slice(-MAX_OBSERVED) : saw
    const summary = model !== undefined && Array.isArray(last) ? last.map(model) : last
    throw new HttpError(408, 'WAIT_TIMEOUT', error.message, summary ?? null, { cause: error })
  }
}

/** Returns the defined options, plus a signal that aborts when the client disconnects. */
export function withDisconnectSignal<T extends object>(
  call: Call<ControlContext, unknown, unknown>,
  options: T,
): T & Pick<WaitOptions, 'signal'> {
  const abandoned = new AbortController()
  call.onAbandoned(() =>
    abandoned.abort(new HttpError(503, 'ABANDONED', 'The client disconnected')),
  )
  const given = Object.entries(options).filter(([, value]) => value !== undefined)
  return { ...(Object.fromEntries(given) as T), signal: abandoned.signal }
}
