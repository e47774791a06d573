// Recognizes the requests that idle clients repeat: empty fetches, and heartbeats that change nothing.

import type { FetchRequest, FetchResponse } from '../../protocol/schema/fetch.ts'
import type { ShareFetchRequest, ShareFetchResponse } from '../../protocol/schema/share-fetch.ts'

type Body = Readonly<Record<string, unknown>>
type Rule = (request: Body, response: Body) => boolean

/** The errors after which a client opens a new session. */
export const SESSION_ERRORS: readonly string[] = [
  'FETCH_SESSION_ID_NOT_FOUND',
  'INVALID_FETCH_SESSION_EPOCH',
  'SHARE_SESSION_NOT_FOUND',
  'INVALID_SHARE_SESSION_EPOCH',
]

/** Errors that are part of normal operation. */
export const ROUTINE_ERRORS: readonly string[] = [
  'MEMBER_ID_REQUIRED',
  'REBALANCE_IN_PROGRESS',
  ...SESSION_ERRORS,
]

/** Whether an error is a normal step of a client's exchange with the broker. */
export function isExpectedError(api: string, error: string): boolean {
  if (ROUTINE_ERRORS.includes(error) || error === 'CONCURRENT_TRANSACTIONS') return true
  if (api === 'ApiVersions') return error === 'UNSUPPORTED_VERSION'
  // An admin client tries the API of each group type.
  return error === 'GROUP_ID_NOT_FOUND' && api.endsWith('GroupDescribe')
}

export const hasFailure = (errors: readonly string[]): boolean =>
  errors.some((each) => !ROUTINE_ERRORS.includes(each))

/** Whether a Fetch or ShareFetch response contains records. */
export function hasRecords(response: Body | undefined): boolean {
  const { responses = [] } = (response ?? {}) as Partial<FetchResponse | ShareFetchResponse>
  return responses.some(({ partitions }) => partitions.some(({ records }) => records?.length))
}

function isEmptyFetch(_: Body, response: Body): boolean {
  const { responses = [] } = response as Partial<FetchResponse>
  const hasDiverged = responses.some(({ partitions }) =>
    partitions.some(({ divergingEpoch }) => divergingEpoch?.epoch >= 0),
  )
  return !hasDiverged && !hasRecords(response)
}

function isEmptyShareFetch(request: Body, response: Body): boolean {
  const acknowledges = (request as ShareFetchRequest).topics.some(({ partitions }) =>
    partitions.some(({ acknowledgementBatches }) => acknowledgementBatches.length > 0),
  )
  return !acknowledges && !hasRecords(response)
}

/** These heartbeats also join and leave a group, and deliver and acknowledge assignments. */
function isUnchangedMembership(request: Body, response: Body): boolean {
  const { memberEpoch, topicPartitions, activeTasks } = request
  const assignment = topicPartitions ?? activeTasks ?? response.assignment ?? response.activeTasks
  return Number(memberEpoch) > 0 && response.memberEpoch === memberEpoch && !assignment
}

const RULES: ReadonlyMap<string | undefined, Rule> = new Map<string, Rule>([
  ['Fetch', isEmptyFetch],
  ['ShareFetch', isEmptyShareFetch],
  ['Heartbeat', () => true],
  ['BrokerHeartbeat', (request, response) => !request.wantShutDown && !response.isFenced],
  ['ConsumerGroupHeartbeat', isUnchangedMembership],
  ['ShareGroupHeartbeat', isUnchangedMembership],
  ['StreamsGroupHeartbeat', isUnchangedMembership],
])

export const isPollingApi = (api: string | undefined): boolean => RULES.has(api)

/** Whether a request is routine, provided that its response has no error. */
export const isRoutine = (api: string | undefined, request: Body, response: Body): boolean =>
  RULES.get(api)?.(request, response) ?? false

/** Whether a Fetch sets offsets that the later requests of its session omit (KIP-227). */
export function changesFetchSession(request: Body, response: Body): boolean {
  const { topics, forgottenTopicsData } = request as FetchRequest
  const { sessionId, responses = [] } = response as Partial<FetchResponse>
  return Boolean(sessionId) && topics.length + forgottenTopicsData.length + responses.length > 0
}
