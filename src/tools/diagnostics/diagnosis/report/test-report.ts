import type { Clocks } from '../../../../env/time/clock.ts'
import { withTimeout } from '../../../../env/time/clock.ts'
import { nearestName } from '../../../../metadata/config/nearest-name.ts'
import { hasError } from '../../../../protocol/response-errors.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, formatDuration, listed } from '../../../../util/format.ts'
import { OPEN_STATES, transactionListing } from '../../../admin/inspect/transactions.ts'
import type { CaptureWindow } from '../../../capture/exchange.ts'
import { isBrokerClientId } from '../../../capture/inter-broker.ts'
import { isExpectedError, SESSION_ERRORS } from '../../../capture/routine.ts'
import type { ClientHistory } from '../../history/client-history.ts'
import type { ShareDeliveries } from '../../inspect/share-deliveries.ts'
import { transientCause } from '../../journal.ts'
import type { JournalEntry } from '../../journal-entry.ts'
import type { LocalBrokers } from '../../local-broker.ts'
import { mergeActivity } from '../activity/model.ts'
import { isExpectedByCommand } from '../checks/error-rules.ts'
import { splitKeys } from '../checks/partitioners.ts'
import { describeWarning } from '../checks/warnings/client-warning.ts'
import { clientWarnings } from '../checks/warnings/client-warnings.ts'
import { gatherEvidence } from '../evidence/evidence.ts'
import { earlyRebalances, REBALANCE_DELAY } from '../evidence/first-rebalance.ts'
import type { GroupDetail } from '../evidence/group-detail.ts'
import { hasUnknownLag, knownLag, partitionLag } from '../evidence/group-lag.ts'
import { entriesOf, isInjected } from '../evidence/injected.ts'
import { localEvidence } from '../evidence/local-group-state.ts'
import { haveSameNumbers } from '../evidence/spelling.ts'
import type { TopicReads } from '../evidence/topic-reads.ts'
import { countRecords, topicStates } from '../evidence/topic-state.ts'
import { affecting, findingsOf, type Observation, observe } from './diagnose.ts'
import { evictedByClock, olderMembers } from './member-notes.ts'
import { subjectText } from './problems.ts'

/** Maximum number of lines per section, and of characters per line. */
const MAX_LINES = 10
const MAX_LINE_LENGTH = 600
/** A wait lists up to ten observed items in one line. */
const MAX_WAIT_LENGTH = 3000
/** A paused or isolated broker never responds, and must not delay the test run for long. */
const SECTION_TIMEOUT_MS = 10_000
/** Shorter stalls of the event loop also occur on a busy machine. */
const LONG_STALL_MS = 3000

/** The brokers, and the events of one test. */
export interface ReportSource {
  /** Throws if the brokers are stopped or have failed. */
  readonly running: () => LocalBrokers
  readonly deliveries: ShareDeliveries
  readonly clocks: Clocks
  /** Oldest first. */
  readonly requests: readonly JournalEntry[]
  readonly capture: CaptureWindow
  readonly histories: readonly ClientHistory[]
  /** The start of the test, on the monotonic pacing clock. */
  readonly sinceMs: number
  readonly reads: Pick<TopicReads, 'has'>
  /** A description of each fault that never fired. */
  readonly unfiredFaults: readonly string[]
  /** A description of each stopped, paused or isolated node and each degraded link. */
  readonly outages: readonly string[]
  /** Describes the test's records that a group has skipped. */
  readonly skipped: (groupId: string) => Promise<readonly string[]>
  /** Returns the topics that clients wrote after the application was idle. */
  readonly lateTopics: () => readonly string[]
  /** Describes unread input, and work that outlasted its test. */
  readonly testWarnings: () => Promise<readonly string[]>
  /** Returns the lines of the timeout message of each wait in progress. */
  readonly pendingWaits: () => Promise<readonly string[]>
  /** A description of a test that ran at the same time. */
  readonly overlap: string | undefined
  /** The longest time for which the event loop was blocked. */
  readonly longestStallMs: number
  /** Whether a member was connected before the test began. */
  readonly predatesTest: (memberId: string) => boolean
}

export interface ReportSection {
  /** A stable name for programs. */
  readonly id: string
  readonly title: string
  readonly lines: readonly string[]
}

export interface TestReport {
  /** The sections that have lines, formatted for a terminal. */
  readonly text: string
  readonly sections: readonly ReportSection[]
}

interface SectionSource extends ReportSource {
  /** Runs the diagnosis once for all sections. */
  readonly observation: () => Promise<Observation>
}

interface SectionDefinition extends Omit<ReportSection, 'lines'> {
  /** Returns one line for each item, the most relevant first. */
  readonly linesOf: (source: SectionSource) => readonly string[] | Promise<readonly string[]>
  readonly maxLineLength?: number
}

