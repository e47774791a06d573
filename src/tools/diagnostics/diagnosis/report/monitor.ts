import { type Clock, pause, type Timer } from '../../../../env/time/clock.ts'
import { formatDuration } from '../../../../util/format.ts'
import { groupListing } from '../../../admin/inspect/groups.ts'
import type { JournalEntry } from '../../journal-entry.ts'
import { isOverdue } from '../checks/captured-requests.ts'
import { journalFindings } from '../checks/journal.ts'
import { splitKeys } from '../checks/partitioners.ts'
import type { CommandTarget } from '../evidence/evidence.ts'
import {
  type Evidence,
  type EvidenceSource,
  gatherEvidence,
  MAX_GROUPS,
} from '../evidence/evidence.ts'
import { groupsByActivity } from '../evidence/group-activity.ts'
import { type GroupDetail, groupDetails } from '../evidence/group-detail.ts'
import { GROWTH_MS, HISTORY_MS, LagHistory, type LagPoint } from '../evidence/lag-history.ts'
import type { SubjectFinding } from '../rules/finding.ts'
import { type Observation, observe } from './diagnose.ts'

const SAMPLE_MS = 5000
/** Both the timer and a diagnosis take samples. */
const MIN_SAMPLE_GAP_MS = 4000
/** Time in ms in which a process that was itself blocked sends its overdue responses. */
const CATCH_UP_MS = 300

export interface MonitorOptions {
  /** The pacing clock. */
  readonly clock: Clock
  readonly source: () => Omit<EvidenceSource, 'nowMs'>
  readonly journal: () => readonly JournalEntry[]
}

/** Diagnoses a cluster on request, and then samples its live groups to find a lag that grows over time. */
export class ProblemMonitor {
  readonly #lagHistories = new Map<string, LagHistory>()
  /** The findings that are too expensive to compute for each request. */
  #duplicates:
    | { readonly atMs: number; readonly findings: Promise<readonly SubjectFinding[]> }
    | undefined
  #duplicatesError: string | undefined
  #sampleError: string | undefined
  /** Defined until the sampling stops. */
  #timer: Timer | undefined
  #startedMs = 0
  #usedMs = 0
  #isClosed = false
  private readonly options: MonitorOptions

