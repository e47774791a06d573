import type { Clock, Timer } from '../../../env/time/clock.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { counted } from '../../../util/format.ts'
import { isPromise } from '../../../util/is-promise.ts'
import type {
  GroupDescription,
  GroupMemberView,
  GroupOffsetView,
  GroupReport,
  RecordQuery,
  RecordView,
  ShareRecordQuery,
  ShareRecordView,
} from '../../admin/views.ts'
import { isHttpSelector } from '../../diagnostics/http-selector.ts'
import { entryMatcher } from '../../diagnostics/journal.ts'
import type { Journal, JournalEntry } from '../../diagnostics/journal-entry.ts'
import { WaitTimeoutError } from '../checks/errors.ts'
import type { PendingWaits } from '../checks/pending-waits.ts'
import { describeRequests, listLast, nearestOf } from '../checks/summaries.ts'
import {
  type OptionRules,
  RECORD_QUERY,
  SHARE_RECORD_QUERY,
  type UsageChecks,
  WAIT_OPTIONS,
} from '../checks/usage-checks.ts'
import { DEFAULT_WAIT_MS } from '../checks/wait-timeout.ts'
import type {
  AssignmentExpectation,
  CommitExpectation,
  GroupExpectation,
  WaitOptions,
} from './expectations.ts'
import { withNumericTimes } from './query-times.ts'
import type { TestGroup, TestShareGroup } from './test-groups.ts'
import type { TestTopic } from './test-topic.ts'

/** Poll interval, for changes that no request causes, such as an expired session. */
export const POLL_MS = 20

const NOT_FETCHING =
  'A consumer does not fetch while it is paused, and some fetch only while their poll() is called'

/** The result of checking a condition once. */
export interface CheckResult<T> {
  /** Undefined while the condition does not hold. */
  readonly found: T | undefined
  /** The observed state, for the timeout error. */
  readonly saw: unknown
  readonly summary: string
}

/**
 * Checks a condition once.
 * @param isLast whether the timeout has passed
 * @param mustEnd returns true when a check that takes time must give up
 */
export type Check<T> = (isLast: boolean, mustEnd: () => boolean) => Promise<CheckResult<T>>

export const pending = (summary: string, saw?: unknown): CheckResult<never> => ({
  found: undefined,
  saw,
  summary,
})

const ELECTION_ERRORS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.OFFSET_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
])

/** Continues a wait during a leader election. */
function pendingWithoutLeader(error: unknown): CheckResult<never> {
  if (error instanceof KafkaError && ELECTION_ERRORS.has(error.code)) return pending(error.message)
  throw error
}

export interface ConditionWaiterOptions {
  /** The pacing clock. */
  readonly clock: Clock
  readonly journal: Journal
  readonly waits: PendingWaits
  /** Called when a wait returns a Produce request, and so shows its records to the test. */
  readonly onProduceFound: (entry: JournalEntry) => void
  readonly topic: (name: string) => TestTopic
  readonly group: (groupId: string) => TestGroup
  readonly topics: () => readonly string[]
  readonly groupIds: () => Promise<readonly string[]>
  readonly checks: Pick<UsageChecks, 'options'>
  /** Returns a topic's partition count; undefined if the topic does not exist. */
  readonly partitionCount: (topic: string) => number | undefined
  /** Returns a partition's log end offset. */
  readonly endOffset: (topic: string, partition: number) => number
  /** Returns additional lines for the message of a timeout. */
  readonly timeoutNotes: () => readonly string[]
  /** Called when a wait's condition holds. */
  readonly onSatisfied?: () => void
  /** Whether a member has fetched from a partition since it joined. */
  readonly isFetching: (
    groupId: string,
    member: GroupMemberView,
    topic: string,
    partition: number,
  ) => boolean
}

/** Waits for conditions on a broker, and checks them again after each completed request. */
export class ConditionWaiter {
  readonly #clock: Clock
  readonly #options: ConditionWaiterOptions
  #isClosed = false

