import { OFFSETS_TOPIC } from '../../../coordinator/group/offsets-topic.ts'
import { TRANSACTION_STATE_TOPIC } from '../../../coordinator/transaction/transaction-config.ts'
import { type Clock, pause } from '../../../env/time/clock.ts'
import { requireComplete } from '../../admin/inspect/coordinators.ts'
import { groupIdListing, groupIds } from '../../admin/inspect/groups.ts'
import { OPEN_STATES, transactionListing } from '../../admin/inspect/transactions.ts'
import type { GroupDescription } from '../../admin/views.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { DeliveryWatch } from '../../diagnostics/watch/delivery-watch.ts'
import { SkippedRecordsError } from '../checks/errors.ts'
import { listLast } from '../checks/summaries.ts'
import type { UsageChecks } from '../checks/usage-checks.ts'
import type { RemovedMembers } from '../nodes/removed-members.ts'
import {
  type Check,
  type CheckResult,
  type ConditionWaiter,
  pending,
  subscriptionsOf,
} from './condition-waiter.ts'
import { type Doubt, findDoubts } from './doubts.ts'
import type { IdleOptions, ProcessedOptions } from './expectations.ts'
import {
  consumedTopics,
  describeLag,
  describeSharedClientId,
  type Evidence,
} from './remaining-lag.ts'
import {
  describeSkipped,
  type SkipKind,
  type SkippedRange,
  type SkippedRecords,
} from './skipped-records.ts'
import type { TestGroup } from './test-groups.ts'
import type { PartitionEnds, TestRecords } from './test-records.ts'
import type { TestTopic } from './test-topic.ts'
import type { Progress, TestWarnings, WaitFinding } from './test-warnings.ts'

/** Covers a send that a handler starts before its commit, but does not await. */
const DEFAULT_SETTLE_MS = 50
const MIN_SETTLE_STEPS = 5
const MAX_SETTLE_STEP_MS = 100
export const MAX_SETTLE_MS = 30_000
const WITHOUT_GROUPS =
  "If no group should process this test's records, pass an empty list as groups"
const IF_INTENDED = 'If this is intended, use the option allowSkipped'
const KEEP_TOPICS = 'Use the reset keep-topics, or create the consumer after the topic.'
const WAIT_FIRST = 'wait for the assignment before you produce'
const SEED_OFFSETS = "add the group's offsets to the seed if it should ignore those records"
const MISTAKES: readonly SkipKind[] = ['uncommitted', 'committed', 'obsolete']
const CHECK_OFFSETS =
  "Check the consumer's auto.offset.reset, its seeks and the offsets that it commits."

export interface ProcessingWaitsOptions {
  readonly waiter: ConditionWaiter
  readonly running: () => LocalBrokers
  readonly topic: (name: string) => TestTopic
  readonly group: (groupId: string) => TestGroup
  readonly records: TestRecords
  readonly skipped: SkippedRecords
  readonly removedMembers: RemovedMembers
  readonly deliveryWatch: DeliveryWatch
  readonly warnings: TestWarnings
  readonly checks: UsageChecks
  readonly pendingRetries: () => readonly Doubt[]
  /** The pacing clock. */
  readonly clock: Clock
}

/** The findings of a completed wait. */
interface Findings {
  readonly warnings: string[]
  readonly notices: string[]
  /** The offsets that it has covered. */
  readonly ends: PartitionEnds
}

/** The records that a group has skipped. */
interface Skips extends Progress {
  readonly ranges: readonly SkippedRange[]
  readonly describe: (kind: SkipKind) => string | undefined
  readonly hasProcessed: (includesSeeds: boolean) => Promise<boolean>
}

/** One check of a wait. */
interface Probe extends IdleOptions {
  /** The offsets from before the groups were inspected. */
  readonly ends: PartitionEnds
  /** Whether the timeout has passed. */
  readonly isLast: boolean
  /** The only topic that the wait covers. */
  readonly topic?: string | undefined
}

/** Waits until one group, or all of them, have processed their records. The warnings are also logged. */
export class ProcessingWaits {
  private readonly options: ProcessingWaitsOptions

  constructor(options: ProcessingWaitsOptions) {
    this.options = options
  }

