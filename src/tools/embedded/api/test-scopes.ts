import { listed } from '../../../util/format.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Baseline } from '../contents/baseline.ts'
import type { AdvertisedAddress } from '../nodes/advertised-address.ts'
import type { BrokerNode } from '../nodes/broker-node.ts'
import type { Instruments } from '../nodes/instruments.ts'
import type { BrokerContent } from './broker-content.ts'
import { captureQuotas, type Quotas, restoreQuotas } from './restore-quotas.ts'
import type { ResetOptions, TestOptions } from './running-broker.ts'
import type { PartitionEnds } from './test-records.ts'
import type { TestReporter } from './test-reporter.ts'
import type { TestFindings, TestWarnings, Warnings } from './test-warnings.ts'

export const RESET_MODES = ['all', 'keep-topics', 'none'] as const

/** Maximum number of unfinished tests. Beyond it, the oldest is forgotten. */
const MAX_SCOPES = 100

const OVERLAP_REMEDY =
  'Run the tests one at a time, or give each its own broker: startBroker() in Node, the fixture samsa_isolated in Python, Samsa.isolated() in Java or samsa.Isolated(t) in Go'

/** Tests share a broker at the same time, and the reset of one conflicts with the other. */
export class OverlappingTestsError extends Error {
  constructor(cause: string) {
    super(`Tests overlap on one broker: ${cause}. ${OVERLAP_REMEDY}`)
  }
}

/** The options of `beginTest`, including those for samsa's own test fixtures. Not part of the public API. */
export interface InternalTestOptions extends TestOptions {
  /** Returns the time in ms that remains for the test. A wait calls it when it starts, and ends within that time. */
  readonly deadline?: () => number | undefined
  /** Whether the broker ends with this test, so that warnings about a following test do not apply. */
  readonly lastTest?: boolean
}

export interface TestScopesOptions {
  readonly instruments: Instruments
  readonly content: BrokerContent
  readonly reporter: TestReporter
  readonly warnings: TestWarnings
  readonly reset: (options: ResetOptions) => Promise<TestFindings>
  readonly nodes: readonly BrokerNode[]
  readonly running: () => LocalBrokers
  /** Heals the network, and ensures that the given nodes are running. */
  readonly recover: (nodes: readonly BrokerNode[], isLastTest: boolean) => Promise<void>
}

/** The state at the start of a test. */
interface Scope {
  readonly id: number
  readonly name: string | undefined
  readonly failOnWarnings: boolean | undefined
  readonly deadline: InternalTestOptions['deadline']
  readonly lastTest: boolean
  readonly ends: PartitionEnds
  readonly groupIds: ReadonlySet<string>
  /** The data of earlier open scopes that its reset deleted, by their id. */
  readonly deleted: ReadonlyMap<number, string>
  readonly reset: ResetOptions | undefined
  readonly baseline: Baseline
  readonly timeMs: number
  readonly lastFaultId: number
  readonly lastRequest: number
  readonly runningNodes: readonly BrokerNode[]
  readonly addresses: readonly AdvertisedAddress['fixed'][]
  /** Undefined if no broker was running. */
  readonly quotas: Quotas | undefined
}

interface ResetOutcome extends TestFindings {
  readonly deleted: Scope['deleted']
}

const NO_RESET: ResetOutcome = { deleted: new Map(), warnings: [], idleFaults: [] }

/** Confines seeds, faults and changes to the clock to the test that made them. Scopes can be nested. */
export class TestScopes {
  readonly #scopes = new Map<number, Scope>()
  #lastId = 0
  #isResetting = false
  private readonly options: TestScopesOptions

  constructor(options: TestScopesOptions) {
    this.options = options
  }

  get hasOpenScope(): boolean {
    return this.#scopes.size > 0
  }

