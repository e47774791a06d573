import assert from 'node:assert/strict'
import type { TestOptions, TestScope } from '../../../src/index.ts'
import { partitionName, type TopicPartition } from '../../../src/protocol/topic-partition.ts'
import type { ClientProcess } from './client-process.ts'
import { partitionsOf } from './memberships.ts'
import type { Service } from './service.ts'
import { produceInTransaction } from './transactions.ts'
import type { World } from './world.ts'

/** The time without disturbances after which a wait times out. */
const TIMEOUT_MS = 8000
/** The time in which a consumer handles the records that it has not skipped. */
const CATCH_UP_MS = 2000

export const SEEDED = 'seeded'
/** A topic to which no service subscribes. */
const UNREAD = 'refunds'

export type SeedOrigin = 'shared' | 'scope'

type Wait = (options: { timeoutMs: number; signal?: AbortSignal }) => Promise<unknown>

interface Written extends TopicPartition {
  readonly offset: number
  readonly value: string
  /** The services that the test has moved past it. */
  readonly excused: Set<Service>
}

/** The records that each service had not handled when a wait ended. */
type Missed = ReadonlyMap<Service, readonly Written[]>

/**
 * Calls the test API, and compares each result with what the handlers recorded:
 * 1. If a wait resolves without a warning, every consumer that it covers has handled the test's records.
 * 2. A correct test gets no warning and no timeout.
 * 3. After `waitForAssignment`, the group has a position in every partition.
 * 4. A wait rejects, and does not only warn, if a group started after a record of the test, if it skipped the
 *    seed and has handled nothing, or if it names no group and none reads some input.
 * 5. A `SkippedRecordsError` is true, even with shared client ids.
 *
 * Each exception is a limit that docs/reference/testing/waits.md states.
 */
export class Oracle {
  #written: Written[] = []
  #lastValue = 0
  /** The origin of the seed, while it is the only input that any service can have received. */
  #onlyInput: SeedOrigin | undefined
  #hasUnreadInput = false
  /** The number of written records when the test's first wait for each service's assignment resolved. */
  readonly #assignedAfter = new Map<Service, number>()
  readonly #usesTransactions: boolean
  /** The services after assign() that were reconnecting when the topics were last recreated. */
  #disconnected: readonly Service[] = []
  /** The services after assign() that ran during that reset, and have the client id of another group. */
  #survivors: readonly Service[] = []
  /** The warnings of the current test. The broker does not log the same one twice in a row. */
  #reported: string[] = []
  private readonly world: World
  private readonly services: readonly Service[]

  constructor(world: World, services: readonly Service[]) {
    this.world = world
    this.services = services
    this.#usesTransactions = world.variation.chance(0.1)
  }