  async processed(
    groupId: string,
    topic?: string,
    options: ProcessedOptions = {},
  ): Promise<readonly WaitFinding[]> {
    const { waiter, records, removedMembers } = this.options
    const view = this.options.group(groupId)
    const what = `group ${groupId} to process ${topic ?? 'all its topics'}`
    waiter.checkOptions('waitForProcessed', options, { allowSkipped: true })
    checkAllowSkipped(options)
    const found = await waiter.until(what, options, async (isLast) => {
      const ends = records.ends()
      const absences = removedMembers.absences().filter((each) => each.groupId === groupId)
      const group = await view.describe()
      const missing = waiter.missing(topic)
      if (missing !== undefined) return pending(missing, [])
      const report = await view.report(topic)
      const { offsets, lag } = report
      const reason = offsets.length === 0 ? this.#whyNotConsuming(group, topic) : undefined
      if (reason !== undefined) {
        const text = reason + (group.state === 'Dead' ? await waiter.similarGroups(groupId) : '')
        return pending(lag ? `a lag of ${lag}: nothing committed; ${text}` : text, offsets)
      }
      const behind = describeLag(this.options, { group, report }, topic)
      const all = [{ group, report }]
      if (behind !== undefined) return pending(this.#withSharedId(behind, all, isLast), offsets)
      const doubts = findDoubts(this.options, all, absences, topic)
      return this.#finish(all, doubts, { ...options, groups: [groupId], ends, isLast, topic })
    })
    return this.#issue(found)
  }

  /** @throws TestWarningsError */
  #issue(found: Findings): readonly WaitFinding[] {
    const { warnings } = this.options
    warnings.hasWaited = true
    this.options.skipped.notePassed(found.ends)
    if (found.notices.length > 0) this.options.removedMembers.forgetLost()
    warnings.notify(found.notices)
    warnings.issue(found.warnings)
    return [
      ...found.warnings.map((text) => ({ level: 'warning', text }) as const),
      ...found.notices.map((text) => ({ level: 'notice', text }) as const),
    ]
  }