  constructor(options: ConditionWaiterOptions) {
    this.#options = options
    this.#clock = options.clock
  }

  /** Rejects all pending waits. */
  close(): void {
    this.#isClosed = true
    this.#options.waits.close()
  }

  /** Checks a wait's options: the common ones, and those in `rules`. */
  checkOptions(method: string, options: object, rules: OptionRules = {}): void {
    this.#options.checks.options(method, options, { ...rules, ...WAIT_OPTIONS })
  }

  /** Describes a topic or partition that is specified but does not exist. */
  missing(topic: string | undefined, partition?: number): string | undefined {
    if (topic === undefined) return undefined
    const count = this.#options.partitionCount(topic)
    if (count === undefined)
      return `the topic does not exist${nearestOf(topic, this.#options.topics())}`
    return (partition ?? 0) < count ? undefined : `partition ${partition} does not exist`
  }

  async messages(
    topic: string,
    n = 1,
    options: WaitOptions & RecordQuery = {},
  ): Promise<readonly RecordView[]> {
    if (Number.isNaN(Number(n))) throw new TypeError(`The message count must be a number, got ${n}`)
    const view = this.#options.topic(topic)
    const what = `${counted(n, 'message')} in ${topic}`
    this.checkOptions('waitForMessages', options, RECORD_QUERY)
    const { timeoutMs, signal, ...query } = withNumericTimes(options)
    return this.until(what, options, async (isLast) => {
      const missing = this.missing(topic, query.partition)
      if (missing !== undefined) return pending(missing)
      view.requireLeaders(query.partition)
      // Do not read records until there can be enough: rereading them gets slower as the topic grows.
      if (!isLast && view.offsetCount(query) < n) return pending('')
      const records = await view.records(query)
      const summary = `${records.length}${records.length === 0 ? '' : `: ${listLast(records, formatRecord)}`}`
      return { found: records.length >= n ? records : undefined, saw: records, summary }
    })
  }

