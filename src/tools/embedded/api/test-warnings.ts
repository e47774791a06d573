import { pause } from '../../../env/time/clock.ts'
import { DecodeError } from '../../../protocol/codec/index.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import { listed } from '../../../util/format.ts'
import { groupIds } from '../../admin/inspect/groups.ts'
import type { GroupDescription, GroupReport } from '../../admin/views.ts'
import {
  BrokerFailedError,
  type LocalBrokers,
  NotRunningError,
} from '../../diagnostics/local-broker.ts'
import { TestWarningsError } from '../checks/errors.ts'
import type { WarningScope } from '../checks/usage-checks.ts'
import type { Instruments } from '../nodes/instruments.ts'
import { subscriptionsOf } from './condition-waiter.ts'
import type { TestGroup } from './test-groups.ts'
import type { PartitionEnd, TestRecords } from './test-records.ts'

/** Time in ms that a group has for the commit that follows its last output. */
const COMMIT_GRACE_MS = 250
const GRACE_STEP_MS = 25
/** Maximum number of warnings that are retained for the report. */
const MAX_RETAINED = 100
/** The states in which a group's subscriptions are known. */
const SETTLED_STATES: ReadonlySet<string> = new Set(['Stable', 'Empty', 'Dead'])
const INSPECTION_ERRORS = [KafkaError, DecodeError, NotRunningError, BrokerFailedError]

export type Warnings = readonly string[]

/** The findings of a reset or of the end of a test, before they are issued. */
export interface TestFindings {
  /** A description of each fault that had to fire, and did not. */
  readonly idleFaults: Warnings
  readonly warnings: Warnings
}

/** A report of a completed wait. */
export interface WaitFinding {
  /**
   * - `warning`: a correct test can also cause it, but it fails a test with `failOnWarnings`.
   * - `notice`: it never fails a test.
   */
  readonly level: 'warning' | 'notice'
  readonly text: string
}

export interface Progress {
  readonly group: GroupDescription
  readonly report: GroupReport
}

/**
 * The state of records that a group has received, but not committed:
 * - `processing`: a handler is probably running.
 * - `uncommitted`: the consumer has fetched beyond them. It may be prefetching, or only awaiting its commit interval.
 */
type WorkState = 'processing' | 'uncommitted'

interface Work {
  readonly groupId: string
  readonly topics: readonly string[]
  readonly state: WorkState
}

export interface TestWarningsOptions {
  readonly failOnWarnings: boolean
  readonly instruments: Instruments
  readonly records: TestRecords
  readonly running: () => LocalBrokers
  readonly group: (groupId: string) => TestGroup
  /** Whether any client has received records of a partition's topic. */
  readonly wasRead: (partition: PartitionEnd) => boolean
  readonly hasOutages: () => boolean
}

/**
 * Finds input that no group reads, and work that outlasts its test. Both can make a test pass for the wrong
 * reason, but a correct test can cause them too.
 */
export class TestWarnings {
  /** The current test's `failOnWarnings`, which overrides the broker's. */
  failsTest: boolean | undefined
  /** The unfinished work of the previous test, whose output can reach the current one. */
  #inherited: readonly Work[] = []
  #unfinished: readonly Work[] = []
  /** The groups whose uncommitted records have caused a notice. A commit interval would repeat it in every test. */
  readonly #warnedGroups = new Set<string>()
  readonly #issued = new Set<string>()
  /** The topics that the test has read itself, or that a wait has reported. */
  readonly #noticed = new Set<string>()
  /** The topics that the test has allowed to stay unread. */
  readonly #allowed = new Set<string>()
  /** The topics in which a wait has found skipped records, so a group does read them. */
  readonly #skipped = new Set<string>()
  /** Whether the end of a test has checked the records, so that the next reset must not. */
  #isChecked = false
  /** Whether a wait for processing has resolved, which shows that a group is meant to read the input. */
  hasWaited = false
  #scope: WarningScope = { test: 0 }
  private readonly options: TestWarningsOptions

  constructor(options: TestWarningsOptions) {
    this.options = options
  }

  get hasInheritedWork(): boolean {
    return this.#inherited.some(isProcessing)
  }