/** The sections in their printed order. The kits print whatever is listed here. */
const SECTIONS: readonly SectionDefinition[] = [
  {
    id: 'pendingWaits',
    title: 'Pending waits',
    linesOf: (each) => each.pendingWaits(),
    maxLineLength: MAX_WAIT_LENGTH,
  },
  { id: 'errors', title: 'Error responses, latest first', linesOf: errorResponses },
  { id: 'groups', title: 'Groups', linesOf: groups },
  { id: 'transactions', title: 'Open transactions', linesOf: openTransactions },
  { id: 'unreadTopics', title: 'Topics written but never read', linesOf: unreadTopics },
  { id: 'warnings', title: 'Risky client behaviour', linesOf: warnings },
  { id: 'unfiredFaults', title: 'Faults that never fired', linesOf: (each) => each.unfiredFaults },
  { id: 'outages', title: 'Brokers and network', linesOf: outages },
  {
    id: 'transient',
    title: 'Transient states (strict profile), latest first',
    linesOf: transientStates,
  },
  {
    id: 'overlap',
    title: 'Concurrent tests',
    linesOf: ({ overlap }) => (overlap ? [overlap] : []),
  },
  {
    id: 'lateTopics',
    title: 'Topics written after the last idle wait (see settleMs)',
    linesOf: (each) => each.lateTopics(),
  },
  { id: 'testWarnings', title: 'Test warnings', linesOf: (each) => each.testWarnings() },
  {
    id: 'rejectedWrites',
    title: 'Rejected writes that were not repeated',
    linesOf: rejectedWrites,
  },
  { id: 'problems', title: 'Problems and remedies', linesOf: problems },
  { id: 'clients', title: 'Clients', linesOf: clients },
]

const NOTHING =
  'No error responses, groups, open transactions, unread topics or faults that never fired.'

/** Explains a failed test. A section that cannot be built reports the reason instead. */
export async function testReport(source: ReportSource): Promise<TestReport> {
  let pending: Promise<Observation> | undefined
  const observation = (): Promise<Observation> => {
    pending ??= observeTest(source)
    return pending
  }
  const sections = await Promise.all(
    SECTIONS.map((each) => buildSection(each, { ...source, observation })),
  )
  const printed = sections
    .filter(({ lines }) => lines.length > 0)
    .flatMap(({ title, lines }) => [`${title}:`, ...lines.map((line) => `  ${line}`)])
  return { text: printed.join('\n') || NOTHING, sections }
}

async function buildSection(
  { id, title, linesOf, maxLineLength }: SectionDefinition,
  source: SectionSource,
): Promise<ReportSection> {
  try {
    const all = await withTimeout(source.clocks.pacing, SECTION_TIMEOUT_MS, linesOf(source), () => {
      throw new Error(`The brokers did not respond within ${SECTION_TIMEOUT_MS} ms`)
    })
    const more = all.length > MAX_LINES ? [`and ${all.length - MAX_LINES} more`] : []
    const lines = all.slice(0, MAX_LINES).map((line) => printable(line, maxLineLength))
    return { id, title, lines: [...lines, ...more] }
  } catch (error) {
    return { id, title, lines: [printable(`Unavailable: ${(error as Error).message}`)] }
  }
}

/** Clients choose their ids, which may contain line breaks or terminal escape sequences. */
function printable(line: string, maxLength = MAX_LINE_LENGTH): string {
  const short = line.length > maxLength ? `${line.slice(0, maxLength)}…` : line
  return short.replace(/\p{Cc}/gu, (c) => `\\x${c.charCodeAt(0).toString(16).padStart(2, '0')}`)
}

function errorResponses({ requests }: ReportSource): readonly string[] {
  const lines: string[] = []
  for (const entry of requests.toReversed()) {
    const { api, clientId, errors, outcome, faults } = entry
    const isInjected = faults.length > 0
    if (!isInjected && transientCause(entry) !== undefined) continue
    const unusual = errors
      .filter((each) => isInjected || !isExpectedByCommand(clientId, api, each))
      .filter((each) => isInjected || SESSION_ERRORS.includes(each) || !isExpectedError(api, each))
    const result = outcome === 'disconnected' ? 'connection closed' : unusual.join(', ')
    if (result === '' || (isBrokerClientId(clientId) && !isInjected)) continue
    const cause = isInjected ? 'injected' : reasonText(entry)
    lines.push(
      `${describeRequest(entry, subjectOf(entry, succeededTopics(entry)))}: ${result}${cause ? ` (${cause})` : ''}`,
    )
  }
  return withCounts(lines)
}