  constructor(options: MonitorOptions) {
    this.options = options
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  /** Starts or prolongs the sampling. */
  keepAlive(): void {
    this.#usedMs = this.#nowMs
    if (this.#timer !== undefined) return
    this.#startedMs = this.#usedMs
    this.#scheduleSample()
  }

  /**
   * Diagnoses the current state.
   *
   * @param target how the caller's commands reach the cluster
   */
  async observe(target?: CommandTarget): Promise<Observation> {
    this.keepAlive()
    const evidence = await this.#gather()
    this.#addSamples(evidence.groups)
    if (this.#duplicates === undefined || evidence.nowMs - this.#duplicates.atMs >= SAMPLE_MS) {
      this.#duplicates = { atMs: evidence.nowMs, findings: this.#findDuplicates(evidence) }
    }
    const found = await observe({ ...evidence, target }, await this.#duplicates.findings)
    const limitations = [...found.diagnosis.limitations, ...this.#limitations(evidence)]
    return { ...found, diagnosis: { ...found.diagnosis, limitations } }
  }

  /** By group id. */
  get lagHistories(): ReadonlyMap<string, LagHistory> {
    return this.#lagHistories
  }

  /** Returns a group's recent lag, with times on the clock of `nowMs`. */
  lagOf(groupId: string, nowMs: number): readonly LagPoint[] {
    const shiftMs = nowMs - this.#nowMs
    const points = this.#lagHistories.get(groupId)?.points ?? []
    return points.map(({ atMs, lag }) => ({ atMs: atMs + shiftMs, lag }))
  }

  get #nowMs(): number {
    return this.options.clock.monotonicMs()
  }

  async #gather(): Promise<Evidence> {
    const { source, clock } = this.options
    const { exchanges = [], nowMs = 0 } = source().capture ?? {}
    if (exchanges.some((each) => each.outcome === 'waiting' && isOverdue(each, nowMs)))
      await pause(clock, CATCH_UP_MS)
    return gatherEvidence({ ...source(), nowMs: this.#nowMs, lagHistories: this.#lagHistories })
  }

  /** Finds duplicated records, and keys that are in several partitions. */
  async #findDuplicates(evidence: Evidence): Promise<readonly SubjectFinding[]> {
    this.#duplicatesError = undefined
    try {
      return [...journalFindings(this.options.journal(), evidence), ...(await splitKeys(evidence))]
    } catch (error) {
      this.#duplicatesError = (error as Error).message
      return []
    }
  }

  #scheduleSample(): void {
    if (!this.#isClosed) this.#timer = this.options.clock.after(SAMPLE_MS, () => void this.#run())
  }

  async #run(): Promise<void> {
    try {
      await this.#sampleLiveGroups()
      this.#sampleError = undefined
    } catch (error) {
      this.#sampleError = (error as Error).message
    }
    if (this.#nowMs - this.#usedMs < HISTORY_MS) {
      this.#scheduleSample()
      return
    }
    this.#timer = undefined
    this.#sampleError = undefined
    this.#lagHistories.clear()
  }

  /** The lag of other groups cannot be a problem, so only a diagnosis samples them. */
  async #sampleLiveGroups(): Promise<void> {
    const { brokers, histories = [], localState } = this.options.source()
    const { items } = await groupListing(brokers)
    const groups = groupsByActivity(items, histories).filter(({ isListed }) => isListed)
    const existing = new Set(groups.map(({ groupId }) => groupId))
    for (const [groupId, { sampledMs }] of this.#lagHistories) {
      if (!existing.has(groupId) || this.#nowMs - sampledMs >= HISTORY_MS)
        this.#lagHistories.delete(groupId)
    }
    const ids = groups
      .slice(0, MAX_GROUPS)
      .filter(({ groupId, activeMs }) => this.#nowMs - activeMs < GROWTH_MS && this.#isDue(groupId))
      .map(({ groupId }) => groupId)
    this.#addSamples(await groupDetails(brokers, ids, localState))
  }

  #addSamples(groups: readonly GroupDetail[]): void {
    for (const group of groups.filter(({ groupId }) => this.#isDue(groupId))) {
      const history = this.#lagHistories.getOrInsertComputed(group.groupId, () => new LagHistory())
      history.add(group, this.#nowMs)
    }
  }

  #isDue(groupId: string): boolean {
    const history = this.#lagHistories.get(groupId)
    return history === undefined || this.#nowMs - history.sampledMs >= MIN_SAMPLE_GAP_MS
  }

  *#limitations({ groups, history, nowMs }: Evidence): Iterable<string> {
    const error = this.#sampleError ?? this.#duplicatesError
    if (error !== undefined) yield `The last check for lag and duplicates failed: ${error}`
    const watchedMs = nowMs - this.#startedMs
    const hasLag = groups.some(({ partitions }) => partitions.some(({ lag }) => lag !== 0))
    if (watchedMs < GROWTH_MS && hasLag) {
      yield `The lag has been watched for ${Math.round(watchedMs / 1000)} s; a growing lag takes ${formatDuration(GROWTH_MS)} to appear.`
    }
    if (!history.isRecorded) {
      yield 'Expired sessions, duplicates and lost writes are found only on a samsa broker.'
      return
    }
    const producers = history.connections.filter(({ writes }) => writes.size > 0)
    if (producers.length === 0) return
    const [first] = this.options.journal()
    const sinceMs = first?.monotonicMs ?? nowMs
    if (!producers.some(({ openedMs }) => openedMs < sinceMs - SAMPLE_MS) && first !== undefined)
      return
    yield nowMs - sinceMs < SAMPLE_MS
      ? 'Duplicated records are found only in requests after the console was opened.'
      : `Duplicated records are found only in the last ${formatDuration(nowMs - sinceMs)}.`
  }
}