  async group(groupId: string, expected: GroupExpectation = {}): Promise<GroupDescription> {
    this.checkOptions('waitForGroup', expected, { members: true, state: true })
    const { members, state } = expected
    const what = [
      `group ${groupId}`,
      ...(members === undefined ? [] : [`with ${counted(members, 'member')}`]),
      ...(state === undefined ? [] : [`in state ${state}`]),
    ].join(' ')
    return this.#untilGroup(what, groupId, expected, (group) => {
      if (group.state === 'Dead' && state !== 'Dead') return false
      const isCount = members === undefined || group.members.length === members
      return isCount && (state === undefined || group.state === state)
    })
  }

  async assignment(
    groupId: string,
    expected: AssignmentExpectation = {},
  ): Promise<GroupDescription> {
    this.checkOptions('waitForAssignment', expected, {
      topics: true,
      clientId: true,
      fetching: true,
    })
    const { clientId, topics } = expected
    const whose = clientId === undefined ? '' : ` to client ${clientId}`
    const of = topics === undefined ? '' : ` of ${topics.join(', ')}`
    const what = `an assignment${of}${whose} in group ${groupId}`
    const isMatch = (group: GroupDescription) =>
      this.#isAssigned(group, expected) && this.#idle(group, expected).length === 0
    return this.#untilGroup(what, groupId, expected, isMatch, (group) => {
      const missing = (topics ?? subscriptionsOf(group)).find((topic) => this.missing(topic))
      if (missing !== undefined) return `; topic ${missing} does not exist`
      const idle = this.#isAssigned(group, expected) ? this.#idle(group, expected) : []
      return idle.length === 0 ? '' : `, not yet fetching from ${idle.join(', ')}. ${NOT_FETCHING}`
    })
  }

  async commit(groupId: string, expected: CommitExpectation): Promise<GroupOffsetView> {
    const { topic, partition, offset } = expected ?? {}
    if (topic === undefined) throw new TypeError('waitForCommit requires a topic: { topic }')
    this.checkOptions('waitForCommit', expected, { topic: true, partition: true, offset: true })
    const where = partition === undefined ? topic : `${topic}-${partition}`
    const least = offset === undefined ? '' : ` of offset ${offset} or later`
    const group = this.#options.group(groupId)
    return this.until(`a commit${least} for ${where} by group ${groupId}`, expected, async () => {
      const offsets = await group.pollOffsets()
      const matches = offsets.filter(
        (each) =>
          each.topic === topic &&
          (partition === undefined || each.partition === partition) &&
          (offset === undefined || this.#hasReached(each, offset)),
      )
      const excess: string[] = []
      let found: GroupOffsetView | undefined
      for (const each of matches) {
        // Only a leader can report the lag and the end offset.
        this.#options.topic(topic).requireLeaders(each.partition)
        const endOffset = this.#options.endOffset(topic, each.partition)
        if (each.offset <= endOffset) {
          found = each
          break
        }
        excess.push(formatExcessCommit(each, endOffset))
      }
      const committed =
        listLast(excess, String) || listLast(offsets, formatOffset) || 'nothing committed'
      return { found, saw: offsets, summary: this.missing(topic, partition) ?? committed }
    })
  }

  async shareRecords(
    group: TestShareGroup,
    n = 1,
    options: WaitOptions & ShareRecordQuery = {},
  ): Promise<readonly ShareRecordView[]> {
    if (Number.isNaN(Number(n))) throw new TypeError(`The record count must be a number, got ${n}`)
    const { timeoutMs, signal, ...query } = options
    const { topic, partition, state, deliveryCount } = query
    const isWhere = topic === undefined ? '' : ` of ${topic}`
    const often = deliveryCount === undefined ? '' : ` delivered ${counted(deliveryCount, 'time')}`
    const kind = state === undefined ? 'record' : `${state} record`
    const what = `${counted(n, kind)}${isWhere}${often} in share group ${group.groupId}`
    this.checkOptions('waitForShareRecords', options, SHARE_RECORD_QUERY)
    return this.until(what, options, async (isLast) => {
      const missing = this.missing(topic, partition)
      if (missing !== undefined) return pending(missing, [])
      const found = await group.pollRecords(query)
      if (found.length >= n) return { found, saw: found, summary: '' }
      const saw = isLast ? await group.pollRecords({ topic, partition, decode: false }) : found
      return { found: undefined, saw, summary: listLast(saw, formatDelivery) || 'no records' }
    })
  }

  /** Consumers never see transaction markers, so they may commit an offset before a trailing marker. */
  #hasReached({ topic, partition, offset, lag }: GroupOffsetView, wanted: number): boolean {
    if (offset >= wanted) return true
    if (lag > 0) return false
    const view = this.#options.topic(topic).partitions()
    return wanted <= (view.find((each) => each.partition === partition)?.highWatermark ?? 0)
  }

  async request(
    api: JournalEntry['api'],
    match: (entry: JournalEntry) => boolean = () => true,
    options: WaitOptions & { readonly after?: number } = {},
  ): Promise<JournalEntry> {
    const { journal } = this.#options
    const { after = 0 } = options
    if (!Object.hasOwn(ApiKey, api) && !isHttpSelector(api))
      throw new TypeError(`Unknown API ${String(api)}`)
    this.checkOptions('waitForRequest', options, { after: true })
    const isApi = entryMatcher({ api })
    const isMatch = (entry: JournalEntry): boolean => {
      const result: unknown = match(entry)
      if (!isPromise(result)) return Boolean(result)
      result.then(undefined, () => {})
      throw new TypeError(
        'The match function of waitForRequest must return a boolean, not a promise',
      )
    }
    return this.until(`a matching ${api} request`, options, async () => {
      const entries = journal.entries({ after })
      const found = entries.find(
        (entry) => isApi(entry) && entry.outcome !== undefined && isMatch(entry),
      )
      if (found?.api === 'Produce') this.#options.onProduceFound(found)
      if (found !== undefined) return { found, saw: entries, summary: '' }
      return { found, saw: entries, summary: describeRequests(entries) }
    })
  }

  #untilGroup(
    what: string,
    groupId: string,
    options: WaitOptions,
    isMatch: (group: GroupDescription) => boolean,
    details: (group: GroupDescription) => string = () => '',
  ): Promise<GroupDescription> {
    const view = this.#options.group(groupId)
    return this.until(what, options, async (isLast) => {
      const group = await view.describe()
      const hint = isLast && group.state === 'Dead' ? await this.similarGroups(groupId) : ''
      return {
        found: isMatch(group) ? group : undefined,
        saw: group,
        summary: formatGroup(group) + hint + details(group),
      }
    })
  }

  /** Names the groups whose id contains that of a missing one: frameworks add prefixes and suffixes. */
  async similarGroups(groupId: string): Promise<string> {
    const others = (await this.#options.groupIds()).filter((id) => id !== groupId)
    const ids = others.filter((id) => id.includes(groupId))
    return ids.length === 0 ? nearestOf(groupId, others) : ` (similar: ${listLast(ids, String)})`
  }

  #isAssigned(group: GroupDescription, { topics, clientId }: AssignmentExpectation): boolean {
    const { members, state } = group
    if (state !== 'Stable' || members.length === 0) return false
    const wanted = topics ?? subscriptionsOf(group)
    const holders = members.filter((each) => clientId === undefined || each.clientId === clientId)
    const owned = new Set(
      (topics !== undefined || clientId === undefined ? holders : members).flatMap((member) =>
        member.assignment.flatMap(({ topic, partitions }) =>
          partitions.map((partition) => `${topic}/${partition}`),
        ),
      ),
    )
    if (clientId !== undefined && topics === undefined) {
      // The client needs at least one partition; other members may own the rest.
      if (!holders.some(({ assignment }) => assignment.length > 0)) return false
    }
    return wanted.length > 0 && wanted.every((topic) => this.#hasAll(topic, owned))
  }

  /** Returns the selected partitions that are assigned but not yet fetched from. */
  #idle({ groupId, members }: GroupDescription, expected: AssignmentExpectation): string[] {
    const { topics, clientId, fetching = true } = expected
    if (!fetching) return []
    return members.flatMap((member) =>
      member.assignment.flatMap(({ topic, partitions }) =>
        partitions
          .filter(
            (partition) =>
              (clientId === undefined || member.clientId === clientId) &&
              (topics === undefined || topics.includes(topic)) &&
              !this.#options.isFetching(groupId, member, topic, partition),
          )
          .map((partition) => `${topic}-${partition}`),
      ),
    )
  }

  #hasAll(topic: string, owned: ReadonlySet<string>): boolean {
    const count = this.#options.partitionCount(topic)
    if (count === undefined) return false
    return Array.from({ length: count }, (_, index) => `${topic}/${index}`).every((each) =>
      owned.has(each),
    )
  }

  /**
   * Checks a condition until it holds, after each request and at the poll interval.
   * @throws WaitTimeoutError with the last observed state
   */
  async until<T>(
    what: string,
    { timeoutMs = DEFAULT_WAIT_MS, signal }: WaitOptions,
    check: Check<T>,
  ): Promise<T> {
    if (!(timeoutMs >= 0)) {
      throw new TypeError(`timeoutMs must be a non-negative number, got ${String(timeoutMs)}`)
    }
    const { waits, journal } = this.#options
    const limit = waits.limit(timeoutMs)
    const startMs = this.#clock.monotonicMs()
    const elapsedMs = (): number => this.#clock.monotonicMs() - startMs
    const mustEnd = (): boolean => elapsedMs() >= limit.testMs
    const traffic = new RequestSignal(this.#clock, journal)
    const abort = (): void => traffic.wake()
    let lastSummary = 'no result yet'
    const explain = () => this.#explain(what, Math.round(elapsedMs()), check, lastSummary)
    const remove = waits.add({ explain, abort })
    signal?.addEventListener('abort', abort)
    try {
      for (;;) {
        signal?.throwIfAborted()
        if (this.#isClosed) throw new Error(`The broker was closed while waiting for ${what}`)
        const leftMs = limit.timeoutMs - elapsedMs()
        const { found, saw, summary } = await check(leftMs <= 0, mustEnd).catch(
          pendingWithoutLeader,
        )
        if (found !== undefined) {
          this.#options.onSatisfied?.()
          return found
        }
        if (leftMs <= 0) {
          const message = this.#timeoutMessage(what, limit.timeoutMs, summary)
          throw new WaitTimeoutError([message, ...limit.notes].join('\n'), saw)
        }
        lastSummary = summary
        await traffic.next(Math.min(POLL_MS, leftMs))
      }
    } finally {
      remove()
      signal?.removeEventListener('abort', abort)
      traffic.end()
    }
  }

  /** Returns the message with which a pending wait would fail if it timed out now. */
  async #explain<T>(
    what: string,
    waitedMs: number,
    check: Check<T>,
    lastSummary: string,
  ): Promise<string> {
    try {
      const { found, summary } = await check(true, () => true)
      return this.#timeoutMessage(what, waitedMs, found === undefined ? summary : lastSummary)
    } catch (error) {
      return this.#timeoutMessage(what, waitedMs, (error as Error).message)
    }
  }

  #timeoutMessage(what: string, waitedMs: number, summary: string): string {
    // A documented example asserts this text, so users' tests may too.
    const message = `waited ${waitedMs} ms for ${what}, and saw instead: ${summary}`
    return [message, ...this.#options.timeoutNotes()].join('\n')
  }
}