  async beginTest(reset: TestOptions['reset'] & string): Promise<TestScope> {
    this.world.note(`TEST with reset ${reset}`)
    const members = await this.#memberIds()
    const scope = await this.world.broker.beginTest({ reset })
    this.world.warnings.length = 0
    if (reset === 'all') {
      this.#survivors = this.services.filter(
        (each) =>
          !each.joins &&
          each.consumers.size > 0 &&
          this.services.some(
            (other) => other !== each && other.behaviour.clientId === each.behaviour.clientId,
          ),
      )
      this.#disconnected = this.services.filter(
        ({ joins, consumers }) =>
          !joins &&
          [...consumers].some(
            ({ process }) => process.hasReconnected && !process.hasFetchConnection,
          ),
      )
    }
    this.#written = []
    this.#assignedAfter.clear()
    this.#reported = []
    this.#onlyInput = undefined
    this.#hasUnreadInput = false
    for (const { truth, consumers } of this.services) {
      truth.hasExited = false
      if (reset !== 'none') truth.sought.clear()
      if (reset !== 'none') truth.lowestReceived.clear()
      if (reset !== 'all') continue
      truth.positioned.clear()
      for (const each of consumers) each.isRemoved ||= members.has(each.membership.memberId)
    }
    return scope
  }

  async endTest(scope: TestScope): Promise<void> {
    // The waits do not cover a process that has not joined.
    const isComplete = this.services.every(
      (each) => each.commonTopics.length === each.topics.length,
    )
    await scope.end()
    const warnings = this.world.warnings.splice(0)
    if (
      isComplete &&
      this.#reported.length === 0 &&
      !this.services.some((each) => this.#isWrong(each))
    ) {
      assert.ok(warnings.length === 0, `false report at the end: ${warnings}`)
    }
  }

  async produce(place: TopicPartition): Promise<void> {
    const topic = this.world.broker.topic(place.topic)
    const { partition, logEndOffset } = topic.partitions()[place.partition]!
    const value = `${++this.#lastValue}:${partitionName(place)}@${logEndOffset}`
    this.world.note(`the test produces ${value}`)
    this.#written.push({ ...place, offset: logEndOffset, value, excused: new Set() })
    const isTransactional = this.#usesTransactions && this.world.variation.chance(0.3)
    if (!isTransactional) return topic.produce({ partition, value })
    this.world.seen.add('transaction')
    await produceInTransaction(this.world, place, value)
  }

  /** Notes that the first test relies on a seed with a record in each topic. */
  relyOnSeed(origin: SeedOrigin): void {
    this.world.note(`the only input is the seed (${origin})`)
    this.#onlyInput = origin
  }

  produceUnread(): Promise<void> {
    this.world.note(`the test produces to ${UNREAD}`)
    this.#hasUnreadInput = true
    return this.world.broker.topic(UNREAD).produce('unread')
  }

  excuse(service: Service, topic: string): void {
    for (const each of this.#written) if (each.topic === topic) each.excused.add(service)
  }

  async waitForAssignment(service: Service): Promise<void> {
    const { groupId, topics, truth } = service
    await this.#withTimeout((options) =>
      this.world.broker.waitForAssignment(groupId, { ...options, topics }),
    )
    this.world.note(`waitForAssignment(${groupId}) resolves`)
    this.#assignedAfter.getOrInsert(service, this.#written.length)
    if (this.#isAmbiguous(service)) return
    // The members of a group share a client id, and are distinguished only for a time after their join.
    const isLate = [...service.consumers].some(
      ({ joinedMs }) => this.world.passedMs - joinedMs > 1000,
    )
    if (isLate && service.subscriptions.length > 1) return
    const missing = partitionsOf(topics)
      .map(partitionName)
      .filter((each) => !truth.positioned.has(each))
    assert.ok(missing.length === 0, `early assignment: ${groupId} has no position in ${missing}`)
  }

  waitForProcessed(service: Service): Promise<boolean> {
    this.world.note(`waitForProcessed(${service.groupId})`)
    return this.#check([service], [service], (options) =>
      this.world.broker.waitForProcessed(service.groupId, options),
    )
  }

  waitForIdle(named: readonly Service[]): Promise<boolean> {
    const groups = named.map(({ groupId }) => groupId)
    const options = {
      settleMs: this.world.pick([0, 50]),
      ...(named.length > 0 && { groups }),
    }
    this.world.note(`waitForIdle(${groups})`)
    return this.#check(named.length > 0 ? named : this.services, named, (timeout) =>
      this.world.broker.waitForIdle({ ...options, ...timeout }),
    )
  }

  async #withTimeout(wait: Wait): Promise<void> {
    const { world } = this
    const timeout = new AbortController()
    const check = () => {
      if (world.passedMs >= world.busyUntilMs + TIMEOUT_MS) timeout.abort()
      else world.clock.after(500, check)
    }
    world.clock.after(TIMEOUT_MS, check)
    await wait({ timeoutMs: Number.POSITIVE_INFINITY, signal: timeout.signal }).catch((error) => {
      if (error !== timeout.signal.reason) throw error
      return wait({ timeoutMs: 0 })
    })
  }

  /** @returns whether the application is idle */
  async #check(
    checked: readonly Service[],
    named: readonly Service[],
    wait: Wait,
  ): Promise<boolean> {
    const { world } = this
    const startMs = world.passedMs
    const before = await this.#memberIds()
    const error = await this.#withTimeout(wait).then(
      () => undefined,
      (cause: Error) => cause,
    )
    if (error && !/^(WaitTimeout|SkippedRecords)Error$/.test(error.name)) throw error
    const missed = new Map(checked.map((each) => [each, this.#missedBy(each)]))
    const isSettled = this.#hasUnreadInput && named.length === 0 && (await this.#isSettled())
    const reports = [...world.warnings.splice(0), ...(error ? [error.message] : [])]
    this.#reported.push(...reports)
    world.note(`the wait ends: ${reports}`)
    world.seen.add(error?.name ?? (reports.length > 0 ? 'warning' : 'success'))
    const members = new Set([...(await this.#memberIds())].filter((id) => before.has(id)))
    for (const service of error ? [] : checked) {
      const covered = [
        ...(named.includes(service) ? service.commonTopics : []),
        ...this.#visibleTopics(service, members, startMs),
      ]
      const unhandled = missed
        .get(service)!
        .filter((each) => covered.includes(each.topic) && !this.#isHistory(service, each))
      if (covered.length > 0) this.#requireNoSkip(service, unhandled, checked, reports)
      await this.#requireReported(service, unhandled)
    }
    assert.ok(error || !isSettled, `no rejection: no group reads ${UNREAD}`)
    if (error?.name !== 'SkippedRecordsError') await this.#requireJustified(reports, missed)
    else {
      const isVisible = (each: Service) =>
        named.includes(each) || this.#visibleTopics(each, members, startMs).length > 0
      await this.#requireTrue(error.message, checked.filter(isVisible), missed)
    }
    const isIdle = !reports.some((text) => text.includes('may not have processed'))
    return error === undefined && isIdle && !this.#hasUnreadInput
  }

  /** Whether a service may skip a record, because the test has awaited its assignment and then written another. */
  #isHistory(service: Service, record: Written): boolean {
    const count = this.#assignedAfter.get(service) ?? 0
    return (
      service.behaviour.offsetReset === 'latest' &&
      this.#written.indexOf(record) < count &&
      this.#written.slice(count).some(({ topic }) => service.topics.includes(topic))
    )
  }

  /** Whether the broker knows the subscriptions of all groups. */
  async #isSettled(): Promise<boolean> {
    const { broker } = this.world
    if (broker.parts.instruments.removedMembers.absences().length > 0) return false
    const groups = await Promise.all(
      this.services.map(({ groupId }) => broker.group(groupId).describe()),
    )
    return groups.every(({ state }) => /Stable|Empty|Dead/.test(state))
  }

  /** Fails if a wait has resolved, although the broker had proof of a skip. */
  #requireNoSkip(
    service: Service,
    missed: readonly Written[],
    checked: readonly Service[],
    reports: readonly string[],
  ): void {
    const { groupId, truth, behaviour } = service
    // A seek is deliberate, and a consumer after assign() can have made one.
    if (!service.joins || truth.sought.size > 0 || this.#isAmbiguous(service)) return
    if (reports.some((text) => text.includes(`${groupId} may not have processed`))) return
    // A gap after a delivery looks like a seek.
    const skipped = missed.filter(
      (each) => each.offset < (truth.lowestReceived.get(partitionName(each)) ?? Infinity),
    )
    assert.ok(
      skipped.length === 0,
      `no rejection: ${groupId} started after ${skipped.map(({ value }) => value)}`,
    )
    if (this.#onlyInput === undefined || behaviour.offsetReset === 'earliest') return
    const others = this.#onlyInput === 'shared' ? checked : []
    assert.ok(
      others.some((each) => each.truth.received.has(SEEDED)),
      `no rejection: ${groupId} skipped the seed, and nothing was processed`,
    )
  }

  /** Fails if a `SkippedRecordsError` does not match what the handlers have recorded. */
  async #requireTrue(message: string, checked: readonly Service[], missed: Missed): Promise<void> {
    const { world } = this
    const hasProcessed = ({ truth }: Service): boolean =>
      [...this.#written.map(({ value }) => value), ...(this.#onlyInput ? [SEEDED] : [])].some(
        (value) => truth.handled.has(value) && !truth.abandoned.has(value),
      )
    const processors = checked.filter(hasProcessed)
    await world.sleep(CATCH_UP_MS)
    for (const line of message.split('\n')) {
      const unread = /^No group reads (\w+)/.exec(line)?.[1]
      const accused = this.services.find(({ groupId }) => line.startsWith(`Group ${groupId} `))
      const require = (kind: string, isTrue: boolean): void => {
        assert.ok(isTrue, `false rejection: ${line}`)
        world.seen.add(`rejected ${kind}`)
      }
      if (unread !== undefined) {
        const isRead = this.services.some((each) => each.isRunning && each.topics.includes(unread))
        require('unread input', !isRead)
      } else if (line.includes('skipped the seeded')) {
        require('shared seed', processors.length === 0 && this.#canSkip(accused!))
      } else if (line.includes('which this test seeded')) {
        require('seed of the test', !processors.includes(accused!) && this.#canSkip(accused!))
      } else {
        const named = namedRecords(line)
        const isNamed = (each: Written) => named.has(`${partitionName(each)}@${each.offset}`)
        // After a seek without a commit, the next owner of the partition handles the records.
        const records =
          accused!.truth.sought.size > 0 ? missed.get(accused!)! : this.#missedBy(accused!)
        require('record', records.some(isNamed))
      }
    }
  }

  /** Whether a service can start after the first record: a position can outlast a reset. */
  #canSkip({ behaviour, truth }: Service): boolean {
    if (behaviour.offsetReset === 'latest' || truth.sought.size > 0) return true
    return this.#onlyInput === undefined && truth.received.size > 0
  }

  /** Returns the topics of the members, and of those that a reset removed and that are still connected. */
  #visibleTopics(
    service: Service,
    members: ReadonlySet<string>,
    sinceMs: number,
  ): readonly string[] {
    // With a shared client id, the remaining connections of a reconnecting consumer can be another's.
    const isHidden = (process: ClientProcess) =>
      process.seemedGone(sinceMs) ||
      (process.hasReconnected && (this.#isAmbiguous(service) || service.subscriptions.length > 1))
    return [...service.consumers]
      .filter(({ isLeaving }) => !isLeaving)
      .filter(
        ({ membership, isRemoved, process }) =>
          members.has(membership.memberId) || (isRemoved && !isHidden(process)),
      )
      .flatMap(({ topics }) => topics)
  }

  async #requireReported(service: Service, missed: readonly Written[]): Promise<void> {
    if (missed.length === 0 || this.#reported.some((text) => text.includes(service.groupId))) return
    // The broker cannot see that an application discards a record which it has received.
    const { received, discarded, sought, hasExited } = service.truth
    if (
      service.behaviour.offsetReset === 'latest' &&
      missed.every(({ value }) => discarded.has(value))
    )
      return
    if (sought.size > 0 && missed.every(({ value }) => hasExited || received.has(value))) return
    // Its commit precedes its first fetch, as an admin client's does.
    if (this.#disconnected.includes(service)) return
    // With a shared client id, a new connection hides that its commit is from before the reset.
    const hasReconnected = [...service.consumers].some(({ process }) => process.hasReconnected)
    if (this.#survivors.includes(service) && hasReconnected) return
    // Only its fetches show the topics of a consumer after assign(), which needs a distinct client id.
    if (!service.joins && service.topics.length > 1 && this.#isAmbiguous(service)) return
    // With a shared client id, the other group's deliveries can hide a skip.
    const isHidden = ({ value }: Written) =>
      this.services.some((other) => other.resembles(service) && other.truth.received.has(value))
    if (this.#isAmbiguous(service)) await this.world.sleep(CATCH_UP_MS)
    // A seek beyond the end makes a consumer start again, and handle the records that it had skipped.
    const wasSkipped = ({ value }: Written) => sought.size > 0 || !service.truth.handled.has(value)
    if (missed.every((each) => isHidden(each) && wasSkipped(each))) return
    assert.fail(
      `silent pass: ${service.groupId} has not handled ${missed.map(({ value }) => value)}`,
    )
  }

  async #requireJustified(reports: readonly string[], missed: Missed): Promise<void> {
    if (reports.length === 0) return
    const isStarting = this.services.some(
      (each) => each.isRunning && this.#missedBy(each).length > 0,
    )
    await this.world.sleep(CATCH_UP_MS)
    for (const text of reports) {
      // The wait could not cover a consumer without a membership, and has said so.
      if (/^No group reads/.test(text) && isStarting) continue
      if (
        /has fetched from there, but committed nothing/.test(text) &&
        this.services.some(({ groupId, topics }) => text.includes(groupId) && topics.length > 1)
      )
        continue
      const accused = this.services.filter(({ groupId }) => text.includes(groupId))
      // With a shared client id, the start of a consumer in a partition without a commit can be unknown.
      const hasUnknownStart = (each: Service) =>
        (each.behaviour.offsetReset === 'latest' || !each.joins) && this.#isAmbiguous(each)
      const isUncommitted =
        /^waited.*(has no committed offset|the start of group \w+ is unknown)/.test(text)
      if (isUncommitted && accused.some(hasUnknownStart)) continue
      // Without input, a consumer after assign() may never commit, so that its group is unknown.
      const isUnknown = /^waited.*(has no members|the group does not exist)/.test(text)
      if (isUnknown && this.#written.length === 0 && accused.some(({ joins }) => !joins)) continue
      // A consumer after assign() has committed an offset from before the reset, and starts again if that is out of range.
      const isObsolete = (each: Service) =>
        !each.joins &&
        [...each.consumers].some(({ process }) => process.hasReconnected) &&
        (missed.get(each)?.length ?? 0) > 0
      if (/committed a later offset/.test(text) && accused.some(isObsolete)) continue
      // With a shared client id, a real skip can be reported for both groups.
      const namesakes = this.services.filter(
        (other) => / skipped /.test(text) && accused.some((each) => each.resembles(other)),
      )
      assert.ok(
        [...accused, ...namesakes].some((each) => this.#isWrong(each)),
        `false report: ${text}`,
      )
    }
  }

  /** Whether a service has missed records, or has left the broker without a commit that proves otherwise. */
  #isWrong(service: Service): boolean {
    const { truth, behaviour } = service
    const hasAbandoned = this.#written.some(({ value }) => truth.abandoned.has(value))
    if (behaviour.offsetReset === 'latest' && hasAbandoned) return true
    if (truth.sought.size > 0) return true
    if (this.#onlyInput === 'scope' && !truth.handled.has(SEEDED)) return service.isRunning
    return service.isRunning && this.#missedBy(service).length > 0
  }

  #isAmbiguous(service: Service): boolean {
    return this.services.some((other) => other.resembles(service))
  }

  #missedBy(service: Service): readonly Written[] {
    return this.#written.filter(
      ({ topic, value, excused }) =>
        service.topics.includes(topic) &&
        !excused.has(service) &&
        !service.truth.handled.has(value),
    )
  }

  async #memberIds(): Promise<ReadonlySet<string>> {
    const groups = await Promise.all(
      this.services.map(({ groupId }) => this.world.broker.group(groupId).describe()),
    )
    return new Set(groups.flatMap(({ members }) => members.map(({ memberId }) => memberId)))
  }
}

/** Expands the ranges in a message, such as `orders-0@1..3`. */
function namedRecords(text: string): ReadonlySet<string> {
  const names = new Set<string>()
  for (const [, partition, first, last = first] of text.matchAll(
    /(\w+-\d+)@(\d+)(?:\.\.(\d+))?/g,
  )) {
    for (let offset = Number(first); offset <= Number(last); offset++)
      names.add(`${partition}@${offset}`)
  }
  return names
}