  /**
   * Resets the broker and starts a test.
   * @throws OverlappingTestsError, TestWarningsError
   */
  async begin(
    test: InternalTestOptions,
  ): Promise<{ readonly id: number; readonly warnings: Warnings }> {
    const { reset: mode = 'all', name, failOnWarnings, deadline, lastTest = false } = test
    const { instruments, content, reporter, nodes, running } = this.options
    const reset = mode === 'none' ? undefined : { keepTopics: mode === 'keep-topics' }
    const { deleted, ...found } = reset === undefined ? NO_RESET : await this.#reset(reset, name)
    const warnings = this.options.warnings.conclude(found, failOnWarnings)
    this.options.warnings.failsTest = failOnWarnings
    if (reset === undefined) {
      await content.deleteDiscardedTopics()
      reporter.beginTest({ wasReset: false })
    }
    // The report's diagnosis reads the captured traffic.
    instruments.recording.begin()
    const runningNodes = nodes.filter(({ isRunning }) => isRunning)
    const ends = runningNodes.length > 0 ? content.records.ends() : content.records.testStart
    content.records.beginTest(ends)
    for (const other of this.#scopes.values()) {
      if (!areConcurrent(other.name, name)) continue
      reporter.overlap = `${other.name} and ${name} ran at the same time, and shared records, groups and faults. ${OVERLAP_REMEDY}.`
    }
    instruments.checks.testStart = instruments.journal.lastNumber
    this.#scopes.delete(++this.#lastId - MAX_SCOPES)
    this.#scopes.set(this.#lastId, {
      id: this.#lastId,
      name,
      failOnWarnings,
      deadline,
      lastTest,
      ends,
      groupIds: new Set(this.#groupIds()),
      deleted,
      reset,
      baseline: content.baseline,
      timeMs: instruments.clocks.clock.now(),
      lastFaultId: instruments.faults.lastId,
      lastRequest: instruments.journal.lastNumber,
      runningNodes,
      addresses: nodes.map(({ address }) => address.fixed),
      quotas: runningNodes.length > 0 ? captureQuotas(running()) : undefined,
    })
    this.#applyDeadline()
    return { id: this.#lastId, warnings }
  }

  /** A nested scope without a deadline has that of its outer scope. */
  #applyDeadline(): void {
    const scope = [...this.#scopes.values()].findLast(({ deadline }) => deadline !== undefined)
    this.options.instruments.waits.deadline = scope?.deadline
  }

  async #reset(reset: ResetOptions, name: string | undefined): Promise<ResetOutcome> {
    if (this.#isResetting) throw new OverlappingTestsError('two tests reset it at the same time')
    this.#isResetting = true
    try {
      const deleted = new Map<number, string>()
      for (const scope of this.#scopes.values()) {
        const data = this.#dataAtRisk(scope, reset)
        if (data === undefined) continue
        if (areConcurrent(scope.name, name)) {
          throw new OverlappingTestsError(
            `the reset before ${name} would delete ${data} while ${scope.name} is running`,
          )
        }
        deleted.set(scope.id, data)
      }
      // A concurrent test has just made this reset, and another one could delete a write in flight.
      const isDone = [...this.#scopes.values()].some(
        (each) => areConcurrent(each.name, name) && each.reset?.keepTopics === reset.keepTopics,
      )
      const { warnings, idleFaults } = isDone ? NO_RESET : await this.options.reset(reset)
      return { deleted, warnings, idleFaults }
    } finally {
      this.#isResetting = false
    }
  }