/** Signals when to check a condition again. */
class RequestSignal {
  #hasCome = false
  #resolve: (() => void) | undefined
  readonly #stop: () => void
  private readonly clock: Clock

  constructor(clock: Clock, journal: Journal) {
    this.clock = clock
    this.#stop = journal.listen(() => this.wake())
  }

  wake(): void {
    this.#hasCome = true
    this.#resolve?.()
  }

  async next(ms: number): Promise<void> {
    let timer: Timer | undefined
    if (!this.#hasCome) {
      await new Promise<void>((resolve) => {
        this.#resolve = resolve
        timer = this.clock.after(ms, resolve)
      })
    }
    timer?.cancel()
    this.#hasCome = false
    this.#resolve = undefined
  }

  end(): void {
    this.#stop()
  }
}

export const subscriptionsOf = ({ members }: GroupDescription): readonly string[] => [
  ...new Set(members.flatMap(({ subscription }) => subscription)),
]

function formatRecord({ topic, partition, offset, key, value }: RecordView): string {
  const named = key === null ? '' : `${key}: `
  return `${topic}-${partition}@${offset} ${named}${value}`
}

function formatDelivery(record: ShareRecordView): string {
  return `${formatRecord(record)} ${record.state}, delivered ${counted(record.deliveryCount, 'time')}`
}

export const formatExcessCommit = (
  { topic, partition, offset }: GroupReport['offsets'][number],
  endOffset: number,
): string =>
  `committed offset ${offset} in ${topic}-${partition}, beyond the end offset ${endOffset}`

export function formatOffset({
  topic,
  partition,
  offset,
  lag,
}: GroupReport['offsets'][number]): string {
  return `${topic}-${partition} at ${offset}, lag ${lag}`
}

function formatGroup({ state, type, members }: GroupDescription): string {
  if (state === 'Dead') return 'the group does not exist'
  const summary = listLast(members, ({ clientId, assignment }) => {
    const owned = assignment.map(({ topic, partitions }) => `${topic}-[${partitions.join(',')}]`)
    return `${clientId || 'a client without an id'} with ${owned.join(' ') || 'nothing'}`
  })
  const count = counted(members.length, 'member')
  return `a ${type} group in state ${state} with ${count}${summary && `: ${summary}`}`
}
