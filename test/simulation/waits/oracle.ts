import assert from 'node:assert/strict'
import type { TestOptions, TestScope } from '../../../src/index.js'
import { partitionName, type TopicPartition } from '../../../src/protocol/topic-partition.js'
import type { ClientProcess } from './client-process.js'
import { partitionsOf } from './memberships.js'
import type { Service } from './service.js'
import { produceInTransaction } from './transactions.js'
import type { World } from './world.js'

/** The time without disturbances after which a wait times out. */
const TIMEOUT_MS = 8000
/** The time in which a consumer handles the records that it has not skipped. */
const CATCH_UP_MS = 2000

type Wait = (options: { timeoutMs: number; signal?: AbortSignal }) => Promise<unknown>

interface Written extends TopicPartition {
  readonly value: string
  /** The services that the test has moved past it. */
  readonly excused: Set<Service>
}

/**
 * Calls the test API, and compares each result with what the handlers recorded:
 * 1. If a wait resolves without a warning, every consumer that it covers has handled the test's records.
 * 2. A correct test gets no warning and no timeout.
 * 3. After `waitForAssignment`, the group has a position in every partition.
 *
 * Each exception is a limit that docs/reference/testing/waits.md states.
 */
export class Oracle {
  #written: Written[] = []
  #lastValue = 0
  readonly #usesTransactions: boolean
  /** The services after assign() that were reconnecting when the topics were last recreated. */
  #disconnected: readonly Service[] = []
  /** The services after assign() that ran during that reset, and have the client id of another group. */
  #survivors: readonly Service[] = []
  /** The warnings of the current test. The broker does not log the same one twice in a row. */
  #reported: string[] = []

  constructor(
    private readonly world: World,
    private readonly services: readonly Service[],
  ) {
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
    this.#reported = []
    for (const { truth, consumers } of this.services) {
      truth.hasExited = false
      if (reset !== 'none') truth.sought.clear()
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
    this.#written.push({ ...place, value, excused: new Set() })
    const isTransactional = this.#usesTransactions && this.world.variation.chance(0.3)
    if (!isTransactional) return topic.produce({ partition, value })
    this.world.seen.add('transaction')
    await produceInTransaction(this.world, place, value)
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
    return this.#check(this.services, named, (timeout) =>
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
      await this.#requireReported(
        service,
        missed.get(service)!.filter(({ topic }) => covered.includes(topic)),
      )
    }
    await this.#requireJustified(reports)
    return error === undefined && !reports.some((text) => text.includes('may not have processed'))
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

  async #requireJustified(reports: readonly string[]): Promise<void> {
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
      if (/^waited.* has no committed offset/.test(text) && accused.some(hasUnknownStart)) continue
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