/** Returns the first reason of each error. The line of a request already names an unknown topic. */
function reasonText({ reasons = [] }: JournalEntry): string {
  const own = reasons.filter(({ error, kind }) => error !== undefined && kind !== 'unknown-topic')
  return [...Map.groupBy(own, ({ error }) => error).values()]
    .map(([first]) => first!.message)
    .join('; ')
}

function transientStates({ requests }: ReportSource): readonly string[] {
  const lines = requests.toReversed().flatMap((entry) => {
    const cause = transientCause(entry)
    if (cause === undefined || entry.outcome !== 'answered') return []
    const subject = cause.topics.size > 0 ? ` for ${listed([...cause.topics])}` : subjectOf(entry)
    return `${describeRequest(entry, subject)}: ${entry.errors.join(', ') || 'stale response'} (${cause.text})`
  })
  return withCounts(lines)
}

const describeRequest = (entry: JournalEntry, subject: string): string =>
  `${entry.api}${entry.clientId ? ` from ${entry.clientId}` : ''}${subject}`

/** Merges identical lines. */
function withCounts(lines: readonly string[]): readonly string[] {
  const counts = new Map<string, number>()
  for (const line of lines) counts.set(line, (counts.get(line) ?? 0) + 1)
  return [...counts].map(([line, count]) => (count === 1 ? line : `${line}, ${count} times`))
}

/** Returns the topics that have no error in a response in which others have one. */
function succeededTopics({ response = {} }: JournalEntry): readonly string[] {
  const { errorCode, topics, responses = topics } = response
  if (errorCode || !Array.isArray(responses) || !responses.some(hasError)) return []
  return responses.filter((each) => !hasError(each)).map((each) => each.name || each.topic)
}

/** Names the group or the topics of a request, if it has them. */
function subjectOf({ request }: JournalEntry, omitted: readonly string[] = []): string {
  const { groups, topics, topicData = topics } = request
  const groupId =
    request.groupId || (Array.isArray(groups) && listed(groups.map((each) => each.groupId ?? each)))
  if (groupId) return ` for group ${groupId}`
  const names = (Array.isArray(topicData) ? topicData : [])
    .flatMap((each) => each?.name || each?.topic || [])
    .filter((name) => !omitted.includes(name))
  return names.length === 0 ? '' : ` for ${listed(names)}`
}

async function observeTest(source: ReportSource): Promise<Observation> {
  const { deliveries, histories, capture, clocks, sinceMs, requests } = source
  const brokers = source.running()
  const evidence = await gatherEvidence({
    ...localEvidence(brokers, deliveries, histories),
    brokers,
    capture,
    sinceMs,
    wallMs: clocks.logical.now(),
    nowMs: clocks.pacing.monotonicMs(),
    hasFault: (api, failure) => entriesOf(requests, api, failure).some(isInjected),
  })
  return observe(evidence, await splitKeys(evidence))
}

async function rejectedWrites({ observation }: SectionSource): Promise<readonly string[]> {
  const { diagnosis } = await observation()
  const notes = diagnosis.notes.filter(({ rule }) => rule === 'write-not-repeated')
  const advice = notes.slice(0, 1).map(({ cause, remedy }) => `${cause} ${remedy}`)
  return [...notes.flatMap(({ findings }) => findings.map(({ text }) => text)), ...advice]
}

/** Omits the problems that only repeat an error response. A group's line has the evidence about it. */
async function problems({ observation }: SectionSource): Promise<readonly string[]> {
  const { diagnosis } = await observation()
  return diagnosis.problems
    .filter(({ rule }) => rule !== 'failed-request')
    .map(
      (each) =>
        `${each.title} (${subjectText(each)}). ${each.groups.length > 0 ? each.cause : each.findings[0]!.text} ${each.remedy}`,
    )
}

/** Omits admin clients, and producers that sent no request during the test. */
async function clients({ observation, sinceMs }: SectionSource): Promise<readonly string[]> {
  const { diagnosis, evidence } = await observation()
  const active = diagnosis.activity.filter(
    ({ role, ageMs }) =>
      role === 'consumer' || (role !== 'admin' && evidence.nowMs - ageMs >= sinceMs),
  )
  return mergeActivity(active).map(({ name, text, state }) => `${name} ${text} [${state}]`)
}