  /** Describes the data that was created during a scope, and that a reset would delete. */
  #dataAtRisk(scope: Scope, { keepTopics }: ResetOptions): string | undefined {
    if (!this.options.nodes.some(({ isRunning }) => isRunning)) return undefined
    const { records, baseline } = this.options.content
    const written = new Set(records.writtenSince(scope.ends).map(({ topic }) => topic))
    if (written.size > 0) return `the records in ${listed([...written])}`
    if (keepTopics) return undefined
    for (const [key, { topic }] of records.ends()) {
      if (!scope.ends.has(key) && !baseline.topics.has(topic)) return `topic ${topic}`
    }
    const group = this.#groupIds().find((id) => !scope.groupIds.has(id) && !baseline.groups.has(id))
    return group === undefined ? undefined : `group ${group}`
  }

  /** Reads the coordinators directly, because a paused or isolated broker may not respond. */
  #groupIds(): readonly string[] {
    return this.options.nodes
      .filter(({ isRunning }) => isRunning)
      .flatMap(({ running }) => [...running.services.groups.partitions.loaded()])
      .flatMap(({ machine }) => machine.groups.listed().map(({ groupId }) => groupId))
  }

  /**
   * Runs the checks of {@link end} without reverting anything, for a broker that is about to close. It needs no scope.
   * @param lastExemptFaultId the id of the last fault that need not fire
   * @throws TestWarningsError
   */
  async check(lastExemptFaultId: number): Promise<Warnings> {
    const { instruments, warnings } = this.options
    const hasInput = this.hasOpenScope || warnings.hasWaited
    const found = hasInput ? await warnings.beforeEnd(undefined, true) : []
    const idleFaults = instruments.faults.describeIdle(lastExemptFaultId)
    // The error reports them, so closing must not log them again.
    instruments.faults.forgetUnfired()
    return warnings.conclude({ idleFaults, warnings: found })
  }

  /**
   * Reverts a test's seeds, faults and clock.
   * @returns undefined if there is no such test
   * @throws TestWarningsError afterwards
   * @throws OverlappingTestsError afterwards, if a test that is still running has deleted its data
   */
  async end(id: number): Promise<Warnings | undefined> {
    const scope = this.#scopes.get(id)
    if (scope === undefined) return undefined
    this.#scopes.delete(id)
    this.#applyDeadline()
    const { instruments, content, nodes, running, recover, warnings } = this.options
    if (instruments.onTestEnd) await instruments.onTestEnd()
    const findConcurrent = (): readonly Scope[] =>
      [...this.#scopes.values()].filter(
        (other) => other.id > id || areConcurrent(other.name, scope.name),
      )
    // The records can be those of a concurrent test, which can also begin during the check.
    const found =
      findConcurrent().length === 0 ? await warnings.beforeEnd(scope.name, scope.lastTest) : []
    const concurrent = findConcurrent()
    const idleFaults =
      concurrent.length === 0 ? instruments.faults.describeIdle(scope.lastFaultId) : []
    const remaining = [...this.#scopes.values()].at(-1)
    instruments.checks.testStart = remaining?.lastRequest
    warnings.failsTest = remaining?.failOnWarnings
    content.records.endTest()
    // The next seed makes a due reset, which would delete the data of a concurrent test.
    content.revertTo(scope.baseline, concurrent.length === 0 ? scope.reset : undefined)
    await instruments.clocks.rewindTo(scope.timeMs)
    await instruments.faults.discardAfter(scope.lastFaultId)
    for (const [i, { address }] of nodes.entries()) address.fixed = scope.addresses[i]
    await recover(scope.runningNodes, scope.lastTest)
    if (scope.quotas !== undefined) await restoreQuotas(running(), scope.quotas)
    const culprit = concurrent.find(({ deleted }) => deleted.has(id))
    if (culprit === undefined)
      return warnings.conclude({ idleFaults, warnings: found }, scope.failOnWarnings)
    throw new OverlappingTestsError(
      `the reset before ${culprit.name ?? 'another test'} deleted ${culprit.deleted.get(id)} while ${scope.name ?? 'this test'} was running`,
    )
  }
}

/** Whether the names of two open scopes prove that neither is nested in the other. */
function areConcurrent(one: string | undefined, other: string | undefined): boolean {
  if (one === undefined || other === undefined) return false
  return !`${one}/`.startsWith(`${other}/`) && !`${other}/`.startsWith(`${one}/`)
}