  beginTest(): void {
    this.options.instruments.deliveryWatch.hasSeenMembers = false
    this.#scope = { test: this.#scope.test + 1 }
    this.#inherited = this.#unfinished
    this.#unfinished = []
    this.#isChecked = false
    for (const each of [this.#issued, this.#noticed, this.#allowed, this.#skipped]) each.clear()
  }

  /** Notes that the test has read a topic through the test API. */
  noteRead(topic: string): void {
    this.#noticed.add(topic)
  }

  noteSkipped(topic: string): void {
    this.#skipped.add(topic)
  }

  /** Returns the lines for the report. */
  async describe(): Promise<Warnings> {
    const inherited = this.#inherited.map(
      (work) =>
        `This test began while ${describeWork(work)}, so it may receive the previous test's output.`,
    )
    return [...new Set([...inherited, ...this.#issued, ...(await this.#unnoticedInput())])]
  }

  /**
   * Logs and returns warnings.
   * @throws TestWarningsError instead, with `failOnWarnings`
   */
  issue(warnings: Warnings, failsTest = this.failsTest): Warnings {
    const { failOnWarnings } = this.options
    if (warnings.length > 0 && (failsTest ?? failOnWarnings)) throw new TestWarningsError(warnings)
    this.notify(warnings)
    return warnings
  }

  /** Like {@link issue}, but a fault that never fired always fails the test. @throws TestWarningsError */
  conclude({ idleFaults, warnings }: TestFindings, failsTest = this.failsTest): Warnings {
    if (idleFaults.length > 0) throw new TestWarningsError([...idleFaults, ...warnings])
    return this.issue(warnings, failsTest)
  }

  /** Logs notices. A correct test can cause them, so they never fail it. */
  notify(notices: Warnings): void {
    for (const each of notices) this.options.instruments.checks.advise(each, this.#scope)
  }

  /** Whether the test has read a topic itself. */
  hasRead(topic: string): boolean {
    return this.#noticed.has(topic)
  }

  /** Exempts the input that no group reads from later checks. */
  async allowUnread(): Promise<void> {
    for (const topic of await this.#ifAvailable(() => this.#unreadTopics()))
      this.#allowed.add(topic)
  }

  /**
   * Describes the input that no group reads.
   * @param isReported whether the wait reports the result
   * @param isAnyEnough whether other input may stay unread if some records of the test are read
   */
  async unreadInput(isReported: boolean, isAnyEnough: boolean): Promise<Warnings> {
    const unread = await this.#ifAvailable(() => this.#unreadTopics(isAnyEnough))
    // Without a scope, the records can be those of an earlier test, which every later wait would report.
    const hasScope = this.options.instruments.checks.testStart !== undefined
    const topics = unread.filter((topic) => hasScope || !this.#noticed.has(topic))
    const sentences = topics.map((topic) => this.#describeUnread(topic))
    if (!isReported) return sentences
    for (const topic of topics) this.#noticed.add(topic)
    return this.#retain(sentences)
  }

  /** @param isLastTest whether the broker ends with the test, so that unfinished work can reach no other */
  async beforeEnd(name: string | undefined, isLastTest: boolean): Promise<Warnings> {
    if (this.#isChecked) return []
    const unread = await this.#unnoticedInput()
    const work = isLastTest ? [] : await this.#checkWork(`${name ?? 'The test'} ended`)
    this.#isChecked = true
    return this.#retain([...unread, ...work])
  }

  async beforeReset(): Promise<Warnings> {
    return this.#isChecked ? [] : this.#checkWork('The broker was reset')
  }

  #retain(warnings: Warnings): Warnings {
    for (const each of warnings) if (this.#issued.size < MAX_RETAINED) this.#issued.add(each)
    return warnings
  }

  /** Returns nothing during an outage, which must neither delay nor fail the end of a test. */
  async #ifAvailable<T>(find: () => Promise<readonly T[]>): Promise<readonly T[]> {
    try {
      return this.options.hasOutages() ? [] : await find()
    } catch (error) {
      if (INSPECTION_ERRORS.some((type) => error instanceof type)) return []
      throw error
    }
  }

  async #groups(): Promise<readonly Progress[]> {
    const views = (await groupIds(this.options.running())).map((id) => this.options.group(id))
    return Promise.all(
      views.map(async (view) => ({ group: await view.describe(), report: await view.report() })),
    )
  }

  /** Without a wait, only the presence of a consumer shows that the records were meant to be processed. */
  async #unnoticedInput(): Promise<Warnings> {
    const topics = await this.#ifAvailable(async () =>
      (await this.#hadMembers()) ? this.#unreadTopics() : [],
    )
    const { seededGroups, inputTopics } = this.options.records
    // A seed with group offsets sets up a state, such as a lag, that needs no consumer.
    return topics
      .filter((each) => seededGroups.size === 0 || inputTopics.has(each))
      .filter((each) => !this.#noticed.has(each) && !this.#skipped.has(each))
      .map((each) => this.#describeUnread(each))
  }

  async #hadMembers(): Promise<boolean> {
    const { deliveryWatch, fetchWatch } = this.options.instruments
    if (deliveryWatch.hasSeenMembers) return true
    if (!fetchWatch.hasMembers) return false
    // A connection can outlast its member.
    return (await this.#groups()).some(({ group }) => group.members.length > 0)
  }

  async #unreadTopics(isAnyEnough = false): Promise<readonly string[]> {
    const { records, instruments } = this.options
    const all = records.ofTest()
    const read = new Set(topicsOf(all.filter((end) => this.#hasReader(end))))
    const inputs = topicsOf(all.filter((end) => records.isInput(end))).filter(
      (topic) => !read.has(topic) && !this.#allowed.has(topic),
    )
    if (inputs.length === 0) return []
    const groups = await this.#groups()
    const isRejoining = instruments.removedMembers
      .absences()
      .some(({ state }) => state === 'expected')
    if (isRejoining || groups.some(({ group }) => !SETTLED_STATES.has(group.state))) return []
    for (const topic of groups.flatMap(topicsReadBy)) read.add(topic)
    // Beside records that are read, seeded ones are usually reference data.
    const isAnyRead = all.some(({ topic }) => read.has(topic))
    if (isAnyRead && isAnyEnough) return []
    return inputs.filter(
      (topic) => !read.has(topic) && (records.inputTopics.has(topic) || !isAnyRead),
    )
  }

  /** Includes consumers without a group, such as that of a global table. */
  #hasReader(end: PartitionEnd): boolean {
    const { wasRead, instruments } = this.options
    return wasRead(end) || instruments.fetchWatch.readersOf(end).length > 0
  }

  #describeUnread(topic: string): string {
    const verb = this.options.records.inputTopics.has(topic) ? 'wrote' : 'seeded'
    return `No group reads ${topic}, which this test ${verb}. Check the consumer's subscription, and start it before you wait. If this is intended, use the option allowSkipped in a wait`
  }

  async #checkWork(event: string): Promise<Warnings> {
    const { pacing } = this.options.instruments.clocks.clocks
    const find = () => this.#ifAvailable(() => this.#workInProgress())
    const needsWarning = (each: Work): boolean =>
      isProcessing(each) || !this.#warnedGroups.has(each.groupId)
    let work = await find()
    for (let ms = 0; ms < COMMIT_GRACE_MS && work.some(needsWarning); ms += GRACE_STEP_MS) {
      await pause(pacing, GRACE_STEP_MS)
      work = await find()
    }
    this.#unfinished = work
    this.#isChecked = true
    const reported = work.filter(needsWarning)
    for (const each of reported) {
      if (!isProcessing(each) && this.#warnedGroups.size < MAX_RETAINED)
        this.#warnedGroups.add(each.groupId)
    }
    const describe = (each: Work): string =>
      `${event} while ${describeWork(each)}, so its output can reach the next test. Call waitForIdle first, or close the consumer`
    // An automatic commit leaves records uncommitted in a correct test.
    this.notify(reported.filter((each) => !isProcessing(each)).map(describe))
    return reported.filter(isProcessing).map(describe)
  }

  /** Returns the work of each group that has not committed the test's records. */
  async #workInProgress(): Promise<readonly Work[]> {
    const { records, instruments } = this.options
    const ends = instruments.fetchWatch.hasMembers ? records.ofTest() : []
    if (ends.length === 0) return []
    return (await this.#groups()).flatMap((progress) => {
      const { group, report } = progress
      const behind = new Set(
        [...report.offsets, ...report.uncommitted].filter(({ lag }) => lag).map(partitionName),
      )
      const lagging = ends.filter((end) => behind.has(partitionName(end)))
      return [...Map.groupBy(lagging, (end) => this.#stateOf(progress, end))].flatMap(
        ([state, same]) =>
          state === undefined ? [] : { groupId: group.groupId, topics: topicsOf(same), state },
      )
    })
  }

  /** Returns undefined if a group's lag in a partition is not work in progress. */
  #stateOf({ group, report }: Progress, end: PartitionEnd): WorkState | undefined {
    const { fetchWatch } = this.options.instruments
    const { groupId, members } = group
    // A killed consumer remains a member until its session expires.
    const live = members.filter(({ memberId }) =>
      fetchWatch.connectionsOf(memberId).some(({ peer }) => !peer.hasEnded),
    )
    if (live.length === 0 || !this.#hasReceivedLag(group, report, end)) return undefined
    const readers = fetchWatch
      .readersOf(end)
      .filter(({ connection }) =>
        live.some(({ clientId }) => fetchWatch.mayFetchFor(connection, { groupId, clientId })),
      )
    if (readers.some(({ position }) => position.offset < end.highWatermark)) return 'processing'
    // A test's own consumer of the output reads to the end, and often never commits.
    if (!this.options.records.isInput(end) && report.offsets.length === 0) return undefined
    return readers.length === 0 ? 'processing' : 'uncommitted'
  }

  /** A paused consumer has a lag of records that it has not received. */
  #hasReceivedLag(group: GroupDescription, { offsets }: GroupReport, end: PartitionEnd): boolean {
    const { deliveryWatch } = this.options.instruments
    const { sent, lowestOffset } = deliveryWatch.deliveries(group, end)
    if (lowestOffset >= end.highWatermark) return false
    const committed = offsets.find((each) => partitionName(each) === partitionName(end))
    return sent.some(
      ({ endOffset }) => endOffset > Math.max(committed?.offset ?? 0, end.logStartOffset),
    )
  }
}

const isProcessing = ({ state }: Work): boolean => state === 'processing'

function describeWork(work: Work): string {
  const verb = isProcessing(work) ? 'was still processing' : 'had not committed'
  return `group ${work.groupId} ${verb} ${listed(work.topics)}`
}

const topicsOf = (places: readonly { readonly topic: string }[]): readonly string[] => [
  ...new Set(places.map(({ topic }) => topic)),
]

const topicsReadBy = ({ group, report }: Progress): readonly string[] => [
  ...subscriptionsOf(group),
  ...topicsOf(group.members.flatMap(({ assignment }) => assignment)),
  ...topicsOf(report.offsets.filter(({ lag }) => lag === 0)),
]
