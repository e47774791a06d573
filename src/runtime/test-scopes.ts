import type { Baseline, BrokerContent, ResetOptions } from './broker-content.js'
import type { ClusterBroker, ManagedCluster } from './cluster/running-cluster.js'
import { WaitTimeoutError } from './expectations.js'
import type { Instruments } from './instruments.js'
import type { TestReporter } from './test-reporter.js'

export const RESET_MODES = ['all', 'keep-topics', 'none'] as const
export type ResetMode = (typeof RESET_MODES)[number]

/** Maximum number of unfinished tests. Beyond it, the oldest is forgotten. */
const MAX_SCOPES = 100

export interface TestScopesOptions {
  readonly instruments: Instruments
  readonly content: BrokerContent
  readonly reporter: TestReporter
  readonly reset: (options: ResetOptions) => Promise<unknown>
  readonly cluster: ManagedCluster | undefined
}

/** The state at the start of a test. */
interface Scope {
  readonly reset: ResetOptions | undefined
  readonly baseline: Baseline
  readonly timeMs: number
  readonly lastFaultId: number
  readonly runningBrokers: readonly ClusterBroker[]
}

/** Confines seeds, faults and changes to the clock to the test that made them. Scopes can be nested. */
export class TestScopes {
  readonly #scopes = new Map<number, Scope>()
  #lastId = 0

  constructor(private readonly options: TestScopesOptions) {}

  /** Resets the broker and starts a test. @returns its id */
  async begin(mode: ResetMode): Promise<number> {
    const { instruments, content, reporter, cluster } = this.options
    const reset = mode === 'none' ? undefined : { keepTopics: mode === 'keep-topics' }
    if (reset !== undefined) await this.options.reset(reset)
    else {
      await content.deleteDiscardedTopics()
      reporter.beginTest({ wasReset: false })
    }
    // The report's diagnosis reads the captured traffic.
    instruments.recording.begin()
    this.#scopes.delete(++this.#lastId - MAX_SCOPES)
    this.#scopes.set(this.#lastId, {
      reset,
      baseline: content.baseline,
      timeMs: instruments.clocks.clock.now(),
      lastFaultId: instruments.faults.lastId,
      runningBrokers: cluster?.brokers.filter(({ state }) => state === 'running') ?? [],
    })
    return this.#lastId
  }

  /** Reverts a test's seeds, faults and clock. @returns false if there is no such test */
  async end(id: number): Promise<boolean> {
    const scope = this.#scopes.get(id)
    if (scope === undefined) return false
    this.#scopes.delete(id)
    const { instruments, content, cluster } = this.options
    content.revertTo(scope.baseline, scope.reset)
    await instruments.clocks.rewindTo(scope.timeMs)
    await instruments.faults.discardAfter(scope.lastFaultId)
    if (cluster === undefined) return true
    cluster.heal()
    for (const broker of scope.runningBrokers) broker.resume()
    for (const broker of scope.runningBrokers) if (broker.state === 'stopped') await broker.start()
    // A broker that was paused or isolated stays fenced until its next heartbeat.
    if (cluster.brokers.every(({ state }) => state === 'running')) {
      await cluster.waitForInSync().catch((error) => {
        // The test may have caused this deliberately, with a replication throttle for example.
        if (!(error instanceof WaitTimeoutError)) throw error
      })
    }
    return true
  }
}
