import type { StallWatch } from '../../../env/time/stall-watch.ts'
import { TopicReads } from '../../diagnostics/diagnosis/evidence/topic-reads.ts'
import type { TestReport } from '../../diagnostics/diagnosis/report/test-report.ts'
import type { ShareDeliveries } from '../../diagnostics/inspect/share-deliveries.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import { describeFault } from '../faults/active-fault.ts'
import type { Instruments } from '../nodes/instruments.ts'
import type { TestWarnings } from './test-warnings.ts'

/** Selects the requests and faults of the current test for its report. */
export class TestReporter {
  readonly reads = new TopicReads()
  /** The topics that the test's commands have read. Unlike {@link reads}, they show no consumer. */
  readonly readByCommands = new Set<string>()
  /** Set if the broker shares its event loop with the test. */
  stalls: StallWatch | undefined
  /** A description of the latest overlap of two tests. */
  overlap: string | undefined
  #since = { request: 0, exchange: 0, fault: 0, connection: 0 }

  #sinceMs = Number.NEGATIVE_INFINITY
  private readonly instruments: Instruments
  private readonly running: () => LocalBrokers
  private readonly deliveries: ShareDeliveries
  private readonly outages: () => readonly string[]
  private readonly skipped: (groupId: string) => Promise<readonly string[]>
  private readonly lateTopics: () => readonly string[]
  private readonly warnings: TestWarnings

  /** @param running throws if the brokers are stopped or have failed */
  constructor(
    instruments: Instruments,
    running: () => LocalBrokers,
    deliveries: ShareDeliveries,
    outages: () => readonly string[],
    skipped: (groupId: string) => Promise<readonly string[]>,
    lateTopics: () => readonly string[],
    warnings: TestWarnings,
  ) {
    this.instruments = instruments
    this.running = running
    this.deliveries = deliveries
    this.outages = outages
    this.skipped = skipped
    this.lateTopics = lateTopics
    this.warnings = warnings
    instruments.journal.listen((entry) => this.reads.add(entry))
  }

  /** Excludes everything so far from later reports. */
  beginTest({ wasReset }: { readonly wasReset: boolean }): void {
    const { journal, recording, faults, fetchWatch } = this.instruments
    this.#since = {
      request: journal.lastNumber,
      exchange: recording.capture.lastNumber,
      fault: faults.lastId,
      connection: fetchWatch.now,
    }
    this.#sinceMs = this.instruments.clocks.clocks.pacing.monotonicMs()
    this.stalls?.clear()
    this.overlap = undefined
    this.warnings.beginTest()
    this.instruments.waits.beginTest()
    if (wasReset) this.reads.clear()
    if (wasReset) this.readByCommands.clear()
  }

  async report(): Promise<TestReport> {
    const { testReport } = await import('../../diagnostics/diagnosis/report/test-report.ts')
    const { journal, recording, faults, clocks, fetchWatch } = this.instruments
    const since = this.#since
    return testReport({
      running: this.running,
      deliveries: this.deliveries,
      clocks: clocks.clocks,
      requests: journal.entries({ after: since.request }),
      outages: this.outages(),
      capture: recording.capture.window(since.exchange),
      histories: this.instruments.histories(),
      sinceMs: this.#sinceMs,
      reads: { has: (topic) => this.reads.has(topic) || this.readByCommands.has(topic.name) },
      skipped: this.skipped,
      // The previous test's work explains late output better than settleMs does.
      lateTopics: () => (this.warnings.hasInheritedWork ? [] : this.lateTopics()),
      testWarnings: () => this.warnings.describe(),
      pendingWaits: () => this.instruments.waits.describe(),
      overlap: this.overlap,
      longestStallMs: this.stalls?.longestMs ?? 0,
      predatesTest: (memberId) =>
        fetchWatch.connectionsOf(memberId).some(({ firstSeen }) => firstSeen <= since.connection),
      unfiredFaults: faults.unfired
        .filter(({ id }) => id > since.fault)
        .map(({ spec, calls }) => `${describeFault(spec)} (matching requests: ${calls})`),
    })
  }
}