  /** Explains why a group without offsets cannot have processed a topic (default: any), even at a lag of 0. */
  #whyNotConsuming(group: GroupDescription, topic: string | undefined): string | undefined {
    if (group.state === 'Dead') return 'the group does not exist'
    const subscribed = subscriptionsOf(group)
    if (topic !== undefined) {
      // A share group has no lag in other topics.
      const isOther = group.type === 'share' && !subscribed.includes(topic)
      return isOther ? 'the group does not subscribe to the topic' : undefined
    }
    const areMissing =
      subscribed.length > 0 && subscribed.every((each) => this.options.waiter.missing(each))
    return areMissing ? `the subscribed topic ${subscribed[0]} does not exist` : undefined
  }

  async idle(options: IdleOptions = {}): Promise<readonly WaitFinding[]> {
    const { waiter, records, clock } = this.options
    waiter.checkOptions('waitForIdle', options, {
      groups: true,
      settleMs: true,
      allowSkipped: true,
    })
    checkAllowSkipped(options)
    const { groups = [], settleMs = DEFAULT_SETTLE_MS } = options
    if (!Array.isArray(groups) || groups.some((each) => typeof each !== 'string')) {
      throw new TypeError('groups must be an array of group ids')
    }
    if (!Number.isInteger(settleMs) || settleMs < 0 || settleMs > MAX_SETTLE_MS) {
      throw new TypeError(`settleMs must be an integer from 0 to ${MAX_SETTLE_MS}, got ${settleMs}`)
    }
    const check: Check<Findings> = async (isLast, mustEnd) => {
      const probe = { ...options, ends: records.ends(), isLast }
      let result = await this.#checkIdle(probe)
      // Short steps keep a stall of the event loop from using up the time.
      const stepMs = Math.min(Math.ceil(settleMs / MIN_SETTLE_STEPS), MAX_SETTLE_STEP_MS)
      for (let ms = 0; ms < settleMs && result.found !== undefined; ms += stepMs) {
        if (mustEnd()) return pending(`it has been idle for less than settleMs (${settleMs} ms)`)
        await pause(clock, stepMs)
        options.signal?.throwIfAborted()
        result = await this.#checkIdle(probe)
      }
      return result
    }
    const found = await waiter.until('the application to be idle', options, check)
    records.idleAt = records.ends()
    return this.#issue(found)
  }

  /**
   * The groups are inspected one after another. If none of their topics has grown since `ends`, they are
   * all idle at the same moment.
   */
  async #checkIdle(probe: Probe): Promise<CheckResult<Findings>> {
    const { removedMembers, running, waiter } = this.options
    const { groups = [], ends } = probe
    const isCovered = (id: string): boolean => groups.length === 0 || groups.includes(id)
    const absences = removedMembers.absences().filter(({ groupId }) => isCovered(groupId))
    const everyGroup = await this.#activeGroups(groups)
    const active = everyGroup.filter(({ group }) => isCovered(group.groupId))
    const isEmpty = (id: string): boolean => !active.some(({ group }) => group.groupId === id)
    // Other members can process the records of an overdue one.
    const awaited = absences.filter(
      ({ groupId, state }) => state === 'expected' || (state === 'overdue' && isEmpty(groupId)),
    )
    const rejoining = [...new Set(awaited.map(({ groupId }) => groupId))]
    const transactions = requireComplete(await transactionListing(running()))
    const absent = groups.filter(isEmpty)
    const reasons = [
      ...rejoining.map((id) => `a member of group ${id} has not rejoined since the reset`),
      ...(await Promise.all(
        absent.map(async (id) => `group ${id} has no members${await waiter.similarGroups(id)}`),
      )),
      ...active.flatMap((each) => whyBusy(this.options, each) ?? []),
      ...transactions
        .filter(({ state }) => OPEN_STATES.has(state))
        .map(({ transactionalId, state }) => `transaction ${transactionalId} is ${state}`),
      ...this.#growingTopics(active, ends).map((name) => `topic ${name} is being written`),
    ]
    if (reasons.length > 0) {
      return pending(this.#withSharedId(listLast(reasons, String), active, probe.isLast), reasons)
    }
    const unconsumed = await this.#whyUnconsumed(everyGroup, probe)
    if (unconsumed) return pending(unconsumed, [unconsumed])
    const doubts = [
      ...findDoubts(this.options, active, absences),
      ...this.#busyUpstream(active, everyGroup),
      ...this.options.pendingRetries(),
    ]
    return this.#finish(active, doubts, probe)
  }

  /** If the named groups read none of the test's input, their own input has yet to come from another group. */
  #busyUpstream(named: readonly Progress[], everyGroup: readonly Progress[]): readonly Doubt[] {
    const { records } = this.options
    const written = records.ofTest()
    const known = written.filter((end) => records.isInput(end))
    // A test can also write its input with a Kafka client.
    const inputs = new Set((known.length > 0 ? known : written).map(({ topic }) => topic))
    const readsInput = (each: Progress): boolean => !consumedTopics([each]).isDisjointFrom(inputs)
    if (named.some(readsInput)) return []
    return everyGroup.filter(readsInput).flatMap((each) => {
      const reason = whyBusy(this.options, each)
      const text = `The named groups read none of this test's input, and ${reason}`
      return reason === undefined ? [] : { text, canEnd: true, level: 'notices' }
    })
  }

  /** At the timeout, names a shared client id first, because the lag that it causes is misleading. */
  #withSharedId(summary: string, all: readonly Progress[], isLast: boolean): string {
    const shared = isLast ? describeSharedClientId(this.options, all) : undefined
    return shared === undefined ? summary : `${shared} The state is: ${summary}`
  }

  /** Explains why no group can have processed the test's records. The application may still be starting. */
  async #whyUnconsumed(
    active: readonly Progress[],
    { groups }: IdleOptions,
  ): Promise<string | undefined> {
    const { records } = this.options
    const written = [...new Set(records.writtenSince().map(({ topic }) => topic))]
    if (groups?.length === 0 || written.length === 0) return undefined
    if (active.length === 0) return `no group has members. ${await this.#adviseGroups()}`
    const consumed = consumedTopics(active)
    // A client's records can be the application's output.
    const inputs = written.filter((topic) => records.inputTopics.has(topic))
    if (inputs.length === 0 || written.some((topic) => consumed.has(topic))) return undefined
    return `the test produced to ${listLast(inputs, String)}, but the groups consume only ${listLast([...consumed], String)}. ${await this.#adviseGroups()}`
  }

  async #adviseGroups(): Promise<string> {
    const { running, deliveryWatch } = this.options
    const simple = (await groupIds(running())).find((id) => deliveryWatch.commitsWithoutMembers(id))
    if (simple === undefined) return WITHOUT_GROUPS
    return `Group ${simple} commits without members: name it in groups, or use waitForProcessed`
  }

  /** @throws KafkaError if a coordinator is unavailable, which hides its groups or transactions */
  async #activeGroups(named: readonly string[]): Promise<readonly Progress[]> {
    const { topic, running, deliveryWatch } = this.options
    for (const name of [OFFSETS_TOPIC, TRANSACTION_STATE_TOPIC]) topic(name).requireLeaders()
    await running().waitForGroupsLoaded()
    const active: Progress[] = []
    for (const groupId of requireComplete(await groupIdListing(running()))) {
      const view = this.options.group(groupId)
      const group = await view.describe()
      // An admin client commits in the same way, so such a group counts only if the caller names it.
      const isSimple = named.includes(groupId) && deliveryWatch.commitsWithoutMembers(groupId)
      if (group.members.length > 0 || isSimple) active.push({ group, report: await view.report() })
    }
    return active
  }

  /** Returns the consumed topics with records that were unwritten or unreplicated at `before`. */
  #growingTopics(active: readonly Progress[], before: PartitionEnds): readonly string[] {
    const consumed = consumedTopics(active)
    const growing = [...this.options.records.ends()]
      .filter(([key, { logEndOffset }]) => logEndOffset !== (before.get(key)?.highWatermark ?? 0))
      .map(([, { topic }]) => topic)
    return [...new Set(growing)].filter((topic) => consumed.has(topic))
  }

  /** Completes a wait whose groups have no lag. @throws SkippedRecordsError */
  async #finish(
    all: readonly Progress[],
    doubts: readonly Doubt[],
    probe: Probe,
  ): Promise<CheckResult<Findings>> {
    const awaited = doubts.find(({ canEnd }) => canEnd)
    if (awaited !== undefined && !probe.isLast) return pending(awaited.text)
    const { warnings } = this.options
    const found: Findings = { warnings: [], notices: [], ends: probe.ends }
    if (probe.allowSkipped || probe.groups?.length === 0) await warnings.allowUnread()
    if (probe.allowSkipped) return { found, saw: undefined, summary: '' }
    for (const { text, level } of doubts) found[level].push(text)
    const skips = await Promise.all(all.map((each) => this.#skipsOf(each, probe.ends)))
    for (const each of skips) {
      const unproven = await this.#checkSkipped(each, found)
      if (unproven !== undefined) return pending(unproven, each.report.offsets)
    }
    await this.#checkHistory(skips)
    return this.#checkUnread(found, probe)
  }

  /**
   * A wait that names a topic covers no other. One that names groups only needs some input to be read.
   * @throws SkippedRecordsError
   */
  async #checkUnread(found: Findings, probe: Probe): Promise<CheckResult<Findings>> {
    const { topic, groups, isLast } = probe
    const unread =
      topic === undefined
        ? await this.options.warnings.unreadInput(isLast, groups !== undefined)
        : []
    if (unread.length === 0) return { found, saw: undefined, summary: '' }
    if (isLast) throw new SkippedRecordsError(unread.join('\n'))
    // A consumer may still be starting.
    return pending(unread[0]!)
  }

  async #skipsOf({ group, report }: Progress, ends: PartitionEnds): Promise<Skips> {
    const { skipped } = this.options
    const ranges = await skipped.of(group, report, [...ends.values()])
    for (const { topic } of ranges) this.options.warnings.noteSkipped(topic)
    // This considers all of the group's topics, even if the wait is for one.
    const hasProcessed = async (includesSeeds: boolean): Promise<boolean> => {
      const whole = await this.options.group(group.groupId).report()
      return skipped.hasProcessedAny(group, whole, ends.values(), includesSeeds)
    }
    const describe = (kind: SkipKind): string | undefined =>
      describeSkipped(group, ranges, kind, this.options.records)
    return { group, report, ranges, describe, hasProcessed }
  }

  /**
   * Adds a group's skipped records to the findings, if a correct test can have caused them.
   * @returns a description of the records that it may still commit
   * @throws SkippedRecordsError
   */
  async #checkSkipped(skips: Skips, found: Findings): Promise<string | undefined> {
    const { group, report, describe, hasProcessed } = skips
    const { checks, deliveryWatch } = this.options
    const [uncommitted, unproven] = [describe('uncommitted'), describe('unproven')]
    const isStrict = checks.testStart !== undefined || report.offsets.length === 0
    if (isStrict && uncommitted && !(await hasProcessed(false))) {
      const text = unproven ? `${uncommitted} ${unproven}` : uncommitted
      throw new SkippedRecordsError(this.#withRemedy(group, text))
    }
    if (isStrict && unproven) return this.#withRemedy(group, unproven)
    const [skipped, obsolete] = [uncommitted ?? describe('committed'), describe('obsolete')]
    const mistakes = [
      ...(skipped ? [this.#withRemedy(group, skipped)] : []),
      ...(obsolete ? [`${obsolete} ${KEEP_TOPICS} ${IF_INTENDED}`] : []),
    ]
    if (mistakes.length > 0 && !(await this.#mayBeOfEarlierTest(skips)))
      throw new SkippedRecordsError(mistakes.join('\n'))
    found.warnings.push(...mistakes)
    const [seeded, abandoned, bypassed] = [
      describe('seeded'),
      describe('abandoned'),
      describe('bypassed'),
    ]
    if (seeded && !(await hasProcessed(true)))
      throw new SkippedRecordsError(this.#withRemedy(group, seeded))
    if (seeded) found.warnings.push(this.#withRemedy(group, seeded))
    if (abandoned) found.notices.push(this.#withRemedy(group, abandoned))
    if (bypassed === undefined) return undefined
    const isMistake =
      deliveryWatch.mayHaveResetOffsets(group.groupId) && !(await hasProcessed(false))
    found[isMistake ? 'warnings' : 'notices'].push(`${bypassed} ${CHECK_OFFSETS} ${IF_INTENDED}`)
    return undefined
  }

  /** Without a scope, records that another group, a query or an earlier wait has seen can be those of an earlier test. */
  async #mayBeOfEarlierTest({ group, ranges }: Skips): Promise<boolean> {
    const { checks, warnings, running, skipped, deliveryWatch } = this.options
    if (checks.testStart !== undefined) return false
    // The evidence includes deleted groups.
    const others = new Set([
      ...(await groupIds(running())),
      ...deliveryWatch.evidence.groups.keys(),
    ])
    others.delete(group.groupId)
    const views = [...others].map((id) => this.options.group(id))
    const groups = await Promise.all(
      views.map(async (view) => ({ group: await view.describe(), report: await view.report() })),
    )
    return ranges
      .filter(({ kind }) => MISTAKES.includes(kind))
      .every(
        (range) =>
          warnings.hasRead(range.topic) ||
          skipped.wasPassed(group.groupId, range) ||
          groups.some((other) => skipped.wasSent(other.group, other.report, range)),
      )
  }

  /** A consumer may ignore the seeded history, but a wait then needs some record that was processed. @throws SkippedRecordsError */
  async #checkHistory(all: readonly Skips[]): Promise<void> {
    const first = all.find(({ describe }) => describe('history'))
    if (first === undefined) return
    // The other checks cover the test's own records. A group has nothing to process if they are all aborted.
    const consumed = consumedTopics(all)
    if (this.options.records.writtenSince().some(({ topic }) => consumed.has(topic))) return
    for (const { hasProcessed } of all) if (await hasProcessed(true)) return
    const problem = first.describe('history')!
    throw new SkippedRecordsError(this.#withRemedy(first.group, problem, SEED_OFFSETS))
  }

  #withRemedy({ members }: GroupDescription, problem: string, alternative = WAIT_FIRST): string {
    const wasRemoved = members.some((each) =>
      this.options.removedMembers.hasReturned(each.memberId),
    )
    const reset = wasRemoved
      ? ' A reset removed this consumer from its group; the reset keep-topics avoids that.'
      : ''
    return `${problem} Set it to earliest (kafkajs: fromBeginning), or ${alternative}.${reset} ${IF_INTENDED}`
  }
}

function checkAllowSkipped({ allowSkipped = false }: ProcessedOptions): void {
  if (typeof allowSkipped === 'boolean') return
  throw new TypeError(`allowSkipped must be a boolean, got a value of type ${typeof allowSkipped}`)
}

function whyBusy(evidence: Evidence, progress: Progress): string | undefined {
  const { groupId, state } = progress.group
  if (state !== 'Stable' && state !== 'Empty') return `group ${groupId} is in state ${state}`
  const lag = describeLag(evidence, progress)
  return lag && `group ${groupId} has ${lag}`
}