async function groups(source: SectionSource): Promise<readonly string[]> {
  const running = source.running()
  const { evidence, diagnosis } = await source.observation()
  const { isCoordinatorMissing, omittedGroups } = evidence
  const details = evidence.groups.filter(
    ({ state, groupId }) => state !== 'Dead' || affecting(groupId, diagnosis.problems).length > 0,
  )
  const textsOf = (group: GroupDetail): readonly string[] =>
    findingsOf(diagnosis, group.groupId).map(({ text }) => text)
  const lines = details
    .map((group) => ({ group, findings: textsOf(group) }))
    .sort((a, b) => b.findings.length - a.findings.length)
    .map(({ group, findings }) => [summaryOf(group), ...findings].join(' '))
  const notice = isCoordinatorMissing
    ? ['A group coordinator is unavailable, so groups may be missing.']
    : []
  const hasDelay = running.services.config.current.get(REBALANCE_DELAY) > 0
  const early = hasDelay ? [] : earlyRebalances(source.requests, source.predatesTest)
  const older = details.flatMap((group) => olderMembers(group, source.predatesTest))
  const skipped = await Promise.all(details.map(({ groupId }) => source.skipped(groupId)))
  const evicted = evidence.isClockVirtual ? evictedByClock(running, source.sinceMs) : []
  return [...notice, ...skipped.flat(), ...older, ...evicted, ...lines, ...early, ...omittedGroups]
}

function outages(source: ReportSource): readonly string[] {
  if (source.longestStallMs < LONG_STALL_MS) return source.outages
  const stall = `The event loop was blocked for ${formatDuration(source.longestStallMs)}. A broker in the test's process cannot respond during synchronous calls, such as execFileSync.`
  return [stall, ...source.outages]
}

function summaryOf({ groupId, state, members, partitions }: GroupDetail): string {
  const bound = partitions.some(hasUnknownLag) ? 'at least ' : ''
  const isKnown = partitions.some((each) => partitionLag(each) !== null)
  const lag = isKnown ? `lag ${bound}${knownLag(partitions)}` : 'lag unknown'
  const isUncommitted = partitions.every((each) => each.committed === null && !each.isLagUnreported)
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  const where = topics.length === 0 ? '' : ` in ${listed(topics)}`
  const uncommitted =
    knownLag(partitions) > 0 ? `no committed offsets, ${lag}` : 'no committed offsets'
  const progress = isUncommitted ? uncommitted : lag
  return `${groupId}: ${state}, ${counted(members.length, 'member')}, ${progress}${where}.`
}

async function openTransactions({ running, clocks }: ReportSource): Promise<readonly string[]> {
  const { items, gaps } = await transactionListing(running())
  const notice =
    gaps.length > 0
      ? ['A transaction coordinator is unavailable, so transactions may be missing.']
      : []
  const open = items.filter(({ state }) => OPEN_STATES.has(state))
  const lines = open.map(({ transactionalId, state, startedMs, partitions }) => {
    const places = partitions.flatMap((each) =>
      each.partitions.map((n) => partitionName({ topic: each.topic, partition: n })),
    )
    const age = formatDuration(Math.max(0, clocks.logical.now() - startedMs))
    return `${transactionalId}: ${state} for ${age} in ${listed(places)}`
  })
  return [...notice, ...lines]
}

async function unreadTopics(source: ReportSource): Promise<readonly string[]> {
  const running = source.running()
  const topics = await topicStates(running)
  const { topicsByName } = running.services.metadata
  const counts = [...topics].map(([name, partitions]) => ({
    name,
    unknown: (topicsByName.get(name)?.partitions.size ?? 0) - partitions.length,
    count: partitions.reduce((sum, each) => sum + each.highWatermark - each.logStartOffset, 0),
  }))
  const empty = counts
    .filter(({ count, unknown }) => count === 0 && unknown === 0)
    .map(({ name }) => name)
  const lines = counts
    .filter(({ name, count, unknown }) => {
      const topic = topicsByName.get(name)
      // The schema registry reads its topic in-process.
      return (
        (count > 0 || unknown > 0) &&
        topic !== undefined &&
        !source.reads.has(topic) &&
        name !== '_schemas'
      )
    })
    .map(async ({ name, count, unknown }, index) => {
      const gap = `the offsets of ${counted(unknown, 'partition')} are unavailable`
      if (count === 0) return `${name}: unknown, because ${gap}`
      const rest = unknown > 0 ? ` counted, but ${gap}` : ''
      const exact = index < MAX_LINES ? await countRecords(running, topics.get(name)!) : undefined
      const similar =
        index < MAX_LINES
          ? nearestName(
              name,
              empty.filter((each) => haveSameNumbers(name, each)),
            )
          : undefined
      const hint = similar === undefined ? '' : `. The similar topic ${similar} is empty.`
      return `${name}: ${exact === undefined ? 'up to ' : ''}${counted(exact ?? count, 'record')}${rest}${hint}`
    })
  return Promise.all(lines)
}

async function warnings({
  requests,
  running,
  observation,
}: SectionSource): Promise<readonly string[]> {
  const topicName = (id: string) => running().services.metadata.topicsById.get(id)?.name
  const evidence = async () => (await observation()).evidence
  return (await clientWarnings(requests, topicName, evidence)).map(describeWarning)
}
